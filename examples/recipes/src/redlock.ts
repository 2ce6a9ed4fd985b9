// SPDX-License-Identifier: Apache-2.0
// Redlock: a lock that is held on a majority of independent primaries.
//
// Keys: one for each primary. In a cluster, choose hash tags that are in different shards, and check
// them again after slots have migrated. `{a}`, `{b}` and `{c}` fit a new cluster of three shards.
//
// Promise: one holder at a time, while no holder is paused for longer than the TTL and no clock
// jumps. Redlock has no fencing token, so a paused holder overwrites the work of the next one. The
// stress test shows that. To be safe, begin by taking a token from the resource itself, and let it
// accept only writes with its newest token:
//
//   UPDATE accounts SET token = token + 1 WHERE id = :id RETURNING token, balance
//   UPDATE accounts SET balance = :balance WHERE id = :id AND token = :token
//
// Lossless mode: not needed with such a token. In lossless mode, lock.ts does the same with one key.
import { randomUUID } from 'node:crypto';
import type { Cluster } from 'ioredis';

const CLOCK_DRIFT = 0.01;

const RELEASE = `if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('DEL', KEYS[1]) end`;

/** Returns false, without calling `work`, if the lock is taken. Retry after a random delay. */
export async function withRedlock(
  redis: Cluster,
  keys: string[],
  ttlMs: number,
  work: () => Promise<void>,
): Promise<boolean> {
  const holder = randomUUID();
  const validUntil = performance.now() + ttlMs * (1 - CLOCK_DRIFT);
  try {
    const replies = await Promise.allSettled(keys.map((key) => redis.set(key, holder, 'PX', ttlMs, 'NX')));
    const granted = replies.filter((reply) => reply.status === 'fulfilled' && reply.value === 'OK');
    if (granted.length <= keys.length / 2 || performance.now() >= validUntil) return false;
    await work();
    return true;
  } finally {
    // A key that cannot be released expires.
    await Promise.allSettled(keys.map((key) => redis.eval(RELEASE, 1, key, holder)));
  }
}
