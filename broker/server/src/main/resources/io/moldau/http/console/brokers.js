// The brokers, their disks, and the logs that they have set aside.
import { h } from '/lib/preact.js'
import { drainBroker, electLeaders } from '/actions.js'
import { path, read } from '/api.js'
import { History } from '/chart.js'
import { ActionButton } from '/dialog.js'
import { NOTHING, bytes, count, sum, time } from '/format.js'
import { Badge, Heading, Live, Missing, Notice, Parts, Tiles, link } from '/parts.js'
import { Settings } from '/settings.js'
import { Table, number, text } from '/table.js'

async function load() {
  const [cluster, unhealthy] = await Promise.all(['/cluster', '/partitions?unhealthy=true'].map(read))
  return { cluster, brokers: [...cluster.brokers, ...down(cluster.brokers, unhealthy)] }
}

/** The cluster lists live brokers only; others are known from the replicas that they should have. */
function down(live, unhealthy) {
  const replicas = new Map()
  for (const broker of unhealthy.flatMap(partition => partition.replicas)) {
    if (!live.some(each => each.broker === broker)) replicas.set(broker, (replicas.get(broker) || 0) + 1)
  }
  return [...replicas].map(([broker, count]) => ({ broker, down: true, leads: 0, replicas: count }))
}

const Address = ({ row, controller }) => (row.down
  ? h(Badge, { kind: 'bad' }, 'down')
  : [row.address, ' ', row.broker === controller && h(Badge, null, 'controller')])

const used = dir => (dir.disk_bytes ? 1 - dir.disk_free_bytes / dir.disk_bytes : null)

const Disk = ({ dir }) => (used(dir) == null ? '–' : h('span', { class: 'gauge' },
  h('meter', { min: 0, max: 1, high: 0.9, optimum: 0, value: used(dir) }, `${Math.round(used(dir) * 100)} %`),
  ` ${Math.round(used(dir) * 100)} % of ${bytes(dir.disk_bytes)}`))

const brokerLink = broker => link('brokers', broker, `broker ${broker}`)

const rack = name => (name && name !== '-' ? name : NOTHING)

const list = ({ cluster, brokers }) => h(Table, {
  caption: 'Brokers',
  untitled: true,
  search: 'Search brokers',
  rows: brokers,
  id: row => row.broker,
  columns: [
    text('Broker', 'broker', brokerLink),
    { name: 'Address', value: row => row.address, view: row => h(Address, { row, controller: cluster.controller }) },
    { name: 'Version', value: row => cluster.versions?.[row.broker] },
    text('Rack', 'rack', rack),
    number('Leads', 'leads'),
    number('Replicas', 'replicas')
  ]
})

const DIRECTORY = [
  text('Directory', 'path', (path, row) => [h('span', { class: 'long' }, path), ' ', !row.online && h(Badge, { kind: 'bad' }, 'offline')]),
  number('Replicas', 'replicas'),
  number('Moving here', 'future_replicas'),
  number('Logs', 'log_bytes', bytes),
  { name: 'Disk used', value: used, view: dir => h(Disk, { dir }) }
]

const directories = rows => [h(Missing, { brokers: rows.missing }), h(Table, {
  caption: 'Log directories',
  rows,
  columns: [text('Broker', 'broker', brokerLink), ...DIRECTORY]
})]

const hidden = h(Notice, { kind: 'warn', title: 'Not allowed' }, 'Your ACLs do not let you see the log directories.')

export const Brokers = () => [
  h(Heading, { title: 'Brokers and disks' }, h(ActionButton, { action: electLeaders() })),
  h(Live, { load, view: list }),
  h(Live, { load: () => read('/log-dirs'), view: directories, refused: hidden })
]

const one = broker => [
  h('p', { class: 'quiet' }, h('code', null, broker.address), ' ', broker.controller && h(Badge, null, 'controller')),
  h(Tiles, { tiles: [
    ['Leads', count(broker.leads), broker.leads === 1 ? 'partition' : 'partitions'],
    ['Replicas', count(broker.replicas)],
    ['Version', broker.version ?? NOTHING],
    ['Rack', rack(broker.rack)]
  ] }),
  h(History, { of: { broker: broker.broker }, now: { disk_bytes: broker.log_dirs && sum(broker.log_dirs, dir => dir.log_bytes) } }),
  broker.log_dirs ? h(Table, { caption: 'Log directories', rows: broker.log_dirs, columns: DIRECTORY }) : hidden
]

const replicas = ({ partitions }) => h(Table, {
  caption: 'Replicas',
  untitled: true,
  search: 'Search replicas',
  rows: [...partitions].sort((a, b) => a.topic.startsWith('__') - b.topic.startsWith('__')),
  id: row => `${row.topic}-${row.partition}`,
  empty: h(Notice, { title: 'The broker has no replicas' }),
  columns: [
    text('Topic', 'topic', topic => link('topics', topic)),
    number('Partition', 'partition'),
    {
      name: 'Role',
      value: row => (row.leads ? 'leader' : row.in_sync ? 'follower' : 'not in sync'),
      view: row => (row.leads ? h(Badge, null, 'leader') : row.in_sync ? 'follower' : h(Badge, { kind: 'bad' }, 'not in sync'))
    },
    text('Directory', 'log_dir'),
    number('Size', 'bytes', bytes)
  ]
})

const PARTS = { '': 'Disks', replicas: 'Replicas', settings: 'Settings' }

export const Broker = ({ name, part }) => [
  h(Heading, { title: `Broker ${name}`, parent: ['brokers', 'Brokers'] }, h(ActionButton, { action: drainBroker(name) })),
  h(Parts, { page: 'brokers', name, parts: PARTS, part }),
  part === 'settings'
    ? h(Live, { key: part, load: () => read(path('brokers', name, 'config')), view: rows => h(Settings, { rows }), every: 10000 })
    : h(Live, { key: part, load: () => read(path('brokers', name)), view: part === 'replicas' ? replicas : one, every: 5000 })
]

const strays = rows => [h(Missing, { brokers: rows.missing }), h(Table, {
  caption: 'Strays',
  untitled: true,
  search: 'Search strays',
  rows,
  empty: !rows.missing.length && h(Notice, { title: 'No broker has set a log aside' }),
  columns: [
    text('Broker', 'broker', brokerLink),
    { name: 'Partition', value: row => `${row.topic}-${row.partition}` },
    number('First offset', 'start_offset'),
    number('Next offset', 'end_offset'),
    number('Size', 'bytes', bytes),
    text('Set aside', 'set_aside', at => time(Date.parse(at), false)),
    text('Why', 'reason', (reason, row) => [reason, h('br'), h('small', { class: 'long' }, `${row.log_dir}/${row.directory}`)])
  ]
})]

export const Strays = () => [
  h(Heading, { title: 'Strays' }),
  h('p', { class: 'quiet' }, 'Logs that belong to no partition of their broker. ',
    h('code', null, 'moldau log adopt'), ' brings one back, and ', h('code', null, 'moldau log discard'), ' deletes it.'),
  h(Live, { load: () => read('/strays'), view: strays, every: 10000 })
]
