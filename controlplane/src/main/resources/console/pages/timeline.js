// SPDX-License-Identifier: Apache-2.0
// Failovers and changes, newest first.
import { stream } from '../api.js';
import { h } from '../dom.js';
import { date, words } from '../format.js';
import { poll, redraw, whileVisible } from '../state.js';
import { badge, card, choice, commandLine, empty, facts, failure, muted, pager } from '../widgets.js';

const EVENTS_MAX = 1000;
/** @type {Record<string, Tone>} */
const TONES = { FAILOVER: 'warn', NODE_DOWN: 'bad', NODE_UP: 'good', NODE_RESTARTED: 'warn', FLUSH: 'warn' };

/** @param {Api.Event} event */
function eventRow({ number, timeMs, kind, object, text, details }) {
  const pairs = Object.entries(details);
  return h(
    'li',
    { id: `event-${number}` },
    muted(date(timeMs)),
    h('div', {}, badge(TONES[kind] ?? 'plain', words(kind))),
    h(
      'div',
      {},
      h('p', {}, h('strong', {}, object), ' ', text),
      kind === 'FAILOVER' && h('details', {}, h('summary', {}, 'Details'), facts(pairs.map(([name, value]) => [words(name), value]))),
    ),
  );
}

/** @type {PageSetup} */
export function timeline({ signal }) {
  /** @type {Api.Event[]} */
  const events = [];
  const watch = poll(signal, 2000, async () => {
    const visible = whileVisible(signal);
    await stream('EventService/Watch', { limit: EVENTS_MAX, after: events.at(-1)?.number }, visible, (event) => {
      watch.error = undefined;
      if (events.push(event) > EVENTS_MAX) events.shift();
      redraw();
    }).catch((error) => {
      if (!visible.aborted) throw error;
    });
  });
  const paged = pager(40);
  let kinds = '';
  return () => {
    const shown = events
      .filter((event) => new RegExp(kinds).test(event.kind))
      .reverse()
      .sort((a, b) => Number(b.timeMs) - Number(a.timeMs));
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
            ['FAILOVER', 'Failovers'],
            ['NODE_', 'Nodes'],
            ['WORKFLOW|ORDER|SLOTS', 'Changes'],
          ],
          kinds,
          (value) => (kinds = value),
        ),
      ),
      failure(watch.error),
      shown.length === 0 ? empty('No events.') : paged(shown, (part) => h('ul.rows.events', {}, part.map(eventRow))),
    );
  };
}
