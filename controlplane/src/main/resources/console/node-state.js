// SPDX-License-Identifier: Apache-2.0
// The badges and buttons of a node, for the topology and for its own page.
import { drain, failover, uncordon } from './changes.js';
import { address, answers, isLoading, isOnline, isPrimary } from './cluster.js';
import { words } from './format.js';
import { badge, planButton } from './widgets.js';

/** @param {Api.Node} node @param {Shard} shard @param {Api.ClusterStatus} status */
export function nodeBadges(node, shard, status) {
  const member = shard.inSync?.memberIds.includes(node.id);
  return [
    badge('plain', !isPrimary(node) ? 'Replica' : node === shard.primary ? 'Primary' : 'Former primary'),
    isLoading(node, status)
      ? badge('warn', 'Loading')
      : badge(isOnline(node) ? 'good' : 'bad', words(node.health.replace('NODE_HEALTH_', ''))),
    node.replicationLinkUp === false && badge('warn', 'Link down'),
    node.drained && badge('info', 'Drained'),
    shard.inSync?.mode === 'lossless' && (member ? badge(answers(node) ? 'good' : 'plain', 'In sync') : badge('warn', 'Not in sync')),
  ];
}

/** @param {Api.Node} node */
export const nodeButtons = (node) =>
  isOnline(node) && [
    !isPrimary(node) && planButton('Promote…', failover(address(node)), '.small'),
    node.drained ? planButton('Uncordon…', uncordon(address(node)), '.small') : planButton('Drain…', drain(address(node)), '.small'),
  ];
