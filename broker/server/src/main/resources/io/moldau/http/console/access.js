// Who may do what, and how much: ACLs and quotas.
import { h } from '/lib/preact.js'
import { read } from '/api.js'
import { byteRate, sentence } from '/format.js'
import { Badge, Heading, Live, Notice } from '/parts.js'
import { Table, number, text } from '/table.js'

const EVERY_MS = 10000
const NO_AUTHORIZER = 404

const loadAcls = () => read('/acls').then(rows => ({ rows, none: 'There are no ACLs' }), error => {
  if (error.status !== NO_AUTHORIZER) throw error
  return { rows: [], none: sentence(error.message) }
})

const acls = ({ rows, none }) => h(Table, {
  caption: 'ACLs',
  untitled: true,
  search: 'Search ACLs',
  rows,
  empty: h(Notice, { title: none }),
  columns: [
    text('Principal', 'principal'),
    text('Permission', 'permission', permission => h(Badge, { kind: permission.toLowerCase() === 'deny' ? 'bad' : 'good' }, permission)),
    text('Operation', 'operation'),
    text('Resource', 'resource'),
    text('Name', 'name', name => h('code', null, name)),
    text('Pattern', 'pattern'),
    text('From host', 'host')
  ]
})

export const Acls = () => [h(Heading, { title: 'ACLs' }), h(Live, { load: loadAcls, view: acls, every: EVERY_MS })]

const limit = (value, { quota }) => (quota.endsWith('byte_rate') ? byteRate(value) : quota.endsWith('percentage') ? `${value} %` : `${value}/s`)

const quotas = rows => h(Table, {
  caption: 'Quotas',
  untitled: true,
  search: 'Search quotas',
  rows,
  empty: h(Notice, { title: 'No client is limited' }, h('code', null, 'moldau quota set'), ' limits a user, a client id or an IP address.'),
  columns: [
    text('User', 'user'),
    text('Client id', 'client_id'),
    text('IP address', 'ip'),
    text('Quota', 'quota', quota => h('code', null, quota)),
    number('Limit', 'limit', limit)
  ]
})

export const Quotas = () => [h(Heading, { title: 'Quotas' }), h(Live, { load: () => read('/quotas'), view: quotas, every: EVERY_MS })]
