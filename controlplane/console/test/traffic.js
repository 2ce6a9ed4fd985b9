// SPDX-License-Identifier: Apache-2.0
// The Traffic page: who uses the cluster, and the way to a hot key.
import assert from 'node:assert/strict';
import { HOT_KEY } from './cluster.js';

/** @typedef {import('./cluster.js').Cluster} Cluster @typedef {import('./tab.js').Tab} Tab */

const USER = '<img/src=x/onerror=alert(3)>';

/** @param {Tab} tab @param {string} title */
const card = ({ page }, title) => page.locator('section.card').filter({ has: page.getByRole('heading', { name: title }) });

/**
 * The first node's part of the load comes from another user for a while. Either may be the busier one, because a command's time includes
 * that in which other processes had the CPU.
 * @param {Tab} tab @param {Cluster} cluster
 */
async function twoUsers(tab, cluster) {
  const { port } = cluster;
  await cluster.send(port, 'ACL', 'SETUSER', USER, 'on', 'nopass', '+@all', '~*');
  await cluster.send(port, 'AUTH', USER, 'any');
  await tab.go('Traffic');
  for (const title of ['Users', 'Hot keys'])
    await card(tab, title)
      .getByText(/^As of \d\d:/)
      .waitFor();
  /** @param {number} number */
  const column = (number) => card(tab, 'Users').locator(`tbody td:nth-child(${number})`).allInnerTexts();
  assert.deepEqual((await column(1)).toSorted(), [USER, 'default']);
  const [first = NaN, second = NaN] = (await column(2)).map((text) => Number(text.replace(/[<%]/g, '')));
  assert.ok(first > 0 && first >= second, `the users have ${first} % and ${second} % of a core`);
  await cluster.send(port, 'AUTH', 'default', cluster.password);
  await cluster.send(port, 'ACL', 'DELUSER', USER);
}

/** A user who is silent during the first second of a measurement. @param {Tab} tab @param {Cluster} cluster */
async function rareUser(tab, cluster) {
  const { port } = cluster;
  await cluster.send(port, 'ACL', 'SETUSER', 'rare', 'on', 'nopass', '+@all');
  await cluster.send(port, 'AUTH', 'rare', 'any');
  let sent = Promise.resolve('');
  const sender = setInterval(() => (sent = sent.then(() => cluster.send(port, 'PING'))), 1000);
  try {
    await card(tab, 'Users').getByText('averages of ten seconds').waitFor();
  } finally {
    clearInterval(sender);
  }
  await sent;
  assert.equal(await card(tab, 'Users').getByText('rare', { exact: true }).count(), 1);
  await cluster.send(port, 'AUTH', 'default', cluster.password);
  await cluster.send(port, 'ACL', 'DELUSER', 'rare');
}

/** Changes the real replies of a method. @param {Tab} tab @param {string} method @param {object} fields */
const override = ({ page }, method, fields) =>
  page.route(`**/api/v1/${method}`, async (route) => route.fulfill({ json: { ...(await (await route.fetch()).json()), ...fields } }));

/** @param {Tab} tab @param {Cluster} cluster */
export async function traffic(tab, cluster) {
  const { page } = tab;
  await tab.signIn(cluster.url, cluster.adminToken);
  await twoUsers(tab, cluster);
  await rareUser(tab, cluster);

  const slot = (await cluster.send(cluster.port, 'CLUSTER', 'KEYSLOT', HOT_KEY)).slice(1);
  await tab.go('Overview');
  await page.evaluate((hash) => (location.hash = hash), `#/traffic?slot=${slot}`);
  await tab.see(`The hottest key of slot ${slot} is ${HOT_KEY}.`);
  await tab.check('traffic-users');

  const slow = {
    address: 'node',
    timeMs: '1',
    durationMicroseconds: '1',
    clientName: '',
    clientAddress: 'client',
    user: '',
    arguments: [],
  };
  const commands = ['PING', 'FUNCTION', 'FCALL'].map((command) => ({ ...slow, command }));
  await override(tab, 'ConsoleService/ListSlowCommands', { commands });
  await override(tab, 'LoadService/Get', {
    users: { busiest: [], omitted: 0, unavailable: ['the load by user is unavailable: a reason'] },
    keys: [],
    shards: [1, 2].map(() => ({ problem: 'no hot keys: another reason' })),
  });
  await tab.go('Overview');
  await tab.go('Traffic');
  await tab.see('The load by user is unavailable: a reason');
  assert.doesNotMatch(await card(tab, 'Users').innerText(), /No user was active/);
  await tab.see('The hot keys are unknown');
  assert.doesNotMatch(await card(tab, 'Hot keys').innerText(), /No key was used|another reason.*another reason/s);
  await tab.see('FCALL');
  assert.deepEqual(await card(tab, 'Slow commands').locator('td code').allInnerTexts(), ['FCALL']);
  assert.deepEqual(tab.errors, []);
  await page.unrouteAll({ behavior: 'ignoreErrors' });
  await page.close();
}
