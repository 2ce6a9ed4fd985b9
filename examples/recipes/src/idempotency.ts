// SPDX-License-Identifier: Apache-2.0
// Idempotency keys: a request that is sent several times takes effect once. This is for an operation
// outside Dunlin, such as a call to a bank. For a write to Dunlin itself, `withId` is enough.
//
// Keys: `idempotency:KEY` is a hash with a digest of the request, the end of the claim, and later
// the result. It expires after 24 hours. Put the account into KEY, so that customers cannot collide.
//
// Promise: one request claims the key and performs the operation. Duplicates get `busy` (HTTP 409)
// and later the same result. Another body with the same key gets `mismatch` (HTTP 422).
//
// A process can crash after the operation and before it stores the result. Its claim then expires.
// The next request cannot know whether the operation happened, so it asks the system of record
// first. `claimMs` must be longer than the operation can take. A process that is paused for longer
// can still perform it twice, and only a unique constraint in the system of record prevents that.
//
// Lossless mode: needed. In asynchronous mode a failover can forget a claim or a result.
import { createHash } from 'node:crypto';
import type { Cluster } from 'ioredis';

const KEEP_SECONDS = 24 * 60 * 60;

const CLAIM = `
local digest, untilMs, result = unpack(redis.call('HMGET', KEYS[1], 'digest', 'untilMs', 'result'))
if digest and digest ~= ARGV[1] then return {'mismatch'} end
if result then return {'done', result} end
local time = redis.call('TIME')
local nowMs = time[1] * 1000 + math.floor(time[2] / 1000)
if untilMs and nowMs < tonumber(untilMs) then return {'busy'} end
redis.call('HSET', KEYS[1], 'digest', ARGV[1], 'untilMs', nowMs + ARGV[2])
redis.call('EXPIRE', KEYS[1], ARGV[3])
return {untilMs and 'again' or 'first'}`;

const STORE = `
redis.call('HSETNX', KEYS[1], 'result', ARGV[1])
redis.call('EXPIRE', KEYS[1], ARGV[2])`;

export interface Operation {
  body: string;
  claimMs: number;
  perform: () => Promise<string>;
  /** Asks the system of record for the result of an earlier `perform`. Null if there was none. */
  find: () => Promise<string | null>;
}

export type Outcome = { state: 'done'; result: string } | { state: 'busy' | 'mismatch' };

type Claim = ['done', string] | ['busy'] | ['mismatch'] | ['first'] | ['again'];

export async function once(redis: Cluster, id: string, operation: Operation): Promise<Outcome> {
  const key = `idempotency:${id}`;
  const digest = createHash('sha256').update(operation.body).digest('base64');
  const claim = (await redis.eval(CLAIM, 1, key, digest, operation.claimMs, KEEP_SECONDS)) as Claim;
  if (claim[0] === 'done') return { state: 'done', result: claim[1] };
  if (claim[0] === 'busy' || claim[0] === 'mismatch') return { state: claim[0] };

  const earlier = claim[0] === 'again' ? await operation.find() : null;
  const result = earlier ?? (await operation.perform());
  await redis.eval(STORE, 1, key, result, KEEP_SECONDS);
  return { state: 'done', result };
}
