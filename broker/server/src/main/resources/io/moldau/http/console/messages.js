// The records of a topic: from where the reader wants, filtered, or live.
import { Component, h } from '/lib/preact.js'
import { path, read } from '/api.js'
import { bytes, count, counted, sentence, time } from '/format.js'
import { Notice } from '/parts.js'

const PAGE = 50
const KEPT = 500
const LIVE_MS = 1000
const PREVIEW = 200
const FORBIDDEN = 403

const STARTS = { latest: 'Latest', beginning: 'Oldest', offset: 'Offset', time: 'Time' }

/** Text, or JSON in a readable form. */
function pretty(text) {
  try {
    const value = JSON.parse(text)
    return typeof value === 'object' ? JSON.stringify(value, null, 2) : text
  } catch {
    return text
  }
}

function Field({ record, name }) {
  const binary = record[name + '_base64']
  if (binary != null) return h('span', null, h('small', { class: 'quiet' }, 'base64 '), binary.slice(0, PREVIEW))
  if (record[name] == null) return h('span', { class: 'quiet' }, 'null')
  return record[name].slice(0, PREVIEW) + (record[name].length > PREVIEW ? ' …' : '')
}

/** What the broker left out because it is long. */
const Rest = ({ record, name }) => record[name + '_bytes'] != null &&
  h('p', { class: 'quiet' }, `Only the start of the ${name} is shown: it has ${bytes(record[name + '_bytes'])}.`)

class Record extends Component {
  render({ record }, { open }) {
    const headers = Object.entries(record.headers)
    return [
      h('tr', { class: 'record', onClick: () => this.setState({ open: !open }) },
        h('td', null, h('button', { type: 'button', class: 'more', 'aria-expanded': !!open, 'aria-label': `Record ${record.offset}` }, open ? '▾' : '▸')),
        h('td', null, time(record.timestamp)),
        h('td', { class: 'number' }, record.partition),
        h('td', { class: 'number' }, count(record.offset)),
        h('td', { class: 'text' }, h(Field, { record, name: 'key' })),
        h('td', { class: 'text wide' }, h(Field, { record, name: 'value' }))),
      open && h('tr', { class: 'whole' }, h('td', { colspan: 6 },
        h('dl', null,
          h('dt', null, 'Place'), h('dd', null, `partition ${record.partition}, offset ${record.offset}`),
          h('dt', null, 'Key'), h('dd', null, record.key ?? record.key_base64 ?? 'null', h(Rest, { record, name: 'key' })),
          headers.map(([key, value]) => [h('dt', null, `Header ${key}`), h('dd', null, String(value))]),
          record.headers_count != null && [h('dt', null, 'Headers'), h('dd', null, `${count(record.headers_count)} in all; only the first are shown`)]),
        h(Rest, { record, name: 'value' }),
        h('pre', { tabindex: 0 }, pretty(record.value ?? record.value_base64 ?? 'null'))))
    ]
  }
}

export class Messages extends Component {
  state = { start: 'latest', at: '', partition: '', filter: '', records: null, live: false }

  componentDidMount() {
    this.load()
    this.onKey = event => {
      if (event.key === '/' && !/INPUT|SELECT|TEXTAREA/.test(event.target.tagName)) {
        event.preventDefault()
        this.search.focus()
      }
    }
    addEventListener('keydown', this.onKey)
  }

  componentWillUnmount() {
    this.stop()
    removeEventListener('keydown', this.onKey)
  }

  stop() {
    this.request = null
    clearTimeout(this.timer)
  }

  from() {
    const { start, at } = this.state
    if (start === 'offset') return at || '0'
    if (start === 'time') return at ? new Date(at).toISOString() : 'beginning'
    return start
  }

  /** Reads a page; an answer to an older question is dropped. */
  async page(from) {
    const request = (this.request = {})
    const { partition, filter } = this.state
    const query = new URLSearchParams({ from, partition, filter, limit: PAGE })
    this.setState({ busy: true })
    try {
      const page = await read(`${path('topics', this.props.topic, 'messages')}?${query}`)
      if (request !== this.request) return null
      this.setState({ busy: false, error: null, next: page.next, atEnd: page.at_end })
      return page
    } catch (error) {
      if (request === this.request) this.setState({ busy: false, error: error.message, live: false, refused: error.status === FORBIDDEN })
      return null
    }
  }

