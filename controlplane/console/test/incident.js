// SPDX-License-Identifier: Apache-2.0
// An operator's way through an outage: a zone with two of three primaries is lost. The replies of the API are simulated.
import assert from 'node:assert/strict';
import { list, serve } from './mock.js';

/** @typedef {import('./tab.js').Tab} Tab */

const NOW = Date.now();
const SLOTS = [
  { first: 0, last: 5460 },
  { first: 5461, last: 10922 },
  { first: 10923, last: 16383 },
];
/** Node 0 has failed earlier, and node 1 has replaced it. Then the nodes 1 and 2 were lost. */
const NODES = [
  { shard: 0, zone: 'eu-1a', primary: 0, down: true },
  { shard: 0, zone: 'eu-1b', primary: 1, down: true },
  { shard: 1, zone: 'eu-1b', primary: 2, down: true },
  { shard: 1, zone: 'eu-1c', primary: 2 },
  { shard: 2, zone: 'eu-1c', primary: 4 },
  { shard: 2, zone: 'eu-1a', primary: 4 },
  { shard: 0, zone: 'eu-1c', primary: 1 },
];
/** @param {number} index */
const address = (index) => `node-${index}.invalid:6379`;

/** @returns {import('./mock.js').Part<Api.Node>[]} */
const nodes = () =>
  NODES.map(({ shard, zone, primary, down }, index) => {
    const slots = primary === index && index > 0 ? SLOTS.slice(shard, shard + 1) : [];
    const answer = {
      keys: '15731',
      usedMemoryBytes: '48000000',
      maxMemoryBytes: '209715200',
      maxMemoryPolicy: 'allkeys-lru',
      evictedKeys: '120',
      dunlinVersion: '1.0.0',
    };
    return {
      id: `id-${index}`,
      host: `node-${index}.invalid`,
      port: 6379,
      zone,
      machine: `host-${zone.at(-1)}`,
      health: down ? 'NODE_HEALTH_FAILED' : 'NODE_HEALTH_ONLINE',
      role: primary === index ? 'NODE_ROLE_PRIMARY' : 'NODE_ROLE_REPLICA',
      primaryId: primary === index ? '' : `id-${primary}`,
      lastShardPrimaryId: index === 0 ? 'id-1' : '',
      slots,
      slotCount: slots.reduce((sum, { first, last }) => sum + last - first + 1, 0),
      openSlots: [],
      ...(down ? {} : answer),
    };
  });

/** @param {number} n 70 samples; the failover is at 25, and the outage starts at 55 */
function sample(n) {
  const shards = [n < 25 ? 0 : 1, 2, 4]
    .map((primary, shard) => ({
      primaryId: `id-${primary}`,
      firstSlot: SLOTS[shard]?.first,
      metrics: {
        commandsPerSecond: n < 55 ? 2400 + 900 * shard + ((n * n * (shard + 3)) % 400) : 5,
        errorsPerSecond: n < 55 ? (n === 26 ? 300 : 0) : 1500,
        p99Microseconds: n < 55 ? `${16 << ((n + shard) % 9 ? shard : 3)}` : undefined,
        clients: `${40 + 12 * shard}`,
        usedMemoryBytes: `${30e6 + 8e6 * shard + n * 4e4}`,
        evictionsPerSecond: shard === 2 && n < 55 ? n % 7 : 0,
        hitRate: n < 55 ? 0.95 - 0.1 * shard : undefined,
        unreplicatedBytes: `${n < 55 ? (n * 37 * (shard + 1)) % 300 : 0}`,
      },
    }))
    .filter((_, shard) => (n < 55 ? n !== 25 || shard > 0 : shard === 2));
  return { ...shards[0]?.metrics, timeMs: `${NOW - (70 - n) * 4000}`, unknownShards: 3 - shards.length, shards };
}

/** @param {string} id @param {string} object @param {string} evidence @param {string[]} remedyArguments @returns {Api.Finding} */
const error = (id, object, evidence, remedyArguments, note = '') => ({
  id,
  severity: 'SEVERITY_ERROR',
  object,
  evidence,
  remedy: remedyArguments.join(' '),
  remedyArguments,
  note,
  advice: [],
});

/** @param {number} n the sample @param {string} kind @param {number | undefined} node @param {string} text @param {Record<string, string>} details */
const event = (n, kind, node, text, details = {}) => ({
  number: `${n}${node ?? 9}`,
  timeMs: `${NOW - (70 - n) * 4000}`,
  kind,
  object: node === undefined ? 'cluster' : address(node),
  text,
  details: { id: `id-${node}`, ...details },
});

