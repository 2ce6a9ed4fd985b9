// SPDX-License-Identifier: Apache-2.0
// bin/dev recipes. The first argument is the root of the checkout.
import { join } from 'node:path';
import * as caches from './caches.js';
import { LocalCluster } from './cluster.js';
import { runCommand } from './command.js';
import { Lab } from './lab.js';
import * as limits from './limits.js';
import * as locks from './locks.js';
import * as logins from './logins.js';
import * as messages from './messages.js';
import { parseOptions, usage, type Options } from './options.js';
import { format, HEADING, LEGEND, passed, type Result, type Row } from './report.js';
import * as shop from './shop.js';
import type { Trial } from './trial.js';

const TRIALS = [caches, logins, limits, shop, locks, messages].flatMap((group) => Object.values<Trial>(group));
const NAMES = TRIALS.map((trial) => trial.name);
const KILLED_IN_SHORT_RUN = ['idempotency', 'lock'];

async function attempt(attack: Trial['correct'], lab: Lab): Promise<Result> {
  const finding = await attack(lab).catch((error: unknown) => ({ error: String(error) }));
  lab.end();
  if (lab.hasKilled) await lab.cluster.heal();
  return { ...finding, primaryKilled: lab.hasKilled };
}

async function runAll(cluster: LocalCluster, options: Options): Promise<boolean> {
  const size = options.short ? 200 : 2000;
  const trials = TRIALS.filter((trial) => options.names.includes(trial.name));
  const print = options.json ? console.error : console.log;
  console.error(`starting a cluster in ${options.durability} mode, for ${trials.length} recipes ...`);
  await cluster.start(options.durability);
  print(HEADING);
  const rows: Row[] = [];
  for (const trial of trials) {
    const mayKill = !options.short || KILLED_IN_SHORT_RUN.includes(trial.name);
    const row = {
      ...trial,
      correct: await attempt(trial.correct, new Lab(cluster, size, mayKill)),
      naive: await attempt(trial.naive, new Lab(cluster, size, false)),
    };
    rows.push(row);
    print(format(row));
  }
  const failed = rows.filter((row) => !passed(row)).map((row) => row.name);
  print(LEGEND);
  print(failed.length === 0 ? `PASS  ${rows.length} recipes` : `FAIL  ${failed.join(', ')}`);
  if (options.json) console.log(JSON.stringify({ passed: failed.length === 0, recipes: rows }, null, 2));
  return failed.length === 0;
}

const [root = '.', ...args] = process.argv.slice(2);

await runCommand('recipes', usage(NAMES), () => parseOptions(args, NAMES), (options) => {
  const cluster = new LocalCluster(root, join(root, 'target/recipes/cluster'), options.port);
  return { run: () => runAll(cluster, options), end: () => cluster.remove() };
});
