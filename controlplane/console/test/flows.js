// SPDX-License-Identifier: Apache-2.0
// Plans, workflows and settings when something is refused, undone or outdated. The replies of the API are simulated.
import assert from 'node:assert/strict';
import { list, serve } from './mock.js';

/** @typedef {import('./tab.js').Tab} Tab @typedef {import('./mock.js').Replies} Replies */
/** @typedef {{tab: Tab, api: Replies, requests: Map<string, Record<string, unknown>>}} Scene */

const NOW = Date.now();
const PLAN = {
  id: 'plan-1',
  hash: 'hash-1',
  kind: 'CHANGE_CONFIGURATION',
  warnings: [],
  steps: ['store it'],
  copies: [],
  moves: [],
  shards: [],
};
const NODES = list(3, (n) => ({
  id: `id-${n}`,
  host: `node-${n}.invalid`,
  port: 6379,
  health: /** @type {const} */ ('NODE_HEALTH_ONLINE'),
  role: /** @type {const} */ ('NODE_ROLE_PRIMARY'),
  slots: [],
  openSlots: [],
}));
const ADDRESSES = NODES.map(({ host, port }) => `${host}:${port}`);

/** @param {number} number @param {import('./mock.js').Part<Api.Workflow>} fields @returns {import('./mock.js').Part<Api.Workflow>} */
const workflow = (number, fields) => ({
  id: `wf-00000${number}`,
  state: 'WORKFLOW_STATE_SUCCEEDED',
  createdMs: `${NOW}`,
  endedMs: `${NOW + 1000}`,
  acceptedLosses: [],
  role: 'operator',
  ...fields,
});

/** @param {string} name @param {string[]} values those of the nodes @returns {import('./mock.js').Part<Api.ConfigurationItem>} */
function setting(name, values) {
  const variants = [...new Set(values)].map((value) => ({ value, addresses: ADDRESSES.filter((_, n) => values[n] === value) }));
  const drifts = variants.length > 1;
  return { kind: 'ITEM_KIND_SETTING', name, variants, drifts, remedy: drifts ? `clusterctl config set ${name}=VALUE` : '' };
}

/** @param {number} number @param {string} kind @param {string} text */
const event = (number, kind, text) => ({ number: `${number}`, timeMs: `${NOW}`, kind, object: 'wf-000005', text, details: {} });

/** @returns {Replies} */
const replies = () => ({
  'ConsoleService/GetSession': { caller: 'alice', role: 'admin' },
  'ConsoleService/Watch': [
    { timeMs: `${NOW}`, status: { healthy: true, slotsOk: 16384, nodes: NODES, findings: [], running: [] }, samples: [] },
  ],
  'EventService/Watch': [event(1, 'LOSS_ACCEPTED', 'a loss was accepted by alice'), event(2, 'WORKFLOW', 'has succeeded')],
  'ConfigurationService/Get': { version: '1', unanswered: [], items: [setting('hz', ['10', '10', '10'])] },
  'ConfigurationService/List': { versions: [] },
  'ConfigurationService/Change': { plan: PLAN },
  'WorkflowService/List': {
    workflows: [
      workflow(6, {
        title: 'change setting hz',
        state: 'WORKFLOW_STATE_FAILED',
        error: {
          code: 'STALE_PLAN',
          text: 'the stored configuration has changed',
          nextCommand: 'clusterctl config get --all (then make a new plan)',
          commandLines: ['clusterctl config get --all'],
        },
      }),
      workflow(5, { title: 'recover', acceptedLosses: ['slots 0-5460: all their keys are lost'] }),
      workflow(4, { title: 'undo wf-000003', undoes: 'wf-000003', progress: { slotsDone: 288, slotsTotal: 288, keysDone: '90' } }),
      workflow(3, {
        title: 'rebalance slots',
        supersededBy: 'wf-000004',
        state: 'WORKFLOW_STATE_CANCELLED',
        progress: { slotsDone: 288, slotsTotal: 4096, keysDone: '90' },
      }),
      workflow(2, {
        title: 'migrate slots',
        state: 'WORKFLOW_STATE_CANCELLED',
        progress: { slotsDone: 0, slotsTotal: 300, keysDone: '0' },
      }),
      workflow(1, { title: 'drain', state: 'WORKFLOW_STATE_CANCELLED', supersededBy: 'wf-000002' }),
    ],
  },
  'CheckService/Run': {
    inventory: [
      { slots: '0-5460', kind: 'last-size', state: 'readable', place: ADDRESSES[0], name: '', keys: '15790', ageMs: '64000' },
      { slots: '0-5460', kind: 'backup', state: 'readable', place: '/srv/backups', name: '', keys: '15000', ageMs: '65000' },
    ],
  },
  'DurabilityService/Recover': {
    error: {
      code: 'BUSY',
      text: 'workflow wf-000007 is paused',
      nextCommand: 'clusterctl workflow resume wf-000007 (or clusterctl workflow cancel wf-000007)',
      commandLines: ['clusterctl workflow resume wf-000007', 'clusterctl workflow cancel wf-000007'],
    },
  },
});

/** The browser logs each refused request. @param {Tab} tab */
const forgetRefusal = (tab) => assert.match(tab.errors.pop() ?? '', /409/);

