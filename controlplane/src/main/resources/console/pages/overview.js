// SPDX-License-Identifier: Apache-2.0
// The verdict, the findings with their remedies, and the charts.
import { sentence } from '../advice.js';
import { call } from '../api.js';
import { answers, findingsOf, groupOutage, isLoading, owningShards, verdict } from '../cluster.js';
import { h } from '../dom.js';
import { followEvents } from '../events.js';
import { findingRow } from '../findings.js';
import { count, rate, words } from '../format.js';
import { metrics } from '../metrics.js';
import { poll, state } from '../state.js';
import { card, notice, pager, SYMBOLS } from '../widgets.js';

/** @param {Api.ClusterStatus} status */
function standbyAndArchive({ standby, archiveLagSeconds }) {
  const parts = [];
  if (standby) {
    const role = standby.role === 'mixed' ? 'changing its role' : `${standby.role} cluster`;
    parts.push(standby.lagSeconds === undefined ? role : `${role}, lag ${rate(standby.lagSeconds)} s`);
  }
  if (archiveLagSeconds !== undefined) parts.push(`archive lag at most ${rate(archiveLagSeconds)} s`);
  return parts;
}

/** @type {PageSetup} */
export function overview({ signal }) {
  const load = poll(signal, 5000, () => call('ConsoleService/GetRecentLoad', { slotsMax: 100 }));
  const paged = pager(4);
  const events = followEvents(signal);
  const charts = metrics();
  return (status) => {
    const findings = findingsOf(status, load.error ? undefined : load.value);
    const { tone, text, until } =
      state.link === 'live'
        ? verdict(status, findings)
        : { tone: /** @type {Tone} */ ('warn'), text: 'The present state of the cluster is unknown.', until: undefined };
    const shards = owningShards(status);
    const keys = shards.reduce((sum, shard) => sum + Number(shard.primary.keys ?? 0), 0);
    const silent = status.nodes.filter((node) => !answers(node) && !isLoading(node, status)).length;
    const summary = [
      count(shards.length, 'shard'),
      count(status.nodes.length, 'node') + (silent > 0 ? `, ${silent} down` : ''),
      shards.every((shard) => answers(shard.primary)) ? count(keys, 'key') : 'number of keys unknown',
      `${status.durability?.mode ?? 'async'} durability`,
      ...standbyAndArchive(status),
    ];
    return [
      h(
        `section.verdict.${tone}`,
        {},
        h('b', { 'aria-hidden': 'true' }, SYMBOLS[tone]),
        h('div', {}, h('h2', { 'aria-live': 'polite' }, text), until && h('p', {}, until), h('p', {}, summary.join(' · '))),
      ),
      h(
        'div.stack',
        {},
        status.upkeep && notice('info', sentence(status.upkeep, status.advice)),
        load.error && state.link === 'live' && notice('warn', `The load of the shards is unknown: ${load.error.message}`),
        events.watch.error && state.link === 'live' && notice('warn', `The charts lack events: ${events.watch.error.message}`),
        status.running.map((workflow) =>
          notice(
            'info',
            h('a', { href: '#/workflows' }, `${words(workflow.kind)} (${workflow.id})`),
            workflow.paused ? ' is paused.' : ' is running.',
          ),
        ),
        findings.length > 0 &&
          card(
            'Findings',
            null,
            paged(groupOutage(findings), (shown) => h('ul.rows.findings', {}, shown.map(findingRow))),
          ),
      ),
      charts(status, events.newestFirst()),
    ];
  };
}
