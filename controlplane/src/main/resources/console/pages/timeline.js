// SPDX-License-Identifier: Apache-2.0
// Outages, failovers, stalls, changes, backups and loads, newest first.
import { h } from '../dom.js';
import { eventRow, followEvents } from '../events.js';
import { unavailableStalls } from '../stalls.js';
import { card, choice, commandLine, failure, pager } from '../widgets.js';

/** @type {PageSetup} */
export function timeline({ signal, query }) {
  const { watch, newestFirst, none } = followEvents(signal);
  const paged = pager(40);
  let kinds = query.has('losses') ? 'DATA_LOST|LOSS_' : '';
  return (status) => {
    const shown = newestFirst().filter((event) => new RegExp(kinds).test(event.kind));
    return card(
      'Events',
      h(
        'div.actions',
        {},
        commandLine('clusterctl events'),
        choice(
          'Kind',
          [
            ['', 'All'],
            ['CLUSTER_', 'Outages'],
            ['FAILOVER|WRITES_DROPPED', 'Failovers'],
            ['STALL', 'Stalls'],
            ['NODE_', 'Nodes'],
            ['WORKFLOW|ORDER|SLOTS', 'Changes'],
            ['BACKUP|LOAD|FLUSH|SET_ASIDE|DATA_LOST|LOSS_', 'Data'],
          ],
          kinds,
          (value) => (kinds = value),
        ),
      ),
      failure(watch.error),
      new RegExp(kinds).test('STALL') && unavailableStalls(status.nodes),
      shown.length === 0 ? none() : paged(shown, (part) => h('ul.rows.events', {}, part.map(eventRow))),
    );
  };
}
