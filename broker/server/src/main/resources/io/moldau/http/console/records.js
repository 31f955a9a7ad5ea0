// Records as they were written: no number is rounded, and no text becomes part of the page.
import { Component, h } from '/lib/preact.js'
import { bytes, count, time } from '/format.js'
import { Copy } from '/parts.js'

const PREVIEW = 200

/** Deeper levels are not indented further, or a value of brackets would grow with its square. */
const MAX_INDENT = 20

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\],:]|[^\s"{}[\],:]+/g

/** Characters that cannot be seen, or that turn the text around them. */
const UNSEEN = /([^\P{Cc}\n\t]|[\u061c\u200b\u200e\u200f\u202a-\u202e\u2066-\u2069\ufeff])/u

const visible = text => text.split(UNSEEN).map((part, index) =>
  (index % 2 ? h('span', { class: 'escape' }, '\\u' + part.charCodeAt(0).toString(16).padStart(4, '0')) : part))

function isJson(text) {
  try {
    return typeof JSON.parse(text) === 'object'
  } catch {
    return false
  }
}

/** JSON with indentation and colours. Only the blanks between its tokens change. */
function indented(text) {
  const tokens = text.match(TOKEN)
  let depth = 0
  const line = () => '\n' + '  '.repeat(Math.min(depth, MAX_INDENT))
  const opens = token => token === '{' || token === '['
  const closes = token => token === '}' || token === ']'
  return tokens.map((token, index) => {
    if (opens(token)) {
      depth++
      return closes(tokens[index + 1]) ? token : token + line()
    }
    if (closes(token)) {
      depth--
      return opens(tokens[index - 1]) ? token : line() + token
    }
    if (token === ',') return token + line()
    if (token === ':') return ': '
    const kind = token[0] !== '"' ? 'literal' : tokens[index + 1] === ':' ? 'name' : 'string'
    return h('span', { class: `json-${kind}` }, visible(token))
  })
}

const textOf = (record, name) => record[name] ?? record[name + '_base64']

function Field({ record, name, limit = Infinity }) {
  const text = textOf(record, name)
  if (text == null) return h('span', { class: 'quiet' }, name === 'value' ? 'tombstone' : 'none')
  if (text === '') return h('span', { class: 'quiet' }, 'empty')
  return [record[name] == null && h('small', null, 'base64 '), visible(text.slice(0, limit)), text.length > limit && ' …']
}

/** What the broker left out because it is long. */
const Rest = ({ record, name }) => record[name + '_bytes'] != null &&
  h('p', { class: 'quiet' }, `Only the start of the ${name} is shown and copied: it has ${bytes(record[name + '_bytes'])}.`)

class Whole extends Component {
  shouldComponentUpdate({ record }, { raw }) {
    return record !== this.props.record || raw !== this.state.raw
  }

  render({ record }, { raw }) {
    const json = record.value != null && isJson(record.value)
    const headers = Object.entries(record.headers ?? {}).flatMap(([key, values]) => [values].flat().map(value => [key, value]))
    return [
      h('dl', null,
        h('dt', null, 'Place'), h('dd', null, `partition ${record.partition}, offset ${record.offset}`),
        h('dt', null, 'Key'), h('dd', null, h(Field, { record, name: 'key' }), h(Rest, { record, name: 'key' })),
        headers.map(([key, value]) => [h('dt', null, 'Header ', visible(key)), h('dd', null, visible(String(value)))]),
        record.headers_count != null && [h('dt', null, 'Headers'), h('dd', null, `${count(record.headers_count)} in all; only the first are shown`)]),
      h(Rest, { record, name: 'value' }),
      h('pre', { tabindex: 0 }, json && !raw ? indented(record.value) : h(Field, { record, name: 'value' })),
      h('div', { class: 'toolbar' },
        ['value', 'key'].map(name => textOf(record, name) && h(Copy, { key: name, what: name, text: textOf(record, name) })),
        json && h('label', { class: 'check' },
          h('input', { type: 'checkbox', checked: !!raw, onChange: event => this.setState({ raw: event.target.checked }) }), 'As written'))
    ]
  }
}

class Record extends Component {
  render({ record }, { open }) {
    return [
      h('tr', { class: 'record', onClick: () => this.setState({ open: !open }) },
        h('td', null, h('button', {
          type: 'button', class: 'more', 'aria-expanded': !!open, 'aria-label': `Record ${record.offset} of partition ${record.partition}`
        }, open ? '▾' : '▸')),
        h('td', null, time(record.timestamp)),
        h('td', { class: 'number' }, record.partition),
        h('td', { class: 'number' }, count(record.offset)),
        h('td', { class: 'text' }, h(Field, { record, name: 'key', limit: PREVIEW })),
        h('td', { class: 'text wide' }, h(Field, { record, name: 'value', limit: PREVIEW }))),
      open && h('tr', { class: 'whole' }, h('td', { colspan: 6 }, h(Whole, { record })))
    ]
  }
}

export const Records = ({ records, caption }) => records.length > 0 && h('div', { class: 'scroll' }, h('table', { class: 'messages' },
  h('caption', null, caption),
  h('thead', null, h('tr', null, ['', 'Time', 'Partition', 'Offset', 'Key', 'Value'].map((name, index) =>
    h('th', { key: name, scope: 'col', class: index === 2 || index === 3 ? 'number' : '' }, name)))),
  h('tbody', null, records.map(record => h(Record, { key: `${record.partition}:${record.offset}`, record })))))
