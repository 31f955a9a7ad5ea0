#!/usr/bin/env node
// What round_trip.py does, on kafkajs. Argument: the directory of settings.
'use strict'

const dns = require('dns')
const fs = require('fs')
const path = require('path')
const { Kafka, logLevel } = require('kafkajs')

const VALUES = ['one', 'two', 'three']
const PATIENCE_MS = 60000

function client(file) {
  const given = Object.fromEntries(fs.readFileSync(file, 'utf8').split('\n').map(line => line.split(/=(.*)/)))
  const pem = name => given[`ssl.${name}.location`] && fs.readFileSync(given[`ssl.${name}.location`])
  return new Kafka({
    brokers: [given['bootstrap.servers']],
    logLevel: logLevel.ERROR,
    connectionTimeout: PATIENCE_MS,
    authenticationTimeout: PATIENCE_MS,
    ssl: pem('ca') && { ca: pem('ca'), cert: pem('certificate'), key: pem('key') },
    sasl: given['sasl.mechanism'] && {
      mechanism: given['sasl.mechanism'],
      username: given['sasl.username'],
      password: given['sasl.password'],
      oauthBearerProvider: async () => ({ value: given['sasl.oauthbearer.config'] }),
    },
  })
}

async function roundTrip(topic, kafka) {
  const producer = kafka.producer()
  const consumer = kafka.consumer({ groupId: topic, maxWaitTimeInMs: 50 })
  const read = []
  try {
    await producer.connect()
    await producer.send({ topic, messages: VALUES.map(value => ({ value })) })
    await consumer.connect()
    await consumer.subscribe({ topic, fromBeginning: true })
    await new Promise((resolve, reject) => {
      consumer.on(consumer.events.COMMIT_OFFSETS, () => read.length >= VALUES.length && resolve())
      consumer.on(consumer.events.CRASH, event => reject(event.payload.error))
      consumer.run({ eachMessage: async ({ message }) => read.push(message.value.toString()) }).catch(reject)
    })
    return read
  } finally {
    await Promise.all([producer.disconnect(), consumer.disconnect()])
  }
}

async function main(directory) {
  dns.setDefaultResultOrder('ipv4first') // the broker listens on 127.0.0.1
  for (const topic of fs.readdirSync(directory)) {
    try {
      console.log(topic, 'read', ...(await roundTrip(topic, client(path.join(directory, topic)))))
    } catch (error) {
      console.log(topic, 'failed:', error)
    }
  }
}

main(process.argv[2])
