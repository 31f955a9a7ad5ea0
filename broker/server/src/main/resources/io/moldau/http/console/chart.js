// Charts over time: a line as small as a word, and a large one.
import { Component, h } from '/lib/preact.js'
import UPlot from '/lib/uplot.js'
import { onSample, samples } from '/api.js'

const WIDTH = 96
const HEIGHT = 20

/** The last values of a series, as a line without axes. */
export function Spark({ name }) {
  const values = samples(name)[1].slice(-60)
  if (values.length < 2) return h('svg', { class: 'spark', width: WIDTH, height: HEIGHT, 'aria-hidden': true })
  const top = Math.max(...values) || 1
  const points = values.map((value, index) =>
    `${((index * WIDTH) / (values.length - 1)).toFixed(1)},${(HEIGHT - 1 - (value / top) * (HEIGHT - 2)).toFixed(1)}`)
  return h('svg', { class: 'spark', width: WIDTH, height: HEIGHT, 'aria-hidden': true },
    h('polyline', { points: points.join(' ') }))
}

/** Between two marks of the time axis. */
const SECONDS = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600]

const color = name => getComputedStyle(document.documentElement).getPropertyValue(name).trim()

/** A series with axes: props name, title, and format for its values. */
export class Chart extends Component {
  componentDidMount() {
    this.draw()
    this.unwatch = onSample(() => this.update())
    this.resized = new ResizeObserver(() => this.plot.setSize(this.size()))
    this.resized.observe(this.base)
    this.scheme = matchMedia('(prefers-color-scheme: dark)')
    this.redraw = () => this.draw()
    this.scheme.addEventListener('change', this.redraw)
  }

  componentWillUnmount() {
    this.unwatch()
    this.resized.disconnect()
    this.scheme.removeEventListener('change', this.redraw)
    this.plot.destroy()
  }

  size() {
    return { width: Math.max(200, this.box.clientWidth), height: 160 }
  }

  draw() {
    if (this.plot) this.plot.destroy()
    const axis = { stroke: color('--quiet'), grid: { stroke: color('--line'), width: 1 }, ticks: { show: false } }
    const { format, title } = this.props
    const clock = (_, marks) => marks.map(seconds => new Date(seconds * 1000).toLocaleTimeString('en-GB'))
    this.plot = new UPlot({
      ...this.size(),
      legend: { show: false },
      cursor: { y: false, drag: { x: false, y: false } },
      scales: { y: { range: (_, low, high) => [0, Math.max(1, high * 1.1)] } },
      axes: [{ ...axis, size: 28, space: 90, incrs: SECONDS, values: clock }, { ...axis, size: 72, values: (_, marks) => marks.map(format) }],
      series: [{}, { label: title, stroke: color('--accent'), fill: color('--accent-faint'), width: 2, points: { show: false } }]
    }, samples(this.props.name), this.box)
    this.setState({ empty: samples(this.props.name)[0].length < 2 })
  }

  update() {
    this.plot.setData(samples(this.props.name))
    this.setState({ empty: samples(this.props.name)[0].length < 2 })
  }

  render({ name, title, format }, { empty }) {
    const now = samples(name)[1].at(-1)
    return h('figure', null,
      h('figcaption', null, title, ' ', h('strong', null, now == null ? '' : format(now)),
        empty && h('span', { class: 'quiet' }, ' The line begins when the console is opened.')),
      h('div', { ref: box => { this.box = box }, role: 'img', 'aria-label': `${title} over time` }))
  }
}
