// A table that its reader can sort, search and leaf through. Only one page of rows is in the document.
import { Component, h } from '/lib/preact.js'
import { NOTHING, count, isNumber } from '/format.js'

const PAGE = 50
const SEARCHED_FROM = 11

const words = new Intl.Collator('en', { numeric: true })

/** Numbers past 2^53 that are equal as doubles differ as text. */
const compare = (a, b) => (isNumber(a) && isNumber(b) && a - b) || words.compare(String(a), String(b))

/** The column of a field of the rows; view shows its value in another way. */
export const text = (name, field, view) =>
  ({ name, value: row => row[field], view: view && (row => (row[field] == null ? NOTHING : view(row[field], row))) })

export const number = (name, field, view = count) => ({ ...text(name, field, view), number: true })

function cell(column, row) {
  if (column.view) return column.view(row)
  const value = column.value(row)
  return value == null || value === '' ? NOTHING : String(value)
}

/**
 * A column has a name and a value (of a row); perhaps a view, which shows the row in another way, and number: true, which
 * aligns it. A table below a title of the same words is untitled. With id, which names a row, the focus stays in its row
 * when others come and go. The children are controls beside the search field.
 */
export class Table extends Component {
  state = { sorted: null, down: false, search: '', page: 0 }

  sort(index) {
    const column = this.props.columns[index]
    this.setState(({ sorted, down }) => ({ sorted: index, down: sorted === index ? !down : !!column.number, page: 0 }))
  }

  rows() {
    const { sorted, down } = this.state
    const { columns, rows } = this.props
    const search = this.state.search.trim().toLowerCase()
    const found = search
      ? rows.filter(row => columns.some(column => String(column.value(row) ?? '').toLowerCase().includes(search)))
      : rows
    if (!columns[sorted]) return found
    return found.map(row => [columns[sorted].value(row), row])
      .sort(([a], [b]) => (a == null) - (b == null) || (down ? -1 : 1) * compare(a, b))
      .map(([, row]) => row)
  }

  /** Its buttons are never disabled, because a disabled button loses the focus. */
  pager(page, last, rows) {
    const turn = (to, name) => h('button', {
      type: 'button', 'aria-disabled': to < 0 || to > last, onClick: () => this.setState({ page: Math.max(0, Math.min(to, last)) })
    }, name)
    return h('div', { class: 'pager' },
      h('span', { class: 'quiet', role: 'status' }, `${count(page * PAGE + 1)}–${count(Math.min(rows, (page + 1) * PAGE))} of ${count(rows)}`),
      turn(page - 1, 'Previous'), turn(page + 1, 'Next'))
  }

  render({ columns, rows, id, caption, untitled, search: searchable, empty, children }, { sorted, down, search, page: wanted }) {
    const found = this.rows()
    const last = Math.max(0, Math.ceil(found.length / PAGE) - 1)
    const page = Math.min(wanted, last)
    return h('div', null,
      h('div', { class: 'toolbar' },
        searchable && (rows.length >= SEARCHED_FROM || search !== '') && h('input', {
          type: 'search', class: 'search', placeholder: searchable, 'aria-label': searchable, value: search,
          onInput: event => this.setState({ search: event.target.value, page: 0 })
        }),
        children,
        last > 0 && this.pager(page, last, found.length)),
      !rows.length ? empty : h('div', { class: 'scroll' }, h('table', null,
        h('caption', { class: untitled ? 'unseen' : '' }, caption),
        h('thead', null, h('tr', null, columns.map((column, index) =>
          h('th', {
            scope: 'col', class: column.number ? 'number' : '',
            'aria-sort': sorted === index ? (down ? 'descending' : 'ascending') : undefined
          }, column.name && h('button', { type: 'button', onClick: () => this.sort(index) }, column.name))))),
        h('tbody', null, found.slice(page * PAGE, (page + 1) * PAGE).map((row, index) =>
          h('tr', { key: id ? id(row) : index }, columns.map(column =>
            h('td', { class: column.number ? 'number' : '', 'data-name': column.name }, cell(column, row)))))))),
      rows.length > 0 && !found.length && h('p', { class: 'quiet', role: 'status' }, `Nothing has “${search}”.`))
  }
}
