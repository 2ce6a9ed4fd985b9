// SPDX-License-Identifier: Apache-2.0
// A Bloom filter in front of a database, so that lookups of unknown ids do not reach it.
//
// Keys: `bloom:{TABLE}` is the filter. `bloom:{TABLE}:complete` exists once it has all ids. Until
// then, and after the filter was deleted or evicted, every lookup goes to the database.
//
// Promise: the filter never hides a row that exists. About 1 % of the unknown ids still reach the
// database. An id enters the filter before its row is written, so a crash in between is harmless.
// Run one `build` at a time, before the first insert and after a loss of the filter.
//
// Lossless mode: needed. In asynchronous mode, call `build` after each failover.
import type { Cluster } from 'ioredis';

const PREPARE = `
redis.call('DEL', KEYS[2])
if redis.call('EXISTS', KEYS[1]) == 0 then redis.call('BF.RESERVE', KEYS[1], 0.01, ARGV[1]) end`;

const MAY_EXIST = `
if redis.call('EXISTS', KEYS[1], KEYS[2]) < 2 then return 1 end
return redis.call('BF.EXISTS', KEYS[1], ARGV[1])`;

const keys = (table: string): [string, string] => [`bloom:{${table}}`, `bloom:{${table}}:complete`];

/** `pages` reads all ids from the database. No page may be empty. */
export async function build(
  redis: Cluster,
  table: string,
  capacity: number,
  pages: () => AsyncIterable<string[]> | Iterable<string[]>,
): Promise<void> {
  const [filter, complete] = keys(table);
  await redis.eval(PREPARE, 2, filter, complete, capacity);
  for await (const ids of pages()) await add(redis, filter, ids);
  await redis.set(complete, '');
}

/** Throws while there is no filter. */
export async function insert(redis: Cluster, table: string, id: string, write: () => Promise<void>): Promise<void> {
  await add(redis, keys(table)[0], [id]);
  await write();
}

export async function mayExist(redis: Cluster, table: string, id: string): Promise<boolean> {
  return (await redis.eval(MAY_EXIST, 2, ...keys(table), id)) === 1;
}

// Without NOCREATE, a missing filter would be replaced by one that has only these ids.
async function add(redis: Cluster, filter: string, ids: string[]): Promise<void> {
  await redis.call('BF.INSERT', filter, 'NOCREATE', 'ITEMS', ...ids);
}
