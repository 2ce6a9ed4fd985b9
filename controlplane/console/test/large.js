// SPDX-License-Identifier: Apache-2.0
// Every page with 1,000 nodes. The files are the real ones; the replies of the API are simulated.
import assert from 'node:assert/strict';
import { list, serve } from './mock.js';

/** @param {number} index */
const address = (index) => `node-${index}.invalid:6379`;
/** @param {number} shard */
const firstSlot = (shard) => Math.floor((shard * 16384) / 500);

/** @param {number} index @returns {import('./mock.js').Part<Api.Node>} */
function node(index) {
  const primary = index % 2 === 0;
  const [first, end] = [firstSlot(index / 2), firstSlot(index / 2 + 1)];
  return {
    id: `id-${index}`,
    host: `node-${index}.invalid`,
    port: 6379,
    zone: `zone-${index % 3}`,
    health: 'NODE_HEALTH_ONLINE',
    drained: false,
    openSlots: [],
    role: primary ? 'NODE_ROLE_PRIMARY' : 'NODE_ROLE_REPLICA',
    primaryId: primary ? '' : `id-${index - 1}`,
    keys: '1000000',
    usedMemoryBytes: '900000000',
    slots: primary ? [{ first, last: end - 1 }] : [],
    slotCount: primary ? end - first : 0,
  };
}

/** @returns {import('./mock.js').Replies} */
function replies() {
  const now = Date.now();
  /** @type {Api.Finding[]} */
  const findings = list(500, (n) => ({
    id: 'SHARED_HOST',
    severity: 'SEVERITY_WARN',
    object: address(n),
    evidence: 'shares a host',
    remedy: '',
    remedyArguments: [],
    note: '',
    advice: [],
  }));
  const progress = { stepsDone: 1, stepsTotal: 1, currentStep: '', slotsDone: 1, slotsTotal: 1, keysDone: '1', stallReason: '' };
  return {
    'ConsoleService/GetSession': { caller: 'alice', role: 'admin' },
    'ConsoleService/Watch': [
      {
        timeMs: `${now}`,
        status: { healthy: true, fingerprint: '', slotsOk: 16384, nodes: list(1000, node), findings, running: [], upkeep: '' },
        samples: list(900, (n) => ({
          timeMs: `${now - (900 - n) * 4000}`,
          commandsPerSecond: 1e6 + n,
          usedMemoryBytes: '450000000000',
          unreplicatedBytes: `${n}`,
          shards: [],
        })),
      },
    ],
    'ConsoleService/GetRecentLoad': {
      shards: list(500, (n) => ({ primaryAddress: address(2 * n), commandsPerSecond: 2000, problem: '' })),
      slots: list(16384, (n) => n),
      commandsPerSecond: list(16384, (n) => n % 97),
      memoryBytes: list(16384, (n) => `${n}`),
    },
    'ConsoleService/ListSlowCommands': {
      problems: [],
      commands: list(200, (n) => ({
        user: '',
        address: address(n),
        timeMs: `${now}`,
        durationMicroseconds: '20000',
        command: 'KEYS',
        arguments: [],
        clientAddress: '',
        clientName: '',
      })),
    },
    'LoadService/Get': { keys: [], slots: [], shards: list(500, () => ({ problem: '' })) },
    'PlanService/Propose': {
      id: '',
      hash: '',
      metric: 'LOAD_METRIC_UNSPECIFIED',
      warnings: [],
      copies: [],
      steps: list(500, (n) => `step ${n}`),
      slotsToMove: 500,
      keysToMove: '1',
      bytesToMove: '1',
      etaSeconds: 1,
      moves: list(500, (n) => ({
        sourceId: '',
        sourceAddress: address(n),
        targetAddress: address(n + 2),
        slots: [{ first: n, last: n }],
        slotCount: 1,
      })),
      shards: list(500, (n) => ({ primaryAddress: address(2 * n), slotsBefore: 33, slotsAfter: 32, loadBefore: 0, loadAfter: 0 })),
    },
    'WorkflowService/List': {
      workflows: list(100, (n) => ({
        id: `wf-${n}`,
        kind: 'FAILOVER',
        title: 'failover',
        acceptedLosses: [],
        state: 'WORKFLOW_STATE_SUCCEEDED',
        reason: '',
        caller: '',
        createdMs: '1',
        endedMs: '2',
        paused: false,
        slotsPerSecondMax: 0,
        moves: [],
        progress,
      })),
    },
    'EventService/Watch': list(1000, (n) => ({
      number: `${n}`,
      timeMs: `${now - 1000 * (1000 - n)}`,
      kind: 'NODE_JOINED',
      object: address(n),
      text: 'joined',
      details: {},
    })),
    'ConfigurationService/Get': {
      version: '1',
      unanswered: [],
      items: [
        { kind: 'ITEM_KIND_SETTING', name: 'hz', drifts: true, variants: list(1000, (n) => ({ value: `${n}`, addresses: [address(n)] })) },
      ],
    },
    'ConfigurationService/List': { versions: [] },
  };
}

/** Opens each page afresh, and prints how long its content takes to appear. @param {import('./tab.js').Tab} tab @param {string} filesUrl */
export async function thousandNodes(tab, filesUrl) {
  const server = await serve(replies(), filesUrl);
  const pages = {
    overview: '1,000 nodes',
    slots: '96/s',
    topology: '20 of 500',
    traffic: '8 of 200',
    plans: '12 of 500',
    workflows: '15 of 100',
    timeline: '40 of 1,000',
    settings: 'Drift',
  };
  try {
    for (const [name, text] of Object.entries(pages)) {
      await tab.page.goto(`${server.url}/?${name}#/${name}`);
      if (name === 'plans') await tab.button('Propose').click();
      await tab.see(text);
      const { ms, elements } = await tab.page.evaluate(() => ({ ms: performance.now(), elements: document.querySelectorAll('*').length }));
      // The time depends on the machine. The size of the page is what keeps it short.
      assert.ok(elements < 2000, `${name} has ${elements} elements`);
      await tab.checkLayout(name);
      console.log(`1,000 nodes: ${name} after ${Math.round(ms)} ms, ${elements} elements`);
    }
    assert.deepEqual(tab.errors, []);
  } finally {
    await tab.page.close();
    server.close();
  }
}
