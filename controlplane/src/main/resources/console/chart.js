// SPDX-License-Identifier: Apache-2.0
// A line chart of one metric, with marks for events and stalls.
import { h } from './dom.js';
import { toneOf } from './events.js';
import { clock } from './format.js';
import { longestFirst } from './stalls.js';

const [WIDTH, HEIGHT, LEFT, TOP, BOTTOM] = [460, 112, 62, 8, 90];
/** Samples that are further apart are not joined. */
const GAP_MS = 20_000;
/** Events within so many pixels share a mark. That also bounds the number of marks. */
const MARK_WIDTH = 10;
/** A mark has the first of these tones that any of its events has. */
const MARK_TONES = ['bad', 'warn', 'good', 'plain'];

/** The next round number, in units of 1000 or 1024. @param {number} value @param {number} base */
function ceiling(value, base) {
  const unit = base ** Math.floor(Math.log(value) / Math.log(base));
  return unit * ([2, 4, 6, 10, 20, 40, 60, 100, 200, 400, 600].find((step) => step * unit >= value) ?? base);
}

/** Unknown values and missing samples leave gaps. @param {Series} series @param {(ms: number) => number} x @param {(value: number) => number} y */
function paths({ points }, x, y) {
  let [line, area] = ['', ''];
  points.forEach(({ ms, value }, index) => {
    if (Number.isNaN(value)) return;
    /** @param {Series['points'][number] | undefined} other */
    const apart = (other) => !other || Number.isNaN(other.value) || Math.abs(other.ms - ms) > GAP_MS;
    const [starts, ends] = [apart(points[index - 1]), apart(points[index + 1])];
    const at = `${x(ms).toFixed(1)} ${y(value).toFixed(1)}`;
    line += `${starts ? `M${at}` : ''}L${at}`;
    area += `${starts ? `M${x(ms).toFixed(1)} ${BOTTOM}` : ''}L${at}${ends ? `V${BOTTOM}Z` : ''}`;
  });
  return { line, area };
}

/** @param {Api.Event[]} events newest first @param {(ms: number) => number} x */
function grouped(events, x) {
  /** @type {{at: number, events: Api.Event[]}[]} */
  const groups = [];
  for (const event of events.toReversed()) {
    const [at, last] = [x(Number(event.timeMs)), groups.at(-1)];
    if (last && at - last.at < MARK_WIDTH) last.events.push(event);
    else groups.push({ at, events: [event] });
  }
  return groups;
}

/** @param {Api.Event[]} events */
const tooltip = (events) =>
  h(
    'title',
    {},
    events
      .slice(0, 10)
      .map((event) => `${clock(event.timeMs)} ${event.object} ${event.text}`)
      .join('\n'),
  );

/** @param {Api.Event[]} events newest first @param {(ms: number) => number} x */
function marks(events, x) {
  return grouped(events, x).map(({ at, events: near }) =>
    h(
      `g.mark.${MARK_TONES.find((tone) => near.some((event) => toneOf(event) === tone))}`,
      {},
      tooltip(near),
      h('path', { d: `M${at.toFixed(1)} ${BOTTOM}V${TOP}l-4 -7h8l-4 7` }),
    ),
  );
}

/** A stall is far above the axis, so it gets a sign on the time line. @param {Api.Event[]} stalls newest first @param {(ms: number) => number} x */
function stallMarks(stalls, x) {
  return grouped(stalls, x).map(({ at, events: near }) =>
    h('g.stall', {}, tooltip(longestFirst(near)), h('path', { d: `M${at.toFixed(1)} ${BOTTOM - 6}l5 6l-5 6l-5 -6z` })),
  );
}

/**
 * @param {object} chart
 * @param {string} chart.title
 * @param {Series[]} chart.series
 * @param {Api.Event[]} chart.events of the period, newest first
 * @param {Api.Event[]} chart.stalls the same
 * @param {number} chart.startMs
 * @param {number} chart.endMs
 * @param {(value: number) => string} chart.format
 * @param {number} [chart.base] of the units
 * @param {number} [chart.max] of the axis, if the metric has one
 */
export function chart({ title, series, events, stalls, startMs, endMs, format, base = 1000, max }) {
  const peak = series.flatMap((one) => one.points).reduce((most, { value }) => (value > most ? value : most), 0);
  const top = max ?? ceiling(Math.max(1, peak), base);
  /** @param {number} ms */
  const x = (ms) => LEFT + ((WIDTH - LEFT - 5) * (ms - startMs)) / (endMs - startMs);
  /** @param {number} value */
  const y = (value) => BOTTOM - ((BOTTOM - TOP) * value) / top;
  return h(
    'svg.chart',
    { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, role: 'img', 'aria-label': `${title} since ${clock(startMs)}; the peak is ${format(peak)}` },
    [0, top / 2, top].map((value) => [
      h('line', { x1: LEFT, x2: WIDTH, y1: y(value), y2: y(value) }),
      h('text', { x: LEFT - 8, y: y(value) + 4, 'text-anchor': 'end' }, format(value)),
    ]),
    h('text', { x: LEFT, y: HEIGHT - 4 }, clock(startMs)),
    h('text', { x: WIDTH, y: HEIGHT - 4, 'text-anchor': 'end' }, clock(endMs)),
    series.map((one) => {
      const { line, area } = paths(one, x, y);
      return h(
        `g${one.style}`,
        {},
        h('title', {}, one.name),
        series.length === 1 && h('path.area', { d: area }),
        h('path.line', { d: line }),
      );
    }),
    marks(events, x),
    stallMarks(stalls, x),
  );
}
