// SPDX-License-Identifier: Apache-2.0
// Turns the details of an event, which are made for programs, into labels and values for people.
import { bytes, date, duration, whole, words } from './format.js';

/** These only keep an event from being logged twice. */
const HIDDEN = new Set(['drop', 'lastFlush', 'lastStall', 'load', 'promotion', 'report', 'runId']);

/** @type {Record<string, string>} */
const CAUSES = {
  command: 'Slow command',
  commit: 'Slow commit',
  sync: 'Slow disk',
  gc: 'Garbage collection',
  frozen: 'Frozen process',
  memory: 'Wait for memory',
};

/** @param {string} value */
const asIs = (value) => value;
/** @param {string} value */
const amount = (value) => (Number(value) < 0 ? 'Unknown' : whole(value));
/** @param {string} value */
const span = (value) => duration(Number(value) * 1000);
/** @param {string} value */
const moment = (value) => (Number(value) > 0 ? date(value) : Number(value) < 0 ? 'Unknown' : 'No data');
/** @param {string} value */
const yesOrNo = (value) => (value === 'true' ? 'Yes' : 'No');

/** In the order in which they are shown. @type {Record<string, [string, (value: string) => string]>} */
const KNOWN = {
  kind: ['Kind', words],
  state: ['State', words],
  cause: ['Cause', (value) => CAUSES[value] ?? words(value)],
  durationMs: ['Duration', span],
  replaced: ['Old primary', asIs],
  waitedFor: ['Waited for', asIs],
  command: ['Command', asIs],
  user: ['ACL user', asIs],
  address: ['Client address', asIs],
  caller: ['Ordered by', asIs],
  count: ['Times', amount],
  totalMs: ['Total time', span],
  others: ['Other stalls, not recorded', amount],
  missed: ['Earlier flushes, not recorded', amount],
  possibleLoss: ['Writes may be lost', yesOrNo],
  lossAccepted: ['Loss accepted', yesOrNo],
  dataTimeMs: ['Data as of', moment],
  missedBytes: ['Not replicated, at least', bytes],
  bytes: ['Size', bytes],
  keys: ['Keys', amount],
  written: ['Keys written', amount],
  kept: ['Keys kept', amount],
  overwritten: ['Keys overwritten', amount],
  deleted: ['Keys deleted', amount],
  commands: ['Commands replayed', amount],
  replaces: ['Replaces existing keys', yesOrNo],
  estimated: ['Numbers are estimates', yesOrNo],
  id: ['Node id', asIs],
};
const ORDER = Object.keys(KNOWN);

/** Other details get their label from their name, and their format from its unit. @param {string} name @param {string} value @returns {[string, string]} */
function described(name, value) {
  const known = KNOWN[name];
  if (known) return [known[0], known[1](value)];
  const label = words(name.replace(/(Ms|Bytes)$/, '').replace(/[A-Z]/g, ' $&'));
  if (name.endsWith('Bytes')) return [label, bytes(value)];
  // No duration is as long as the years since 1970.
  if (name.endsWith('Ms')) return [label, Number(value) > 1e12 ? date(value) : span(value)];
  return [label, /^(true|false)$/.test(value) ? yesOrNo(value) : value];
}

/** None if they would add only the node's id to the text. @param {Api.Event} event */
export function detailsOf({ details }) {
  /** @param {string} name */
  const rank = (name) => (ORDER.includes(name) ? ORDER.indexOf(name) : ORDER.indexOf('id') - 0.5);
  const shown = Object.entries(details).filter(([name, value]) => value !== '' && !HIDDEN.has(name));
  if (shown.every(([name]) => name === 'id')) return [];
  return shown.sort(([a], [b]) => rank(a) - rank(b)).map(([name, value]) => described(name, value));
}
