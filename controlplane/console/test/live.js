// SPDX-License-Identifier: Apache-2.0
// What an operator and a viewer do on a live cluster. The operator comes through TLS and a reverse proxy, and the viewer directly.
import assert from 'node:assert/strict';
import { CLIENT_NAME, HOT_KEY, REASON, SECRET_VALUE } from './cluster.js';

/** @typedef {import('./cluster.js').Cluster} Cluster @typedef {import('./tab.js').Tab} Tab */

const FIRST_LOAD_BYTES_MAX = 300_000;

/** @param {Tab} tab @param {Cluster} cluster */
export async function lookAround(tab, cluster) {
  const { page } = tab;
  const slot = (await cluster.send(cluster.port, 'CLUSTER', 'KEYSLOT', HOT_KEY)).slice(1);
  await tab.signIn(cluster.proxiedUrl, cluster.adminToken);
  await tab.see(`Its hottest slot is ${slot},`);
  const sizes = await page.evaluate(() =>
    performance.getEntriesByType('resource').map((entry) => /** @type {PerformanceResourceTiming} */ (entry).decodedBodySize),
  );
  const loaded = sizes.reduce((sum, size) => sum + size, 0);
  assert.ok(loaded > 0 && loaded < FIRST_LOAD_BYTES_MAX, `the first load has ${loaded} bytes`);
  console.log(`first load: ${loaded} bytes without compression`);

  await tab.go('Slots');
  await tab.button('Load').click();
  await page.getByRole('heading', { name: `Slot ${slot}` }).waitFor();
  await tab.check('slots-load');
  await page.getByRole('application').press('ArrowRight');
  await page.getByRole('heading', { name: `Slot ${Number(slot) + 1}` }).waitFor();
  await page.getByLabel('Find the slot of a key').fill('foo');
  await tab.button('Find').click();
  await tab.see('Slot 12182');

  await tab.go('Topology');
  await tab.see('Zone eu-1c');
  await tab.check('topology');
  await page.getByRole('link', { name: `127.0.0.1:${cluster.port}` }).click();
  await page.getByPlaceholder('Address, name, user').fill('checkout');
  await tab.see(CLIENT_NAME);
  await tab.see('Metrics of its shard');
  await tab.check('node');

  await tab.go('Traffic');
  for (const text of [HOT_KEY, CLIENT_NAME, SECRET_VALUE]) await tab.see(text);
  await page.getByRole('row').filter({ hasText: SECRET_VALUE }).getByRole('cell', { name: 'default', exact: true }).first().waitFor();
  await tab.button('Scan…').click();
  await tab.button('Scan').click();
  await tab.see('report:yearly');
  await tab.see('Other keys');
  await page.evaluate(() => scrollTo(0, 0));
  await tab.check('traffic');
}

/** @param {Tab} tab @param {Cluster} cluster */
export async function viewOnly(tab, cluster) {
  // The control plane rereads its tokens every second, so the viewer's is known by now.
  await tab.signIn(cluster.url, cluster.viewerToken);
  assert.ok(await tab.button('Review the plan').isDisabled());
  await tab.go('Readiness');
  await tab.see('No node knows of a backup or an archive.');
  await tab.see(`clusterctl check --copies --dir ${cluster.directory}`);
  await tab.button('Run the checklist').click();
  for (const text of ['Not ready', 'clusterctl backup PLACE']) await tab.see(text);
  await tab.check('readiness');
  await tab.go('Traffic');
  await tab.see(CLIENT_NAME);
  assert.ok(await tab.button('Scan…').isDisabled());
  const headers = { authorization: `Bearer ${cluster.viewerToken}` };
  const slow = await tab.page.request.post(`${cluster.url}/api/v1/ConsoleService/ListSlowCommands`, { headers, data: {} });
  /** @type {Api.SlowCommand[]} */
  const commands = (await slow.json()).commands;
  assert.ok(commands.some(({ command }) => command === 'SET'));
  assert.deepEqual(
    commands.flatMap((command) => command.arguments),
    [],
  );
  assert.deepEqual(tab.errors, []);
  await tab.page.close();
}