/** @param {Scene} scene */
async function readTheHistory({ tab }) {
  /** @param {string} text */
  const row = (text) => tab.page.getByRole('row').filter({ hasText: text });
  /** @param {string} text */
  const buttons = (text) => row(text).getByRole('button').allInnerTexts();
  await tab.see('Undo wf-000003');
  await row('Rebalance slots').getByText('Moved 288 of 4,096 slots, with 90 keys').waitFor();
  await row('Rebalance slots').getByText('Undone by wf-000004').waitFor();
  assert.deepEqual(await buttons('Rebalance slots'), ['Undo…']);
  assert.deepEqual(await buttons('Migrate slots'), ['Retry…', 'Undo…']);
  assert.deepEqual(await buttons('Change setting hz'), []);
  assert.deepEqual(await buttons('cannot be retried, because wf-000002'), []);
  await tab.see('cannot be retried, because wf-000002');
  assert.deepEqual(await row('Change setting hz').locator('.command').allInnerTexts(), ['clusterctl config get --all']);
  assert.match(await row('Recover').locator('.badge.warn').innerText(), /Succeeded with a loss/);
  await tab.check('flows-history');

  await row('all their keys are lost').getByRole('link').click();
  await tab.see('a loss was accepted by alice');
  assert.equal(await tab.page.getByText('has succeeded').count(), 0);
}

/** @param {Scene} scene */
async function readARefusedRecovery({ tab }) {
  const { page } = tab;
  await tab.go('Plans');
  await page.getByRole('listitem').filter({ hasText: 'Recover the cluster' }).getByRole('button').click();
  await tab.see('Slots 0-5460 had 15,790 keys when node-0.invalid:6379 last served, 64 s ago.');
  assert.equal(await page.locator('.card', { hasText: 'All known copies' }).locator('tbody tr').count(), 1);
  await tab.see('Workflow wf-000007 is paused');
  assert.deepEqual(await page.getByRole('alert').locator('.command').allInnerTexts(), [
    'clusterctl workflow resume wf-000007',
    'clusterctl workflow cancel wf-000007',
  ]);
  forgetRefusal(tab);
  await tab.check('flows-refusal');
}

/** @param {Scene} scene */
async function correctASetting({ tab, api }) {
  const { page } = tab;
  await tab.go('Settings');
  api['ConfigurationService/Change'] = { error: { code: 'INVALID', text: 'it is no number', nextCommand: 'correct it', commandLines: [] } };
  await page.getByLabel('Setting', { exact: true }).fill('hz');
  await page.getByLabel('Value').fill('2o');
  await tab.button('Set everywhere…').click();
  await tab.see('Next: correct it');
  assert.equal(await page.getByLabel('Value').inputValue(), '2o');
  forgetRefusal(tab);
  await tab.check('flows-refused-setting');
  api['ConfigurationService/Change'] = { plan: PLAN };
}

/** @param {Scene} scene */
async function endADrift({ tab, api, requests }) {
  await tab.see(/^.?No drift$/);
  await tab.see(/^As of \d\d:\d\d:\d\d, /);
  api['ConfigurationService/Get'] = { version: '1', unanswered: ADDRESSES.slice(2), items: [setting('hz', ['10', '10'])] };
  await tab.see('No drift seen');
  api['ConfigurationService/Get'] = { version: '1', unanswered: [], items: [setting('hz', ['10', '10', '50'])] };
  await tab.see('clusterctl config set hz=VALUE');
  await tab.check('flows-drift');
  await tab.button('Use everywhere…').click();
  await tab.button('Approve…').waitFor();
  assert.deepEqual(requests.get('ConfigurationService/Change')?.setSettings, { values: { hz: '10' } });
}

/** @param {Scene} scene */
async function planAgain({ tab, api, requests }) {
  api['WorkflowService/Start'] = { error: { code: 'STALE_PLAN', text: 'the stored configuration has changed' } };
  api['ConfigurationService/Change'] = { plan: { ...PLAN, hash: 'hash-2', steps: ['store the next version'] } };
  await tab.button('Approve…').click();
  await tab.button('Start').click();
  await tab.button('Plan again').click();
  await tab.see('Store the next version');
  forgetRefusal(tab);
  await tab.button('Approve…').click();
  await tab.button('Start').click();
  await tab.button('Plan again').waitFor();
  forgetRefusal(tab);
  assert.equal(requests.get('WorkflowService/Start')?.planHash, 'hash-2');
}

/** @param {Scene} scene @param {() => void} disconnect */
async function leaveTheDialog({ tab, api }, disconnect) {
  const dialog = tab.page.getByRole('dialog');
  await tab.page.goBack();
  await dialog.waitFor({ state: 'detached' });

  await tab.go('Plans');
  await tab.button('Approve…').click();
  await dialog.waitFor();
  // The token is revoked.
  api['ConsoleService/GetSession'] = { caller: '', role: 'none' };
  disconnect();
  await tab.page.getByRole('heading', { name: 'Sign in' }).waitFor();
  await dialog.waitFor({ state: 'detached' });
}

/** @param {Tab} tab @param {string} filesUrl */
export async function flows(tab, filesUrl) {
  const api = replies();
  const server = await serve(api, filesUrl);
  const scene = { tab, api, requests: server.requests };
  try {
    await tab.page.goto(`${server.url}/#/workflows`);
    await readTheHistory(scene);
    await readARefusedRecovery(scene);
    await correctASetting(scene);
    await endADrift(scene);
    await planAgain(scene);
    await leaveTheDialog(scene, server.disconnect);
  } finally {
    await tab.page.close();
    server.close();
  }
}
