// SPDX-License-Identifier: Apache-2.0
// Shards by zone, with lag and in-sync sets.
import { drain, failover, uncordon } from '../changes.js';
import { address, isOnline, isPrimary, onlyIn, owningShards, shardsOf } from '../cluster.js';
import { h } from '../dom.js';
import { bytes, count, ranges, words } from '../format.js';
import { redraw } from '../state.js';
import { badge, card, empty, field, muted, pager, planButton, table } from '../widgets.js';

/** With more zones than this, they are not columns. */
const ZONE_COLUMNS_MAX = 4;

/** @param {Api.Node} node @param {Shard} shard @param {boolean} withZone */
function nodeTile(node, shard, withZone) {
  const name = address(node);
  const member = shard.inSync?.memberIds.includes(node.id);
  const lag = node.replicationLagBytes === undefined ? 'lag unknown' : `lag ${bytes(node.replicationLagBytes)}`;
  const details = [isPrimary(node) ? count(node.keys ?? 0, 'key') : lag, bytes(node.usedMemoryBytes ?? 0), withZone && node.zone]
    .filter(Boolean)
    .join(' · ');
  return h(
    `div.node${isPrimary(node) ? '.leads' : ''}${isOnline(node) ? '' : '.down'}`,
    { role: 'group', 'aria-label': name },
    h('strong', {}, name),
    h(
      'p',
      {},
      badge('plain', isPrimary(node) ? 'Primary' : 'Replica'),
      badge(isOnline(node) ? 'good' : 'bad', words(node.health.replace('NODE_HEALTH_', ''))),
      node.replicationLinkUp === false && badge('warn', 'Link down'),
      node.drained && badge('info', 'Drained'),
      shard.inSync?.mode === 'lossless' && (member ? badge('good', 'In sync') : badge('warn', 'Not in sync')),
    ),
    muted(node.keys === undefined ? 'No answer' : details),
    isOnline(node) &&
      h(
        'p',
        {},
        !isPrimary(node) && planButton('Promote…', failover(name), '.small'),
        node.drained ? planButton('Uncordon…', uncordon(name), '.small') : planButton('Drain…', drain(name), '.small'),
      ),
  );
}

/** @param {Shard} shard */
const shardLabel = ({ primary, inSync }) =>
  h(
    'div.shard',
    {},
    h('strong', {}, count(primary.slotCount, 'slot')),
    muted(ranges(primary.slots)),
    muted(words(inSync?.mode ?? 'async')),
    inSync?.waitsFor && badge('bad', `Waits for ${inSync.waitsFor}`),
  );

/** @param {Api.ClusterStatus} status @param {string} zone */
function zoneCard(status, zone) {
  const nodes = status.nodes.filter((node) => node.zone === zone);
  const primaries = nodes.filter(isPrimary).length;
  const exposed = onlyIn(owningShards(status), zone).length;
  return card(
    `Zone ${zone}`,
    muted(`${count(nodes.length, 'node')}, ${primaries} ${primaries === 1 ? 'primary' : 'primaries'}`),
    h(
      'p',
      {},
      exposed > 0 ? badge('warn', `No copy elsewhere for ${count(exposed, 'shard')}`) : badge('good', 'Every shard has a copy elsewhere'),
    ),
  );
}

/** @type {PageSetup} */
export function topology() {
  const paged = pager(20);
  let filter = '';
  /** @param {InputEvent} event */
  const oninput = (event) => {
    filter = /** @type {HTMLInputElement} */ (event.target).value.trim();
    redraw();
  };
  return (status) => {
    const zones = [...new Set(status.nodes.map((node) => node.zone))].sort();
    const columns = zones.length > 1 && zones.length <= ZONE_COLUMNS_MAX ? zones : [undefined];
    const shards = shardsOf(status)
      .filter((shard) => shard.nodes.some((node) => `${address(node)} ${node.id} ${node.zone}`.includes(filter)))
      .sort((a, b) => Number(a.nodes.every(isOnline)) - Number(b.nodes.every(isOnline)));
    return [
      h(
        'div.columns.narrow',
        {},
        zones.filter(Boolean).map((zone) => zoneCard(status, zone)),
      ),
      card(
        'Shards',
        field('Filter', 'filter', { type: 'search', placeholder: 'Address, id or zone', oninput }),
        shards.length === 0
          ? empty('No node matches.')
          : paged(shards, (shown) =>
              table(
                ['Shard', ...columns.map((zone) => (zone === undefined ? 'Nodes' : zone || 'Zone unknown'))],
                shown.map((shard) => [
                  shardLabel(shard),
                  ...columns.map((zone) =>
                    h(
                      'div.nodes',
                      {},
                      shard.nodes
                        .filter((node) => zone === undefined || node.zone === zone)
                        .map((node) => nodeTile(node, shard, zone === undefined)),
                    ),
                  ),
                ]),
              ),
            ),
      ),
    ];
  };
}
