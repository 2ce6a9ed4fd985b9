// SPDX-License-Identifier: Apache-2.0
// A tab that stays open while the cluster, the control plane and the caller's role change. The replies of the API are simulated.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { withRoute } from '../../src/main/resources/console/commands.js';
import { list, serve } from './mock.js';

/** @typedef {import('./tab.js').Tab} Tab @typedef {import('./mock.js').Replies} Replies */
/** @typedef {{tab: Tab, api: Replies, server: Awaited<ReturnType<typeof serve>>, open: (page: string) => Promise<unknown>}} Scene */

const NOW = Date.now();
const ADDRESSES = list(3, (n) => `127.0.0.1:${7001 + n}`);
const SESSION = { caller: 'alice', role: 'admin', server: 'cp.invalid:7000' };
const FINDING = {
  id: 'NODE_UNREACHABLE',
  severity: /** @type {const} */ ('SEVERITY_WARN'),
  object: 'cluster',
  evidence: 'a user is named clusterctl status',
  remedy: 'clusterctl up',
  remedyArguments: ['clusterctl', 'up'],
  note: 'or run clusterctl remove-node 127.0.0.1:7009 (if it is gone)',
  advice: ['text:or+run+/THIS:remove-node:127.0.0.1%3A7009/text:+%28if+it+is+gone%29'],
};

/** @param {number[]} down the nodes that have failed */
const update = (down = [], findings = [FINDING]) => ({
  timeMs: `${Date.now()}`,
  samples: [],
  status: {
    healthy: true,
    slotsOk: 16384,
    findings,
    running: [],
    nodes: list(4, (n) => ({
      id: `id-${n}`,
      host: '127.0.0.1',
      port: 7001 + n,
      role: /** @type {const} */ ('NODE_ROLE_PRIMARY'),
      health: /** @type {Api.NodeHealth} */ (down.includes(n) ? 'NODE_HEALTH_FAILED' : 'NODE_HEALTH_ONLINE'),
      keys: down.includes(n) ? undefined : '500',
      slots: [{ first: n * 4096, last: n * 4096 + 4095 }],
      slotCount: 4096,
      openSlots: [],
    })),
  },
});

/** @param {number} slot the only one with load */
const loadOn = (slot) => ({
  shards: ADDRESSES.map((primaryAddress) => ({ primaryAddress, commandsPerSecond: 5, problem: '' })),
  slots: [slot],
  commandsPerSecond: [slot],
  memoryBytes: ['100'],
});

/** @param {number} number @param {string} text */
const event = (number, text) => ({
  number: `${number}`,
  timeMs: `${Date.now()}`,
  kind: 'FLUSH',
  object: 'cluster',
  text,
  details: { keys: '7' },
});

/** @returns {Replies} */
const replies = () => ({
  'ConsoleService/GetSession': SESSION,
  'ConsoleService/Watch': [update()],
  'ConsoleService/GetRecentLoad': loadOn(100),
  'ConsoleService/ListSlowCommands': { commands: [], problems: [] },
  'EventService/Watch': [event(41, 'was flushed first'), event(42, 'was flushed again')],
  'LoadService/Get': { keys: [], shards: [], slots: [] },
  'ConfigurationService/Get': { version: '1', unanswered: [], items: [] },
  'ConfigurationService/List': { versions: [] },
});

/** @param {Scene} scene */
async function copyCommands({ tab, api, open }) {
  await open('overview');
  await tab.see('clusterctl up --dir DIR');
  await tab.see('Or run clusterctl remove-node 127.0.0.1:7009 --server cp.invalid:7000 (if it is gone)');
  await tab.see(/^A user is named clusterctl status$/);
  api['ConsoleService/GetSession'] = { ...SESSION, localDirectory: "/srv/bob's cluster" };
  await open('overview');
  await tab.see(String.raw`clusterctl up --dir '/srv/bob'\''s cluster'`);
}

