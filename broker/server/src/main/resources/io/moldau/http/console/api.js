// Reads the API, and samples what changes, so that charts have a past when a page is opened.

/**
 * The JSON at a path below /api/v1; an Error with the server's explanation and the status if there is none. A list has
 * the brokers that did not answer in its property missing.
 */
export async function read(path) {
  let response
  try {
    response = await fetch('/api/v1' + path)
  } catch {
    throw new Error('The broker does not answer. Is it running?')
  }
  const body = await response.json().catch(() => ({}))
  if (!response.ok) {
    const error = new Error(body.error || `The broker answered with status ${response.status}.`)
    throw Object.assign(error, { status: response.status })
  }
  if (Array.isArray(body)) {
    const ids = response.headers.get('moldau-missing-brokers')
    body.missing = (ids ? ids.split(',') : []).map(broker => ({ broker, reason: `broker ${broker} does not answer` }))
  }
  return body
}

/** A path of names, whatever characters they have. */
export const path = (...names) => '/' + names.map(encodeURIComponent).join('/')

const SAMPLE_MS = 3000
const SAMPLES = 400

/** Series by name: parallel lists of seconds and values, as charts take them. */
const series = new Map()

const watched = new Set()

function add(name, seconds, value) {
  if (!series.has(name)) series.set(name, [[], []])
  const [times, values] = series.get(name)
  times.push(seconds)
  values.push(value)
  if (times.length > SAMPLES) {
    times.shift()
    values.shift()
  }
}

export const samples = name => series.get(name) || [[], []]

/** The latest value of a series; undefined without one. */
export const latest = name => samples(name)[1].at(-1)

const written = new Map()

/** Records per second follow from two looks at the log end offsets. */
function addRates(offsets, now) {
  const ends = new Map([['', 0]])
  for (const { topic, end } of offsets) {
    ends.set(topic, (ends.get(topic) || 0) + end)
    if (!topic.startsWith('__')) ends.set('', ends.get('') + end)
  }
  for (const [topic, end] of ends) {
    const before = written.get(topic)
    if (before && now > before.now) add('rate ' + topic, now, Math.max(0, (end - before.end) / (now - before.now)))
    written.set(topic, { now, end })
  }
}

async function sample() {
  if (document.visibilityState === 'visible') {
    try {
      const [offsets, lags] = await Promise.all([read('/offsets'), read('/lag')])
      const now = Date.now() / 1000
      // Without a broker's part the sum would fall, and rise again.
      if (!offsets.missing.length) addRates(offsets, now)
      for (const { group, lag } of lags) add('lag ' + group, now, lag)
      watched.forEach(changed => changed())
    } catch {
      // The page itself reports that the broker does not answer.
    }
  }
  setTimeout(sample, SAMPLE_MS)
}

/** Calls back after each sample; returns what ends that. */
export function onSample(changed) {
  watched.add(changed)
  return () => watched.delete(changed)
}

sample()
