// Numbers for people, with their units.

const whole = new Intl.NumberFormat('en', { maximumFractionDigits: 0 })
const short = new Intl.NumberFormat('en', { maximumSignificantDigits: 3 })

export const NOTHING = '–'

export const count = value => (value == null ? NOTHING : whole.format(value))

/** "1 partition", "1,204 partitions". */
export const counted = (value, noun) => `${count(value)} ${noun}${value === 1 ? '' : 's'}`

/** What the broker says begins in lower case, as its commands print it. */
export const sentence = text => text[0].toUpperCase() + text.slice(1) + (text.endsWith('.') ? '' : '.')

function scaled(value, base, units) {
  let unit = 0
  while (value >= base && unit < units.length - 1) {
    value /= base
    unit++
  }
  return `${value >= 100 ? whole.format(value) : short.format(value)} ${units[unit]}`
}

export const bytes = value => (value == null ? NOTHING : scaled(value, 1024, ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB']))

export const rate = value => (value == null ? NOTHING : `${value < 100 ? short.format(value) : whole.format(value)} /s`)

export function duration(seconds) {
  if (seconds == null) return NOTHING
  if (seconds < 60) return `${whole.format(seconds)} s`
  if (seconds < 3600) return `${Math.floor(seconds / 60)} min ${Math.floor(seconds % 60)} s`
  if (seconds < 86400) return `${Math.floor(seconds / 3600)} h ${Math.floor((seconds % 3600) / 60)} min`
  return `${Math.floor(seconds / 86400)} d ${Math.floor((seconds % 86400) / 3600)} h`
}

const two = value => String(value).padStart(2, '0')

/** Local time to the millisecond; without the date if that is today's. */
export function time(ms) {
  if (ms < 0) return NOTHING
  const at = new Date(ms)
  const day = `${at.getFullYear()}-${two(at.getMonth() + 1)}-${two(at.getDate())} `
  const clock = `${two(at.getHours())}:${two(at.getMinutes())}:${two(at.getSeconds())}`
  return (at.toDateString() === new Date().toDateString() ? '' : day) + `${clock}.${String(at.getMilliseconds()).padStart(3, '0')}`
}
