// SPDX-License-Identifier: Apache-2.0
import { randomUUID } from 'node:crypto';
import type { Cluster } from 'ioredis';
import { connect } from '../src/connect.js';
import { HOST, type LocalCluster } from './cluster.js';
import { together } from './wait.js';

const WORKERS = 20;

/** What one attack on one version of a recipe can use. */
export class Lab {
  /** Makes this attack's keys differ from all others. */
  readonly id = randomUUID();
  readonly redis: Cluster;
  hasKilled = false;
  private readonly clients: Cluster[] = [];
  private readonly ending = new AbortController();

  /** `size` is the number of operations in a load. */
  constructor(
    readonly cluster: LocalCluster,
    readonly size: number,
    private readonly mayKill: boolean,
  ) {
    this.redis = this.connect();
  }

  /** Aborts when the attack has ended. */
  get signal(): AbortSignal {
    return this.ending.signal;
  }

  connect(): Cluster {
    const client = connect(HOST, this.cluster.port);
    this.clients.push(client);
    return client;
  }

  /** Runs `size` operations, twenty at a time. */
  async load(operation: (index: number) => Promise<unknown>): Promise<void> {
    let next = 0;
    await together(WORKERS, async () => {
      while (next < this.size && !this.signal.aborted) await operation(next++);
    });
  }

  /** Like `load`. Halfway, it kills the primary of the slot that `tag` is in, if this attack may kill. */
  async loadAndKill(tag: string, operation: (index: number) => Promise<unknown>): Promise<void> {
    const pid = this.mayKill ? await this.cluster.pidOf(await this.primaryOf(tag)) : null;
    await this.load((index) => {
      if (pid !== null && index === Math.floor(this.size / 2)) this.hasKilled = process.kill(pid, 'SIGKILL');
      return operation(index);
    });
  }

  end(): void {
    this.ending.abort();
    for (const client of this.clients) client.disconnect();
  }

  private async primaryOf(tag: string): Promise<number> {
    const slot = await this.redis.cluster('KEYSLOT', tag);
    const range = (await this.redis.cluster('SLOTS')).find(([first, last]) => first <= slot && slot <= last);
    if (range?.[2] === undefined) throw new Error(`slot ${slot} has no primary`);
    return range[2][1];
  }
}
