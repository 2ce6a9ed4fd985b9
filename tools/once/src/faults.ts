// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { HOST, type LocalCluster } from '../../../examples/recipes/stress/cluster.js';
import { until } from '../../../examples/recipes/stress/wait.js';
import type { Load } from './load.js';
import { shardsOf, withNode, type Shard } from './nodes.js';
import { TAGS } from './workload.js';

const NODES = 6;
const LIBRARY = 'faults.so';

export type Fault = 'kill' | 'freeze' | 'partition' | 'reshard' | 'restart';

export const SHORT: Fault[] = ['kill', 'freeze', 'partition', 'reshard', 'restart'];
export const FULL: Fault[] = [
  'kill', 'kill', 'freeze', 'kill', 'kill', 'partition', 'kill', 'freeze',
  'kill', 'reshard', 'kill', 'kill', 'restart', 'kill', 'freeze', 'kill',
];

const partitionFile = (output: string): string => join(output, 'partition');

/** Compiles faults.c, and returns the library for LD_PRELOAD. */
export function compileLibrary(root: string, output: string): string {
  const library = join(output, LIBRARY);
  const options = ['-std=gnu23', '-Wall', '-Wextra', '-Werror', '-shared', '-fPIC', `-DPARTITION_FILE=${JSON.stringify(partitionFile(output))}`];
  execFileSync('cc', [...options, '-o', library, join(root, 'tools/once/faults.c')], { stdio: ['ignore', 2, 2] });
  return library;
}

/** Causes faults, each for another shard, and repairs the cluster after each. */
export class Faults {
  #caused = 0;
  #frozenPid: number | undefined;
  readonly #ports: number[];

  constructor(
    private readonly cluster: LocalCluster,
    private readonly load: Load,
    private readonly output: string,
  ) {
    this.#ports = Array.from({ length: NODES }, (_, index) => cluster.port + index);
  }

  async cause(fault: Fault): Promise<void> {
    const shards = await shardsOf(this.cluster.port, TAGS);
    const [shard, other] = [shards[this.#caused % shards.length], shards[++this.#caused % shards.length]];
    if (shard === undefined || other === undefined || shard === other) throw new Error('all keys are in one shard');
    const pid = await this.cluster.pidOf(shard.primary);
    if (!readFileSync(`/proc/${pid}/maps`, 'utf8').includes(LIBRARY)) throw new Error(`the node on port ${shard.primary} has not loaded ${LIBRARY}`);
    await this[fault](shard, pid, other);
    await this.load.slowlyDuring(() => this.cluster.heal());
  }

  /** Ends a freeze or a partition, also when the run is interrupted. */
  release(): void {
    if (this.#frozenPid !== undefined) process.kill(this.#frozenPid, 'SIGCONT');
    this.#frozenPid = undefined;
    rmSync(partitionFile(this.output), { force: true });
  }

  private async kill(shard: Shard, pid: number): Promise<void> {
    await this.load.rush(shard.tags, () => process.kill(pid, 'SIGKILL'));
    await this.#failover(shard);
  }

  private async freeze(shard: Shard, pid: number): Promise<void> {
    this.#frozenPid = pid;
    await this.load.rush(shard.tags, () => process.kill(pid, 'SIGSTOP'));
    await this.#failover(shard);
    this.release();
  }

  /** Clients still reach the primary. No node can connect to it, nor it to them, and it closes the links that it has. */
  private async partition(shard: Shard, pid: number): Promise<void> {
    await withNode(shard.primary, async (node) => {
      const others = (await node.cluster('NODES') as string).trim().split('\n').filter((line) => !line.includes('myself'));
      writeFileSync(partitionFile(this.output), `${pid} ${shard.primary}\n`);
      const unlink = (line: string): Promise<unknown> => node.call('DEBUG', 'CLUSTERLINK', 'KILL', 'ALL', line.slice(0, line.indexOf(' ')));
      await this.load.rush(shard.tags, () => Promise.all([...others.map(unlink), node.call('CLIENT', 'KILL', 'TYPE', 'replica')]));
    });
    await this.#failover(shard);
    this.release();
  }

  /** The shard keeps one of its hash tags, so that later faults still hit all shards. */
  private async reshard(shard: Shard, _: number, other: Shard): Promise<void> {
    await this.cluster.clusterctl('reshard', '--to', `${HOST}:${other.primary}`, '--slots', shard.slots.slice(1).join(','), '--yes');
  }

  private async restart(): Promise<void> {
    const pids = await Promise.all(this.#ports.map((port) => this.cluster.pidOf(port)));
    await this.load.rush(TAGS, () => pids.forEach((pid) => process.kill(pid, 'SIGKILL')));
    await until('all nodes have ended', () => pids.every((pid) => !existsSync(`/proc/${pid}/exe`)));
  }

  async #failover({ primary, tags }: Shard): Promise<void> {
    const witness = this.#ports.find((port) => port !== primary) ?? primary;
    await until(`a replica has replaced the primary on port ${primary}`, async () => (await shardsOf(witness, tags))[0]?.primary !== primary, 250);
  }
}
