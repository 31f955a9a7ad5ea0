// Topics, and one topic with its partitions, groups, settings and records.
import { Component, h } from '/lib/preact.js'
import { configureTopic, createTopic, electLeaders, produce } from '/actions.js'
import { path, read, readOrNone, session } from '/api.js'
import { History } from '/chart.js'
import { ActionButton } from '/dialog.js'
import { NOTHING, byteRate, bytes, count, millis, rate, span, sum } from '/format.js'
import { GroupTable } from '/groups.js'
import { Messages } from '/messages.js'
import { Badge, Command, Heading, Live, Missing, Notice, Parts, Tiles, link } from '/parts.js'
import { Search } from '/search.js'
import { Settings } from '/settings.js'
import { Table, number, text } from '/table.js'

const NAMED_GROUPS = 2

async function load() {
  const [topics, rates] = await Promise.all([read('/topics?details=true&internal=true'), readOrNone('/rates')])
  const byTopic = new Map(rates.map(row => [row.topic, row]))
  return { rows: topics.map(row => ({ ...byTopic.get(row.topic), ...row })), missing: topics.missing }
}

/** The sizes and settings of thousands of topics take seconds; their names do not. */
const first = async () => ({ rows: await read('/topics?internal=true'), missing: [] })

const deletes = row => row.cleanup_policy?.includes('delete')

const retention = row => [row.retention_ms >= 0 && millis(row.retention_ms), row.retention_bytes >= 0 && bytes(row.retention_bytes)]
  .filter(Boolean).join(' or ') || 'for ever'

const readers = (groups, { topic }) => (groups.length ? h('span', { class: 'names' },
  groups.slice(0, NAMED_GROUPS).map(group => link('groups', group)),
  groups.length > NAMED_GROUPS && h('a', { href: '#' + path('topics', topic, 'groups') }, `${count(groups.length - NAMED_GROUPS)} more`)) : NOTHING)

const COLUMNS = [
  text('Topic', 'topic', topic => link('topics', topic)),
  number('Partitions', 'partitions'),
  number('Replicas', 'replication_factor'),
  number('Size', 'bytes', bytes),
  text('Policy', 'cleanup_policy'),
  {
    name: 'Retention',
    number: true,
    value: row => (!deletes(row) ? null : row.retention_ms < 0 ? Number.MAX_VALUE : row.retention_ms),
    view: row => (deletes(row) ? retention(row) : NOTHING)
  },
  number('Records', 'records_per_second', rate),
  number('Bytes', 'bytes_per_second', byteRate),
  text('Read by', 'groups', readers)
]

class List extends Component {
  render({ rows, missing }, { internal }) {
    return [h(Missing, { brokers: missing }), h(Table, {
      caption: 'Topics',
      untitled: true,
      search: 'Search topics and their groups',
      empty: h(Notice, { title: 'There are no topics yet' },
        'Write something: ', h(Command, null, 'echo hello | bin/moldau produce greetings')),
      rows: internal ? rows : rows.filter(row => !row.topic.startsWith('__')),
      id: row => row.topic,
      columns: COLUMNS
    }, h('label', { class: 'check' },
      h('input', { type: 'checkbox', checked: !!internal, onChange: event => this.setState({ internal: event.target.checked }) }), 'Show internal topics'))]
  }
}

export const Topics = () => [
  h(Heading, { title: 'Topics' }, h(ActionButton, { action: createTopic(), primary: true })),
  h(Live, { first, load, view: topics => h(List, topics), every: 5000 })
]

async function loadPartitions(name) {
  const [topic, offsets] = await Promise.all([read(path('topics', name)), readOrNone('/offsets?topic=' + encodeURIComponent(name))])
  const ranges = new Map(offsets.map(row => [row.partition, row]))
  return { ...topic, missing: offsets.missing, partitions: topic.partitions.map(row => ({ ...ranges.get(row.partition), ...row })) }
}

const Replicas = ({ row }) => row.replicas.map(broker => h(Badge, {
  key: broker, kind: row.in_sync.includes(broker) ? 'good' : 'bad'
}, broker, row.in_sync.includes(broker) ? '' : ' not in sync'))

const TIERS = [
  text('Partition', 'partition'),
  text('State', 'state'),
  number('First offset on disk', 'local_start'),
  number('Uploaded up to', 'uploaded_end'),
  number('On disk', 'local_bytes', bytes),
  number('In the bucket', 'remote_bytes', bytes),
  number('To upload', 'lag_bytes', bytes),
  text('Failure', 'failure')
]

const partitions = topic => [
  h(Missing, { brokers: topic.missing }),
  h(Tiles, { tiles: [
    ['Partitions', count(topic.partitions.length)],
    ['Replicas', count(topic.replication_factor), 'of each'],
    ['Offsets in the log', count(sum(topic.partitions, span))]
  ] }),
  h(History, { of: { topic: topic.topic } }),
  h(Table, {
    caption: 'Partitions',
    search: 'Search partitions',
    rows: topic.partitions,
    columns: [
      text('Partition', 'partition'),
      text('Leader', 'leader', leader => (leader < 0 ? h(Badge, { kind: 'bad' }, 'none') : link('brokers', leader, `broker ${leader}`))),
      { name: 'Replicas on brokers', value: row => row.in_sync.length, view: row => h(Replicas, { row }) },
      number('First offset', 'start'),
      number('Next offset', 'end')
    ]
  }),
  topic.tiers && h(Table, { caption: 'Tiers', rows: topic.tiers, columns: TIERS })
]

const unread = h(Notice, { title: 'No group reads this topic' }, 'A group is listed here from its first commit on.')

const change = name => session.actions && (row => h(ActionButton, { action: configureTopic(name, row), small: true }, 'Change'))

const PARTS = { '': 'Partitions', messages: 'Messages', search: 'Search', groups: 'Read by', settings: 'Settings' }

function content(name, part) {
  const live = (load, view, every) => h(Live, { key: part, load, view, every })
  if (!session.messages && (part === 'messages' || part === 'search')) {
    return h(Notice, { title: 'This broker does not show the records of topics' }, h('code', null, 'moldau.http.messages.enable'), ' is false.')
  }
  switch (part) {
    case 'messages': return h(Messages, { topic: name })
    case 'search': return h(Search, { topic: name })
    case 'groups': return live(() => read(path('topics', name, 'groups')), rows => h(GroupTable, { rows, empty: unread }))
    case 'settings': return live(() => read(path('topics', name, 'config')), rows => h(Settings, { rows, change: change(name) }), 10000)
    default: return live(() => loadPartitions(name), partitions)
  }
}

export const Topic = ({ name, part }) => [
  h(Heading, { title: name, parent: ['topics', 'Topics'] },
    [electLeaders, configureTopic, produce].map(action => h(ActionButton, { action: action(name), primary: action === produce }))),
  h(Parts, { page: 'topics', name, parts: PARTS, part }),
  content(name, part)
]
