// Transactional ids, and the states of their transactions.
import { h } from '/lib/preact.js'
import { read } from '/api.js'
import { Badge, Heading, Live, Missing, Notice, link } from '/parts.js'
import { Table, number, text } from '/table.js'

const kind = state => (state === 'CompleteCommit' ? 'good' : state === 'Ongoing' || state.startsWith('Prepare') ? 'warn' : '')

const view = rows => [h(Missing, { brokers: rows.missing }), h(Table, {
  caption: 'Transactions',
  untitled: true,
  search: 'Search transactions',
  rows,
  id: row => row.transactional_id,
  empty: !rows.missing.length && h(Notice, { title: 'There are no transactional producers' }),
  columns: [
    text('Transactional id', 'transactional_id'),
    text('State', 'state', state => h(Badge, { kind: kind(state) }, state)),
    number('Producer id', 'producer_id', String),
    text('Coordinator', 'coordinator', broker => link('brokers', broker, `broker ${broker}`))
  ]
})]

export const Transactions = () => [h(Heading, { title: 'Transactions' }), h(Live, { load: () => read('/transactions'), view })]
