// SPDX-License-Identifier: Apache-2.0
// The browser test of the console; see `bin/dev console --help`.
import assert from 'node:assert/strict';
import { parseArgs } from 'node:util';
import { chromium } from 'playwright-core';
import { Cluster } from './cluster.js';
import { measureCost } from './cost.js';
import { flows } from './flows.js';
import { freezePrimary } from './freeze.js';
import { incident } from './incident.js';
import { thousandNodes } from './large.js';
import { changeSetting, lookAround, loseProcesses, rebalance, viewOnly } from './live.js';
import { openTab } from './open-tab.js';
import { loseAShard } from './shard-lost.js';
import { stalls } from './stalls.js';
import { Tab } from './tab.js';
import { traffic } from './traffic.js';
import { truthfulPages } from './truth.js';

const {
  values,
  positionals: [root = ''],
} = parseArgs({
  allowPositionals: true,
  options: { port: { type: 'string', default: '5901' }, pictures: { type: 'string' }, cost: { type: 'boolean' } },
});
const args = [
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
];
const browser = await chromium.launch({ executablePath: process.env.CHROMIUM, args, handleSIGINT: false, handleSIGTERM: false });
const tab = await Tab.open(browser, values.pictures);
const cluster = new Cluster(root, Number(values.port));
const stop = () => cluster.stop();
process.on('exit', stop);
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));

try {
  await cluster.start();
  cluster.startLoad();
  await lookAround(tab, cluster);
  await viewOnly(await Tab.open(browser), cluster);
  await traffic(await Tab.open(browser), cluster);
  await rebalance(tab);
  cluster.stopLoad();
  assert.equal(await cluster.missingKeys(), 0);
  await changeSetting(tab);
  await truthfulPages(await Tab.open(browser, values.pictures), cluster.url);
  await openTab(await Tab.open(browser, values.pictures), cluster.url);
  await thousandNodes(await Tab.open(browser), cluster.url);
  await incident(await Tab.open(browser, values.pictures), cluster.url);
  await stalls(await Tab.open(browser, values.pictures), cluster.url);
  await flows(await Tab.open(browser), cluster.url);
  if (values.cost) await measureCost(tab, cluster);
  await freezePrimary(tab, cluster);
  await loseProcesses(tab, cluster);
  await Promise.all(browser.contexts().map((context) => context.close()));
  process.off('exit', stop);
  stop();
  await loseAShard(browser, root, cluster.port);
  console.log('the console has passed');
} catch (error) {
  for (const page of browser.contexts().flatMap((context) => context.pages())) {
    console.error(`\n${page.url()} shows:\n${await page.locator('body').innerText().catch(String)}`);
  }
  console.error(error, tab.errors);
  process.exitCode = 1;
}
await browser.close();
process.exit();
