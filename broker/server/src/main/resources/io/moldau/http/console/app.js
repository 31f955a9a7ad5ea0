// The frame of the console: which page an address shows.
import { Component, h, render } from '/lib/preact.js'
import { Brokers } from '/brokers.js'
import { Group, Groups } from '/groups.js'
import { Overview } from '/overview.js'
import { Notice } from '/parts.js'
import { Query } from '/query.js'
import { Topic, Topics } from '/topics.js'

const PAGES = {
  '': { title: 'Overview', all: Overview },
  brokers: { title: 'Brokers', all: Brokers },
  topics: { title: 'Topics', all: Topics, one: Topic },
  groups: { title: 'Groups', all: Groups, one: Group },
  query: { title: 'Query', all: Query }
}

/** An address such as #/topics/orders/messages has a page, a name and a part. */
function address() {
  try {
    return location.hash.replace(/^#\/?/, '').split('/').map(decodeURIComponent)
  } catch {
    return [location.hash] // is malformed, and names no page
  }
}

class App extends Component {
  state = { at: address() }

  componentDidMount() {
    addEventListener('hashchange', () => {
      this.setState({ at: address() })
      scrollTo(0, 0)
      document.querySelector('main').focus({ preventScroll: true })
    })
  }

  render(_, { at: [page, name, part] }) {
    const shown = PAGES[page]
    const view = shown && (name ? shown.one : shown.all)
    document.title = [name, shown && shown.title, 'Moldau'].filter(Boolean).join(' · ')
    return [
      h('a', { class: 'skip', href: '#main', onClick: event => {
        event.preventDefault()
        document.querySelector('main').focus()
      } }, 'Skip to the content'),
      h('header', null,
        h('a', { class: 'name', href: '#/' }, h('img', { src: '/icon.svg', alt: '', width: 24, height: 24 }), 'Moldau'),
        h('nav', { 'aria-label': 'Pages' }, Object.entries(PAGES).map(([key, { title }]) =>
          h('a', { key, href: `#/${key}`, 'aria-current': key === page ? 'page' : undefined }, title)))),
      h('main', { tabindex: -1 }, view
        ? h(view, { key: `${page}/${name}`, name, part: part || '' })
        : h(Notice, { title: 'There is no such page.' }, h('a', { href: '#/' }, 'Go to the overview')))
    ]
  }
}

render(h(App), document.body)
