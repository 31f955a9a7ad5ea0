#!/usr/bin/env node
// Two users with different ACLs in the web console of "moldau dev --login", in a headless Chromium. Alice reads the orders
// in their group, and may describe the cluster; Bob may only look at that group. Arguments: bootstrap address, HTTPS address,
// and the directory of the broker's data and log files.
'use strict'

const assert = require('assert/strict')
const { execFile } = require('child_process')
const { readFileSync } = require('fs')
const { join } = require('path')
const { promisify } = require('util')
const { AclOperationTypes, AclPermissionTypes, AclResourceTypes, Kafka, ResourcePatternTypes, logLevel } = require('kafkajs')
const { PATIENT, WAIT_MS, browserPath, launch, openPage, tile, until } = require('./browser')

const ORDERS = 'orders'
const SALARIES = 'salaries'
const GROUP = 'billing'
const NUMBERS = '{"id":1234567890123456789,"price":10.10,"tags":[],"note":"a, \\"b\\": {c}"}'
const INDENTED = '{\n  "id": 1234567890123456789,\n  "price": 10.10,\n  "tags": [],\n  "note": "a, \\"b\\": {c}"\n}'
const HTML = '<b>bold</b><img src="/none" onerror="alert(1)">'
const RECORDS = 40

const [bootstrap, https, data] = process.argv.slice(2)
const security = name => join(data, 'security', name)
const password = user => `${user}'s päss word`

function createUser(user) {
  const running = promisify(execFile)(join(__dirname, '../../bin/moldau'), ['user', 'create', user, '--config', security('client.properties')])
  running.child.stdin.end(password(user) + '\n')
  return running
}

const allow = (user, resourceType, resourceName, ...operations) => operations.map(operation => ({
  principal: `User:${user}`,
  host: '*',
  resourceType: AclResourceTypes[resourceType],
  resourceName,
  resourcePatternType: ResourcePatternTypes.LITERAL,
  operation: AclOperationTypes[operation],
  permissionType: AclPermissionTypes.ALLOW
}))

/** Leaves the group behind by all records of the orders. */
async function fill() {
  const kafka = new Kafka({
    brokers: [bootstrap],
    ssl: { ca: readFileSync(security('certificate.pem')) },
    sasl: { mechanism: 'scram-sha-512', username: 'admin', password: readFileSync(security('password'), 'utf8').trim() },
    ...PATIENT,
    logLevel: logLevel.NOTHING
  })
  const [admin, producer] = [kafka.admin(), kafka.producer()]
  await Promise.all([admin.connect(), producer.connect()])
  // The policy is set, but to its default.
  const configEntries = [{ name: 'retention.ms', value: '3600000' }, { name: 'cleanup.policy', value: 'delete' }]
  await admin.createTopics({ topics: [ORDERS, SALARIES].map(topic => ({ topic, numPartitions: 1, replicationFactor: 1, configEntries })), timeout: WAIT_MS })
  await admin.createAcls({ acl: [
    ...allow('alice', 'TOPIC', ORDERS, 'READ', 'DESCRIBE_CONFIGS'),
    ...allow('alice', 'GROUP', GROUP, 'READ'),
    ...allow('alice', 'CLUSTER', 'kafka-cluster', 'DESCRIBE'),
    ...allow('bob', 'TOPIC', ORDERS, 'DESCRIBE'),
    ...allow('bob', 'TOPIC', SALARIES, 'READ'),
    ...allow('bob', 'GROUP', GROUP, 'DESCRIBE')
  ] })
  await admin.setOffsets({ groupId: GROUP, topic: ORDERS, partitions: [{ partition: 0, offset: '0' }] })
  const values = [NUMBERS, HTML, ...Array.from({ length: RECORDS - 2 }, (_, index) => `order ${index}`)]
  await producer.send({ topic: ORDERS, messages: values.map(value => ({ value })) })
  await Promise.all([admin.disconnect(), producer.disconnect()])
}

const button = (page, name) => page.getByRole('button', { name, exact: true })
const shows = (page, text) => page.getByText(text, { exact: true }).first().waitFor()
const go = (page, address) => page.goto(`${https}/#/${address}`)
const hasFocus = locator => locator.evaluate(element => element === element.ownerDocument.activeElement)
const clipboard = page => page.evaluate('navigator.clipboard.readText()')

const audited = (...words) => until(`a line with ${words.join(' and ')} in the audit log`, () =>
  readFileSync(join(data, 'kafka-authorizer.log'), 'utf8').split('\n').some(line => words.every(word => line.includes(word))))

async function logIn(page, user, secret = password(user)) {
  await page.getByLabel('User', { exact: true }).fill(user)
  await page.getByLabel('Password', { exact: true }).fill(secret)
  await page.keyboard.press('Enter')
}

async function topicsOf(page) {
  await page.getByRole('table', { name: 'Topics' }).waitFor()
  return page.locator('td[data-name=Topic]').allInnerTexts()
}

/** Without a mouse. */
async function previewReset(page) {
  await button(page, 'Reset offsets').press('Enter')
  await page.getByLabel('Reset to').selectOption('end')
  await button(page, 'Preview').press('Enter')
}