/** @param {Tab} tab */
export async function rebalance(tab) {
  const { page } = tab;
  await tab.go('Overview');
  await tab.see('Hot shard');
  await tab.check('overview');
  await tab.button('Review the plan').click();
  await tab.see('Before and after');
  await tab.check('plan');
  await tab.button('Approve…').click();
  await page.getByLabel('Reason').fill(REASON);
  await page.getByLabel('Slots per second').fill('1');
  await tab.see(`clusterctl rebalance --by ops --reason '${REASON}' --slots-per-second 1`);
  await tab.check('approval');
  await tab.button('Start').click();
  await tab.button('Pause…').click();
  await tab.button('Pause workflow').click();
  await tab.see(/^.?Paused$/);
  await tab.see(REASON);
  await tab.check('workflows');

  await tab.go('Slots');
  await tab.see(/[1-9]\d* slots to be migrated/);
  await tab.see(/^[\d,]+\/s$/);
  await tab.check('slots');
  await tab.go('Workflows');
  await tab.button('Throttle…').click();
  await page.getByLabel('Slots per second').fill('0');
  await tab.button('Set limit').click();
  await tab.button('Resume…').click();
  await tab.button('Resume workflow').click();
  await page.getByRole('row').filter({ hasText: REASON }).getByText('Succeeded').waitFor();
  await tab.button('Undo…').click();
  await tab.see('Before and after');
  await tab.button('Discard').click();
  await tab.see('Propose a plan');
  await tab.check('plans');
}

/** @param {Tab} tab */
export async function changeSetting(tab) {
  const { page } = tab;
  await tab.go('Settings');
  await page.getByLabel('Setting', { exact: true }).fill('maxmemory');
  await tab.button('Set everywhere…').click();
  await tab.see('The setting maxmemory needs a value');
  await page.locator('.command', { hasText: /^clusterctl config unset maxmemory --dir \S+$/ }).waitFor();
  assert.match(tab.errors.pop() ?? '', /400/);
  await page.getByLabel('Setting', { exact: true }).fill('maxmemory-policy');
  await page.getByLabel('Value').fill('allkeys-lru');
  await tab.button('Set everywhere…').click();
  await tab.button('Approve…').click();
  await tab.button('Start').click();
  await page.getByRole('row').filter({ hasText: 'Change setting maxmemory-policy' }).getByText('Succeeded').waitFor();
  await tab.go('Settings');
  await page.getByRole('row').filter({ hasText: 'allkeys-lru' }).getByText('on 6 nodes').waitFor();
  await page
    .getByRole('row')
    .filter({ hasText: 'slowlog-log-slower-than' })
    .getByText(/^.?Drift$/)
    .waitFor();
  await tab.check('settings');
}

/** @param {Tab} tab @param {Cluster} cluster */
export async function loseProcesses(tab, cluster) {
  await tab.go('Timeline');
  await tab.see(REASON);
  process.kill(cluster.pid(`node-${cluster.port}`), 'SIGKILL');
  await tab.page
    .getByRole('listitem')
    .filter({ hasText: `took over from 127.0.0.1:${cluster.port},` })
    .getByText(/^.?Failover$/)
    .waitFor();
  await tab.check('timeline');
  await tab.go('Topology');
  await tab.page.getByRole('row').filter({ hasText: 'Former primary' }).getByText('host-0').waitFor();
  assert.deepEqual(await tab.page.getByRole('columnheader').allInnerTexts(), ['Shard', 'eu-1a', 'eu-1b', 'eu-1c']);
  assert.equal(await tab.page.locator('tbody tr').count(), 3);
  await tab.check('topology-failed');
  await tab.go('Overview');
  await tab.see('1 node cannot be reached');
  await tab.check('overview-failed');
  // From here on the browser logs its refused connections.
  process.kill(cluster.pid('controlplane'), 'SIGKILL');
  await tab.see('The control plane cannot be reached.');
  await tab.see('The present state of the cluster is unknown.');
}
