// The background work of the brokers.
import { h } from '/lib/preact.js'
import { cancelJob } from '/actions.js'
import { path, read } from '/api.js'
import { ActionButton } from '/dialog.js'
import { NOTHING, count, millis, sentence, time } from '/format.js'
import { Badge, Heading, Live, Missing, Notice, Progress, Tiles, link } from '/parts.js'
import { Table, number, text } from '/table.js'

const KINDS = { succeeded: 'good', failed: 'bad', cancelled: 'warn' }

const badge = state => h(Badge, { kind: KINDS[state] }, state)

const STATE = text('State', 'state', badge)
const PROGRESS = text('Progress', 'percent_done', percent => h(Progress, { percent }))
const ELAPSED = number('Elapsed', 'elapsed_ms', millis)

const isRunning = job => job.state === 'running'

const cancel = (job, small) => isRunning(job) && h(ActionButton, { action: cancelJob(job.job_id), small })

const list = rows => [h(Missing, { brokers: rows.missing }), h(Table, {
  caption: 'Jobs',
  untitled: true,
  search: 'Search jobs',
  rows: [...rows].sort((a, b) => isRunning(b) - isRunning(a) || b.started_at - a.started_at),
  id: row => row.job_id,
  empty: !rows.missing.length && h(Notice, { title: 'The brokers have no background work' }, 'Moves of replicas, searches and audits appear here.'),
  columns: [
    text('Job', 'job_id', id => link('jobs', id)),
    text('Kind', 'kind'),
    text('Description', 'description'),
    STATE,
    PROGRESS,
    number('Started', 'started_at', at => time(at, false)),
    ELAPSED,
    { name: '', value: () => null, view: job => cancel(job, true), number: true }
  ]
})]

export const Jobs = () => [h(Heading, { title: 'Jobs' }), h(Live, { load: () => read('/jobs?all=true'), view: list })]

const one = ({ jobs: [job], tasks, attempts }) => [
  h('div', { class: 'toolbar apart' }, h('span', { class: 'quiet' }, `${job.kind}: ${job.description}`), cancel(job)),
  job.message && h(Notice, { kind: KINDS[job.state], title: sentence(job.message) }),
  h(Tiles, { tiles: [
    ['State', badge(job.state)],
    ['Done', `${Math.floor(job.percent_done)} %`],
    ['Tasks', count(job.tasks_succeeded), `of ${count(job.tasks)}`],
    ['Elapsed', millis(job.elapsed_ms)],
    ['Left', job.left_ms == null ? NOTHING : millis(job.left_ms)]
  ] }),
  h(Table, {
    caption: 'Tasks',
    search: 'Search tasks',
    rows: tasks,
    columns: [text('Task', 'task'), text('Description', 'description'), STATE, PROGRESS, number('Attempts', 'attempts'), ELAPSED]
  }),
  h(Table, {
    caption: 'Attempts',
    search: 'Search attempts',
    rows: attempts,
    columns: [text('Task', 'task'), text('Attempt', 'attempt'), text('Broker', 'broker'), STATE, PROGRESS, text('Message', 'message'), ELAPSED]
  })
]

export const Job = ({ name }) => [
  h(Heading, { title: name, parent: ['jobs', 'Jobs'] }),
  h(Live, { load: () => read(path('jobs', name)), view: one })
]
