// The parts that pages are made of.
import { Component, h } from '/lib/preact.js'
import { FORBIDDEN, events, path, readOrNone } from '/api.js'
import { sentence } from '/format.js'

/** A page that is slow to load is loaded less often, so that open consoles do not keep a large cluster busy. */
const PAUSE_PER_LOAD = 4

/** Each refusal is a line in the audit log. */
const REFUSED_MS = 60000

/**
 * Loads data again and again while it is seen, and at once after an action: props load, view, every (ms), and perhaps
 * refused, which takes the place of the broker's refusal, and first, a quicker load that is shown until load has its data.
 */
export class Live extends Component {
  refresh = () => this.tick()

  componentDidMount() {
    events.addEventListener('changed', this.refresh)
    document.addEventListener('visibilitychange', this.refresh)
    // Its failure is that of load as well, and is shown as that.
    this.props.first?.().then(data => this.setState(state => (state.data || state.error ? null : { data })), () => {})
    this.tick()
  }

  componentWillUnmount() {
    events.removeEventListener('changed', this.refresh)
    document.removeEventListener('visibilitychange', this.refresh)
    this.turn = null
    clearTimeout(this.timer)
  }

  async tick() {
    clearTimeout(this.timer)
    if (document.hidden && this.state.data) return
    const turn = (this.turn = { began: performance.now() })
    let next
    try {
      next = { data: await this.props.load(), error: null }
    } catch (error) {
      next = error.status === FORBIDDEN ? { error, data: null } : { error }
    }
    if (turn !== this.turn) return
    this.setState(next)
    const every = next.error?.status === FORBIDDEN ? REFUSED_MS : this.props.every || 3000
    this.timer = setTimeout(this.refresh, Math.max(every, PAUSE_PER_LOAD * (performance.now() - turn.began)))
  }

  render({ view, refused }, { data, error }) {
    return h('div', { class: error && data ? 'stale' : '' },
      error && ((error.status === FORBIDDEN && refused) || h(Failure, { error }, 'The console keeps trying.')),
      data ? view(data) : !error && h(Loading))
  }
}

export const Loading = () => h('p', { class: 'quiet', role: 'status' }, 'Loading …')

export const Notice = ({ kind, title, children }) =>
  h('div', { class: `notice ${kind || ''}`, role: kind === 'bad' ? 'alert' : undefined },
    h('strong', null, title), children && h('div', null, children))

/** An error of the API in the place of what was asked for. A refusal is no fault, and does not look like one. */
export const Failure = ({ error, children }) => (error.status === FORBIDDEN
  ? h('div', { role: 'alert' }, h(Notice, { kind: 'warn', title: 'Not allowed' }, sentence(error.message)))
  : h(Notice, { kind: 'bad', title: sentence(error.message) }, children))

/** Names the brokers that did not answer, each with a reason. */
export const Missing = ({ brokers }) => brokers.map(({ broker, reason }) =>
  h(Notice, { key: broker, kind: 'warn', title: sentence(reason) }, 'What only this broker knows is missing here.'))

/** A command line for this cluster: it names a broker unless that is where the command looks anyway. */
export class Command extends Component {
  async componentDidMount() {
    const [broker] = await readOrNone('/brokers')
    if (broker && broker.address !== 'localhost:9092') this.setState({ option: ` -b ${broker.address}` })
  }

  render({ children }, { option }) {
    return h('code', { class: 'command' }, children, option)
  }
}

/** Browsers offer their clipboard only to pages of localhost and of https; the older way works on all. */
async function copy(text) {
  if (navigator.clipboard) return navigator.clipboard.writeText(text)
  document.addEventListener('copy', event => {
    event.preventDefault()
    event.clipboardData.setData('text/plain', text)
  }, { once: true })
  if (!document.execCommand('copy')) throw new Error('the browser refuses to copy')
}

const COPIED_MS = 2000

/** A button that copies the prop text, which is a what. */
export class Copy extends Component {
  async copy() {
    this.setState({ said: await copy(this.props.text).then(() => 'Copied', () => 'Not copied') })
    setTimeout(() => this.setState({ said: null }), COPIED_MS)
  }

  render({ what }, { said }) {
    return h('button', { type: 'button', class: 'small', 'aria-live': 'polite', onClick: () => this.copy() }, said || `Copy ${what}`)
  }
}

export const Badge = ({ kind, children }) => h('span', { class: `badge ${kind || ''}` }, children)

/** A link to the page of a broker, topic, group or job. */
export const link = (page, name, text = name) => h('a', { href: '#' + path(page, name) }, text)

/** The title of a page, below the list that is its parent ([page, title]), and its actions as children. */
export const Heading = ({ title, parent, children }) => h('div', { class: 'heading' },
  h('h1', null, parent && [h('a', { href: `#/${parent[0]}` }, parent[1]), ' / '], title),
  h('div', { class: 'buttons' }, children))

/** The parts of a page, by their names in the address. */
export const Parts = ({ page, name, parts, part }) => h('nav', { class: 'parts', 'aria-label': 'Parts of the page' },
  Object.entries(parts).map(([key, title]) =>
    h('a', { key, href: '#' + path(page, name) + (key && '/' + key), 'aria-current': key === part ? 'page' : undefined }, title)))

export const Tiles = ({ tiles }) =>
  h('dl', { class: 'tiles' }, tiles.map(([name, value, note]) =>
    h('div', { key: name }, h('dt', null, name), h('dd', null, value, note && h('small', null, note)))))

export const Progress = ({ percent }) => h('span', { class: 'gauge' },
  h('progress', { max: 100, value: Number(percent ?? 0), 'aria-label': 'Progress' }), ` ${Math.floor(percent ?? 0)} %`)
