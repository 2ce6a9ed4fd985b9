// SPDX-License-Identifier: Apache-2.0
// Measures what an open console costs the nodes.
import { setTimeout } from 'node:timers/promises';

/** The load is measured every 10 s, and the nodes are polled every 5 s. */
const SECONDS = 10;
const ROUNDS = 5;

/** The two cases take turns, because new nodes get cheaper while their code is compiled. @param {import('./tab.js').Tab} tab @param {import('./cluster.js').Cluster} cluster */
export async function measureCost(tab, cluster) {
  /** @type {[string, string, number[]][]} */
  const cases = [
    ['no console', 'about:blank', []],
    ['overview open', cluster.proxiedUrl, []],
  ];
  for (let round = 0; round < ROUNDS; round++) {
    for (const [, url, percents] of cases) {
      await tab.page.goto(url);
      const before = cluster.cpuSeconds();
      await setTimeout(SECONDS * 1000);
      percents.push((100 * (cluster.cpuSeconds() - before)) / SECONDS / cluster.ports.length);
    }
  }
  for (const [name, , percents] of cases) {
    const rounds = percents.map((percent) => percent.toFixed(2)).join(', ');
    console.log(`${name}: each node uses ${percents.sort((a, b) => a - b)[ROUNDS >> 1]?.toFixed(2)} % of a core (rounds: ${rounds})`);
  }
}
