// The login with a user of the cluster. The address stays as it is, so the login leads back to the page that was open.
import { Component, h } from '/lib/preact.js'
import { logIn, session } from '/api.js'
import { Failure, Notice } from '/parts.js'

const TOKEN = 'token'

export class Login extends Component {
  state = { mechanism: '' }

  componentDidMount() {
    this.base.elements.user.focus()
  }

  async submit(event) {
    event.preventDefault()
    if (this.state.busy) return
    const { user, password } = event.target.elements
    this.setState({ busy: true, error: null })
    try {
      await logIn({ mechanism: this.state.mechanism, user: user.value, password: password.value })
      this.props.onDone()
    } catch (error) {
      password.value = ''
      password.focus()
      this.setState({ busy: false, error })
    }
  }

  render(_, { mechanism, busy, error }) {
    const token = mechanism === TOKEN
    return h('form', { class: 'login fields', onSubmit: event => this.submit(event) },
      h('h1', null, 'Log in'),
      error ? h(Failure, { error })
        : session.expired ? h(Notice, { kind: 'warn', title: 'Your session has ended' }, 'Log in to return to where you were.')
          : h('p', { class: 'quiet' }, 'With a user of this cluster. You see and do what its ACLs allow.'),
      h('label', { key: 'user' }, token ? 'Token id' : 'User',
        h('input', { name: 'user', required: true, autocomplete: 'username', autocapitalize: 'none', spellcheck: false })),
      h('label', { key: 'password' }, token ? 'HMAC' : 'Password',
        h('input', { name: 'password', type: 'password', required: true, autocomplete: 'current-password' })),
      session.mechanisms.length > 1 && h('label', { key: 'mechanism' }, 'Mechanism',
        h('select', { value: mechanism, onChange: event => this.setState({ mechanism: event.target.value }) },
          h('option', { value: '' }, 'Any with a password'),
          session.mechanisms.map(value => h('option', { key: value, value }, value === TOKEN ? 'Delegation token' : value)))),
      h('button', { type: 'submit', class: 'primary', 'aria-disabled': !!busy }, 'Log in'))
  }
}
