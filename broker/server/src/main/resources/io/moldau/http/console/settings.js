// The settings of a topic or a broker, and where each comes from.
import { Component, h } from '/lib/preact.js'
import { bytes, millis } from '/format.js'
import { Notice } from '/parts.js'
import { Table, text } from '/table.js'

const SOURCES = { topic: 'this topic', 'broker-defaults': 'all brokers, at run time', broker: 'the broker, at run time', file: 'the properties of the broker' }

/** A long number of milliseconds or bytes, in a larger unit. */
function readable({ key, value }) {
  if (!/^\d{4,15}$/.test(value)) return null
  return key.endsWith('.ms') ? millis(Number(value)) : key.endsWith('.bytes') ? bytes(value) : null
}

/** The props are rows, and change, which gives the control that changes a row. */
export class Settings extends Component {
  render({ rows, change }, { all }) {
    return h(Table, {
      caption: all ? 'All settings' : 'Settings that differ from the default',
      search: 'Search settings',
      rows: all ? rows : rows.filter(row => !row.is_default),
      id: row => row.key,
      empty: h(Notice, { title: 'Everything has its default' }),
      columns: [
        text('Setting', 'key', key => h('code', null, key)),
        text('Value', 'value', (value, row) => [h('code', { class: 'long' }, value), ' ', h('small', null, readable(row))]),
        text('Set by', 'source', source => SOURCES[source] || source),
        change && { name: '', value: () => null, view: change, number: true }
      ].filter(Boolean)
    }, h('label', { class: 'check' },
      h('input', { type: 'checkbox', checked: !!all, onChange: event => this.setState({ all: event.target.checked }) }), 'Show the defaults too'))
  }
}
