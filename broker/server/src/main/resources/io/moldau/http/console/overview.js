// Whether the cluster is well, and if not, why. Each part loads by itself, so that a refusal of one leaves the others.
import { h } from '/lib/preact.js'
import { read } from '/api.js'
import { History } from '/chart.js'
import { count, sentence } from '/format.js'
import { Badge, Command, Heading, Live, Missing, Notice, Tiles } from '/parts.js'

const KINDS = { broken: 'bad', degraded: 'warn', unreachable: 'bad' }

/** Why the cluster is not healthy, in the words of "moldau cluster health". */
const Reason = ({ reason: { severity, problem, effect, remedy } }) =>
  h(Notice, { kind: KINDS[severity], title: sentence(problem) }, sentence(effect), h('br'), 'What to do: ', remedy, '.')

const health = ({ health, reasons }) => [
  health === 'healthy'
    ? h(Notice, { kind: 'good', title: 'The cluster is healthy' }, 'Every partition has a leader, and all its replicas are in sync.')
    : h('p', null, 'The cluster is ', h(Badge, { kind: KINDS[health] }, health), ' for these reasons:'),
  reasons.map(reason => h(Reason, { key: reason.problem, reason }))
]

async function load() {
  const [cluster, topics, groups] = await Promise.all(['/cluster', '/topics', '/groups'].map(read))
  return { cluster, topics, groups }
}

const to = (page, value) => h('a', { href: `#/${page}`, 'aria-label': `${count(value)} ${page}` }, count(value))

const figures = ({ cluster, topics, groups }) => [
  h(Missing, { brokers: groups.missing }),
  h(Tiles, { tiles: [
    ['Brokers', to('brokers', cluster.brokers.length), cluster.controller < 0 ? null : `controller ${cluster.controller}`],
    ['Topics', to('topics', topics.length)],
    ['Partitions', count(cluster.partitions), 'internal ones included'],
    ['Groups', to('groups', groups.length)]
  ] }),
  !topics.length && h(Notice, { title: 'There are no topics yet' },
    'Write something: ', h(Command, null, 'echo hello | bin/moldau produce greetings')),
  h(History),
  h('p', { class: 'quiet' }, 'Cluster ', h('code', null, cluster.cluster), ' · the same data for programs: ',
    h('a', { href: '/api/v1' }, '/api/v1'), ', ', h('a', { href: '/metrics' }, '/metrics'))
]

export const Overview = () => [
  h(Heading, { title: 'Overview' }),
  h(Live, { load: () => read('/health'), view: health, every: 5000 }),
  h(Live, { load, view: figures, every: 5000 })
]
