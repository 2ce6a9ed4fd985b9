// SPDX-License-Identifier: Apache-2.0
// A lock with safe release and fencing tokens.
//
// Keys: `lock:{NAME}` has a random id of the holder, and expires if the holder crashes.
// `lock:{NAME}:token` counts the acquisitions. Never delete it or give it a TTL.
//
// Promise: only the holder can extend or release the lock, and each holder gets a higher token than
// the one before. A holder can be paused until its lock has expired, and cannot notice that in time.
// So send the token with every write, and let the resource refuse older tokens:
//
//   UPDATE jobs SET state = :state, token = :token WHERE id = :id AND token <= :token
//
// Lossless mode: needed. In asynchronous mode a failover can free the lock and repeat a token.
import { randomUUID } from 'node:crypto';
import type { Cluster } from 'ioredis';

const ACQUIRE = `
if redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) then return redis.call('INCR', KEYS[2]) end`;

const EXTEND = `
if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('PEXPIRE', KEYS[1], ARGV[2]) end`;

const RELEASE = `if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('DEL', KEYS[1]) end`;

export interface Lock {
  key: string;
  holder: string;
  token: number;
}

/** Returns null if the lock is taken. */
export async function acquire(redis: Cluster, name: string, ttlMs: number): Promise<Lock | null> {
  const key = `lock:{${name}}`;
  const holder = randomUUID();
  const token = (await redis.eval(ACQUIRE, 2, key, `${key}:token`, holder, ttlMs)) as number | null;
  return token === null ? null : { key, holder, token };
}

/** Returns false if the lock has expired. */
export async function extend(redis: Cluster, lock: Lock, ttlMs: number): Promise<boolean> {
  return (await redis.eval(EXTEND, 1, lock.key, lock.holder, ttlMs)) === 1;
}

export async function release(redis: Cluster, lock: Lock): Promise<void> {
  await redis.eval(RELEASE, 1, lock.key, lock.holder);
}
