// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import { copyFileSync, globSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { HOST, LocalCluster } from '../../../examples/recipes/stress/cluster.js';
import { check, type Violation } from './checker.js';
import { Driver, driverPath } from './driver.js';
import { compileLibrary, Faults, FULL, SHORT, type Fault } from './faults.js';
import { Load } from './load.js';
import { fillQueue, read, withCluster } from './nodes.js';
import type { Options } from './options.js';
import { summarize, type Row } from './report.js';
import { TAGS } from './workload.js';

const READS_AT_ONCE = 500;

/** One run, from an empty directory to the results. */
export class Trial {
  readonly schedule: Fault[];
  readonly #output: string;
  readonly #drivers: Driver[] = [];
  #data: string | undefined;
  #cluster: LocalCluster | undefined;
  #faults: Faults | undefined;

  constructor(
    private readonly root: string,
    private readonly options: Options,
  ) {
    this.schedule = options.short ? SHORT : FULL;
    // Runs on different ports do not share files.
    this.#output = join(root, 'target/once', String(options.port));
  }

  async run(): Promise<Row[]> {
    const { libraries, port } = this.options;
    for (const library of libraries) {
      progress(`building the driver of ${library}`);
      execFileSync(driverPath(this.root, library), ['build'], { stdio: ['ignore', 2, 2] });
    }
    const cluster = await this.#startCluster();
    const seeds = [0, 1, 2].map((index) => `${HOST}:${port + index}`).join(',');
    for (const library of libraries) {
      for (const mode of ['once', 'plain'] as const) this.#drivers.push(new Driver(this.root, library, mode, seeds, this.#output));
    }
    const queues = this.#drivers.flatMap((driver) => TAGS.map((tag) => driver.workload.keyOf(tag, 'lpop')));
    await withCluster(port, (client) => Promise.all(queues.map((key) => fillQueue(client, key))));

    const load = new Load(this.#drivers);
    this.#faults = new Faults(cluster, load, this.#output);
    await load.connected();
    load.start();
    for (const [index, fault] of this.schedule.entries()) {
      progress(`fault ${index + 1} of ${this.schedule.length}: ${fault}, after ${load.answers} calls`);
      await this.#faults.cause(fault);
    }
    // Every driver must also write after the last fault.
    await load.rush(TAGS, () => undefined);
    await load.finish();
    progress(`checking ${load.answers} calls`);
    return Array.fromAsync(this.#drivers, (driver) => this.#check(driver));
  }

  /** Stops all processes, deletes the data, and keeps the histories and logs. */
  async end(): Promise<void> {
    for (const driver of this.#drivers) {
      driver.stop();
      writeFileSync(join(this.#output, `${driver.name}.jsonl`), driver.history.map((call) => `${JSON.stringify(call)}\n`).join(''));
    }
    this.#faults?.release();
    if (this.#data === undefined) return;
    for (const log of globSync('cluster/*/*.log', { cwd: this.#data })) copyFileSync(join(this.#data, log), join(this.#output, basename(log)));
    await this.#cluster?.remove();
    rmSync(this.#data, { recursive: true });
  }

  async #startCluster(): Promise<LocalCluster> {
    const { dir = join(this.root, 'target/once'), port } = this.options;
    progress(`starting a cluster; histories and logs go to ${this.#output}`);
    rmSync(this.#output, { recursive: true, force: true });
    mkdirSync(this.#output, { recursive: true });
    const library = compileLibrary(this.root, this.#output);
    this.#data = mkdtempSync(join(resolve(dir), 'data-'));
    // Six nodes that warm up together would keep a small machine busy for as long as the clients retry.
    const environment = { DUNLIN_WARM_UP_MS: '0', ...process.env, LD_PRELOAD: library };
    this.#cluster = new LocalCluster(this.root, join(this.#data, 'cluster'), port, environment);
    await this.#cluster.start('lossless', '--set', 'enable-debug-command=local');
    return this.#cluster;
  }

  #check(driver: Driver): Promise<Row> {
    return withCluster(this.options.port, async (client) => {
      const keys = [...Map.groupBy(driver.history, (call) => call.key)];
      const violations: Violation[][] = [];
      for (let first = 0; first < keys.length; first += READS_AT_ONCE) {
        const some = keys.slice(first, first + READS_AT_ONCE);
        violations.push(...(await Promise.all(some.map(async ([key, calls]) => check(calls, await read(client, calls[0]?.operation ?? 'incr', key))))));
      }
      return summarize(driver.library, driver.mode, driver.history, violations.flat());
    });
  }
}

function progress(text: string): void {
  console.error(`${String(Math.round(process.uptime())).padStart(4)} s  ${text}`);
}
