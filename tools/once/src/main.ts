// SPDX-License-Identifier: Apache-2.0
// bin/dev once. The first argument is the root of the checkout.
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { runCommand } from '../../../examples/recipes/stress/command.js';
import { driverPath } from './driver.js';
import { parseOptions, usage } from './options.js';
import { format } from './report.js';
import { Trial } from './trial.js';

const [root = '.', ...args] = process.argv.slice(2);
const libraries = readdirSync(join(root, 'sdk')).filter((library) => existsSync(driverPath(root, library)));

await runCommand('once', usage(libraries), () => parseOptions(args, libraries), (options) => {
  const trial = new Trial(root, options);
  const run = async (): Promise<boolean> => {
    const drivers = await trial.run();
    const passed = drivers.every((row) => row.passed);
    const print = options.json ? console.error : console.log;
    print(`${format(drivers)}\n${passed ? 'PASS' : 'FAIL'}`);
    if (options.json) console.log(JSON.stringify({ passed, faults: trial.schedule, drivers }, null, 2));
    return passed;
  };
  return { run, end: () => trial.end() };
});