  async load() {
    this.stop()
    const page = await this.page(this.state.live ? 'end' : this.from())
    if (!page) return
    this.setState({ records: page.records, scanned: page.scanned })
    if (this.state.live) this.timer = setTimeout(() => this.follow(), LIVE_MS)
  }

  async follow() {
    const page = await this.page(this.state.next)
    if (!page) return
    this.add(page)
    this.timer = setTimeout(() => this.follow(), page.at_end ? LIVE_MS : 0)
  }

  add(page) {
    this.setState(({ records, scanned }) => ({
      records: [...records, ...page.records].slice(-KEPT), scanned: scanned + page.scanned
    }))
  }

  async more() {
    const page = await this.page(this.state.next)
    if (page) this.add(page)
  }

  set(change) {
    this.setState(change, () => this.load())
  }

  controls({ start, at, partition, filter, live }) {
    return h('form', { class: 'controls', onSubmit: event => {
      event.preventDefault()
      this.load()
    } },
      h('label', null, 'From', h('select', { value: start, disabled: live, onChange: event => this.set({ start: event.target.value, at: '' }) },
        Object.entries(STARTS).map(([value, name]) => h('option', { key: value, value }, name)))),
      start === 'offset' && h('label', null, 'Offset', h('input', { type: 'number', min: 0, value: at, disabled: live, onChange: event => this.set({ at: event.target.value }) })),
      start === 'time' && h('label', null, 'Time', h('input', { type: 'datetime-local', step: 1, value: at, disabled: live, onChange: event => this.set({ at: event.target.value }) })),
      h('label', null, 'Partitions', h('input', {
        value: partition, placeholder: 'all', size: 6, inputmode: 'numeric', onChange: event => this.set({ partition: event.target.value.replaceAll(' ', '') })
      })),
      h('label', { class: 'grow' }, 'Filter', h('input', {
        type: 'search', value: filter, placeholder: 'text in key, value or headers', ref: field => { this.search = field },
        onChange: event => this.set({ filter: event.target.value })
      })),
      h('label', { class: 'check' }, h('input', { type: 'checkbox', checked: live, onChange: event => this.set({ live: event.target.checked }) }), 'Live'),
      h('button', { type: 'submit' }, 'Read'))
  }

  nothing({ live, filter, atEnd, scanned, start }) {
    if (live) return h(Notice, { title: 'Waiting for new records' }, 'They appear here as soon as they are written.')
    if (!atEnd) return h(Notice, { title: `Nothing found in ${counted(scanned, 'record')}` }, 'There is more to search.')
    return filter
      ? h(Notice, { title: `None of ${counted(scanned, 'record')} has “${filter}”` },
        start === 'latest' ? 'Only the latest were searched. Begin with the oldest to search all.' : 'The filter looks for exactly this text.')
      : h(Notice, { title: 'There are no records here' }, 'Choose an earlier start, or write some.')
  }

  render(_, state) {
    const { records, error, refused, busy, live, atEnd, scanned, start } = state
    if (refused) return h(Notice, { title: sentence(error) })
    const newestFirst = live || start === 'latest'
    const shown = records && (newestFirst ? [...records].reverse() : records)
    return h('div', null,
      this.controls(state),
      error && h(Notice, { kind: 'bad', title: sentence(error) }),
      !records && !error && h('p', { class: 'quiet', role: 'status' }, 'Loading …'),
      records && !records.length && !busy && this.nothing(state),
      shown && shown.length > 0 && h('div', { class: 'scroll', tabindex: -1 }, h('table', { class: 'messages' },
        h('caption', null, `${counted(shown.length, 'record')}, ${newestFirst ? 'newest' : 'oldest'} first`),
        h('thead', null, h('tr', null, ['', 'Time', 'Partition', 'Offset', 'Key', 'Value'].map((name, index) =>
          h('th', { key: name, scope: 'col', class: index === 2 || index === 3 ? 'number' : '' }, name)))),
        h('tbody', null, shown.map(record => h(Record, { key: `${record.partition}:${record.offset}`, record }))))),
      records && !live && start !== 'latest' && !atEnd && h('button', { type: 'button', disabled: busy, onClick: () => this.more() },
        busy ? 'Reading …' : `Continue after ${counted(scanned, 'record')}`))
  }
}
