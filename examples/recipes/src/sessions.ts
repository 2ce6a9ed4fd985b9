// SPDX-License-Identifier: Apache-2.0
// Sessions that end after 30 minutes without a request.
//
// Keys: `session:ID` is a hash. A request changes single fields, so parallel requests keep each
// other's changes. The id is 256 random bits.
//
// Promise: a session that was logged out never returns, even if another request was still using it.
//
// Lossless mode: needed for the promise. In asynchronous mode a failover can undo the last logouts.
import { randomBytes } from 'node:crypto';
import type { Cluster } from 'ioredis';

const IDLE_SECONDS = 30 * 60;

const CREATE = `
redis.call('HSET', KEYS[1], 'user', ARGV[1])
redis.call('EXPIRE', KEYS[1], ARGV[2])`;

// EXPIRE returns 0 for a missing key. A plain HSET would create the session again.
const UPDATE = `
if redis.call('EXPIRE', KEYS[1], ARGV[3]) == 0 then return 0 end
redis.call('HSET', KEYS[1], ARGV[1], ARGV[2])
return 1`;

export async function logIn(redis: Cluster, user: string): Promise<string> {
  const id = randomBytes(32).toString('base64url');
  await redis.eval(CREATE, 1, `session:${id}`, user, IDLE_SECONDS);
  return id;
}

/** Returns null if the session has ended. */
export async function read(redis: Cluster, id: string): Promise<Record<string, string> | null> {
  const key = `session:${id}`;
  const [fields, exists] = await Promise.all([redis.hgetall(key), redis.expire(key, IDLE_SECONDS)]);
  return exists ? fields : null;
}

/** Returns false if the session has ended. */
export async function update(redis: Cluster, id: string, field: string, value: string): Promise<boolean> {
  return (await redis.eval(UPDATE, 1, `session:${id}`, field, value, IDLE_SECONDS)) === 1;
}

export async function logOut(redis: Cluster, id: string): Promise<void> {
  await redis.del(`session:${id}`);
}
