// SPDX-License-Identifier: Apache-2.0
// One node: its state, findings, clients, events and the charts of its shard.
import { call } from '../api.js';
import { address, answers, findingsOf, isPrimary, shardsOf } from '../cluster.js';
import { h } from '../dom.js';
import { eventRow, followEvents } from '../events.js';
import { findingRow } from '../findings.js';
import { bytes, count, duration, orUnknown, ranges, whole } from '../format.js';
import { metrics } from '../metrics.js';
import { nodeBadges, nodeButtons } from '../node-state.js';
import { poll, state } from '../state.js';
import { card, code, empty, facts, failure, filterField, loaded, muted, nodeLink, notice, pager, table } from '../widgets.js';

/** @param {Api.Node} node @param {Shard} shard @param {Api.ClusterStatus} status */
function summary(node, shard, status) {
  const others = shard.nodes.filter((other) => other !== node);
  const lastKnown = answers(node) ? '' : ', last known';
  /** @type {[string, Child][]} */
  const lag = isPrimary(node) ? [] : [['Lag', orUnknown(node.replicationLagBytes, bytes)]];
  return card(
    address(node),
    h('div.actions', {}, nodeBadges(node, shard, status), nodeButtons(node)),
    facts([
      ['Keys', orUnknown(node.keys, whole)],
      ['Memory', orUnknown(node.usedMemoryBytes, bytes)],
      ['Memory limit', orUnknown(node.maxMemoryBytes, (limit) => (limit === '0' ? 'None' : `${bytes(limit)}, ${node.maxMemoryPolicy}`))],
      ['Evicted keys', orUnknown(node.evictedKeys, whole)],
      ...lag,
      [`Machine${lastKnown}`, node.machine || 'unknown'],
      [`Zone${lastKnown}`, node.zone || 'unknown'],
      ['Version', node.dunlinVersion ? `Dunlin ${node.dunlinVersion}` : node.version || 'unknown'],
    ]),
    h(
      'p',
      {},
      shard.primary.slotCount > 0 ? `Its shard has the slots ${ranges(shard.primary.slots)}.` : 'Its shard has no slots.',
      others.length > 0 && [' Other nodes of the shard: ', others.map((other, index) => [index > 0 && ', ', nodeLink(other)])],
    ),
    h('p.muted', {}, 'Id ', code(node.id)),
  );
}

/** @param {string} value */
const seconds = (value) => (value === '0' ? '0 s' : duration(Number(value) * 1e6));

/** @param {Api.Client} client */
const clientRow = (client) => [
  [client.address, /[SM]/.test(client.flags) && muted(' replication'), client.flags.includes('b') && muted(' blocked')],
  client.name,
  client.user,
  client.library,
  code(client.command),
  seconds(client.ageSeconds),
  seconds(client.idleSeconds),
  bytes(client.memoryBytes),
];

/** @param {AbortSignal} signal @param {string} nodeId */
function clients(signal, nodeId) {
  const isUp = () => state.status?.nodes.some((node) => node.id === nodeId && answers(node)) ?? true;
  const result = /** @type {Loaded<Api.ListClientsResponse>} */ (
    poll(signal, 10_000, async () => (isUp() ? call('ConsoleService/ListClients', { nodeId }) : undefined))
  );
  const paged = pager(8);
  let filter = '';
  /** @param {Api.ListClientsResponse} listed */
  function view({ clients: all, count: total }) {
    const matching = all.filter((one) =>
      [one.address, one.name, one.user, one.library, one.command].join(' ').toLowerCase().includes(filter),
    );
    return [
      muted(total > all.length ? `The ${all.length} with most memory, of ${count(total, 'client')}` : count(total, 'client')),
      matching.length === 0
        ? empty('No client matches.')
        : paged(matching, (shown) =>
            table(['Address', 'Name', 'User', 'Library', 'Last command', '#Age', '#Idle', '#Memory'], shown.map(clientRow)),
          ),
    ];
  }
  return () =>
    isUp()
      ? card(
          'Clients',
          filterField('Address, name, user', (text) => (filter = text)),
          loaded(result, 'Reading the clients…', view),
        )
      : card('Clients', null, empty('Its clients are unknown, because the node does not answer.'));
}

/** @type {PageSetup} */
export function node({ signal, query }) {
  const id = query.get('id') ?? '';
  const clientList = clients(signal, id);
  const events = followEvents(signal);
  const charts = metrics();
  const paged = pager(5);
  return (status) => {
    const shard = shardsOf(status).find(({ nodes }) => nodes.some((one) => one.id === id));
    const shown = shard?.nodes.find((one) => one.id === id);
    if (!shard || !shown) return notice('warn', 'This node is not in the cluster. ', h('a', { href: '#/topology' }, 'Show all nodes'));
    const findings = findingsOf(status, undefined).filter((finding) => finding.object.split(/,? /).includes(address(shown)));
    const all = events.newestFirst();
    const own = all.filter((event) => event.details.id === id || event.details.replaced === address(shown));
    return [
      summary(shown, shard, status),
      h('div.stack', {}, findings.length > 0 && card('Findings', null, h('ul.rows.findings', {}, findings.map(findingRow)))),
      clientList(),
      card(
        'Events',
        null,
        failure(events.watch.error),
        own.length === 0 ? events.none() : paged(own, (part) => h('ul.rows.events', {}, part.map(eventRow))),
      ),
      shard.primary.slotCount > 0 && charts(status, all, shard),
    ];
  };
}
