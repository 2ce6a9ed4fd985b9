// SPDX-License-Identifier: Apache-2.0
// What the console shows while a primary hangs.
import assert from 'node:assert/strict';

/** Freezes the second primary until it is replaced. @param {import('./tab.js').Tab} tab @param {import('./cluster.js').Cluster} cluster */
export async function freezePrimary(tab, cluster) {
  const port = cluster.port + 1;
  const address = `127.0.0.1:${port}`;
  const pid = cluster.pid(`node-${port}`);
  await tab.go('Overview');
  process.kill(pid, 'SIGSTOP');
  try {
    await tab.see('All slots are served, but 1 node cannot be reached.');
    await tab.go('Timeline');
    await tab.see('serves all slots again');
    const rows = (await tab.page.locator('ul.events > li').allTextContents()).toReversed();
    const story = [`${address} does not answer`, 'cluster does not serve', `took over from ${address}`, 'serves all slots again'];
    const order = story.map((text) => rows.findLastIndex((row) => row.includes(text)));
    assert.ok(
      order.every((row, index) => row > (order[index - 1] ?? -1)),
      rows.join('\n'),
    );
  } finally {
    process.kill(pid, 'SIGCONT');
  }
  await tab.see('answers again');
  // The next primary that fails needs the votes of the two others.
  await tab.go('Overview');
  await tab.page.getByRole('heading', { name: /healthy|All slots are served, with/ }).waitFor();
  console.log('ok freeze');
}