/** @param {number} node @param {string} slots */
const copy = (node, slots) => ({
  slots,
  node: address(node),
  answers: !NODES[node]?.down,
  keys: '15731',
  epoch: '7',
  offset: '9120044',
  inSync: false,
  chosen: !NODES[node]?.down,
});

const CLUSTER = { id: '3f9a1c2e'.repeat(5), name: 'payments' };

const PLAN = {
  id: 'plan-1',
  hash: 'hash-1',
  kind: 'RECOVER',
  warnings: [
    `stop ${[0, 1, 2].map(address).join(', ')} first, and keep their files: a node that returns and reaches none of the others cannot know of this recovery, and may serve old data`,
    `slots 0-5460: acknowledged writes that ${address(6)} does not have are lost`,
  ],
  steps: ['declare 3 nodes lost', `let ${address(6)} take over`, `let ${address(3)} take over`, 'wait until all nodes agree'],
  copies: [copy(1, '0-5460'), copy(6, '0-5460'), copy(2, '5461-10922'), copy(3, '5461-10922')],
  moves: [],
  shards: [],
};

/** @param {ReturnType<typeof nodes>} members @param {string[]} options those of the advised recovery */
function update(members, options = []) {
  const recover = ['clusterctl', 'recover', ...options];
  const findings = [
    error(
      'MAJORITY_LOST',
      'cluster',
      `2 of 3 voters are down, so no primary may serve and no replica can be elected: ${address(1)}, ${address(2)}`,
      recover,
      'start the nodes that are down; recover only if they are gone for good',
    ),
    ...[1, 2].map((n) =>
      error(
        'NODE_UNREACHABLE',
        `node ${address(n)}`,
        `${address(n)}: Connection refused; it last ran on machine host-b in zone eu-1b`,
        recover,
      ),
    ),
    error('CLUSTER_DOWN', 'cluster', '4 nodes refuse all commands', recover),
    {
      ...error('SINGLE_POINT_OF_FAILURE', 'machine host-c', 'its loss would stop the cluster', []),
      severity: /** @type {const} */ ('SEVERITY_WARN'),
    },
  ];
  return [
    {
      timeMs: `${NOW}`,
      status: { cluster: CLUSTER, healthy: false, slotsOk: 0, nodes: members, findings, running: [] },
      samples: list(70, sample),
    },
  ];
}

/** @returns {import('./mock.js').Replies} */
const replies = () => ({
  'ConsoleService/GetSession': { caller: 'alice', role: 'admin' },
  'ConsoleService/Watch': update(nodes()),
  'ConsoleService/GetRecentLoad': { shards: [], slots: [], commandsPerSecond: [], memoryBytes: [] },
  'ConsoleService/ListSlowCommands': {
    problems: [],
    commands: ['KEYS', 'SORT', 'INFO'].map((command, n) => ({
      command,
      user: '',
      address: address(4),
      timeMs: `${NOW + n}`,
      durationMicroseconds: `${9000 - n}`,
      arguments: [btoa('0123456789abcdef'.repeat(8))],
      clientName: 'reports',
    })),
  },
  'ConsoleService/ListClients': {
    count: 3,
    clients: ['checkout', 'reports', '<img src=x>'].map((name, n) => ({
      address: `app-${n}.invalid:5100${n}`,
      name,
      user: 'app',
      library: 'jedis 5.2',
      command: 'get',
      flags: 'N',
      ageSeconds: '9000',
      idleSeconds: `${n}`,
      memoryBytes: '22000',
    })),
  },
  'LoadService/Get': { keys: [], slots: [], shards: [] },
  'DurabilityService/Recover': { plan: PLAN },
  'CheckService/Run': {
    inventory: [
      { kind: 'last-size', state: 'readable', place: address(1), keys: '15790', ageMs: '64000' },
      { kind: 'node', state: 'down', place: address(1) },
      { kind: 'node', state: 'restarted', place: 'survivor:6379', keys: '310', ageMs: '7200000' },
      { kind: 'archive', state: 'readable', place: 's3://safe/<b>shop', ageMs: '65000', newest: true },
    ].map((row) => ({ slots: '0-5460', name: '', newest: false, ...row })),
  },
  'WorkflowService/Start': {},
  'WorkflowService/List': { workflows: [] },
  'EventService/Watch': [
    event(5, 'BACKUP', undefined, 'was backed up to s3://safe/shop', { state: 'SUCCEEDED' }),
    event(10, 'FAILOVER', 4, `took over from ${address(5)} in a planned failover`, { cause: 'planned', possibleLoss: 'false' }),
    event(
      15,
      'LOAD',
      undefined,
      'restore of slots 0-2000 succeeded: 12903 keys written, 12903 overwritten, 9009 deleted; by alice as user ops from 10.0.0.9:51234; source: s3://safe/<b>shop',
      { kind: 'restore', state: 'SUCCEEDED' },
    ),
    event(24, 'NODE_DOWN', 0, 'does not answer'),
    event(25, 'FAILOVER', 1, `took over from ${address(0)}, which had failed`),
    event(55, 'NODE_DOWN', 1, 'does not answer'),
    event(55, 'NODE_DOWN', 2, 'does not answer'),
    event(55, 'CLUSTER_DOWN', undefined, 'does not serve 10923 of 16384 slots'),
  ],
  'ConfigurationService/Get': {
    version: '1',
    unanswered: [0, 1, 2].map(address),
    items: [
      {
        kind: 'ITEM_KIND_SETTING',
        name: 'maxmemory',
        stored: '200mb',
        drifts: false,
        variants: [{ value: '209715200', addresses: [3, 4, 5, 6].map(address) }],
      },
    ],
  },
  'ConfigurationService/List': { versions: [] },
  'ConfigurationService/Change': { plan: { ...PLAN, kind: 'CHANGE_CONFIGURATION', warnings: [], copies: [] } },
});