/** Each command gets an address if it takes one, and only options that its help lists. */
function compareWithHelp() {
  const golden = new URL('../../../cli/src/test/resources/golden/', import.meta.url);
  const names = [...readFileSync(new URL('help.txt', golden), 'utf8').matchAll(/^ {2}([a-z][a-z-]+) {2,}[A-Z]/gm)].map(([, name]) => name);
  assert.ok(names.length > 30);
  const route = { localDirectory: '', server: 'cp.invalid:7000', tls: true, seeds: ADDRESSES };
  for (const name of names) {
    const help = readFileSync(new URL(`help-${name}.txt`, golden), 'utf8');
    for (const localDirectory of ['', '/srv/cluster']) {
      const added = withRoute(`clusterctl ${name}`, { ...route, localDirectory }).match(/--[a-z]+/g) ?? [];
      assert.equal(added.length > 0, /^ +--dir\b/m.test(help), name);
      for (const option of added) assert.match(help, new RegExp(`^ +${option}[ =]`, 'm'), `${name} ${option}`);
    }
  }
  assert.equal(withRoute("clusterctl locate -- '--dir x'", route), "clusterctl locate --server cp.invalid:7000 --tls -- '--dir x'");
  assert.equal(withRoute('clusterctl standby status --seed OTHER', route), 'clusterctl standby status --seed OTHER');
}

/** @param {Scene} scene */
async function readDetails({ tab, server, open }) {
  await open('timeline');
  await tab.page.locator('.events li', { hasText: 'was flushed first' }).getByText('Details').click();
  server.push('EventService/Watch', event(43, 'was flushed once more'));
  await tab.see('was flushed once more');
  assert.match(await tab.page.locator('.events li:has(details[open])').innerText(), /was flushed first/);
}

/** @param {Scene} scene */
async function loseTheEvents({ tab, api, server, open }) {
  await open('timeline');
  await tab.see('was flushed again');
  api['EventService/Watch'] = [event(1, 'is in the new log')];
  server.disconnect();
  await tab.see('is in the new log');
  assert.equal(server.requests.get('EventService/Watch')?.after, undefined);
  assert.equal(await tab.page.locator('.events li').count(), 1);
}

/** @param {Scene} scene */
async function readUnknownValues({ tab, api, open }) {
  const error = { code: 'UNREACHABLE', text: 'no node answers' };
  Object.assign(api, { 'EventService/Watch': { error }, 'ConsoleService/GetRecentLoad': { error } });
  await open('timeline');
  await tab.see('The events are unknown.');
  await tab.go('Slots');
  await tab.button('Memory').click();
  await tab.see('Largest slots');
  await tab.see('No node answers');
  assert.doesNotMatch(await tab.page.locator('main').innerText(), /0 B/);
}

/** @param {Scene} scene */
async function chooseATarget({ tab, api, server, open }) {
  const target = tab.page.getByLabel('Move to');
  await open('slots');
  await tab.page.getByRole('heading', { name: 'Slot 100' }).waitFor();
  await target.selectOption('127.0.0.1:7003');
  api['ConsoleService/GetRecentLoad'] = loadOn(9000);
  server.push('ConsoleService/Watch', update([1]));
  await tab.see('9,000/s');
  assert.equal(await tab.page.getByRole('heading', { name: 'Slot 100' }).count(), 1);
  assert.equal(await target.inputValue(), '127.0.0.1:7003');
  server.push('ConsoleService/Watch', update([1, 2]));
  await target.locator('option', { hasText: '7003' }).waitFor({ state: 'detached' });
  assert.equal(await target.inputValue(), '', 'no other node takes the place of the chosen one');
}

/** @param {Scene} scene */
async function signInAsAnonymousViewer({ tab, api, open }) {
  api['ConsoleService/GetSession'] = { ...SESSION, caller: '(anonymous)', role: 'viewer' };
  await open('timeline');
  await tab.button('Sign in').click();
  await tab.button('Continue without a token').click();
  await tab.see('Role: viewer');
  await tab.button('Sign in').click();
  await tab.page.getByLabel('Token').fill('a-token');
  api['ConsoleService/GetSession'] = SESSION;
  await tab.page.keyboard.press('Enter');
  await tab.button('Sign out').waitFor();
}

/** @param {Scene} scene */
async function steerARecovery({ tab, api, open }) {
  const progress = { stepsDone: 1, stepsTotal: 5, slotsTotal: 0, keysDone: '0', currentStep: 'wait' };
  const recovery = { id: 'wf-000001', title: 'recover', role: 'admin', createdMs: `${NOW}`, progress };
  api['WorkflowService/List'] = { workflows: [{ ...recovery, state: 'WORKFLOW_STATE_RUNNING' }] };
  api['ConsoleService/GetSession'] = { ...SESSION, role: 'operator' };
  await open('workflows');
  for (const name of ['Pause…', 'Cancel…']) assert.ok(await tab.button(name).isDisabled(), name);
}

/** @param {Scene} scene */
async function getAnotherRole({ tab, api, open }) {
  await open('timeline');
  await tab.see('Role: admin');
  api['ConsoleService/GetSession'] = { ...SESSION, role: 'viewer' };
  await tab.see('Role: viewer');
}

