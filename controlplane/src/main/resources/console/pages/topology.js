// SPDX-License-Identifier: Apache-2.0
// Shards by zone, with lag and in-sync sets.
import { address, answers, failurePointsIn, isDown, isLoading, isOnline, isPrimary, onlyIn, owningShards, shardsOf } from '../cluster.js';
import { h } from '../dom.js';
import { bytes, count, orUnknown, ranges, words } from '../format.js';
import { nodeBadges, nodeButtons } from '../node-state.js';
import { badge, card, empty, filterField, muted, nodeLink, pager, table } from '../widgets.js';

/** With more zones than this, they are not columns. */
const ZONE_COLUMNS_MAX = 4;

/** @param {Api.Node} node @param {Shard} shard @param {boolean} withZone @param {Api.ClusterStatus} status */
function nodeTile(node, shard, withZone, status) {
  const holds = isPrimary(node) ? count(node.keys ?? 0, 'key') : `lag ${orUnknown(node.replicationLagBytes, bytes)}`;
  const place = [node.machine !== node.host && node.machine, withZone && node.zone].filter(Boolean).join(' · ');
  return h(
    `div.node${node === shard.primary && isPrimary(node) ? '.leads' : ''}${isDown(node, status) ? '.down' : ''}`,
    { role: 'group', 'aria-label': address(node) },
    h('p', {}, h('strong', {}, nodeLink(node)), place && muted(place)),
    h('p', {}, nodeBadges(node, shard, status)),
    muted(
      isLoading(node, status)
        ? 'Loading · keys unknown'
        : answers(node)
          ? `${holds} · ${orUnknown(node.usedMemoryBytes, bytes)}`
          : 'No answer · keys unknown',
    ),
    isOnline(node) && h('p', {}, nodeButtons(node)),
  );
}

/** @param {Shard} shard @param {Api.ClusterStatus} status */
const shardLabel = ({ primary, inSync }, status) =>
  h(
    'div.shard',
    {},
    h('strong', {}, count(primary.slotCount, 'slot')),
    muted(ranges(primary.slots)),
    muted(words(inSync?.mode ?? 'async')),
    primary.slotCount > 0 && !answers(primary) && !isLoading(primary, status) && badge('bad', 'Primary down'),
    inSync?.waitsFor && badge('bad', `Waits for ${inSync.waitsFor}`),
  );

/** @param {Api.ClusterStatus} status @param {string} zone */
function zoneCard(status, zone) {
  const nodes = status.nodes.filter((node) => node.zone === zone);
  const primaries = nodes.filter((node) => node.slotCount > 0).length;
  const down = nodes.filter((node) => isDown(node, status)).length;
  const exposed = onlyIn(owningShards(status), zone).length;
  return card(
    `Zone ${zone}`,
    muted(`${count(nodes.length, 'node')}, ${primaries} ${primaries === 1 ? 'primary' : 'primaries'}`),
    h(
      'p.badges',
      {},
      down > 0 && badge('bad', down === nodes.length ? 'All nodes are down' : `${count(down, 'node')} down`),
      failurePointsIn(status, zone).length > 0 && badge('warn', 'Its loss would stop the cluster'),
      // A copy elsewhere is never green, because a failover also needs a majority.
      exposed > 0 ? badge('warn', `No copy elsewhere for ${count(exposed, 'shard')}`) : badge('plain', 'Every shard has a copy elsewhere'),
    ),
  );
}

/** @type {PageSetup} */
export function topology() {
  const paged = pager(20);
  let filter = '';
  return (status) => {
    const zones = [...new Set(status.nodes.map((node) => node.zone))].sort();
    const columns = zones.length > 1 && zones.length <= ZONE_COLUMNS_MAX ? zones : [undefined];
    const shards = shardsOf(status)
      .filter((shard) =>
        shard.nodes.some((node) => `${address(node)} ${node.id} ${node.zone} ${node.machine}`.toLowerCase().includes(filter)),
      )
      .sort((a, b) => Number(a.nodes.every(isOnline)) - Number(b.nodes.every(isOnline)));
    return [
      h(
        'div.columns.narrow',
        {},
        zones.filter(Boolean).map((zone) => zoneCard(status, zone)),
      ),
      card(
        'Shards',
        filterField('Address, id, machine or zone', (text) => (filter = text)),
        shards.length === 0
          ? empty('No node matches.')
          : paged(shards, (shown) =>
              table(
                ['Shard', ...columns.map((zone) => (zone === undefined ? 'Nodes' : zone || 'Zone unknown'))],
                shown.map((shard) => [
                  shardLabel(shard, status),
                  ...columns.map((zone) =>
                    h(
                      'div.nodes',
                      {},
                      shard.nodes
                        .filter((node) => zone === undefined || node.zone === zone)
                        .map((node) => nodeTile(node, shard, zone === undefined, status)),
                    ),
                  ),
                ]),
              ),
            ),
      ),
    ];
  };
}
