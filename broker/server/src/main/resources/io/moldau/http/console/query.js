// SQL queries, and the relations that they read.
import { Component, h } from '/lib/preact.js'
import { read, request } from '/api.js'
import { counted, isNumber, sentence } from '/format.js'
import { Failure, Heading, Live, Notice } from '/parts.js'
import { Table, text } from '/table.js'

const SCHEMA_MS = 60000
const SCHEMA_COLUMNS = [text('Column', 'column'), text('Type', 'type'), text('Meaning', 'meaning')]

const EXAMPLES = {
  'Largest topics': `select topic, sum(size_bytes) bytes
from replicas
group by topic
order by bytes desc limit 20`,
  'Lag by group and topic': `select group_id, o.topic, sum(high_watermark - committed_offset) lag
from offsets o join replicas using (topic, partition)
where role = 'leader'
group by group_id, o.topic
order by lag desc`,
  'Topics that nobody reads': `select topic from topics where not internal
except select topic from assignments
except select topic from offsets`,
  'Connected clients': `select client_id, host, software, count(*) connections
from connections
group by client_id, host, software
order by connections desc`,
  'Slowest requests': `select broker, api, total, errors, round(p99_ms) p99_ms
from requests
order by p99_ms desc nulls last limit 20`,
  'Events of the last hour': `select *
from events
where time > now() - interval '1' hour
order by time desc limit 100`
}

/** The address holds the last query, so that it can be passed on, and is there again after a login. */
const ADDRESS = '#/query//'

/** Tells a spreadsheet that a file is UTF-8. */
const BYTE_ORDER_MARK = '\ufeff'

const route = (sql, more) => '/query?' + new URLSearchParams({ sql, ...more })

const Answer = ({ answer: { columns, rows, warnings } }) => [
  warnings.map(warning => h(Notice, { key: warning, kind: 'warn', title: sentence(warning) })),
  h(Table, {
    caption: counted(rows.length, 'row'),
    rows,
    search: 'Search the answer',
    empty: h(Notice, { title: 'The answer has no rows' }),
    columns: columns.map((name, index) => ({ name, number: rows.some(row => isNumber(row[index])), value: row => row[index] }))
  })
]

const schema = relations => relations.map(({ relation, meaning, columns }) =>
  h('details', { key: relation },
    h('summary', null, h('code', null, relation), ' ', h('span', { class: 'quiet' }, meaning)),
    h(Table, { caption: relation, untitled: true, rows: columns, columns: SCHEMA_COLUMNS })))

export class Query extends Component {
  state = { sql: this.props.part || Object.values(EXAMPLES)[0] }

  async run(sql) {
    const turn = (this.turn = {})
    history.replaceState(null, '', ADDRESS + encodeURIComponent(sql))
    this.setState({ sql, running: true, answer: null, error: null })
    const next = await read(route(sql)).then(answer => ({ answer, answered: sql }), error => ({ error }))
    if (turn === this.turn) this.setState({ ...next, running: false })
  }

  /** The broker writes the file, so that it is what the command writes. It runs the query again for that. */
  async save(format) {
    try {
      const file = await (await request('GET', route(this.state.answered, { format }))).blob()
      const href = URL.createObjectURL(format === 'csv' ? new Blob([BYTE_ORDER_MARK, file]) : file)
      Object.assign(document.createElement('a'), { href, download: `query.${format}` }).click()
      URL.revokeObjectURL(href)
    } catch (error) {
      this.setState({ error })
    }
  }

  render(_, { sql, running, answer, error }) {
    return [
      h(Heading, { title: 'Query' }),
      h('div', { class: 'toolbar', role: 'group', 'aria-label': 'Examples' }, Object.entries(EXAMPLES).map(([name, example]) =>
        h('button', { key: name, type: 'button', class: 'small', onClick: () => this.run(example) }, name))),
      h('textarea', {
        class: 'sql', 'aria-label': 'SQL', rows: 6, value: sql, spellcheck: false, autocapitalize: 'none',
        onInput: event => this.setState({ sql: event.target.value }),
        onKeyDown: event => event.key === 'Enter' && (event.ctrlKey || event.metaKey) && this.run(sql)
      }),
      h('div', { class: 'toolbar' },
        h('button', { type: 'button', class: 'primary', onClick: () => this.run(sql) }, 'Run'),
        h('span', { class: 'quiet', role: 'status' }, running ? 'Running …' : 'or Ctrl+Enter'),
        answer && h('div', { class: 'pager' }, ['csv', 'json'].map(format =>
          h('button', { key: format, type: 'button', onClick: () => this.save(format) }, `Save as ${format.toUpperCase()}`)))),
      error && h(Failure, { error }),
      answer && h(Answer, { answer }),
      h('h2', null, 'Relations'),
      h(Live, { load: () => read('/schema'), view: schema, every: SCHEMA_MS })
    ]
  }
}
