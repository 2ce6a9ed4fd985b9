// SPDX-License-Identifier: Apache-2.0
// Cache-aside with stampede protection.
//
// Keys: `cache:{ID}` has the value and the time until which it is fresh. `cache:{ID}:mutex` lets one
// reader load it. The hash tag keeps both in one slot, so a script can use them together.
//
// Promise: however many readers miss together, one of them calls the database. A stale value is
// returned at once and refreshed in the background. A busy key is usually refreshed before it is
// stale: each reader draws a random head start that grows with the time of the last load.
//
// Lossless mode: not needed. A lost write costs one more load, and so does a load that takes longer
// than the mutex lasts.
import { randomUUID } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import type { Cluster } from 'ioredis';

const MUTEX_MS = 10_000;
const POLL_MS = 20;

// Takes the mutex, unless another reader has stored a newer entry since ours was read.
const LOCK = `
if (redis.call('GET', KEYS[1]) or '') ~= ARGV[1] then return 0 end
return redis.call('SET', KEYS[2], ARGV[2], 'NX', 'PX', ARGV[3]) and 1 or 0`;

const UNLOCK = `if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('DEL', KEYS[1]) end`;

export interface Source {
  load: () => Promise<string>;
  freshMs: number;
  /** How long a value may still be returned after it has become stale. */
  staleMs: number;
}

interface Entry {
  value: string;
  freshUntil: number;
  loadMs: number;
}

export async function cached(redis: Cluster, id: string, source: Source): Promise<string> {
  const key = `cache:{${id}}`;
  for (const deadline = Date.now() + 2 * MUTEX_MS; Date.now() < deadline; await delay(POLL_MS)) {
    const stored = await redis.get(key);
    if (stored !== null) {
      const entry = JSON.parse(stored) as Entry;
      if (Date.now() - entry.loadMs * Math.log(Math.random()) >= entry.freshUntil) {
        refresh(redis, key, stored, source).catch(console.error);
      }
      return entry.value;
    }
    const value = await refresh(redis, key, '', source);
    if (value !== null) return value;
  }
  throw new Error(`no reader could load ${id} in time`);
}

/** Returns null if another reader does the work. */
async function refresh(redis: Cluster, key: string, seen: string, source: Source): Promise<string | null> {
  const mutex = `${key}:mutex`;
  const owner = randomUUID();
  if ((await redis.eval(LOCK, 2, key, mutex, seen, owner, MUTEX_MS)) === 0) return null;
  try {
    const start = Date.now();
    const value = await source.load();
    const entry: Entry = { value, freshUntil: Date.now() + source.freshMs, loadMs: Date.now() - start };
    await redis.set(key, JSON.stringify(entry), 'PX', source.freshMs + source.staleMs);
    return value;
  } finally {
    await redis.eval(UNLOCK, 1, mutex, owner);
  }
}
