// SPDX-License-Identifier: Apache-2.0
// What the console says must be true now, or show its age. The replies of the API are simulated.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { list, serve } from './mock.js';

/** @typedef {import('./tab.js').Tab} Tab @typedef {Awaited<ReturnType<typeof serve>>} Server @typedef {import('./mock.js').Replies} Replies */

const SLOTS = [5461, 5462, 5461];
const FINDING_IDS = [
  ...readFileSync(new URL('../../../docs/reference/findings.md', import.meta.url), 'utf8').matchAll(/^\| `([A-Z_]+)` /gm),
].map(([, id]) => id ?? '');

/** @param {string} id @param {Api.Severity} severity @param {string} remedy @returns {Api.Finding} */
const finding = (id, severity, remedy = '', note = '') => ({
  id,
  severity,
  object: 'node 127.0.0.1:7001',
  evidence: 'it was seen',
  remedy,
  remedyArguments: remedy.split(' '),
  note,
  advice: [],
});

/** Three shards without replicas. @param {Api.Finding[]} findings @param {boolean} lost whether the first is down */
const update = (findings, lost = false) => ({
  timeMs: `${Date.now()}`,
  samples: [],
  status: {
    healthy: !lost,
    slotsOk: lost ? 0 : 16384,
    findings,
    running: [],
    nodes: list(3, (n) => ({
      id: `id-${n}`,
      host: '127.0.0.1',
      port: 7001 + n,
      zone: '',
      role: /** @type {const} */ ('NODE_ROLE_PRIMARY'),
      health: /** @type {Api.NodeHealth} */ (lost && n === 0 ? 'NODE_HEALTH_FAILED' : 'NODE_HEALTH_ONLINE'),
      keys: lost && n === 0 ? undefined : '500',
      slots: [],
      openSlots: [],
      slotCount: SLOTS[n],
    })),
  },
});

const LOST_SHARD = [
  finding('SHARD_LOST', 'SEVERITY_ERROR', 'clusterctl recover --accept-data-loss', 'first start the nodes that are down'),
  finding('NODE_UNREACHABLE', 'SEVERITY_ERROR', 'clusterctl up'),
];

/** @returns {Replies} */
const replies = () => ({
  'ConsoleService/GetSession': { caller: 'alice', role: 'admin' },
  'ConsoleService/Watch': [update([])],
  'ConsoleService/GetRecentLoad': { shards: [], slots: [], commandsPerSecond: [], memoryBytes: [] },
  'EventService/Watch': [],
  'CheckService/Run': { inventory: [] },
  'CheckService/GetChecklist': {
    items: [
      { name: 'health', result: 'pass', requirement: 'check has no error', findings: [] },
      { name: 'tls', result: 'unknown', requirement: 'all', findings: FINDING_IDS.map((id) => finding(id, 'SEVERITY_WARN')) },
    ],
  },
  'ConfigurationService/Get': { version: '1', unanswered: [], items: [] },
  'ConfigurationService/List': { versions: [] },
});

/** @param {Tab} tab @param {Server} server */
async function loseKeys(tab, server) {
  await tab.see('The cluster is healthy');
  server.push('ConsoleService/Watch', update([finding('DATA_LOST', 'SEVERITY_INFO', 'clusterctl accept-data-loss 127.0.0.1:7001')]));
  await tab.page.locator('.verdict.warn', { hasText: /data was lost.*until you restore the keys or accept the loss/ }).waitFor();
  await tab.page.locator('.findings .badge.warn').waitFor();
  server.push('ConsoleService/Watch', update([]));
  await tab.see('The cluster is healthy');
}

/** @param {Tab} tab @param {Server} server @param {Replies} api */
async function loseAShard(tab, server, api) {
  const { page } = tab;
  await tab.go('Readiness');
  await tab.button('Run the checklist').click();
  const checklist = page.locator('.card', { hasText: 'Production checklist' });
  await checklist.getByText(/^As of \d\d:/).waitFor();
  const titles = await checklist.locator('h3').allInnerTexts();
  assert.ok(titles.length > 100);
  assert.doesNotMatch(titles.join(), /\b(Tls|Aof|Acl|Ttls|[Mm]axmemory|[Mm]asterauth)\b/);
  await tab.checkLayout('checklist');
  server.push('ConsoleService/Watch', update(LOST_SHARD, true));
  await checklist.getByText('The cluster has changed since').waitFor();
  assert.match(await page.getByRole('alert').innerText(), /5,461 slots have no working primary.*First start the nodes/s);

  await tab.go('Overview');
  assert.deepEqual(await page.locator('.findings .command:visible').allInnerTexts(), ['clusterctl up', LOST_SHARD[0]?.remedy]);
  assert.equal(await page.locator('.findings button.primary').count(), 0);
  await tab.checkLayout('shard-lost');

  // The page would poll again only after a minute, which is longer than the test waits.
  api['ConfigurationService/Get'] = { version: '1', unanswered: ['127.0.0.1:7001'], items: [] };
  await tab.go('Settings');
  await tab.see('1 node did not answer');
  api['ConfigurationService/Get'] = { version: '2', unanswered: [], items: [] };
  server.push('ConsoleService/Watch', update([]));
  await page.getByText('Version 2').waitFor({ timeout: 45_000 });
}

/** No event happens afterwards. @param {Tab} tab @param {Server} server */
async function restartTheControlPlane(tab, server) {
  const { page } = tab;
  const complaint = page.getByText('The control plane does not answer.');
  for (const [name, button] of [['Timeline'], ['Readiness', 'Run the checklist']]) {
    await tab.go(name ?? '');
    server.setDown(true);
    if (button) await tab.button(button).click();
    await complaint.first().waitFor();
    await tab.see(/Not live · updated/);
    server.setDown(false);
    await tab.see(/^Live · /);
    await page.getByRole('alert').first().waitFor({ state: 'detached' });
  }
  await tab.see('and is back. Try again.');
}

/** @param {Tab} tab @param {string} filesUrl */
export async function truthfulPages(tab, filesUrl) {
  const api = replies();
  const server = await serve(api, filesUrl);
  try {
    await tab.page.clock.install();
    await tab.page.goto(server.url);
    await loseKeys(tab, server);
    await loseAShard(tab, server, api);
    assert.deepEqual(tab.errors, []);
    await restartTheControlPlane(tab, server);

    // The connection stays, but the polls of the control plane have stopped.
    await tab.page.clock.setSystemTime(Date.now() + 300_000);
    await tab.see('Not live · updated 5 min ago');
    console.log('ok ages and errors');
  } finally {
    await tab.page.close();
    server.close();
  }
}
