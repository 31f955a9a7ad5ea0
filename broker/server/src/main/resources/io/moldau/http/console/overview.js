// Whether the cluster is well, and if not, why.
import { h } from '/lib/preact.js'
import { read } from '/api.js'
import { Chart } from '/chart.js'
import { count, rate, sentence } from '/format.js'
import { Badge, Command, Live, Missing, Notice, Tiles } from '/parts.js'

const KINDS = { broken: 'bad', degraded: 'warn', unreachable: 'bad' }

/** Why the cluster is not healthy, in the words of "moldau cluster health". */
const Reason = ({ reason: { severity, problem, effect, remedy } }) =>
  h(Notice, { kind: KINDS[severity], title: sentence(problem) }, sentence(effect), h('br'), 'What to do: ', remedy, '.')

async function load() {
  const [health, cluster, topics, groups] = await Promise.all(['/health', '/cluster', '/topics', '/groups'].map(read))
  return { health, cluster, topics, groups }
}

function view({ health, cluster, topics, groups }) {
  return [
    health.health === 'healthy'
      ? h(Notice, { kind: 'good', title: 'The cluster is healthy' },
        'Every partition has a leader, and all its replicas are in sync.')
      : h('p', null, 'The cluster is ', h(Badge, { kind: KINDS[health.health] }, health.health), ' for these reasons:'),
    health.reasons.map(reason => h(Reason, { key: reason.problem, reason })),
    h(Missing, { brokers: groups.missing }),
    h(Tiles, { tiles: [
      ['Brokers', count(cluster.brokers.length), cluster.controller < 0 ? null : `controller ${cluster.controller}`],
      ['Topics', count(topics.length)],
      ['Partitions', count(cluster.partitions), 'internal ones included'],
      ['Groups', count(groups.length)]
    ] }),
    h(Chart, { name: 'rate ', title: 'Records written', format: rate }),
    !topics.length && h(Notice, { title: 'There are no topics yet' },
      'Write something: ', h(Command, null, 'echo hello | bin/moldau produce greetings')),
    h('p', { class: 'quiet' }, 'Cluster ', h('code', null, cluster.cluster), ' · the same data for programs: ',
      h('a', { href: '/api/v1' }, '/api/v1'), ', ', h('a', { href: '/metrics' }, '/metrics'))
  ]
}

export const Overview = () => [h('h1', null, 'Overview'), h(Live, { load, view, every: 5000 })]
