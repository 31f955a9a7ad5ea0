// The dialog of an action: its arguments, then a preview with the equivalent command, then the confirmation.
import { Component, h } from '/lib/preact.js'
import { events, path, send, session } from '/api.js'
import { bytes, isNumber, sentence } from '/format.js'
import { Copy, Failure, Notice } from '/parts.js'
import { Table } from '/table.js'

/** Opens the dialog of an action of actions.js. There is no button where the broker has actions turned off. */
export const ActionButton = ({ action, primary, small, children }) => session.actions && h('button', {
  type: 'button', class: primary ? 'primary' : small ? 'small' : '', 'aria-haspopup': 'dialog',
  onClick: () => events.dispatchEvent(new CustomEvent('action', { detail: action }))
}, children || action.title)

/** The dialog lives outside of the page, whose rows come and go while it is open. */
export class Dialogs extends Component {
  open = ({ detail }) => this.setState({ action: detail })
  close = () => this.setState({ action: null })

  componentDidMount() {
    events.addEventListener('action', this.open)
    addEventListener('hashchange', this.close)
  }

  componentWillUnmount() {
    events.removeEventListener('action', this.open)
    removeEventListener('hashchange', this.close)
  }

  render(_, { action }) {
    return action && h(Dialog, { action, onClose: this.close })
  }
}

function Field({ field: { name, label, kind, hint, options, required, placeholder }, value, disabled, onInput }) {
  const id = `field-${name}`
  const common = { id, disabled, required, placeholder, 'aria-describedby': hint && `${id}-hint` }
  const typed = { ...common, value, spellcheck: false, autocapitalize: 'none', autocomplete: 'off', onInput: event => onInput(event.target.value) }
  const control = kind === 'check' ? h('input', { ...common, type: 'checkbox', checked: value, onChange: event => onInput(event.target.checked) })
    : options ? h('select', typed, options.map(([value, text]) => h('option', { key: value, value }, text)))
      : kind === 'lines' ? h('textarea', { ...typed, rows: 3 })
        : h('input', kind === 'number' ? { ...typed, type: 'number', min: 0 } : typed)
  return h('div', { class: `field ${kind || ''}` },
    h('label', { for: id }, label), control, hint && h('small', { id: `${id}-hint` }, hint))
}

const title = field => field[0].toUpperCase() + field.slice(1).replaceAll('_', ' ')

const plain = value => (Array.isArray(value) ? value.map(plain).join(', ')
  : value?.constructor === Object ? Object.entries(value).map(pair => pair.join('=')).join(', ') : value)

const Changes = ({ rows }) => rows.length > 0 && h(Table, {
  caption: 'Changes',
  untitled: true,
  rows,
  columns: Object.keys(rows[0]).filter(field => field === 'to' || rows.some(row => (plain(row[field]) ?? '') !== '')).map(field => ({
    name: title(field),
    number: rows.some(row => isNumber(row[field])),
    value: row => plain(row[field]),
    view: field === 'bytes' && (row => bytes(row.bytes))
  }))
})

class Dialog extends Component {
  state = { values: Object.fromEntries(this.props.action.fields.map(({ name, value, kind }) => [name, value ?? (kind === 'check' ? false : '')])) }

  componentDidMount() {
    this.base.showModal()
    if (!this.props.action.fields.length) this.preview()
  }

  /** An answer for arguments that have been changed since is dropped: what is confirmed is what was previewed. */
  async ask(route, args, field) {
    const turn = (this.turn = {})
    this.setState({ busy: field, error: null })
    let next
    try {
      const body = args()
      next = { args: body, [field]: await send('POST', route, body) }
    } catch (error) {
      next = { error }
    }
    if (turn === this.turn) this.setState({ ...next, busy: null }, () => this.outcome?.focus())
  }

  preview() {
    const { action } = this.props
    return this.ask(path('actions', action.name, 'preview'), () => action.args(this.state.values), 'preview')
  }

  /** The second click of a double click on Preview confirms nothing. */
  async confirm(click) {
    if (this.state.busy || click.detail > 1) return
    const { action } = this.props
    const { args, preview } = this.state
    await this.ask(path('actions', action.name), () => ({ ...args, previewed: action.previewed?.(preview.changes, args) }), 'done')
    events.dispatchEvent(new Event('changed'))
  }

  set(name, value) {
    this.turn = null
    this.setState(({ values }) => ({ values: { ...values, [name]: value }, preview: null, error: null, busy: null }))
  }

  render({ action, onClose }, { values, args, preview, done, busy, error }) {
    const answer = done || preview
    const close = name => h('button', { type: 'button', onClick: () => this.base.close() }, name)
    const over = done || preview?.changes.length === 0
    const next = done && action.next?.(args)
    return h('dialog', { 'aria-labelledby': 'dialog-title', onClose },
      h('form', { onSubmit: event => {
        event.preventDefault()
        if (!busy && !done) this.preview()
      } },
        h('h2', { id: 'dialog-title' }, action.title, action.of != null && h('span', { class: 'quiet' }, ' ', action.of)),
        !done && h('div', { class: 'fields' }, action.fields.filter(field => !field.when || field.when(values)).map(field =>
          h(Field, { key: field.name, field, value: values[field.name], disabled: busy === 'done', onInput: value => this.set(field.name, value) }))),
        h('div', { class: 'outcome', tabindex: -1, ref: outcome => { this.outcome = outcome } },
          error && h(Failure, { error }),
          answer && [
            !error && h(Notice, done ? { kind: 'good', title: action.done || 'Done' } : { title: over ? 'There is nothing to do' : 'Preview: nothing has changed yet' }, sentence(answer.summary)),
            answer.notes.map(note => h(Notice, { key: note, kind: 'warn', title: sentence(note) })),
            h(Changes, { rows: answer.changes }),
            h('div', { class: 'toolbar' }, h('span', { class: 'quiet' }, 'The same at a terminal'), h(Copy, { what: 'command', text: answer.command })),
            h('pre', null, answer.command)
          ]),
        h('div', { class: 'buttons' },
          busy && h('span', { class: 'quiet', role: 'status' }, 'Working …'),
          next && h('a', { href: next.href, onClick: () => this.base.close() }, next.text),
          close(over ? 'Close' : action.dismiss || 'Cancel'),
          !over && (preview
            ? h('button', { key: 'confirm', type: 'button', class: action.risky || preview.notes.length ? 'primary risky' : 'primary', 'aria-disabled': !!busy, onClick: click => this.confirm(click) }, action.confirm)
            : h('button', { key: 'preview', type: 'submit', class: 'primary', 'aria-disabled': !!busy }, 'Preview')))))
  }
}
