// Consumer groups, and how far they are behind.
import { h } from '/lib/preact.js'
import { path, read } from '/api.js'
import { Chart, Spark } from '/chart.js'
import { count, counted, duration } from '/format.js'
import { Badge, Command, Live, Missing, Notice, Table, Tiles } from '/parts.js'

const State = ({ state }) => h(Badge, { kind: state === 'Stable' ? 'good' : state === 'Empty' ? '' : 'warn' }, state)

const nothing = h(Notice, { title: 'There are no groups yet' },
  'Consume as a member of one: ', h(Command, null, 'bin/moldau consume greetings --group readers --from beginning'))

const list = lags => [h(Missing, { brokers: lags.missing }), h(Table, {
  caption: 'Groups',
  untitled: true,
  search: 'Search groups',
  empty: lags.missing.length ? null : nothing,
  rows: lags,
  columns: [
    { name: 'Group', value: row => row.group, view: row => h('a', { href: '#' + path('groups', row.group) }, row.group) },
    { name: 'State', value: row => row.state, view: row => h(State, row) },
    { name: 'Type', value: row => row.type },
    { name: 'Partitions', value: row => row.partitions, view: row => count(row.partitions), number: true },
    { name: 'Lag', value: row => row.lag, view: row => counted(row.lag, 'record'), number: true },
    { name: 'Behind by', value: row => row.lag_seconds, view: row => duration(row.lag_seconds), number: true },
    { name: 'Lag over time', value: row => row.lag, view: row => h(Spark, { name: 'lag ' + row.group }) }
  ]
})]

export const Groups = () => [h('h1', null, 'Groups'), h(Live, { load: () => read('/lag'), view: list })]

const sum = rows => rows.reduce((total, row) => total + (row.lag || 0), 0)

const listed = names => names.join(', ') || '–'

const MAX_HOLDERS = 5

const awaited = member => member.progress === 'away' ? 'return, or for its session to end'
  : member.unreleased.length ? `release ${listed(member.unreleased)}` : 'learn of its target'

const Holders = ({ group }) => {
  const ids = new Set(group.held_up_by)
  return ids.size > 0 && h(Notice, { kind: 'warn', title: `The group waits for ${counted(ids.size, 'member')}` },
    group.members.filter(member => ids.has(member.member)).slice(0, MAX_HOLDERS).map(member =>
      h('div', { key: member.member }, `For ${member.member} (client ${member.client} at ${member.host}) to ${awaited(member)}.`)))
}

// Only the coordinator of a group of the consumer protocol knows these.
const Targets = ({ group }) => group.type === 'consumer' && group.members.length > 0 && h(Table, {
  caption: 'Subscriptions and targets',
  search: 'Search targets',
  rows: group.members,
  columns: [
    { name: 'Member', value: row => row.member },
    { name: 'Type', value: row => row.type || '–' },
    { name: 'Epoch', value: row => row.epoch, number: true },
    { name: 'Progress', value: row => row.progress, view: row => h(Badge, { kind: row.progress === 'settled' ? 'good' : 'warn' }, row.progress) },
    { name: 'Rack', value: row => row.rack || '–' },
    { name: 'Topics', value: row => listed(row.topics) },
    { name: 'Pattern', value: row => row.pattern || '–' },
    { name: 'Target', value: row => listed(row.target) }
  ]
})

const protocol = group => group.type === 'consumer'
  ? `Type consumer, assignor ${group.protocol}, epoch ${group.epoch}, target epoch ${group.target_epoch}`
  : 'Type classic' + (group.protocol && `, protocol ${group.protocol}`)

const one = group => [
  h(Missing, { brokers: group.missing }),
  h('p', { class: 'quiet' }, protocol(group)),
  h(Holders, { group }),
  h(Tiles, { tiles: [
    ['State', h(State, group)],
    ['Members', count(group.members.length)],
    ['Lag', count(sum(group.partitions)), 'records'],
    ['Behind by', duration(group.partitions.reduce((most, row) => Math.max(most, row.lag_seconds || 0), 0))],
    ['Coordinator', `broker ${group.coordinator}`]
  ] }),
  h(Chart, { name: 'lag ' + group.group, title: 'Lag in records', format: count }),
  h(Table, {
    caption: 'Partitions',
    search: 'Search partitions',
    rows: group.partitions,
    empty: h(Notice, { title: 'The group has not committed any offset' }, 'Its lag is known from its first commit on.'),
    columns: [
      { name: 'Topic', value: row => row.topic, view: row => h('a', { href: '#' + path('topics', row.topic) }, row.topic) },
      { name: 'Partition', value: row => row.partition },
      { name: 'Committed', value: row => row.committed, view: row => count(row.committed), number: true },
      { name: 'End', value: row => row.end, view: row => count(row.end), number: true },
      { name: 'Lag', value: row => row.lag, view: row => count(row.lag), number: true },
      { name: 'Behind by', value: row => row.lag_seconds, view: row => duration(row.lag_seconds), number: true },
      { name: 'Member', value: row => row.member, view: row => row.member || '–' }
    ]
  }),
  h(Table, {
    caption: 'Members',
    rows: group.members,
    empty: h(Notice, { title: 'No member is connected' }, 'The group keeps its offsets; a consumer that joins continues from them.'),
    columns: [
      { name: 'Member', value: row => row.member },
      { name: 'Client', value: row => row.client },
      { name: 'Host', value: row => row.host },
      { name: 'Partitions', value: row => row.partitions.length, view: row => listed(row.partitions) }
    ]
  }),
  h(Targets, { group })
]

export const Group = ({ name }) => [
  h('h1', null, h('a', { href: '#/groups' }, 'Groups'), ' / ', name),
  h(Live, { load: () => read('/groups?' + new URLSearchParams({ group: name })), view: one })
]
