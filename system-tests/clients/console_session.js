#!/usr/bin/env node
// The HTTP port of a Moldau broker: health, metrics, and a group that falls behind and catches up, as the web console shows
// it in a headless Chromium. Without a Chromium on the PATH, as the API reports it. Arguments: bootstrap address, HTTP address.
'use strict'

const { Kafka, logLevel } = require('kafkajs')
const { PATIENT, WAIT_MS, browserPath, launch, openPage, tile, until } = require('./browser')

const TOPIC = 'console-orders'
const BEHIND = 123
const SCRIPT = '<img src="/none" onerror="alert(1)">'
const GROUP = `console readers/é ${SCRIPT}`

const [bootstrap, http] = process.argv.slice(2)

async function get(path) {
  const response = await fetch(http + path)
  if (!response.ok) throw new Error(`${path}: ${response.status} ${await response.text()}`)
  return response
}

/** Reads the topic as a member of the group until nothing is left, and leaves the group. */
async function catchUp(kafka, end) {
  const consumer = kafka.consumer({ groupId: GROUP, sessionTimeout: 60000, heartbeatInterval: 500, maxWaitTimeInMs: 100 })
  let read = 0
  await consumer.connect()
  await consumer.subscribe({ topic: TOPIC, fromBeginning: true })
  await consumer.run({ autoCommitThreshold: 1, eachMessage: async ({ message }) => { read = Number(message.offset) + 1 } })
  await until(`offset ${end}`, () => read >= end)
  await consumer.disconnect()
}

/** Opens each page, and stays on that of the group. Fails at an error, and at a request to another host. */
async function openConsole(path) {
  const browser = await launch(path)
  const faults = []
  const page = await openPage(browser, http, faults)
  page.on('response', response => response.ok() || faults.push(`${response.url()}: ${response.status()}`))
  const open = (...names) => names.reduce(
    (before, name) => before.then(() => page.getByRole('link', { name, exact: true }).first().click()), Promise.resolve())
  const shows = text => page.getByText(text, { exact: true }).first().waitFor()

  await page.goto(http)
  await shows('The cluster is healthy')
  await open('Brokers')
  await shows('Log directories')
  await open('Topics', TOPIC)
  await shows('Next offset')
  await open('Settings')
  await shows(/differ from the default|has its default/)
  await open('Messages')
  await shows(SCRIPT)
  await open('Groups', GROUP)
  return {
    lag: () => tile(page, 'Lag'),
    close: async () => {
      await browser.close()
      if (faults.length) throw new Error(faults.join('\n'))
    }
  }
}

/** Where there is no browser. */
const api = {
  lag: async () => (await (await get(`/api/v1/groups/${encodeURIComponent(GROUP)}`)).json()).partitions
    .reduce((sum, partition) => sum + partition.lag, 0),
  close: () => {}
}

async function main() {
  const health = await (await get('/health/ready')).json()
  const metrics = await (await get('/metrics')).text()
  if (!health.ready || !/^jvm_threads_current \d+$/m.test(metrics)) throw new Error(JSON.stringify(health) + metrics)

  const kafka = new Kafka({ brokers: [bootstrap], clientId: 'console-session', ...PATIENT, logLevel: logLevel.ERROR })
  const admin = kafka.admin()
  await admin.connect()
  await admin.createTopics({ topics: [{ topic: TOPIC, numPartitions: 1, replicationFactor: 1 }], waitForLeaders: true, timeout: WAIT_MS })
  await admin.disconnect()
  const producer = kafka.producer()
  await producer.connect()
  const write = count => producer.send({ topic: TOPIC, messages: Array.from({ length: count }, () => ({ key: SCRIPT, value: SCRIPT })) })
  await write(1)
  await catchUp(kafka, 1)

  const path = browserPath()
  const view = path ? await openConsole(path) : api
  await until('a lag of 0', async () => (await view.lag()) === 0)
  await write(BEHIND)
  await until(`a lag of ${BEHIND}`, async () => (await view.lag()) === BEHIND)
  await catchUp(kafka, 1 + BEHIND)
  await until('a lag of 0 again', async () => (await view.lag()) === 0)
  await view.close()
  await producer.disconnect()
  console.log(`ok   http: the lag of a group was 0, ${BEHIND}, 0 ${path ? 'in the console' : 'in the API; no chromium on the PATH, the console was skipped'}`)
}

main().catch(error => {
  console.error(error)
  process.exit(1)
})