/** @param {Scene} scene */
async function returnToAScan({ tab, api, open }) {
  const keys = [{ key: btoa('report:big'), type: 'hash', slot: 7, primaryAddress: ADDRESSES[0], memoryBytes: '9000' }];
  api['LoadService/FindBigKeys'] = [{ keysScanned: '500', keysTotal: '2000', databases: [], keys }];
  await open('traffic');
  await tab.button('Scan…').click();
  await tab.button('Scan').click();
  await tab.page.getByRole('row').filter({ hasText: 'report:big' }).getByRole('link').click();
  await tab.page.getByRole('heading', { name: 'Slot 7' }).waitFor();
  await tab.page.goBack();
  await tab.see('report:big');
  await tab.see('500 of 2,000 keys scanned, stopped on');
}

/** @param {Scene} scene */
async function readSettings({ tab, api, open }) {
  const variants = [
    { value: 'yes', addresses: ADDRESSES.slice(1) },
    { value: 'no', addresses: ADDRESSES.slice(0, 1) },
  ];
  const item = { name: 'cluster-allow-replica-migration', variants, heldBy: 'wf-000004' };
  api['ConfigurationService/Get'] = { version: '1', unanswered: [], items: [{ ...item, kind: 'ITEM_KIND_SETTING' }] };
  await open('settings');
  await tab.see('Set by wf-000004');
  await tab.checkLayout('open-held-setting');
}

/** @param {Scene} scene */
async function mistypeARule({ tab, api, open }) {
  const help = 'clusterctl user --help';
  const error = { code: 'INVALID', text: 'it is no rule', nextCommand: `${help} (or config, function)`, commandLines: [help] };
  api['ConfigurationService/Change'] = { error };
  await open('settings');
  await tab.page.getByLabel('User', { exact: true }).fill('app');
  await tab.page.getByLabel('Rules').fill('x');
  await tab.button('Set user…').click();
  assert.doesNotMatch(await tab.page.getByRole('alert').innerText(), /clusterctl/);
}

/** @param {Scene} scene */
async function readLongNames({ tab, api, open }) {
  const name = 'worker'.repeat(60);
  const client = { address: '127.0.0.1:50000', flags: 'N', command: 'get', ageSeconds: '1', idleSeconds: '0', memoryBytes: '20' };
  api['ConsoleService/ListClients'] = { count: 1, clients: [{ ...client, name, user: name, library: name }] };
  api['ConsoleService/GetSession'] = { ...SESSION, localDirectory: `/srv/${'cluster'.repeat(15)}` };
  await open('node?id=id-0');
  await tab.see(name);
  await tab.checkLayout('open-long-names');
  for (const page of ['Plans', 'Timeline']) {
    await tab.go(page);
    await tab.checkLayout(`open-long-directory-${page}`);
  }
}

/** @param {Scene} scene */
async function waitForALoad({ tab, api, open }) {
  api['ConsoleService/Watch'] = [update([1], [{ ...FINDING, id: 'NODE_LOADING', object: `node ${ADDRESSES[1]}` }])];
  await open('overview');
  await tab.see('1 node is loading data.');
  await tab.go('Topology');
  await tab.see(/^.?Loading$/);
  assert.doesNotMatch(await tab.page.locator('main').innerText(), /Failed|down|No answer/);
}

export const SCENES = [
  copyCommands,
  readDetails,
  loseTheEvents,
  readUnknownValues,
  chooseATarget,
  signInAsAnonymousViewer,
  steerARecovery,
  getAnotherRole,
  returnToAScan,
  readSettings,
  mistypeARule,
  readLongNames,
  waitForALoad,
];

/** @param {Tab} tab @param {string} filesUrl */
export async function openTab(tab, filesUrl, scenes = SCENES) {
  compareWithHelp();
  const api = replies();
  const server = await serve(api, filesUrl);
  let visits = 0;
  /** Another query makes the browser reload the console. @param {string} page */
  const open = (page) => tab.page.goto(`${server.url}/?${++visits}#/${page}`);
  try {
    for (const scene of scenes) {
      Object.assign(api, replies());
      await scene({ tab, api, server, open });
      // The browser logs refused requests and broken streams.
      assert.deepEqual(
        tab.errors.splice(0).filter((error) => !error.startsWith('Failed to load resource')),
        [],
        scene.name,
      );
    }
    console.log('ok an open tab');
  } finally {
    await tab.page.close();
    server.close();
  }
}
