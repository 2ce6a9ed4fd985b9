// SPDX-License-Identifier: Apache-2.0
// Measures what an open console costs the nodes.
import { setTimeout } from 'node:timers/promises';

const SECONDS = 15;

/** @param {import('./tab.js').Tab} tab @param {import('./cluster.js').Cluster} cluster */
export async function measureCost(tab, cluster) {
  /** @param {string} name */
  async function measure(name) {
    const before = cluster.cpuSeconds();
    await setTimeout(SECONDS * 1000);
    console.log(`${name}: each node uses ${((100 * (cluster.cpuSeconds() - before)) / SECONDS / cluster.ports.length).toFixed(2)} % of a core`);
  }
  await tab.go('Overview');
  await measure('overview open');
  await tab.page.goto('about:blank');
  await measure('no console');
  await tab.page.goto(cluster.url);
}
