// What the dialog of each action asks, and how that becomes the action's arguments. The broker checks them.
// Where the cluster may move on after a preview, previewed gives the rows to which the confirmation keeps.
import { path } from '/api.js'

const optional = text => text.trim() || undefined

/** Lines of key=value, as [key, value]. */
const pairs = text => text.split('\n').filter(line => line.trim()).map(line => {
  const at = line.indexOf('=')
  if (at < 1) throw new Error(`“${line}” is not of the form key=value`)
  return [line.slice(0, at).trim(), line.slice(at + 1)]
})

const settings = text => Object.fromEntries(pairs(text).map(([key, value]) => [key, value.trim()]))

const names = text => text.split(/[\s,]+/).filter(Boolean)

const SETTINGS = { label: 'Settings', kind: 'lines', placeholder: 'retention.ms=7d', hint: 'One key=value in each line' }

export const createTopic = () => ({
  name: 'create-topic',
  title: 'Create topic',
  confirm: 'Create',
  fields: [
    { name: 'topic', label: 'Name', required: true },
    { name: 'partitions', label: 'Partitions', kind: 'number', placeholder: 'default' },
    { name: 'replicas', label: 'Replicas of each', kind: 'number', placeholder: 'default' },
    { name: 'configs', ...SETTINGS }
  ],
  args: ({ topic, partitions, replicas, configs }) =>
    ({ topic: topic.trim(), partitions: optional(partitions), replication_factor: optional(replicas), configs: settings(configs) }),
  next: ({ topic }) => ({ href: '#' + path('topics', topic), text: 'Open the topic' })
})

/** With a setting (a row of the topic's settings), the dialog begins with its present value. */
export const configureTopic = (topic, setting) => ({
  name: 'configure-topic',
  title: 'Configure',
  of: topic,
  confirm: 'Apply',
  fields: [
    { name: 'set', ...SETTINGS, value: setting && `${setting.key}=${setting.value ?? ''}` },
    { name: 'unset', label: 'Back to the default', hint: 'Keys, separated by commas' }
  ],
  args: ({ set, unset }) => ({ topic, set: settings(set), delete: names(unset) })
})

export const produce = topic => ({
  name: 'produce',
  title: 'Produce',
  of: topic,
  confirm: 'Write the record',
  fields: [
    { name: 'key', label: 'Key', placeholder: 'none' },
    { name: 'value', label: 'Value', kind: 'lines', when: ({ tombstone }) => !tombstone },
    { name: 'tombstone', label: 'A tombstone: the record has no value', kind: 'check' },
    { name: 'headers', label: 'Headers', kind: 'lines', hint: 'One key=value in each line' },
    { name: 'partition', label: 'Partition', kind: 'number', placeholder: 'by the key' }
  ],
  args: ({ key, value, tombstone, headers, partition }) => ({
    topic,
    partition: optional(partition),
    key: key || undefined,
    value: tombstone ? null : value,
    headers: pairs(headers).map(([key, value]) => ({ key, value }))
  })
})

const TARGETS = [['beginning', 'The beginning: read all again'], ['end', 'The end: skip what is unread'], ['time', 'A time'], ['offset', 'An offset']]

function partitionsOf(text) {
  if (!names(text).every(name => /^\d+$/.test(name))) throw new Error(`“${text}” is not a list of partitions such as 0, 1`)
  return optional(text) && names(text).map(Number)
}

export const resetGroup = (group, topics) => ({
  name: 'reset-group',
  title: 'Reset offsets',
  of: group,
  confirm: 'Reset',
  risky: true,
  fields: [
    { name: 'to', label: 'Reset to', options: TARGETS, value: 'beginning' },
    { name: 'time', label: 'Time', required: true, when: ({ to }) => to === 'time', hint: 'How long ago, such as 15m or 7d, or a time with its zone, such as 2026-11-01T10:00Z' },
    { name: 'offset', label: 'Offset', required: true, kind: 'number', when: ({ to }) => to === 'offset' },
    { name: 'topic', label: 'Topic', options: [['', 'All that the group has read'], ...topics.map(topic => [topic, topic])] },
    { name: 'partitions', label: 'Partitions', placeholder: 'all', when: ({ topic }) => topic, hint: 'Numbers, separated by commas' }
  ],
  args: ({ to, time, offset, topic, partitions }) => ({
    group,
    to: { time: time.trim(), offset: `offset:${offset}` }[to] ?? to,
    topic: optional(topic),
    partitions: optional(topic) && partitionsOf(partitions)
  }),
  previewed: rows => rows.map(row => ({ topic: row.topic, partition: row.partition, offset: String(row.new_offset) }))
})

/** Without a topic, in all. */
export const electLeaders = topic => ({
  name: 'elect-leaders',
  title: 'Elect leaders',
  of: topic,
  confirm: 'Elect',
  risky: true,
  fields: [{
    name: 'unclean', label: 'Unclean: a replica that is not in sync may lead', kind: 'check',
    hint: 'This gives a leader to partitions that have none, and may lose records. Without it, the preferred replicas take over.'
  }],
  args: ({ unclean }) => ({ topic, unclean }),
  previewed: (rows, { unclean }) => (unclean ? rows.map(({ topic, partition }) => ({ topic, partition })) : undefined)
})

export const drainBroker = broker => ({
  name: 'drain-broker',
  title: 'Drain',
  of: `broker ${broker}`,
  confirm: 'Move the replicas',
  done: 'Begun',
  risky: true,
  fields: [{ name: 'throttle', label: 'Throttle', placeholder: 'none', hint: 'Bytes per second for the copying, such as 50MiB' }],
  args: ({ throttle }) => ({ broker, throttle: optional(throttle) }),
  next: () => ({ href: '#/jobs', text: 'Follow the progress' })
})

export const cancelJob = job => ({
  name: 'cancel-job',
  title: 'Cancel job',
  of: job,
  confirm: 'Stop the job',
  dismiss: 'Let it run',
  risky: true,
  fields: [],
  args: () => ({ job })
})
