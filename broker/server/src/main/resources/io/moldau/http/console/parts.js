// The parts that pages are made of.
import { Component, h } from '/lib/preact.js'
import { read } from '/api.js'
import { sentence } from '/format.js'

/** Loads data again and again while it is shown: props load, view, and every (ms). */
export class Live extends Component {
  componentDidMount() {
    this.tick()
  }

  componentWillUnmount() {
    this.ended = true
    clearTimeout(this.timer)
  }

  async tick() {
    let next
    try {
      next = { data: await this.props.load(), error: null }
    } catch (error) {
      next = { error: error.message }
    }
    if (this.ended) return
    this.setState(next)
    this.timer = setTimeout(() => this.tick(), this.props.every || 3000)
  }

  render({ view }, { data, error }) {
    return h('div', { class: error && data ? 'stale' : '' },
      error && h(Notice, { kind: 'bad', title: sentence(error) }, 'The console keeps trying.'),
      data ? view(data) : !error && h('p', { class: 'quiet', role: 'status' }, 'Loading …'))
  }
}

export const Notice = ({ kind, title, children }) =>
  h('div', { class: `notice ${kind || ''}`, role: kind === 'bad' ? 'alert' : undefined },
    h('strong', null, title), children && h('div', null, children))

/** Names the brokers that did not answer, each with a reason. */
export const Missing = ({ brokers }) => brokers.map(({ broker, reason }) =>
  h(Notice, { key: broker, kind: 'warn', title: sentence(reason) }, 'What only this broker knows is missing here.'))

/** A command line for this cluster: it names a broker unless that is where the command looks anyway. */
export class Command extends Component {
  async componentDidMount() {
    const [broker] = await read('/brokers').catch(() => [])
    if (broker && broker.address !== 'localhost:9092') this.setState({ option: ` -b ${broker.address}` })
  }

  render({ children }, { option }) {
    return h('code', { class: 'command' }, children, option)
  }
}

export const Badge = ({ kind, children }) => h('span', { class: `badge ${kind || ''}` }, children)

export const Tiles = ({ tiles }) =>
  h('dl', { class: 'tiles' }, tiles.map(([name, value, note]) =>
    h('div', { key: name }, h('dt', null, name), h('dd', null, value, note && h('small', null, note)))))

const SHOWN = 100

/**
 * A table that its reader can sort and search. A column has a name and a value (of a row); perhaps a view, which shows it
 * in another way, and number: true, which aligns it. A table below a title of the same words is untitled.
 */
export class Table extends Component {
  state = { sorted: null, down: false, search: '', shown: SHOWN }

  sort(index) {
    const column = this.props.columns[index]
    this.setState(({ sorted, down }) => ({ sorted: index, down: sorted === index ? !down : !!column.number }))
  }

  rows() {
    const { sorted, down, search } = this.state
    const { columns, rows } = this.props
    const found = search
      ? rows.filter(row => columns.some(column => String(column.value(row)).toLowerCase().includes(search.toLowerCase())))
      : [...rows]
    if (sorted == null) return found
    const of = columns[sorted].value
    const compare = (a, b) => (a == null) - (b == null) || (typeof a === 'number' ? a - b : String(a).localeCompare(b))
    return found.sort((a, b) => (down ? -1 : 1) * compare(of(a), of(b)))
  }

  render({ columns, rows, caption, untitled, search: searchable, empty }, { sorted, down, search, shown }) {
    if (!rows.length) return empty || h('p', { class: 'quiet' }, 'There are none.')
    const found = this.rows()
    return h('div', null,
      searchable && rows.length > 10 && h('input', {
        type: 'search', class: 'search', placeholder: searchable, 'aria-label': searchable, value: search,
        onInput: event => this.setState({ search: event.target.value, shown: SHOWN })
      }),
      h('div', { class: 'scroll', tabindex: -1 }, h('table', null,
        h('caption', { class: untitled ? 'unseen' : '' }, caption),
        h('thead', null, h('tr', null, columns.map((column, index) =>
          h('th', {
            key: column.name, scope: 'col', class: column.number ? 'number' : '',
            'aria-sort': sorted === index ? (down ? 'descending' : 'ascending') : undefined
          }, h('button', { type: 'button', onClick: () => this.sort(index) }, column.name))))),
        h('tbody', null, found.slice(0, shown).map((row, index) =>
          h('tr', { key: row.key || index }, columns.map(column =>
            h('td', { key: column.name, class: column.number ? 'number' : '', 'data-name': column.name },
              column.view ? column.view(row) : column.value(row)))))))),
      !found.length && h('p', { class: 'quiet' }, `Nothing has “${search}”.`),
      found.length > shown && h('button', { type: 'button', onClick: () => this.setState({ shown: shown + 10 * SHOWN }) },
        `Show more of ${found.length}`))
  }
}
