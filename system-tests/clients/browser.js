// What the sessions with the web console share.
'use strict'

const { execFileSync } = require('child_process')

const WAIT_MS = 240000
// By default kafkajs waits one second for a connection, and about ten for a coordinator.
const PATIENT = { connectionTimeout: WAIT_MS, retry: { retries: 15 } }

// Without these Chromium calls its maker's servers. Playwright itself turns the sandbox off.
const QUIET = ['--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking', '--disable-component-update', '--disable-sync']

function browserPath() {
  for (const name of ['chromium', 'chromium-browser', 'google-chrome']) {
    try {
      return execFileSync('which', [name], { encoding: 'utf8' }).trim()
    } catch {
      // The next name may be on the PATH.
    }
  }
  return null
}

async function until(what, condition) {
  const deadline = Date.now() + WAIT_MS
  while (!(await condition())) {
    if (Date.now() > deadline) throw new Error(`waited in vain for ${what}`)
    await new Promise(resolve => setTimeout(resolve, 100))
  }
}

const launch = path => require('playwright-core').chromium.launch({ executablePath: path, args: QUIET, timeout: WAIT_MS })

/** A page with cookies of its own. Adds each error of a script, and each request to another host, to the faults. */
async function openPage(browser, origin, faults, options) {
  const page = await browser.newPage(options)
  page.setDefaultTimeout(WAIT_MS)
  page.on('pageerror', error => faults.push(error.message))
  // The browser also logs each refusal of the API as an error.
  page.on('console', message => message.type() === 'error' && !/status of 4\d\d/.test(message.text()) && faults.push(message.text()))
  page.on('dialog', dialog => faults.push(`the console ran a script of a record: ${dialog.message()}`))
  page.on('request', request => request.url().startsWith(origin) || faults.push(`asked ${request.url()}`))
  return page
}

/** The number in the tile of this name. */
async function tile(page, name) {
  const text = await page.locator('dl.tiles div', { has: page.getByText(name, { exact: true }) }).locator('dd').innerText()
  return Number.parseInt(text.replaceAll(',', ''), 10)
}

module.exports = { PATIENT, WAIT_MS, browserPath, launch, openPage, tile, until }
