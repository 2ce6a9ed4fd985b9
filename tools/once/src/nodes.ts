// SPDX-License-Identifier: Apache-2.0
// What the trial itself asks the nodes, always with plain clients.
import { Cluster, Redis } from 'ioredis';
import { HOST } from '../../../examples/recipes/stress/cluster.js';
import { QUEUE_LENGTH, type Operation, type Stored } from './history.js';

export interface Shard {
  primary: number;
  /** The given hash tags that it serves, and their slots. */
  tags: string[];
  slots: number[];
}

export async function withNode<T>(port: number, use: (node: Redis) => Promise<T>): Promise<T> {
  const node = new Redis(port, HOST, { retryStrategy: null, commandTimeout: 10_000 });
  // The command fails too.
  node.on('error', () => undefined);
  try {
    return await use(node);
  } finally {
    node.disconnect();
  }
}

/** The shards that serve these tags, in the order of the tags. */
export function shardsOf(port: number, tags: string[]): Promise<Shard[]> {
  return withNode(port, async (node) => {
    const ranges = await node.cluster('SLOTS');
    const shards = new Map<number, Shard>();
    for (const tag of tags) {
      const slot = await node.cluster('KEYSLOT', tag);
      const primary = ranges.find(([first, last]) => first <= slot && slot <= last)?.[2]?.[1];
      if (primary === undefined) throw new Error(`slot ${slot} has no primary`);
      const shard = shards.getOrInsert(primary, { primary, tags: [], slots: [] });
      shard.tags.push(tag);
      shard.slots.push(slot);
    }
    return [...shards.values()];
  });
}

export async function withCluster<T>(port: number, use: (cluster: Cluster) => Promise<T>): Promise<T> {
  const cluster = new Cluster([{ host: HOST, port }], { clusterRetryStrategy: (times) => (times < 100 ? 200 : null), slotsRefreshTimeout: 10_000 });
  cluster.on('error', (error: Error) => console.error(`the trial's own client: ${error.message}`));
  try {
    return await use(cluster);
  } finally {
    cluster.disconnect();
  }
}

export async function fillQueue(cluster: Cluster, key: string): Promise<void> {
  const length = await cluster.rpush(key, ...Array.from({ length: QUEUE_LENGTH }, (_, index) => index + 1));
  if (length !== QUEUE_LENGTH) throw new Error(`${key} has ${length} elements instead of ${QUEUE_LENGTH}`);
}

export async function read(cluster: Cluster, operation: Operation, key: string): Promise<Stored> {
  if (operation === 'rpush' || operation === 'lpop') return { text: null, list: await cluster.lrange(key, 0, -1) };
  const hasLog = operation === 'multi' || operation === 'script';
  return { text: await cluster.get(key), list: hasLog ? await cluster.lrange(`${key}:log`, 0, -1) : [] };
}
