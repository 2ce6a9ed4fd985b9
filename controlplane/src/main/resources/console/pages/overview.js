// SPDX-License-Identifier: Apache-2.0
// The verdict, the findings with their remedies, and the charts.
import { call } from '../api.js';
import { chart } from '../chart.js';
import { findingsOf, owningShards, verdict, withOneCopy } from '../cluster.js';
import { h } from '../dom.js';
import { bytes, capital, count, duration, whole, words } from '../format.js';
import { poll, state } from '../state.js';
import { badge, card, choice, commandLine, muted, notice, pager, planButton, SYMBOLS } from '../widgets.js';

/** @param {Finding} finding */
function findingRow({ id, severity, object, evidence, remedy, note, change }) {
  const label =
    severity === 'SEVERITY_ERROR' ? badge('bad', 'Error') : severity === 'SEVERITY_WARN' ? badge('warn', 'Warning') : badge('info', 'Note');
  return h(
    'li',
    {},
    h('div', {}, label),
    h('div', {}, h('h3', {}, words(id), ' ', muted(object)), h('p', {}, capital(evidence)), note && h('p', {}, muted(capital(note))), remedy && commandLine(remedy)),
    change && planButton('Review the plan', change, '.primary'),
  );
}

/** @param {Api.ClusterStatus} status @param {Api.MetricSample[]} samples */
function charts(status, samples) {
  const shards = owningShards(status);
  const alone = withOneCopy(shards).length;
  const limits = shards.map((shard) => Number(shard.primary.maxMemoryBytes ?? 0));
  const limit = limits.includes(0) ? 'no limit' : `limit ${bytes(limits.reduce((sum, one) => sum + one, 0))}`;
  /** @type {[string, Child, (sample: Api.MetricSample) => number, (value: number) => string, number?][]} */
  const metrics = [
    ['Throughput', 'commands per second', (sample) => sample.commandsPerSecond, whole],
    ['Latency', 'p99 of the time in the node', (sample) => Number(sample.p99Microseconds), duration],
    ['Memory', `of all primaries; ${limit}`, (sample) => Number(sample.usedMemoryBytes), bytes, 1024],
    [
      'Writes at risk',
      alone > 0 ? badge('warn', `and all writes of ${count(alone, 'shard')} without a replica`) : 'acknowledged, but on no replica yet',
      (sample) => Number(sample.unreplicatedBytes),
      bytes,
      1024,
    ],
  ];
  const last = samples.at(-1);
  return h(
    'div.columns',
    {},
    metrics.map(([title, note, valueOf, format, base]) =>
      card(
        title,
        null,
        h('p.figure', {}, h('strong', {}, last && !Number.isNaN(valueOf(last)) ? format(valueOf(last)) : '–'), muted(note)),
        chart(title, samples, valueOf, format, base),
      ),
    ),
  );
}

/** @type {PageSetup} */
export function overview({ signal }) {
  const load = poll(signal, 5000, () => call('ConsoleService/GetRecentLoad', { slotsMax: 100 }));
  const paged = pager(5);
  let minutes = '5';
  return (status) => {
    const findings = findingsOf(status, load.error ? undefined : load.value);
    const { tone, text } =
      state.link === 'live'
        ? verdict(status, findings)
        : { tone: /** @type {Tone} */ ('warn'), text: 'The present state of the cluster is unknown.' };
    const shards = owningShards(status);
    const keys = shards.reduce((sum, shard) => sum + Number(shard.primary.keys ?? 0), 0);
    const summary = [
      count(shards.length, 'shard'),
      count(status.nodes.length, 'node'),
      count(keys, 'key'),
      `${status.durability?.mode ?? 'async'} durability`,
    ];
    return [
      h(
        `section.verdict.${tone}`,
        {},
        h('b', { 'aria-hidden': 'true' }, SYMBOLS[tone]),
        h('div', {}, h('h2', { 'aria-live': 'polite' }, text), h('p', {}, summary.join(' · '))),
      ),
      h(
        'div.stack',
        {},
        status.upkeep && notice('info', capital(status.upkeep)),
        load.error && notice('warn', `The load of the shards is unknown: ${load.error.message}`),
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
            paged(findings, (shown) => h('ul.rows.findings', {}, shown.map(findingRow))),
          ),
      ),
      h(
        'div.toolbar',
        {},
        h('h2', {}, 'Metrics'),
        choice(
          'Period',
          [
            ['5', '5 min'],
            ['15', '15 min'],
            ['60', '1 hour'],
          ],
          minutes,
          (value) => (minutes = value),
        ),
      ),
      charts(
        status,
        state.samples.filter((sample) => Number(sample.timeMs) >= state.statusMs - Number(minutes) * 60_000),
      ),
    ];
  };
}
