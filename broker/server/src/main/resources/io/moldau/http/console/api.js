// Talks to the API, as the visitor who has logged in.

const CSRF = 'Moldau-CSRF'
const UNAUTHORIZED = 401
export const FORBIDDEN = 403

/** A number of JSON that a double would change, such as an offset past 2^53. It prints exactly, and computes roughly. */
export class Exact {
  constructor(text) {
    this.text = text
  }

  toString() {
    return this.text
  }

  valueOf() {
    return Number(this.text)
  }
}

const MAYBE_INEXACT = /\d{16}|\.\d+0\b/

const keepExact = (_, value, context) =>
  typeof value === 'number' && !Number.isSafeInteger(value) && context ? new Exact(context.source) : value

function parse(text) {
  try {
    return JSON.parse(text, MAYBE_INEXACT.test(text) ? keepExact : undefined)
  } catch {
    return {} // is a proxy's page, or empty
  }
}

/** Tells the parts of the page of a new "session", and that an action has "changed" the cluster. */
export const events = new EventTarget()

/** What /api/v1/session said last; expired is true if the broker has ended the session since. */
export let session = null

function begin(next) {
  session = next
  events.dispatchEvent(new Event('session'))
}

/** Whether the visitor has done anything since the last request. A page that only refreshes itself lets its session end. */
let attended = true

for (const type of ['pointerdown', 'keydown', 'wheel', 'hashchange']) {
  addEventListener(type, () => { attended = true }, { capture: true, passive: true })
}

/** The response at a path below /api/v1; an Error with the server's explanation and the status if it is a refusal. */
export async function request(method, path, body) {
  const asked = session
  const headers = {}
  if (method !== 'GET' && asked?.csrf) headers[CSRF] = asked.csrf
  if (body) headers['Content-Type'] = 'application/json'
  if (method === 'GET' && !attended) headers['Moldau-Background'] = 'true'
  attended = false
  let response
  try {
    response = await fetch('/api/v1' + path, { method, headers, body: body && JSON.stringify(body) })
  } catch {
    throw new Error('The broker does not answer. Is it running?')
  }
  if (response.ok) return response
  // The late refusal of an earlier session must not end this one.
  if (response.status === UNAUTHORIZED && asked?.user && asked === session) begin({ ...asked, user: null, expired: true })
  const error = new Error(parse(await response.text()).error || `The broker answered with status ${response.status}.`)
  // Another tab has logged in, or the broker has started again. Nothing is repeated: the visitor may be another.
  if (response.status === FORBIDDEN && error.message.includes(CSRF)) {
    await openSession()
    throw new Error('The session has changed since this page was opened. Try again.')
  }
  throw Object.assign(error, { status: response.status })
}

/** The JSON of a response. A list has the brokers that did not answer in its property missing. */
export async function send(method, path, body) {
  const response = await request(method, path, body)
  const answer = parse(await response.text())
  if (Array.isArray(answer)) {
    const ids = response.headers.get('moldau-missing-brokers')
    answer.missing = (ids ? ids.split(',') : []).map(broker => ({ broker, reason: `broker ${broker} does not answer` }))
  }
  return answer
}

export const read = path => send('GET', path)

/** For a list that only adds to a page: without it the page is shown all the same. */
export const readOrNone = path => read(path).catch(() => Object.assign([], { missing: [] }))

/** A path of names, whatever characters they have. */
export const path = (...names) => '/' + names.map(encodeURIComponent).join('/')

export const openSession = async () => begin(await read('/session'))

export const logIn = async credentials => begin(await send('POST', '/session', credentials))

export async function logOut() {
  try {
    await request('DELETE', '/session')
  } catch (error) {
    if (error.status !== UNAUTHORIZED) throw error
  }
  await openSession()
}
