// SPDX-License-Identifier: Apache-2.0
// The events that say why a node was slow.
import { address } from './cluster.js';
import { h } from './dom.js';
import { clock, count } from './format.js';

/** @param {Api.Event} event */
export const isStall = (event) => event.kind === 'STALL';
/** @param {Api.Event[]} stalls */
export const longestFirst = (stalls) => stalls.toSorted((a, b) => Number(b.details.durationMs) - Number(a.details.durationMs));

/** Makes room for an event. As in the control plane, stalls keep at most half of the places. @param {Api.Event[]} events oldest first */
export function dropOldest(events) {
  events.splice(events.filter(isStall).length > events.length / 2 ? events.findIndex(isStall) : 0, 1);
}

/** @param {Api.Event[]} stalls */
export function longestStall(stalls) {
  const [stall] = longestFirst(stalls);
  return stall && h('p.stall-note', {}, `Longest stall: at ${clock(stall.timeMs)}, ${stall.object} ${stall.text}`);
}

/** Without this, a page without stalls would seem to prove that there were none. @param {Api.Node[]} nodes */
export function unavailableStalls(nodes) {
  const affected = nodes.filter((node) => node.stallsUnavailable);
  return [...new Set(affected.map((node) => node.stallsUnavailable))].map((reason) => {
    const those = affected.filter((node) => node.stallsUnavailable === reason);
    return h(
      'p.stall-note',
      {},
      `Stalls are unavailable for ${those.length === 1 ? those.map(address) : count(those.length, 'node')}: ${reason}.`,
    );
  });
}
