// SPDX-License-Identifier: Apache-2.0
// The processes of the cluster under test.
import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { until } from './wait.js';

const run = promisify(execFile);

export const HOST = '127.0.0.1';

/** A cluster that `bin/lib/scratch-cluster` has started. */
export class LocalCluster {
  private isRemoved = false;

  constructor(
    private readonly root: string,
    private readonly directory: string,
    readonly port: number,
    private readonly env = process.env,
  ) {}

  async start(durability: string, ...options: string[]): Promise<void> {
    await this.scratch('up', String(this.port), '--durability', durability, '--node-timeout', '3000', ...options);
  }

  async remove(): Promise<void> {
    this.isRemoved = true;
    await this.scratch('down');
  }

  async pidOf(port: number): Promise<number> {
    const state = JSON.parse(await readFile(join(this.directory, 'cluster.json'), 'utf8')) as {
      processes: { port: number; pid: number }[];
    };
    const node = state.processes.find((each) => each.port === port);
    if (node === undefined) throw new Error(`no node of ours has port ${port}`);
    return node.pid;
  }

  /** Starts the nodes that were killed, and waits until every shard can lose its primary again. */
  async heal(): Promise<void> {
    await this.clusterctl('up');
    await until('clusterctl check passes', () =>
      this.clusterctl('check').then(
        () => true,
        () => false,
      ),
    );
  }

  async clusterctl(command: string, ...options: string[]): Promise<void> {
    // After Ctrl-C, `up` would start a new cluster.
    if (this.isRemoved) throw new Error('the cluster was removed');
    await run(join(this.root, 'clusterctl'), [command, '--dir', this.directory, ...options], { env: this.env });
  }

  private async scratch(command: string, ...options: string[]): Promise<void> {
    await run(join(this.root, 'bin/lib/scratch-cluster'), [command, this.directory, ...options], { env: this.env });
  }
}