/** @param {Tab} tab */
async function readTheOutage(tab) {
  const { page } = tab;
  for (const text of ['The cluster is down', 'number of keys unknown', 'limit unknown']) await tab.see(text);
  assert.equal(await page.locator('header .cluster').innerText(), 'payments (3f9a1c2e)');
  assert.equal(await page.title(), 'payments (3f9a1c2e) · Overview · Dunlin');
  const throughput = page.locator('section', { hasText: 'Throughput' });
  await throughput.locator('.mark').first().waitFor();
  assert.equal(await throughput.locator('.figure strong').innerText(), 'unknown');
  assert.equal(await throughput.locator('.line').count(), 3);
  assert.match((await throughput.locator('.mark').last().textContent()) ?? '', /cluster does not serve/);
  assert.match(await page.locator('.findings > li').first().innerText(), /Majority lost.*3 more findings/s);
  assert.equal(await page.getByRole('button', { name: 'Review the plan' }).count(), 1);
  await page.getByText('3 more findings of this outage').click();
  await tab.see('4 nodes refuse all commands');
  assert.equal(await page.getByText('clusterctl recover').count(), 1);
  await tab.check('incident-overview');

  await tab.go('Readiness');
  await tab.see("clusterctl backup 's3://safe/<b>shop' --list");

  for (const name of ['Slots', 'Topology', 'Traffic', 'Plans', 'Workflows', 'Timeline', 'Settings']) {
    await tab.go(name);
    await page.getByRole('alert').filter({ hasText: 'The cluster is down' }).getByText('Majority lost').waitFor();
  }
  await tab.see('No drift');

  await tab.go('Slots');
  assert.deepEqual(await page.getByLabel('Move to').locator('option').allInnerTexts(), ['Choose…', address(4)]);
  await tab.check('incident-slots');

  await tab.go('Traffic');
  await tab.button('Newest').click();
  await page.locator('tbody tr:first-child', { hasText: 'SORT' }).waitFor();
  await tab.check('incident-traffic');
  await page.getByRole('button', { name: 'All', exact: true }).click();
  await page.locator('tbody tr:first-child', { hasText: 'INFO' }).waitFor();
  await page.getByLabel('Filter').fill('keys');
  await page.getByText('SORT').waitFor({ state: 'detached' });

  await tab.go('Topology');
  await tab.see('All nodes are down');
  assert.deepEqual(await page.getByRole('columnheader').allInnerTexts(), ['Shard', 'eu-1a', 'eu-1b', 'eu-1c']);
  await page.getByRole('row').filter({ hasText: '0–5460' }).getByText('Former primary').waitFor();
  await page.locator('.card', { hasText: 'Zone eu-1c' }).getByText('Its loss would stop the cluster').waitFor();
  assert.equal(await page.getByText('Its loss would stop the cluster').count(), 1);
  await tab.check('incident-topology');

  await tab.go('Timeline');
  await page.locator('.events li', { hasText: 'planned failover' }).locator('.badge.plain').waitFor();
  await page.locator('.events li', { hasText: 'which had failed' }).locator('.badge.warn').waitFor();
  await tab.check('incident-timeline');
  await page.getByRole('button', { name: 'Data', exact: true }).click();
  await page.getByText('planned failover').waitFor({ state: 'detached' });
  assert.match(await page.locator('.events').innerText(), /Restore.*s3:\/\/safe\/<b>shop.*Backup/s);
  await tab.go('Topology');

  await page.getByRole('link', { name: address(1) }).click();
  await tab.see('Its clients are unknown');
  await tab.check('incident-node-down');
  await page.getByRole('link', { name: address(6) }).click();
  await tab.see('<img src=x>');
  await tab.check('incident-node');
}

