// The records of a topic: from where the reader wants, filtered, or live.
import { Component, h } from '/lib/preact.js'
import { FORBIDDEN, events, path, read } from '/api.js'
import { counted } from '/format.js'
import { Failure, Loading, Notice } from '/parts.js'
import { Records } from '/records.js'

const PAGE = 50
const KEPT = 500
const LIVE_MS = 1000

const STARTS = { latest: 'Latest', beginning: 'Oldest', offset: 'Offset', time: 'Time' }

export class Messages extends Component {
  state = { start: 'latest', at: '', partition: '', filter: '', records: null, live: false }

  refresh = () => this.state.start === 'latest' && !this.state.live && this.load()

  componentDidMount() {
    this.load()
    this.onKey = event => {
      if (event.key === '/' && !/INPUT|SELECT|TEXTAREA/.test(event.target.tagName)) {
        event.preventDefault()
        this.search?.focus()
      }
    }
    addEventListener('keydown', this.onKey)
    events.addEventListener('changed', this.refresh)
  }

  componentWillUnmount() {
    this.stop()
    removeEventListener('keydown', this.onKey)
    events.removeEventListener('changed', this.refresh)
  }

  stop() {
    this.request = null
    clearTimeout(this.timer)
  }

  from() {
    const { start, at } = this.state
    if (start === 'offset') return `offset:${at || 0}`
    if (start === 'time') return at ? new Date(at).toISOString() : 'beginning'
    return start
  }

  /** Reads a page; an answer to an older question is dropped. */
  async page(from) {
    const request = (this.request = {})
    const { partition, filter } = this.state
    const query = new URLSearchParams({ from, partition, filter, limit: PAGE })
    this.setState({ busy: true })
    try {
      const page = await read(`${path('topics', this.props.topic, 'messages')}?${query}`)
      if (request !== this.request) return null
      this.setState({ busy: false, error: null, next: page.next, atEnd: page.at_end })
      return page
    } catch (error) {
      if (request === this.request) this.setState({ busy: false, error, live: false })
      return null
    }
  }

  async load() {
    this.stop()
    const page = await this.page(this.state.live ? 'end' : this.from())
    if (!page) return
    this.setState({ records: page.records, scanned: page.scanned })
    if (this.state.live) this.timer = setTimeout(() => this.follow(), LIVE_MS)
  }

  async follow() {
    const page = await this.page(this.state.next)
    if (!page) return
    this.add(page)
    this.timer = setTimeout(() => this.follow(), page.at_end ? LIVE_MS : 0)
  }

  add(page) {
    this.setState(({ records, scanned }) => ({
      records: [...records, ...page.records].slice(-KEPT), scanned: scanned + page.scanned
    }))
  }

  async more() {
    const page = await this.page(this.state.next)
    if (page) this.add(page)
  }

  set(change) {
    this.setState(change, () => this.load())
  }

  controls({ start, at, partition, filter, live }) {
    return h('form', { class: 'controls', onSubmit: event => {
      event.preventDefault()
      this.load()
    } },
      h('label', null, 'From', h('select', { value: start, disabled: live, onChange: event => this.set({ start: event.target.value, at: '' }) },
        Object.entries(STARTS).map(([value, name]) => h('option', { key: value, value }, name)))),
      start === 'offset' && h('label', null, 'Offset', h('input', { type: 'number', min: 0, value: at, disabled: live, onChange: event => this.set({ at: event.target.value }) })),
      start === 'time' && h('label', null, 'Time', h('input', { type: 'datetime-local', step: 1, value: at, disabled: live, onChange: event => this.set({ at: event.target.value }) })),
      h('label', null, 'Partitions', h('input', {
        value: partition, placeholder: 'all', size: 6, inputmode: 'numeric', onChange: event => this.set({ partition: event.target.value.replaceAll(' ', '') })
      })),
      h('label', { class: 'grow' }, 'Filter', h('input', {
        type: 'search', value: filter, placeholder: 'text in key, value or headers', ref: field => { this.search = field },
        onChange: event => this.set({ filter: event.target.value })
      })),
      h('label', { class: 'check' }, h('input', { type: 'checkbox', checked: live, onChange: event => this.set({ live: event.target.checked }) }), 'Live'),
      h('button', { type: 'submit' }, 'Read'))
  }

  nothing({ live, filter, atEnd, scanned, start }) {
    if (live) return h(Notice, { title: 'Waiting for new records' }, 'They appear here as soon as they are written.')
    if (!atEnd) return h(Notice, { title: `Nothing found in ${counted(scanned, 'record')}` }, 'There is more to search.')
    return filter
      ? h(Notice, { title: `None of ${counted(scanned, 'record')} has “${filter}”` },
        start === 'latest' ? ['Only the latest were searched. ', h('a', { href: '#' + path('topics', this.props.topic, 'search') }, 'Search the whole topic')] : 'The filter looks for exactly this text.')
      : h(Notice, { title: 'There are no records here' }, 'Choose an earlier start, or write some.')
  }

  render(_, state) {
    const { records, error, busy, live, atEnd, scanned, start } = state
    if (error?.status === FORBIDDEN) return h(Failure, { error })
    const newestFirst = live || start === 'latest'
    const shown = records && (newestFirst ? [...records].reverse() : records)
    return h('div', null,
      this.controls(state),
      error && h(Failure, { error }),
      !records && !error && h(Loading),
      records && !records.length && !busy && this.nothing(state),
      shown && h(Records, { records: shown, caption: `${counted(shown.length, 'record')}, ${newestFirst ? 'newest' : 'oldest'} first` }),
      records && !live && start !== 'latest' && !atEnd && h('button', { type: 'button', 'aria-disabled': !!busy, onClick: () => busy || this.more() },
        busy ? 'Reading …' : `Continue after ${counted(scanned, 'record')}`))
  }
}
