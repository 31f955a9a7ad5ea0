// Charts of the last hours, which the broker remembers.
import { Component, h } from '/lib/preact.js'
import UPlot from '/lib/uplot.js'
import { read } from '/api.js'
import { byteRate, bytes, count, rate } from '/format.js'
import { Live } from '/parts.js'

const HISTORY_MS = 5000
const HEIGHT = 150

/** Between two marks of the time axis. */
const SECONDS = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 10800, 21600]

/** Between two marks of an axis of whole numbers, and of one of bytes. */
const DECIMAL = Array.from({ length: 19 }, (_, power) => [1, 2, 5].map(factor => factor * 10 ** power)).flat()
const BINARY = Array.from({ length: 60 }, (_, power) => 2 ** power)

const SERIES = {
  records_per_second: { title: 'Records written', format: rate, steps: DECIMAL },
  bytes_per_second: { title: 'Bytes written', format: byteRate, steps: BINARY },
  lag: { title: 'Lag in records', format: count, steps: DECIMAL },
  disk_bytes: { title: 'Logs on disk', format: bytes, steps: BINARY }
}

const color = name => getComputedStyle(document.documentElement).getPropertyValue(name).trim()

const clock = (seconds, exact = true) => new Date(seconds * 1000).toLocaleTimeString('en-GB').slice(0, exact ? 8 : 5)

/** One series with axes: props title, format, steps, and points, which are parallel lists of seconds and values. */
class Chart extends Component {
  redraw = () => this.draw()

  componentDidMount() {
    this.draw()
    this.resized = new ResizeObserver(() => this.plot.setSize(this.size()))
    this.resized.observe(this.base)
    this.scheme = matchMedia('(prefers-color-scheme: dark)')
    this.scheme.addEventListener('change', this.redraw)
  }

  componentDidUpdate({ points }) {
    if (points !== this.props.points) this.plot.setData(this.props.points)
  }

  componentWillUnmount() {
    this.resized.disconnect()
    this.scheme.removeEventListener('change', this.redraw)
    this.plot.destroy()
  }

  size() {
    return { width: Math.max(200, this.box.clientWidth), height: HEIGHT }
  }

  draw() {
    if (this.plot) this.plot.destroy()
    const axis = { stroke: color('--quiet'), grid: { stroke: color('--line'), width: 1 }, ticks: { show: false } }
    const { format, title, steps, points } = this.props
    const now = () => Date.now() / 1000
    this.plot = new UPlot({
      ...this.size(),
      legend: { show: false },
      cursor: { y: false, drag: { x: false, y: false } },
      hooks: { setCursor: [({ cursor }) => cursor.idx !== this.state.pointed && this.setState({ pointed: cursor.idx })] },
      scales: {
        x: { range: ({ data: [times] }) => [Math.min(times[0] ?? now(), (times.at(-1) ?? now()) - 60), times.at(-1) ?? now()] },
        y: { range: (_, low, high) => [0, Math.max(1, high * 1.1)] }
      },
      axes: [
        { ...axis, size: 28, space: 80, incrs: SECONDS, values: (plot, marks, index, space, step) => marks.map(mark => clock(mark, step < 60)) },
        { ...axis, size: 76, space: 24, incrs: steps, values: (_, marks) => marks.map(format) }
      ],
      series: [{}, { label: title, stroke: color('--accent'), fill: color('--accent-faint'), width: 2, points: { show: false } }]
    }, points, this.box)
  }

  render({ title, format, points: [times, values] }, { pointed }) {
    return h('figure', null,
      h('figcaption', null, title, ' ', h('strong', null, format(values.at(-1))),
        h('span', { class: 'quiet' }, times[pointed] != null
          ? `${format(values[pointed])} at ${clock(times[pointed])}`
          : values.filter(value => value != null).length < 2 && 'The broker is taking its first samples')),
      h('div', { ref: box => { this.box = box }, role: 'img', 'aria-label': `${title} over time` }))
  }
}

/** A figure that the page shows elsewhere too ends the line, so that the two never differ. */
function points({ times, series }, name, present) {
  const seconds = times.map(ms => ms / 1000)
  const values = series[name].map(value => (value == null ? null : Number(value)))
  if (present == null) return [seconds, values]
  return [[...seconds, Math.max(Date.now() / 1000, (seconds.at(-1) ?? 0) + 1)], [...values, present]]
}

/** The charts of the cluster, or of what the prop of names, such as { topic }. The prop now has present figures by series. */
export const History = ({ of = {}, now = {} }) => h(Live, {
  every: HISTORY_MS,
  load: () => read('/history?' + new URLSearchParams(of)),
  view: history => h('div', { class: 'charts' }, Object.keys(SERIES).filter(name => history.series[name]).map(name =>
    h(Chart, { key: name, ...SERIES[name], points: points(history, name, now[name]) })))
})
