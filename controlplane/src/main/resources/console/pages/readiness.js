// SPDX-License-Identifier: Apache-2.0
// The backups and archives that the nodes know, and the production checklist.
import { call } from '../api.js';
import { h } from '../dom.js';
import { findingRow } from '../findings.js';
import { capital, clusterctl, count, date, orUnknown, whole, words } from '../format.js';
import { load, poll, redraw } from '../state.js';
import { action, badge, card, commandLine, empty, loaded, muted, notice, pager, table } from '../widgets.js';

/** @param {Api.DataCopy} copy */
const pointRow = ({ kind, place, slots, timeMs, keys }) => [words(kind), place, slots, orUnknown(timeMs, date), orUnknown(keys, whole)];

/** @param {Api.RunCheckResponse} check @param {ReturnType<typeof pager>} paged */
function restorePoints({ inventory }, paged) {
  const points = inventory.filter(({ kind }) => kind === 'backup' || kind === 'archive');
  if (points.length === 0) return empty('No node knows of a backup or an archive.');
  return [
    paged(points, (shown) => table(['Copy', 'Where', 'Slots', 'Writes up to', '#Keys'], shown.map(pointRow))),
    h('p', {}, muted('The console does not read these locations. To list all times that can be restored:')),
    [...new Set(points.map(({ place }) => place))].map((place) => h('p', {}, commandLine(clusterctl('backup', place, '--list')))),
  ];
}

/** @param {Api.ChecklistItem} item */
const itemRow = ({ name, result, requirement, findings }) =>
  h(
    'li',
    {},
    h('div', {}, badge(result === 'pass' ? 'good' : result === 'fail' ? 'bad' : 'warn', capital(result))),
    h(
      'div',
      {},
      h('h3', {}, words(name), ' ', muted(requirement)),
      findings.length > 0 && h('ul.rows.findings', {}, findings.map(findingRow)),
    ),
  );

/** @param {Api.GetChecklistResponse} checklist */
function results({ items }) {
  const open = items.filter(({ result }) => result !== 'pass').length;
  return [
    open === 0 ? notice('good', 'Ready for production.') : notice('warn', `Not ready: ${count(open, 'item')} did not pass.`),
    h('ul.rows.findings', {}, items.map(itemRow)),
  ];
}

/** @type {PageSetup} */
export function readiness({ signal }) {
  const check = poll(signal, 30_000, () => call('CheckService/Run'));
  const paged = pager(12);
  /** @type {Loaded<Api.GetChecklistResponse> | undefined} */
  let checklist;
  // It makes the nodes open new connections, so it runs only on request.
  const run = () => {
    if (checklist && !checklist.value && !checklist.error) return;
    checklist = {};
    void load(checklist, () => call('CheckService/GetChecklist'));
    redraw();
  };
  return () => [
    card(
      'Newest restore points',
      commandLine('clusterctl check --copies'),
      loaded(check, 'Asking the nodes…', (value) => restorePoints(value, paged)),
    ),
    card(
      'Production checklist',
      h('div.actions', {}, commandLine('clusterctl check --production'), action('Run the checklist', 'viewer', run)),
      checklist ? loaded(checklist, 'Checking the nodes…', results) : empty('The checklist changes nothing in the cluster.'),
    ),
  ];
}
