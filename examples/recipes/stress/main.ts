// SPDX-License-Identifier: Apache-2.0
// bin/dev recipes. The first argument is the root of the checkout.
import { join } from 'node:path';
import * as caches from './caches.js';
import { LocalCluster } from './cluster.js';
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

async function main([root = '.', ...args]: string[]): Promise<number> {
  let options: Options;
  try {
    options = parseOptions(args, NAMES);
  } catch (error) {
    console.error(`bin/dev recipes: ${(error as Error).message}\nSee bin/dev recipes --help`);
    return 2;
  }
  if (options.help) {
    console.log(usage(NAMES));
    return 0;
  }
  const cluster = new LocalCluster(root, join(root, 'target/recipes/cluster'), options.port);
  const stopped = new Promise<number>((resolve) => {
    for (const [signal, code] of [['SIGINT', 130], ['SIGTERM', 143]] as const) process.on(signal, () => resolve(code));
  });
  try {
    return await Promise.race([stopped, runAll(cluster, options).then((good) => (good ? 0 : 1))]);
  } catch (error) {
    console.error(`bin/dev recipes: ${(error as Error).message}`);
    return 3;
  } finally {
    await cluster.remove();
  }
}

// After a signal or an error, clients of the removed cluster would keep the process alive.
process.exit(await main(process.argv.slice(2)));
