// SPDX-License-Identifier: Apache-2.0
// Why it was slow: stalls on the latency chart and the timeline, and the details of events. The replies of the API are simulated.
import assert from 'node:assert/strict';
import { list, serve } from './mock.js';

/** @param {number} index */
const address = (index) => `node-${index}.invalid:6379`;

/** Two shards with a replica each. The last node is too old to record stalls. @param {number} index @returns {import('./mock.js').Part<Api.Node>} */
function node(index) {
  const primary = index % 2 === 0;
  return {
    id: `id-${index}`,
    host: `node-${index}.invalid`,
    port: 6379,
    health: 'NODE_HEALTH_ONLINE',
    role: primary ? 'NODE_ROLE_PRIMARY' : 'NODE_ROLE_REPLICA',
    primaryId: primary ? '' : `id-${index - 1}`,
    slots: primary ? [{ first: 4096 * index, last: 4096 * index + 8191 }] : [],
    slotCount: primary ? 8192 : 0,
    openSlots: [],
    keys: '10',
    usedMemoryBytes: '1000000',
    maxMemoryBytes: '0',
    evictedKeys: '0',
    stallsUnavailable: index === 3 ? 'this server version does not record them' : '',
  };
}

/** @returns {import('./mock.js').Replies} */
function replies() {
  const now = Date.now();
  let number = 0;
  /** @param {number} agoSeconds @param {string} kind @param {number} index @param {string} text @param {Record<string, string>} details */
  const event = (agoSeconds, kind, index, text, details) => ({
    number: `${++number}`,
    timeMs: `${now - 1000 * agoSeconds}`,
    kind,
    object: address(index),
    text,
    details: { id: `id-${index}`, ...details },
  });
  const metrics = { commandsPerSecond: 100, errorsPerSecond: 0, p99Microseconds: '40', clients: '1', usedMemoryBytes: '1000000' };
  const shards = [0, 2].map((index) => ({ primaryId: `id-${index}`, firstSlot: 4096 * index, metrics }));
  return {
    'ConsoleService/GetSession': { caller: 'alice', role: 'admin' },
    'ConsoleService/Watch': [
      {
        timeMs: `${now}`,
        status: { healthy: true, slotsOk: 16384, nodes: list(4, node), findings: [], running: [] },
        samples: list(60, (n) => ({
          ...metrics,
          timeMs: `${now - (60 - n) * 4000}`,
          unknownShards: 0,
          shards,
          latencyUnavailable: 'a reason',
        })),
      },
    ],
    'ConsoleService/GetRecentLoad': { shards: [], slots: [], commandsPerSecond: [], memoryBytes: [] },
    'ConsoleService/ListClients': { count: 0, clients: [] },
    'WorkflowService/List': { workflows: [] },
    'EventService/Watch': [
      event(9000, 'FAILOVER', 0, `took over from ${address(1)}, which had failed`, {
        cause: 'failure',
        dataTimeMs: `${now - 9_002_000}`,
        durationMs: '1500',
        missedBytes: '2048',
        possibleLoss: 'true',
        promotion: 'internal-1',
        laterDetailMs: '20',
      }),
      // More than the page keeps.
      ...list(1200, (n) => event(8000 - n, 'STALL', 2, 'was paused for 110 ms by garbage collection', { cause: 'gc', durationMs: '110' })),
      event(200, 'STALL', 2, 'ran EVAL for 229 ms, sent by user <img src=x>', {
        cause: 'command',
        command: 'EVAL',
        user: '<img src=x>',
        durationMs: '229',
        lastStall: '7',
        runId: 'internal-2',
      }),
      event(100, 'STALL', 1, 'was frozen for 870 ms (stopped, paused or without CPU)', { cause: 'frozen', durationMs: '870' }),
      event(100, 'STALL', 0, `waited 900 ms for replica ${address(1)} to commit a write`, {
        cause: 'commit',
        durationMs: '900',
        waitedFor: address(1),
      }),
    ],
  };
}

/** @param {import('./tab.js').Tab} tab @param {string} text of the event */
async function detailsOf({ page }, text) {
  const row = page.locator('.events li', { hasText: text });
  await row.getByText('Details').click();
  const [labels, values] = await Promise.all([row.locator('dt').allInnerTexts(), row.locator('dd').allInnerTexts()]);
  return Object.fromEntries(labels.map((label, index) => [label, values[index]]));
}

/** @param {import('./tab.js').Tab} tab @param {string} filesUrl */
export async function stalls(tab, filesUrl) {
  const { page } = tab;
  const server = await serve(replies(), filesUrl);
  const latency = page.locator('section', { hasText: 'p99 of the time' });
  const unavailable = `Stalls are unavailable for ${address(3)}: this server version does not record them.`;
  try {
    await page.goto(server.url);
    await latency.getByText(/^Longest stall: at .*node-0.invalid:6379 waited 900 ms for replica node-1/).waitFor();
    await latency.getByText(unavailable).waitFor();
    await latency.getByText('Latency is unavailable: a reason.').waitFor();
    assert.equal(await latency.locator('.stall').count(), 2);
    assert.equal(await page.locator('.chart .stall, .chart .mark').count(), 2, 'the other charts have no stalls');
    assert.match((await latency.locator('.stall').last().textContent()) ?? '', /node-0.* waited 900 ms.*\n.*node-1.* was frozen/);
    await tab.check('stalls-overview');

    await page.goto(`${server.url}/#/node?id=id-2`);
    await latency.getByText(/^Longest stall: at .*node-2.invalid:6379 ran EVAL/).waitFor();

    await tab.go('Timeline');
    await tab.see(unavailable);
    await tab.see('waited 900 ms');
    assert.deepEqual(await detailsOf(tab, 'ran EVAL'), {
      Cause: 'Slow command',
      Duration: '229 ms',
      Command: 'EVAL',
      'ACL user': '<img src=x>',
      'Node id': 'id-2',
    });
    await tab.check('stalls-timeline');

    await tab.button('Failovers').click();
    const { 'Data as of': dataTime, ...rest } = await detailsOf(tab, 'which had failed');
    assert.match(dataTime ?? '', /^\d+ \w+ \d{4}, \d\d:\d\d:\d\d$/);
    assert.deepEqual(rest, {
      Cause: 'Failure',
      Duration: '1.5 s',
      'Writes may be lost': 'Yes',
      'Not replicated, at least': '2 KiB',
      'Later detail': '20 ms',
      'Node id': 'id-0',
    });

    await tab.button('Stalls').click();
    await tab.see('40 of 999');
    assert.deepEqual(tab.errors, []);
  } finally {
    await page.close();
    server.close();
  }
}
