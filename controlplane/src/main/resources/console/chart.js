// SPDX-License-Identifier: Apache-2.0
// A line chart of one metric.
import { h } from './dom.js';
import { clock } from './format.js';

const [WIDTH, HEIGHT, LEFT, TOP, BOTTOM] = [460, 112, 62, 8, 90];
/** Samples that are further apart are not joined. */
const GAP_MS = 20_000;

/** The next round number, in units of 1000 or 1024. @param {number} value @param {number} base */
function ceiling(value, base) {
  const unit = base ** Math.floor(Math.log(value) / Math.log(base));
  return unit * ([2, 4, 6, 10, 20, 40, 60, 100, 200, 400, 600].find((step) => step * unit >= value) ?? base);
}

/**
 * @param {string} title @param {Api.MetricSample[]} samples @param {(sample: Api.MetricSample) => number} valueOf NaN where there is none
 * @param {(value: number) => string} format
 */
export function chart(title, samples, valueOf, format, base = 1000) {
  const points = samples
    .map((sample) => ({ ms: Number(sample.timeMs), value: valueOf(sample) }))
    .filter((point) => !Number.isNaN(point.value));
  const endMs = Number(samples.at(-1)?.timeMs ?? Date.now());
  const startMs = Math.min(Number(samples[0]?.timeMs ?? endMs), endMs - 10_000);
  const peak = Math.max(0, ...points.map((point) => point.value));
  const top = ceiling(Math.max(1, peak), base);
  /** @param {number} ms */
  const x = (ms) => (LEFT + ((WIDTH - LEFT - 2) * (ms - startMs)) / (endMs - startMs)).toFixed(1);
  /** @param {number} value */
  const y = (value) => BOTTOM - ((BOTTOM - TOP) * value) / top;
  let line = '';
  let area = '';
  points.forEach(({ ms, value }, index) => {
    const starts = ms - (points[index - 1]?.ms ?? -Infinity) > GAP_MS;
    const ends = (points[index + 1]?.ms ?? Infinity) - ms > GAP_MS;
    const at = `${x(ms)} ${y(value).toFixed(1)}`;
    line += `${starts ? `M${at}` : ''}L${at}`;
    area += `${starts ? `M${x(ms)} ${BOTTOM}` : ''}L${at}${ends ? `V${BOTTOM}Z` : ''}`;
  });
  return h(
    'svg.chart',
    { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, role: 'img', 'aria-label': `${title} since ${clock(startMs)}; the peak is ${format(peak)}` },
    [0, top / 2, top].map((value) => [
      h('line', { x1: LEFT, x2: WIDTH, y1: y(value), y2: y(value) }),
      h('text', { x: LEFT - 8, y: y(value) + 4, 'text-anchor': 'end' }, format(value)),
    ]),
    h('path.area', { d: area }),
    h('path.line', { d: line }),
    h('text', { x: LEFT, y: HEIGHT - 4 }, clock(startMs)),
    h('text', { x: WIDTH, y: HEIGHT - 4, 'text-anchor': 'end' }, clock(endMs)),
  );
}
