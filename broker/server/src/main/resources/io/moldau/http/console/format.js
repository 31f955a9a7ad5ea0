// Numbers for people, with their units.
import { Exact } from '/api.js'

const whole = new Intl.NumberFormat('en', { maximumFractionDigits: 0 })
const short = new Intl.NumberFormat('en', { maximumSignificantDigits: 3 })

export const NOTHING = '–'

export const isNumber = value => typeof value === 'number' || value instanceof Exact

/** A formatter keeps all digits of a text, but not of a double. */
export const count = value => (value == null ? NOTHING : whole.format(String(value)))

/** How many offsets lie between a partition's start and its end. */
export const span = ({ start, end }) => (end == null || start == null ? 0 : Number(BigInt(String(end)) - BigInt(String(start))))

export const sum = (rows, value) => rows.reduce((total, row) => total + Number(value(row) ?? 0), 0)

/** "1 partition", "1,204 partitions". */
export const counted = (value, noun) => `${count(value)} ${noun}${value === 1 ? '' : 's'}`

/** What the broker says begins in lower case, as its commands print it. A name such as orders-0 keeps its case. */
export const sentence = text => text.replace(/^[a-z](?=[a-z]*(,? |$))/, first => first.toUpperCase()) + (text.endsWith('.') ? '' : '.')

function scaled(value, base, units) {
  let unit = 0
  while (value >= base && unit < units.length - 1) {
    value /= base
    unit++
  }
  return `${value >= 100 ? whole.format(value) : short.format(value)} ${units[unit]}`
}

export const bytes = value => (value == null ? NOTHING : scaled(Number(value), 1024, ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB']))

export const rate = value => (value == null ? NOTHING : `${value < 100 ? short.format(value) : whole.format(value)}/s`)

export const byteRate = value => (value == null ? NOTHING : `${bytes(value)}/s`)

export function duration(seconds) {
  if (seconds == null) return NOTHING
  if (seconds < 60) return `${whole.format(seconds)} s`
  const both = (large, unit, small, lesser) => {
    const rest = Math.floor((seconds % large) / small)
    return `${whole.format(Math.floor(seconds / large))} ${unit}${rest ? ` ${rest} ${lesser}` : ''}`
  }
  if (seconds < 3600) return both(60, 'min', 1, 's')
  return seconds < 86400 ? both(3600, 'h', 60, 'min') : both(86400, 'd', 3600, 'h')
}

export const millis = ms => (ms < 1000 ? `${ms} ms` : duration(ms / 1000))

const two = value => String(value).padStart(2, '0')

/** Local time to the millisecond, or else the second; without the date if that is today's. */
export function time(ms, exact = true) {
  if (ms < 0) return NOTHING
  const at = new Date(Number(ms))
  if (Number.isNaN(at.getTime())) return String(ms) // a producer may choose any timestamp
  const day = `${at.getFullYear()}-${two(at.getMonth() + 1)}-${two(at.getDate())} `
  const clock = `${two(at.getHours())}:${two(at.getMinutes())}:${two(at.getSeconds())}`
  return (at.toDateString() === new Date().toDateString() ? '' : day) + clock + (exact ? `.${String(at.getMilliseconds()).padStart(3, '0')}` : '')
}
