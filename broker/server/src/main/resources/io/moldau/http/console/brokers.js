// The brokers, and their disks.
import { h } from '/lib/preact.js'
import { read } from '/api.js'
import { bytes, count } from '/format.js'
import { Badge, Live, Missing, Table } from '/parts.js'

async function load() {
  const [cluster, logDirs, unhealthy] = await Promise.all(['/cluster', '/log-dirs', '/partitions?unhealthy=true'].map(read))
  return { cluster, logDirs, brokers: [...cluster.brokers, ...down(cluster.brokers, unhealthy)] }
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

const Disk = ({ dir }) => (used(dir) == null ? '–' : h('span', { class: 'disk' },
  h('meter', { min: 0, max: 1, high: 0.9, optimum: 0, value: used(dir) }, `${Math.round(used(dir) * 100)} %`),
  ` ${Math.round(used(dir) * 100)} % of ${bytes(dir.disk_bytes)}`))

const view = ({ cluster, brokers, logDirs }) => [
  h(Table, {
    caption: 'Brokers',
    rows: brokers,
    columns: [
      { name: 'Broker', value: row => row.broker },
      { name: 'Address', value: row => row.address, view: row => h(Address, { row, controller: cluster.controller }) },
      { name: 'Version', value: row => cluster.versions?.[row.broker] ?? '-' },
      { name: 'Rack', value: row => row.rack || '-' },
      { name: 'Leads', value: row => row.leads, view: row => count(row.leads), number: true },
      { name: 'Replicas', value: row => row.replicas, view: row => count(row.replicas), number: true }
    ]
  }),
  h(Missing, { brokers: logDirs.missing }),
  h(Table, {
    caption: 'Log directories',
    rows: logDirs,
    columns: [
      { name: 'Broker', value: row => row.broker },
      { name: 'Directory', value: row => row.path, view: row => [row.path, ' ', !row.online && h(Badge, { kind: 'bad' }, 'offline')] },
      { name: 'Replicas', value: row => row.replicas, view: row => count(row.replicas), number: true },
      { name: 'Moving here', value: row => row.future_replicas, view: row => count(row.future_replicas), number: true },
      { name: 'Logs', value: row => row.log_bytes, view: row => bytes(row.log_bytes), number: true },
      { name: 'Disk used', value: used, view: dir => h(Disk, { dir }) }
    ]
  })
]

export const Brokers = () => [h('h1', null, 'Brokers and disks'), h(Live, { load, view })]
