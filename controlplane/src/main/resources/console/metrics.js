// SPDX-License-Identifier: Apache-2.0
// The charts of the cluster or of one shard, with their controls.
import { chart } from './chart.js';
import { address, answers, owningShards, withOneCopy } from './cluster.js';
import { h } from './dom.js';
import { bytes, count, duration, percent, ranges, rate, whole } from './format.js';
import { OWNER_COLOURS } from './slot-map.js';
import { isStall, longestStall, unavailableStalls } from './stalls.js';
import { state } from './state.js';
import { badge, card, choice, muted } from './widgets.js';

/**
 * @typedef {object} Metric
 * @property {string} title
 * @property {Child} note
 * @property {(sample: Api.MetricSample) => string | number | undefined} of undefined without the commands that it is about
 * @property {(value: number) => string} format
 * @property {number} [base]
 * @property {number} [max]
 * @property {boolean} [showsStalls]
 * @property {boolean} [isPartial] whether the present value leaves shards out, so that 0 proves nothing
 */

/** @param {Shard[]} shards */
function memoryLimit(shards) {
  if (!shards.every((shard) => answers(shard.primary))) return 'limit unknown';
  const limits = shards.map((shard) => Number(shard.primary.maxMemoryBytes));
  return limits.includes(0) ? 'no limit' : `limit ${bytes(limits.reduce((sum, one) => sum + one, 0))}`;
}

/** @param {Shard[]} shards @returns {Metric[]} */
function metricsOf(shards) {
  const alone = withOneCopy(shards).length;
  const atRisk =
    alone > 0 ? badge('warn', `and all writes of ${count(alone, 'shard')} without a replica`) : 'acknowledged, but on no replica yet';
  return [
    { title: 'Throughput', note: 'commands per second', of: (sample) => sample.commandsPerSecond, format: whole },
    { title: 'Errors', note: 'per second, with redirects', of: (sample) => sample.errorsPerSecond, format: rate },
    { title: 'Latency', note: 'p99 of the time in the node', of: (sample) => sample.p99Microseconds, format: duration, showsStalls: true },
    { title: 'Clients', note: 'connections to primaries', of: (sample) => sample.clients, format: whole },
    { title: 'Memory', note: `of primaries; ${memoryLimit(shards)}`, of: (sample) => sample.usedMemoryBytes, format: bytes, base: 1024 },
    { title: 'Evictions', note: 'keys per second', of: (sample) => sample.evictionsPerSecond, format: rate },
    { title: 'Hit rate', note: 'of lookups find their key', of: (sample) => sample.hitRate, format: percent, max: 1 },
    { title: 'Writes at risk', note: atRisk, isPartial: alone > 0, of: (sample) => sample.unreplicatedBytes, format: bytes, base: 1024 },
  ];
}

/** A shard is the same after a failover, and after its old primary has left. @param {Api.MetricSample} sample @param {Shard} shard @param {Set<string>} members */
const partOf = (sample, { primary, nodes }, members) =>
  sample.shards.find(({ primaryId, firstSlot }) =>
    members.has(primaryId)
      ? nodes.some((node) => node.id === primaryId)
      : primary.slots.some(({ first, last }) => first <= firstSlot && firstSlot <= last),
  )?.metrics;

/** @param {Metric} metric @param {Api.MetricSample | undefined} sample */
function figure({ of, format, isPartial }, sample) {
  if (!sample || (isPartial && Number(of(sample)) === 0)) return 'unknown';
  return of(sample) === undefined ? '–' : format(Number(of(sample)));
}

/** Returns the view of the charts: of the whole cluster, or of the shard `only`. */
export function metrics() {
  let minutes = '5';
  let lines = 'shards';
  /** @param {Api.ClusterStatus} status @param {Api.Event[]} events newest first @param {Shard} [only] */
  return (status, events, only) => {
    const samples = state.samples.filter((sample) => Number(sample.timeMs) >= state.statusMs - Number(minutes) * 60_000);
    const shards = only ? [only] : owningShards(status);
    const members = new Set(status.nodes.map((node) => node.id));
    const hasParts = samples.some((sample) => sample.shards.length > 0);
    if (only && !hasParts) return undefined;
    const splits = hasParts && shards.length > 1;
    // A sum that lacks a shard would look like a drop.
    const total = samples.map((sample) => (only ? partOf(sample, only, members) : sample.unknownShards ? undefined : sample));
    const shown =
      splits && lines === 'shards'
        ? shards.map((shard, index) => ({
            name: `${ranges(shard.primary.slots)} · ${address(shard.primary)}`,
            style: `.series${index % OWNER_COLOURS}${index < OWNER_COLOURS ? '' : '.dashed'}`,
            parts: samples.map((sample) => partOf(sample, shard, members)),
          }))
        : [{ name: 'Total', style: '', parts: total }];
    const endMs = Math.max(state.statusMs, Number(samples.at(-1)?.timeMs ?? 0));
    const startMs = Math.min(Number(samples[0]?.timeMs ?? endMs), endMs - 10_000);
    const inPeriod = events.filter((event) => startMs <= Number(event.timeMs) && Number(event.timeMs) <= endMs);
    const nodes = only?.nodes ?? status.nodes;
    const stalls = inPeriod.filter((event) => isStall(event) && (!only || nodes.some((node) => node.id === event.details.id)));
    const others = inPeriod.filter((event) => !isStall(event));
    const latest = state.link === 'live' ? total.at(-1) : undefined;
    const last = samples.at(-1);
    const partial = state.link === 'live' && !only && last?.unknownShards && last.unknownShards < shards.length ? last : undefined;
    return [
      h(
        'div.toolbar',
        {},
        h('h2', {}, only ? 'Metrics of its shard' : 'Metrics'),
        h(
          'div.actions',
          {},
          splits &&
            choice(
              'Lines',
              [
                ['shards', 'By shard'],
                ['total', 'Total'],
              ],
              lines,
              (value) => (lines = value),
            ),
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
      ),
      h(
        'p.legend',
        {},
        shown.length > 1 && shown.map(({ name, style }) => h('span', {}, h(`span.stroke${style}`), name)),
        muted('▼ Event, ◆ stall; point at it to read it'),
      ),
      h(
        'div.columns',
        {},
        metricsOf(shards).map((metric) => {
          const series = shown.map(({ name, style, parts }) => ({
            name,
            style,
            points: parts.map((part, index) => ({ ms: Number(samples[index]?.timeMs), value: Number(part && metric.of(part)) })),
          }));
          const known = partial && metric.of(partial) !== undefined && count(shards.length - partial.unknownShards, 'known shard');
          return card(
            metric.title,
            known && muted(`${figure(metric, partial)} in ${known}`),
            h('p.figure', {}, h('strong', {}, figure(metric, latest)), muted(metric.note)),
            chart({ ...metric, series, events: others, stalls: metric.showsStalls ? stalls : [], startMs, endMs }),
            metric.title === 'Latency' &&
              last?.latencyUnavailable &&
              h('p.stall-note', {}, `Latency is unavailable: ${last.latencyUnavailable}.`),
            metric.showsStalls && [longestStall(stalls), unavailableStalls(nodes)],
          );
        }),
      ),
    ];
  };
}
