// The frame of the console: the login, and which page an address shows.
import { Component, h, render } from '/lib/preact.js'
import { Acls, Quotas } from '/access.js'
import { events, logOut, openSession, session } from '/api.js'
import { Broker, Brokers, Strays } from '/brokers.js'
import { Dialogs } from '/dialog.js'
import { Group, Groups } from '/groups.js'
import { Job, Jobs } from '/jobs.js'
import { Login } from '/login.js'
import { Overview } from '/overview.js'
import { Failure, Loading, Notice } from '/parts.js'
import { Query } from '/query.js'
import { Topic, Topics } from '/topics.js'
import { Transactions } from '/transactions.js'

const PAGES = new Map([
  ['', { title: 'Overview', all: Overview }],
  ['brokers', { title: 'Brokers', all: Brokers, one: Broker }],
  ['topics', { title: 'Topics', all: Topics, one: Topic }],
  ['groups', { title: 'Groups', all: Groups, one: Group }],
  ['transactions', { title: 'Transactions', all: Transactions }],
  ['acls', { title: 'ACLs', all: Acls }],
  ['quotas', { title: 'Quotas', all: Quotas }],
  ['jobs', { title: 'Jobs', all: Jobs, one: Job }],
  ['strays', { title: 'Strays', all: Strays }],
  ['query', { title: 'Query', all: Query }]
])

const RETRY_MS = 3000

/** An address such as #/topics/orders/messages has a page, a name and a part. */
function address() {
  try {
    return location.hash.replace(/^#\/?/, '').split('/').map(decodeURIComponent)
  } catch {
    return [location.hash] // is malformed, and names no page
  }
}

const toContent = () => document.querySelector('main').focus({ preventScroll: true })

const isAdmitted = () => !!session && (!session.login || !!session.user)

class App extends Component {
  state = { at: address() }

  componentDidMount() {
    addEventListener('hashchange', () => {
      this.setState({ at: address(), error: null })
      scrollTo(0, 0)
      toContent()
    })
    events.addEventListener('session', () => this.setState({ at: address(), error: null }))
    this.open()
  }

  open() {
    openSession().catch(error => {
      this.setState({ error })
      setTimeout(() => this.open(), RETRY_MS)
    })
  }

  content([page, name, part]) {
    if (!session) return !this.state.error && h(Loading)
    if (!isAdmitted()) return h(Login, { onDone: toContent })
    const view = name ? PAGES.get(page)?.one : PAGES.get(page)?.all
    return view
      ? h(view, { key: `${session.user}/${page}/${name}`, name, part: part || '' })
      : h(Notice, { title: 'There is no such page.' }, h('a', { href: '#/' }, 'Go to the overview'))
  }

  render(_, { at, error }) {
    const [page, name] = at
    const admitted = isAdmitted()
    document.title = [admitted && name, admitted && PAGES.get(page)?.title, 'Moldau'].filter(Boolean).join(' · ')
    return [
      h('a', { class: 'skip', href: '#main', onClick: event => {
        event.preventDefault()
        toContent()
      } }, 'Skip to the content'),
      h('header', null,
        h('a', { class: 'name', href: '#/' }, h('img', { src: '/icon.svg', alt: '', width: 24, height: 24 }), 'Moldau'),
        admitted && h('nav', { 'aria-label': 'Pages' }, [...PAGES].map(([key, { title }]) =>
          h('a', { key, href: `#/${key}`, 'aria-current': key === page ? 'page' : undefined }, title))),
        admitted && session.login && h('div', { class: 'visitor' },
          h('span', null, session.user),
          h('button', { type: 'button', onClick: () => logOut().catch(error => this.setState({ error })) }, 'Log out'))),
      h('main', { tabindex: -1 }, error && h(Failure, { error }), this.content(at)),
      admitted && h(Dialogs)
    ]
  }
}

render(h(App), document.body)
