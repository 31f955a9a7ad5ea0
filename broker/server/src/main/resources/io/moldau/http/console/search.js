// The search of a whole topic, which the brokers do on their disks.
import { Component, h } from '/lib/preact.js'
import { path, read, send } from '/api.js'
import { bytes, count, counted } from '/format.js'
import { Failure, Notice, Progress } from '/parts.js'
import { Records } from '/records.js'

const LIMIT = 500

const PLACES = { 'key,value,headers': 'Everywhere', value: 'Values', key: 'Keys', headers: 'Headers' }

const ENDS = {
  running: 'Searching',
  done: 'Searched all',
  limit: 'Stopped at the limit of results',
  stopped: 'Stopped'
}

/** A search that cannot be ended now ends by itself soon. */
const end = job => send('DELETE', path('searches', job)).catch(() => {})

export class Search extends Component {
  componentWillUnmount() {
    this.turn = null
  }

  async search({ pattern, place, since, regex, matchCase }) {
    const turn = (this.turn = {})
    const show = state => turn === this.turn && this.setState(state)
    let progress = { state: 'running', next: 0, scanned_bytes: 0 }
    let records = []
    let job
    show({ progress, records, error: null })
    try {
      job = (await send('POST', path('topics', this.props.topic, 'search'), {
        pattern: pattern.value,
        fixed: !regex.checked,
        ignore_case: !matchCase.checked,
        in: place.value.split(','),
        since: since.value.trim() || undefined,
        limit: LIMIT
      })).job
      // The broker holds each answer back until it has news, so there is no pause here.
      while (turn === this.turn && progress.state === 'running') {
        progress = await read(`${path('searches', job)}?after=${progress.next}`)
        records = [...records, ...progress.records]
        show({ progress, records })
      }
    } catch (error) {
      show({ error, progress: job && { ...progress, state: 'stopped' } })
    }
    if (job) end(job)
  }

  stop() {
    this.turn = null
    this.setState(({ progress }) => ({ progress: { ...progress, state: 'stopped' } }))
    this.base.querySelector('input').focus()
  }

  render(_, { progress, records, error }) {
    const check = (name, label) => h('label', { class: 'check' }, h('input', { type: 'checkbox', name }), label)
    return h('div', null,
      h('form', { class: 'controls', onSubmit: event => {
        event.preventDefault()
        this.search(event.target.elements)
      } },
        h('label', { class: 'grow' }, 'Search for', h('input', { name: 'pattern', type: 'search', required: true, spellcheck: false })),
        h('label', null, 'In', h('select', { name: 'place' }, Object.entries(PLACES).map(([value, name]) => h('option', { key: value, value }, name)))),
        h('label', null, 'Since', h('input', { name: 'since', size: 14, placeholder: 'such as 2h or 7d' })),
        check('matchCase', 'Match case'),
        check('regex', 'Regular expression'),
        h('button', { type: 'submit', class: 'primary' }, 'Search')),
      error && h(Failure, { error }),
      !progress ? h('p', { class: 'quiet' }, 'The brokers search all committed records on their disks, and send only those that match.') : [
        h('div', { class: 'toolbar' },
          h(Progress, { percent: progress.percent_done }),
          h('span', { role: 'status' }, ENDS[progress.state]),
          h('span', { class: 'quiet' }, `${bytes(progress.scanned_bytes)} read`),
          progress.state === 'running' && h('button', { type: 'button', class: 'small', onClick: () => this.stop() }, 'Stop')),
        progress.deleted_offsets > 0 && h(Notice, { kind: 'warn', title: `${count(progress.deleted_offsets)} offsets were deleted before the search reached them` }),
        progress.state === 'done' && !records.length && h(Notice, { title: 'No record matches' }),
        h(Records, { records, caption: `${counted(records.length, 'record')} found` })
      ])
  }
}
