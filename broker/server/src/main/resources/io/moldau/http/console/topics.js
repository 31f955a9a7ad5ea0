// Topics, and one topic with its partitions, settings and records.
import { h } from '/lib/preact.js'
import { latest, path, read } from '/api.js'
import { Chart, Spark } from '/chart.js'
import { count, rate } from '/format.js'
import { Messages } from '/messages.js'
import { Badge, Command, Live, Missing, Notice, Table, Tiles } from '/parts.js'

async function load() {
  const [topics, offsets] = await Promise.all(['/topics?internal=true', '/offsets'].map(read))
  const records = new Map()
  for (const { topic, start, end } of offsets) records.set(topic, (records.get(topic) || 0) + end - start)
  const rows = topics.map(topic => ({ ...topic, key: topic.topic, records: records.get(topic.topic) }))
    .sort((a, b) => a.topic.startsWith('__') - b.topic.startsWith('__'))
  return { rows, missing: offsets.missing }
}

const list = ({ rows, missing }) => [h(Missing, { brokers: missing }), h(Table, {
  caption: 'Topics',
  untitled: true,
  search: 'Search topics',
  empty: h(Notice, { title: 'There are no topics yet' },
    'Write something: ', h(Command, null, 'echo hello | bin/moldau produce greetings')),
  rows,
  columns: [
    { name: 'Topic', value: row => row.topic, view: row => h('a', { href: '#' + path('topics', row.topic) }, row.topic) },
    { name: 'Partitions', value: row => row.partitions, view: row => count(row.partitions), number: true },
    { name: 'Replicas', value: row => row.replication_factor, number: true },
    { name: 'Offsets in the log', value: row => row.records, view: row => count(row.records), number: true },
    { name: 'Written', value: row => latest('rate ' + row.topic), view: row => rate(latest('rate ' + row.topic)), number: true },
    { name: 'Over time', value: row => latest('rate ' + row.topic), view: row => h(Spark, { name: 'rate ' + row.topic }) }
  ]
})]

export const Topics = () => [h('h1', null, 'Topics'), h(Live, { load, view: list })]

const PARTS = { '': 'Partitions', messages: 'Messages', settings: 'Settings' }

async function loadPartitions(name) {
  const [topic, offsets] = await Promise.all([read(path('topics', name)), read('/offsets?topic=' + encodeURIComponent(name))])
  const ranges = new Map(offsets.map(row => [row.partition, row]))
  return { ...topic, missing: offsets.missing, partitions: topic.partitions.map(row => ({ ...ranges.get(row.partition), ...row })) }
}

const Replicas = ({ row }) => row.replicas.map(broker => h(Badge, {
  key: broker, kind: row.in_sync.includes(broker) ? 'good' : 'bad'
}, broker, row.in_sync.includes(broker) ? '' : ' not in sync'))

const partitions = topic => [
  h(Missing, { brokers: topic.missing }),
  h(Tiles, { tiles: [
    ['Partitions', count(topic.partitions.length)],
    ['Replicas', count(topic.replication_factor), 'of each'],
    ['Offsets in the log', count(topic.partitions.reduce((sum, row) => sum + (row.end - row.start || 0), 0))]
  ] }),
  h(Chart, { name: 'rate ' + topic.topic, title: 'Records written', format: rate }),
  h(Table, {
    caption: 'Partitions',
    search: 'Search partitions',
    rows: topic.partitions,
    columns: [
      { name: 'Partition', value: row => row.partition },
      { name: 'Leader', value: row => row.leader, view: row => (row.leader < 0 ? h(Badge, { kind: 'bad' }, 'none') : `broker ${row.leader}`) },
      { name: 'Replicas on brokers', value: row => row.in_sync.length, view: row => h(Replicas, { row }) },
      { name: 'First offset', value: row => row.start, view: row => count(row.start), number: true },
      { name: 'Next offset', value: row => row.end, view: row => count(row.end), number: true }
    ]
  })
]

const SOURCES = { topic: 'this topic', 'broker-defaults': 'all brokers, at run time', broker: 'the broker, at run time', file: 'the properties of the broker' }

const settings = name => all => h(Table, {
  caption: 'Settings that differ from the default',
  rows: all.filter(row => row.source !== 'default'),
  empty: h(Notice, { title: 'Everything has its default' },
    'To change a setting: ', h(Command, null, `bin/moldau topic alter ${name} --set retention.ms=86400000`)),
  columns: [
    { name: 'Setting', value: row => row.key, view: row => h('code', null, row.key) },
    { name: 'Value', value: row => row.value, view: row => h('code', null, row.value) },
    { name: 'Set by', value: row => SOURCES[row.source] || row.source }
  ]
})

export const Topic = ({ name, part }) => [
  h('h1', null, h('a', { href: '#/topics' }, 'Topics'), ' / ', name),
  h('nav', { class: 'parts', 'aria-label': 'Parts of the topic' }, Object.entries(PARTS).map(([key, title]) =>
    h('a', { key, href: '#' + path('topics', name) + (key && '/' + key), 'aria-current': key === part ? 'page' : undefined }, title))),
  part === 'messages' ? h(Messages, { key: part, topic: name })
    : part === 'settings' ? h(Live, { key: part, load: () => read(path('topics', name, 'config')), view: settings(name), every: 10000 })
      : h(Live, { key: part, load: () => loadPartitions(name), view: partitions })
]