/** A value may contain the ` -- ` that ends the options. @param {Tab} tab */
async function quoteAValue(tab) {
  await tab.go('Settings');
  await tab.page.getByLabel('Setting', { exact: true }).fill('proc-title-template');
  await tab.page.getByLabel('Value').fill('{title} -- shop');
  await tab.button('Set everywhere…').click();
  await tab.button('Approve…').click();
  await tab.page.getByLabel('Reason').fill('costs $HOME');
  await tab.see(`clusterctl config set 'proc-title-template={title} -- shop' --reason 'costs $HOME'`);
  await tab.button('Back').click();
}

/** @param {Tab} tab @param {Map<string, Record<string, unknown>>} requests */
async function approveTheRecovery(tab, requests) {
  await tab.go('Timeline');
  await tab.see('Cluster down');
  await tab.button('Review the plan').click();
  await tab.page
    .getByRole('row')
    .filter({ hasText: address(6) })
    .getByText('Leads the shard')
    .waitFor();
  await tab.page.getByRole('row').filter({ hasText: 's3://safe/<b>shop' }).getByText('Newest').waitFor();
  assert.deepEqual(requests.get('DurabilityService/Recover'), { options: { dryRun: true } });
  await tab.check('incident-plan');
  await tab.button('Approve…').click();
  await tab.page.getByRole('dialog').getByText('payments (3f9a1c2e)').waitFor();
  await tab.check('incident-approval');
  assert.equal(await tab.page.locator('dialog form:invalid').count(), 1);
  await tab.page.getByLabel('gone for good').check();
  await tab.button('Start').click();
  await tab.page.getByRole('heading', { level: 1, name: 'Workflows' }).waitFor();
  assert.equal(requests.get('WorkflowService/Start')?.planHash, PLAN.hash);
}

/** @param {Tab} tab @param {string} filesUrl */
export async function incident(tab, filesUrl) {
  const api = replies();
  const server = await serve(api, filesUrl);
  try {
    await tab.page.goto(server.url);
    await readTheOutage(tab);
    await quoteAValue(tab);
    await approveTheRecovery(tab, server.requests);

    // The last node of the first shard is lost too. Giving up its keys is a step of its own.
    api['ConsoleService/Watch'] = update(nodes().slice(0, 6));
    api['DurabilityService/Recover'] = {
      error: { text: 'no node that answers has a copy of the slots 0-5460', nextCommand: 'clusterctl recover --accept-data-loss' },
    };
    await tab.page.reload();
    await tab.button('Review the plan').click();
    await tab.page.getByLabel('Empty nodes').fill(address(9));
    assert.match(tab.errors.pop() ?? '', /409/);
    await tab.check('incident-shard-lost');
    api['DurabilityService/Recover'] = { plan: PLAN };
    await tab.button('Plan without these keys…').click();
    await tab.button('Approve…').waitFor();
    assert.deepEqual(server.requests.get('DurabilityService/Recover'), {
      options: { dryRun: true },
      acceptDataLoss: true,
      spares: [address(9)],
    });

    // Advice to load a backup leads to the copies, and not to a plain recovery, which would be refused.
    api['ConsoleService/Watch'] = update(nodes().slice(0, 6), ['--from', 's3://safe/shop']);
    server.requests.delete('DurabilityService/Recover');
    await tab.page.reload();
    await tab.button('Review the options').click();
    for (const text of ['clusterctl recover --from s3://safe/shop', 'Newest', 'Recover without these keys']) await tab.see(text);
    assert.ok(!server.requests.has('DurabilityService/Recover'));
    await tab.check('incident-options');

    // A new tab shows the last state when no node answers. The lost shard has no node in the new zone, so it does not count there.
    const [last] = update(
      nodes()
        .slice(0, 6)
        .map((node, n) => (n === 5 ? { ...node, zone: 'eu-1d' } : node)),
    );
    api['ConsoleService/Watch'] = [{ timeMs: `${NOW + 9000}`, samples: last?.samples, lastAnswered: { ...last, samples: [] } }];
    await tab.page.reload();
    await tab.go('Topology');
    await tab.see('The control plane cannot reach any node.');
    const zone = tab.page.locator('.card').filter({ hasText: 'Zone eu-1d' }).last();
    await zone.getByText('Every shard has a copy elsewhere').waitFor();
  } finally {
    await tab.page.close();
    server.close();
  }
}
