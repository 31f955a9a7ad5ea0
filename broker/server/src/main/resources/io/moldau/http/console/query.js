// SQL queries, and the relations that they read.
import { Component, h } from '/lib/preact.js'
import { read } from '/api.js'
import { sentence } from '/format.js'
import { Live, Notice, Table } from '/parts.js'

const SCHEMA_MS = 60000
const SCHEMA_COLUMNS = [
  { name: 'Column', value: row => row.column },
  { name: 'Type', value: row => row.type },
  { name: 'Meaning', value: row => row.meaning }
]

const Answer = ({ columns, rows, warnings }) => [
  warnings.map(warning => h(Notice, { key: warning, kind: 'warn', title: sentence(warning) })),
  h(Table, {
    caption: 'Answer', untitled: true, rows, search: 'Search the answer',
    columns: columns.map((name, index) => ({
      name,
      number: rows.some(row => typeof row[index] === 'number'),
      value: row => row[index],
      view: row => String(row[index] ?? '–')
    }))
  })
]

const schema = relations => relations.map(({ relation, meaning, columns }) =>
  h('details', { key: relation },
    h('summary', null, h('code', null, relation), ' ', h('span', { class: 'quiet' }, meaning)),
    h(Table, { caption: relation, untitled: true, rows: columns, columns: SCHEMA_COLUMNS })))

export class Query extends Component {
  state = { sql: 'select topic, sum(size_bytes) bytes from replicas group by topic order by bytes desc' }

  async run(event) {
    event.preventDefault()
    this.setState({ running: true, answer: null, error: null })
    try {
      this.setState({ running: false, answer: await read('/query?sql=' + encodeURIComponent(this.state.sql)) })
    } catch (error) {
      this.setState({ running: false, error: error.message })
    }
  }

  render(_, { sql, running, answer, error }) {
    return [
      h('h1', null, 'Query'),
      h('form', { class: 'controls', onSubmit: event => this.run(event) },
        h('label', { class: 'grow' }, 'SQL',
          h('input', { value: sql, spellcheck: false, onInput: event => this.setState({ sql: event.target.value }) })),
        h('button', { type: 'submit', disabled: running }, 'Run')),
      running && h('p', { class: 'quiet', role: 'status' }, 'Running …'),
      error && h(Notice, { kind: 'bad', title: sentence(error) }),
      answer && h(Answer, answer),
      h('h2', null, 'Relations'),
      h(Live, { load: () => read('/schema'), view: schema, every: SCHEMA_MS })
    ]
  }
}