async function bobIsRefused(page) {
  await go(page, 'topics')
  await logIn(page, 'bob', 'a guess')
  await page.getByRole('alert').waitFor()
  await page.keyboard.type(password('bob') + '\n') // the name stays, and the focus is in the empty password
  assert.deepEqual(await topicsOf(page), [ORDERS, SALARIES])
  for (const address of [`topics/${ORDERS}/messages`, 'acls']) {
    await go(page, address)
    await page.getByRole('heading', { name: address === 'acls' ? 'ACLs' : ORDERS }).waitFor()
    await shows(page, 'Not allowed')
  }

  await go(page, `groups/${GROUP}`)
  await previewReset(page)
  await button(page, 'Reset').click()
  await shows(page.getByRole('dialog'), 'Not allowed')
  await audited('User:bob is Denied', GROUP)
  await page.keyboard.press('Escape')
  await until('the focus to return', () => hasFocus(button(page, 'Reset offsets')))
  assert.equal(await page.evaluate('document.documentElement.scrollWidth'), page.viewportSize().width)

  await button(page, 'Log out').click()
  await button(page, 'Log in').waitFor()
  assert.equal(await page.evaluate("fetch('/api/v1/topics').then(response => response.status)"), 401)
}

async function aliceReads(page) {
  await go(page, 'topics')
  await logIn(page, 'alice')
  assert.deepEqual(await topicsOf(page), [ORDERS])

  await go(page, `topics/${ORDERS}/messages`)
  await shows(page, HTML)
  await button(page, 'Record 0 of partition 0').click()
  assert.equal(await page.locator('pre').textContent(), INDENTED)
  await button(page, 'Copy value').click()
  await button(page, 'Copied').waitFor()
  assert.equal(await clipboard(page), NUMBERS)

  await go(page, `topics/${ORDERS}/settings`)
  await shows(page, 'Settings that differ from the default')
  assert.deepEqual(await page.locator('td[data-name=Setting]').allInnerTexts(), ['retention.ms'])

  await go(page, `topics/${ORDERS}/search`)
  await page.getByLabel('Search for').fill('<B>')
  await page.keyboard.press('Enter')
  await shows(page, 'Searched all')
  await shows(page, '1 record found')
  await button(page, 'Record 1 of partition 0').click()
  assert.equal(await page.locator('pre').textContent(), HTML)

  await go(page, 'query')
  await page.getByLabel('SQL').fill('select topic, 9007199254740993 exact\nfrom topics')
  await page.keyboard.press('Control+Enter')
  await shows(page, '1 row')
  assert.deepEqual(await page.locator('td:visible').allInnerTexts(), [ORDERS, '9007199254740993'])
  const [download] = await Promise.all([page.waitForEvent('download'), button(page, 'Save as CSV').click()])
  assert.deepEqual(readFileSync(await download.path(), 'utf8').split(/\r?\n/), ['\ufefftopic,exact', `${ORDERS},9007199254740993`, ''])
}

async function aliceResets(page) {
  await go(page, `groups/${GROUP}`)
  await button(page, 'Reset offsets').waitFor()
  await page.context().clearCookies() // as when the session has ended
  await shows(page, 'Your session has ended')
  await logIn(page, 'alice')
  assert.equal(await tile(page, 'Lag'), RECORDS)
  assert.equal(await page.locator('figcaption strong').innerText(), String(RECORDS))

  await previewReset(page)
  await button(page, 'Copy command').click()
  await button(page, 'Copied').waitFor()
  assert.match(await clipboard(page), /^moldau group reset billing .*--to end/)
  const [confirmation] = await Promise.all([page.waitForRequest('**/actions/reset-group'), button(page, 'Reset').click()])
  assert.ok(confirmation.postDataJSON().previewed.length > 0, 'the confirmation has the offsets of the preview')
  await shows(page, 'Done')
  await button(page, 'Close').click()
  await until('a lag of 0', async () => (await tile(page, 'Lag')) === 0)
  assert.equal(await page.locator('figcaption strong').innerText(), '0')
  assert.ok(await hasFocus(button(page, 'Reset offsets')), 'the focus survives a refresh')
  await audited('User = alice ran action = reset-group', `moldau group reset ${GROUP} --to end`)
}

async function main() {
  const path = browserPath()
  if (!path) return console.log('ok   https: no chromium on the PATH, the console was skipped')
  const browser = await launch(path)
  try {
    await Promise.all([fill(), createUser('alice'), createUser('bob')])
    const faults = []
    // The broker has signed its certificate itself.
    const options = { ignoreHTTPSErrors: true, permissions: ['clipboard-read', 'clipboard-write'] }
    const alice = await openPage(browser, https, faults, options)
    const bob = await openPage(browser, https, faults, { ...options, viewport: { width: 390, height: 844 }, colorScheme: 'dark' })
    await Promise.all([bobIsRefused(bob), aliceReads(alice)])
    await aliceResets(alice)
    assert.deepEqual(faults, [])
  } catch (error) {
    for (const page of browser.contexts().flatMap(context => context.pages())) {
      console.error(`${page.url()} shows:\n${await page.innerText('body')}\n`)
    }
    throw error
  } finally {
    await browser.close()
  }
  console.log('ok   https: in the console Bob was refused, and Alice read exact records and reset a group')
}

main().catch(error => {
  console.error(error)
  process.exit(1)
})
