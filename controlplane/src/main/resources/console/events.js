// SPDX-License-Identifier: Apache-2.0
// Follows the control plane's events, for the timeline, the charts and the page of a node.
import { addressed } from './advice.js';
import { stream } from './api.js';
import { h } from './dom.js';
import { detailsOf } from './event-details.js';
import { date, words } from './format.js';
import { dropOldest } from './stalls.js';
import { confirmCurrent, poll, redraw, whileVisible } from './state.js';
import { badge, empty, facts, muted } from './widgets.js';

const EVENTS_MAX = 1000;
/** @type {Record<string, Tone>} */
const TONES = {
  FAILOVER: 'warn',
  NODE_DOWN: 'bad',
  NODE_UP: 'good',
  NODE_RESTARTED: 'warn',
  FLUSH: 'warn',
  SET_ASIDE: 'warn',
  DATA_LOST: 'bad',
  LOSS_ACCEPTED: 'bad',
  WRITES_DROPPED: 'warn',
  STALL: 'warn',
  CLUSTER_DOWN: 'bad',
  CLUSTER_UP: 'good',
};

/** Only what was not planned, or has changed data, stands out. @param {Api.Event} event @returns {Tone} */
export function toneOf({ kind, details }) {
  if (kind === 'FAILOVER' && details.cause === 'planned' && details.possibleLoss !== 'true') return 'plain';
  if (kind === 'BACKUP') return details.state === 'SUCCEEDED' ? 'good' : 'bad';
  if (kind === 'LOAD') return ['FAILED', 'INTERRUPTED'].includes(details.state ?? '') ? 'bad' : 'warn';
  return TONES[kind] ?? 'plain';
}

/**
 * Keeps the latest events until `signal` is aborted. Each connection reads them all again, because a control plane that has lost its
 * directory numbers them from 1.
 * @param {AbortSignal} signal
 */
export function followEvents(signal) {
  /** @type {Api.Event[]} */
  const events = [];
  const watch = poll(signal, 2000, async () => {
    const visible = whileVisible(signal);
    let received = false;
    /** @param {Api.Event} event */
    const keep = (event) => {
      received = true;
      const later = events.findLastIndex(({ number }) => Number(number) < Number(event.number)) + 1;
      if (events[later]?.number === event.number && events[later].timeMs === event.timeMs) return;
      events.splice(later, Infinity, event);
      if (events.length > EVENTS_MAX) dropOldest(events);
      redraw();
    };
    const onAlive = () => {
      if (!received) events.length = 0;
      confirmCurrent(watch);
    };
    await stream('EventService/Watch', { limit: EVENTS_MAX }, visible, keep, onAlive).catch((error) => {
      if (!visible.aborted) throw error;
    });
  });
  return {
    watch,
    newestFirst: () => events.toReversed().sort((a, b) => Number(b.timeMs) - Number(a.timeMs)),
    /** What stands in place of an empty list. */
    none: () => empty(watch.error ? 'The events are unknown.' : watch.stamp ? 'No events.' : 'Reading the events…'),
  };
}

/** The text of an event does not mark its commands, and only this kind has one. @param {Api.Event} event */
const textOf = ({ kind, text }) => (kind === 'SET_ASIDE' ? text.replace(/clusterctl set-aside list$/, addressed) : text);

/** @param {Api.Event} event */
export function eventRow(event) {
  const { number, timeMs, kind, object, details } = event;
  const pairs = detailsOf(event);
  return h(
    'li',
    { id: `event-${number}` },
    muted(date(timeMs)),
    h('div', {}, badge(toneOf(event), words((kind === 'LOAD' && details.kind) || kind))),
    h(
      'div',
      {},
      h('p', {}, h('strong', {}, object), ' ', textOf(event)),
      pairs.length > 0 && h('details', {}, h('summary', {}, 'Details'), facts(pairs)),
    ),
  );
}
