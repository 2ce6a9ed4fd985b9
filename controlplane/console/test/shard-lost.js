// SPDX-License-Identifier: Apache-2.0
// A default cluster loses both nodes of a shard with their directories, and the operator does only what the pages say.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from './cluster.js';
import { Tab } from './tab.js';

const KEYS = 60;

/** @typedef {{inSync: string[], keepers: string[]}} ShardReport */

class DefaultCluster extends Cluster {
  /** @param {string} root @param {number} port */
  constructor(root, port) {
    super(root, port);
    this.program = join(root, 'clusterctl');
  }

  /** Runs a command line of a page. @param {string} line @param {Record<string, string>} [variables] */
  run(line, variables) {
    const env = { ...process.env, DUNLIN_DIR: this.directory, DUNLIN_WARM_UP_MS: '0', PROGRAM: this.program, ...variables };
    const { status, stdout, stderr } = spawnSync('sh', ['-c', line.replace(/^clusterctl /, '"$PROGRAM" ')], { env, encoding: 'utf8' });
    return { status, stdout, text: stdout + stderr };
  }

  /** @param {string} line @param {Record<string, string>} [variables] */
  succeed(line, variables) {
    const { status, stdout, text } = this.run(line, variables);
    assert.equal(status, 0, `${line}: ${text}`);
    return stdout;
  }

  /** @param {boolean} withPassword */
  async create(withPassword) {
    const line = `clusterctl up --port-base ${this.port} --control-port ${this.port - 1}`;
    const output = this.succeed(line, withPassword ? { DUNLIN_PASSWORD: this.password } : {});
    this.url = /(http:\S+) +web console/.exec(output)?.[1] ?? '';
    if (withPassword) this.adminToken = readFileSync(/the token is in (.+)/.exec(output)?.[1] ?? '', 'utf8').trim();
    await Promise.all(Array.from({ length: KEYS }, (_, n) => this.store(`order:${n}`, 'paid')));
  }

  /** @returns {ShardReport[]} */
  shards() {
    const rows = this.succeed('clusterctl durability').matchAll(/^\S+ +lossless +disk +1 +(\S+) +(\S+)/gm);
    return [...rows].map(([, inSync = '', keepers = '']) => ({ inSync: inSync.split(','), keepers: keepers.split(',') }));
  }

  /** Destroys the shard whose nodes are most often keepers, because other shards then lose the majority of theirs. @returns {string[]} */
  loseShard() {
    const shards = this.shards();
    /** @param {ShardReport} lost */
    const harm = (lost) => shards.filter(({ keepers }) => keepers.filter((keeper) => lost.inSync.includes(keeper)).length > 1).length;
    const addresses = shards.toSorted((a, b) => harm(b) - harm(a))[0]?.inSync ?? [];
    const names = addresses.map((address) => `node-${address.split(':')[1]}`);
    for (const name of names) process.kill(this.pid(name), 'SIGKILL');
    for (const name of names) rmSync(join(this.directory, name), { recursive: true, maxRetries: 5 });
    return addresses;
  }
}

/** Opens the options of the recovery. @param {Tab} tab @returns {Promise<{slots: string, keys: string}>} the last size of the lost shard */
async function reviewOptions(tab) {
  await tab.go('Overview');
  await tab.button('Review the options').click();
  const size = /^Slots (\S+) had (\d+) keys? when/;
  const [, slots = '', keys = ''] = size.exec(await tab.page.getByText(size).innerText()) ?? [];
  return { slots, keys };
}

/** @param {Tab} tab @param {DefaultCluster} cluster */
async function startTheNodes(tab, cluster) {
  await tab.page.getByRole('alert').getByText('First start the nodes that are down').waitFor();
  await tab.button('Discard').click();
  await tab.go('Overview');
  const up = tab.page.locator('.command').filter({ hasText: /^clusterctl up/ });
  const { status, text } = cluster.run(await up.first().innerText());
  assert.equal(status, 1);
  assert.match(text, /every node that had them is gone.*next: +clusterctl recover --accept-data-loss/s);
  await tab.see('a start does not help');
  assert.doesNotMatch((await tab.page.locator('main').textContent()) ?? '', /start the nodes|add-node/i);
}

/** @param {Tab} tab @param {string[]} lost @param {string} loss @returns {Promise<string>} the command that the plan advises for afterwards */
async function recover(tab, lost, loss) {
  await tab.button('Plan without these keys…').click();
  await tab.button('Approve…').waitFor();
  const plan = await tab.page.locator('main').innerText();
  assert.doesNotMatch(plan, /Stop 127|Make (\S+) a replica of \1/);
  assert.equal(plan.match(/Slots [-0-9 ]+: .*(is|are|may be) lost/g)?.length, 1, plan);
  assert.match(plan, new RegExp(loss, 'i'));
  const [addReplica = '', unused = ''] = /clusterctl add-node (\S+) --replica.*/.exec(plan) ?? [];
  assert.ok(lost.includes(unused), plan);

  await tab.button('Approve…').click();
  await tab.page.getByRole('dialog').getByRole('checkbox').check();
  await tab.button('Start').click();
  await tab.see('Succeeded with a loss');
  return addReplica;
}

/** @param {Tab} tab @param {DefaultCluster} cluster @param {boolean} withPassword */
async function story(tab, cluster, withPassword) {
  await cluster.create(withPassword);
  await (withPassword ? tab.signIn(cluster.url, cluster.adminToken) : tab.page.goto(cluster.url));
  await tab.see('The cluster is healthy');

  const lost = cluster.loseShard();
  await tab.see('Every node that has them is down');
  const size = await reviewOptions(tab);
  await startTheNodes(tab, cluster);
  assert.deepEqual(await reviewOptions(tab), size);
  await tab.page.getByRole('alert').getByText('a start does not help').waitFor();
  const loss = `slots ${size.slots}: all keys are lost.*\\(${size.keys} keys?,`;
  cluster.succeed(await recover(tab, lost, loss));

  await tab.go('Overview');
  await tab.see('The cluster is healthy');
  await tab.go('Timeline');
  await tab.see(new RegExp(loss, 'i'));
  const events = tab.page.getByRole('listitem');
  assert.equal(
    await events
      .getByText(/^.?Loss accepted$/)
      .filter({ visible: true })
      .count(),
    1,
  );
  const status = cluster.succeed('clusterctl status');
  const harmed = [...status.matchAll(/The shard of (\S+) was started by accept-data-loss/g)];
  assert.deepEqual(
    harmed.map(([, primary = '']) => lost.includes(primary)),
    [true],
    status,
  );
  assert.deepEqual(tab.errors, []);
}

/** @param {import('playwright-core').Browser} browser @param {string} root @param {number} port the first of six that are free */
export async function loseAShard(browser, root, port) {
  for (const withPassword of [false, true]) {
    const cluster = new DefaultCluster(root, port);
    const stop = () => cluster.stop();
    process.once('exit', stop);
    const tab = await Tab.open(browser);
    await story(tab, cluster, withPassword);
    await tab.page.close();
    process.off('exit', stop);
    stop();
    console.log(`ok shard-lost, ${withPassword ? 'with' : 'without'} a password`);
  }
}
