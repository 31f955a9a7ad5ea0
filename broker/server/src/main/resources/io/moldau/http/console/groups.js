// Groups, and how far they are behind.
import { h } from '/lib/preact.js'
import { resetGroup } from '/actions.js'
import { read } from '/api.js'
import { History } from '/chart.js'
import { ActionButton } from '/dialog.js'
import { count, counted, duration, sum } from '/format.js'
import { Badge, Command, Heading, Live, Missing, Notice, Tiles, link } from '/parts.js'
import { Table, number, text } from '/table.js'

const State = ({ state }) => h(Badge, { kind: state === 'Stable' ? 'good' : state === 'Empty' ? '' : 'warn' }, state)

const nothing = h(Notice, { title: 'There are no groups yet' },
  'Consume as a member of one: ', h(Command, null, 'bin/moldau consume greetings --group readers --from beginning'))

/** The rows of /lag, or those of one topic. */
export const GroupTable = ({ rows, empty }) => [h(Missing, { brokers: rows.missing }), h(Table, {
  caption: 'Groups',
  untitled: true,
  search: 'Search groups',
  empty: rows.missing.length ? null : empty,
  rows,
  id: row => row.group,
  columns: [
    text('Group', 'group', group => link('groups', group)),
    text('State', 'state', state => h(State, { state })),
    text('Type', 'type'),
    number('Partitions', 'partitions'),
    number('Lag', 'lag', lag => counted(lag, 'record')),
    number('Behind by', 'lag_seconds', duration)
  ]
})]

export const Groups = () => [
  h(Heading, { title: 'Groups' }),
  h(Live, { load: () => read('/lag'), view: rows => h(GroupTable, { rows, empty: nothing }) })
]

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
    text('Member', 'member'),
    text('Type', 'type'),
    { name: 'Epoch', value: row => row.epoch, number: true },
    { name: 'Progress', value: row => row.progress, view: row => h(Badge, { kind: row.progress === 'settled' ? 'good' : 'warn' }, row.progress) },
    text('Rack', 'rack'),
    { name: 'Topics', value: row => listed(row.topics) },
    text('Pattern', 'pattern'),
    { name: 'Target', value: row => listed(row.target) }
  ]
})

const awaitedBy = row => ({
  acquired: `${row.member} (${row.host ? `client ${row.client} at ${row.host}` : 'not in the group'})`,
  available: row.left_ms === null ? 'a member to fetch it' : 'the end of its back-off',
  archiving: 'its dead letter'
})[row.state] ?? 'the coordinator to store it'

const Oldest = ({ group }) => group.oldest?.length > 0 && h(Table, {
  caption: 'Oldest records in flight',
  search: 'Search records in flight',
  rows: group.oldest,
  id: row => `${row.topic}-${row.partition}`,
  columns: [
    text('Topic', 'topic', topic => link('topics', topic)),
    number('Partition', 'partition'),
    number('Offset', 'offset'),
    number('Deliveries', 'deliveries'),
    { name: 'Waits for', value: awaitedBy },
    number('For', 'for_ms', ms => duration(Math.floor(ms / 1000)))
  ]
})

const protocol = group => group.type !== 'classic'
  ? `Type ${group.type}, assignor ${group.protocol}, epoch ${group.epoch}, target epoch ${group.target_epoch}`
  : 'Type classic' + (group.protocol && `, protocol ${group.protocol}`)

const lag = group => sum(group.partitions, row => row.lag)

/** Null if that is unknown for a partition that lags, as for a visitor who may not read its records. */
const behind = ({ partitions }) => (partitions.some(row => row.lag > 0 && row.lag_seconds == null)
  ? null
  : partitions.reduce((most, row) => Math.max(most, row.lag_seconds || 0), 0))

const one = group => [
  h(Missing, { brokers: group.missing }),
  h('div', { class: 'toolbar apart' },
    h('span', { class: 'quiet' }, protocol(group)),
    h(ActionButton, { action: resetGroup(group.group, [...new Set(group.partitions.map(row => row.topic))]) })),
  h(Holders, { group }),
  h(Tiles, { tiles: [
    ['State', h(State, { state: group.state })],
    ['Members', count(group.members.length)],
    ['Lag', count(lag(group)), 'records'],
    ['Behind by', duration(behind(group))],
    ['Coordinator', link('brokers', group.coordinator, `broker ${group.coordinator}`)]
  ] }),
  h(History, { of: { group: group.group }, now: { lag: lag(group) } }),
  h(Oldest, { group }),
  h(Table, {
    caption: 'Partitions',
    search: 'Search partitions',
    rows: group.partitions,
    id: row => `${row.topic}-${row.partition}`,
    empty: group.type === 'share'
      ? h(Notice, { title: 'The group has not begun in any partition' }, 'Its lag is known from its first fetch on.')
      : h(Notice, { title: 'The group has not committed any offset' }, 'Its lag is known from its first commit on.'),
    columns: [
      text('Topic', 'topic', topic => link('topics', topic)),
      number('Partition', 'partition'),
      number(group.type === 'share' ? 'Start offset' : 'Committed', 'committed'),
      number('End', 'end'),
      number('Lag', 'lag'),
      number('Behind by', 'lag_seconds', duration),
      group.type === 'share' ? number('Locks', 'locks') : text('Member', 'member')
    ]
  }),
  h(Table, {
    caption: 'Members',
    rows: group.members,
    empty: h(Notice, { title: 'No member is connected' }, 'The group keeps its offsets; a consumer that joins continues from them.'),
    columns: [
      text('Member', 'member'),
      text('Client', 'client'),
      text('Host', 'host'),
      { name: 'Partitions', value: row => row.partitions.length, view: row => listed(row.partitions) }
    ]
  }),
  h(Targets, { group })
]

export const Group = ({ name }) => [
  h(Heading, { title: name, parent: ['groups', 'Groups'] }),
  h(Live, { load: () => read('/groups?' + new URLSearchParams({ group: name })), view: one })
]
