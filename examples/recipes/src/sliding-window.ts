// SPDX-License-Identifier: Apache-2.0
// Rate limit with a sliding window. It is exact, and stores one entry for each request that passes.
//
// Keys: the key that you pass is a sorted set of request ids, with the time as the score. The time
// comes from the server, because the clocks of your instances differ. It cannot be the member:
// requests in the same millisecond would then count as one.
//
// Promise: at most `limit` requests pass in any span of `windowMs`.
//
// Lossless mode: not needed. A failover can let a few more requests pass.
import { randomUUID } from 'node:crypto';
import type { Cluster } from 'ioredis';

const ADMIT = `
local time = redis.call('TIME')
local nowMs = time[1] * 1000 + math.floor(time[2] / 1000)
redis.call('ZREMRANGEBYSCORE', KEYS[1], '-inf', nowMs - ARGV[2])
if redis.call('ZCARD', KEYS[1]) >= tonumber(ARGV[1]) then return 0 end
redis.call('ZADD', KEYS[1], nowMs, ARGV[3])
redis.call('PEXPIRE', KEYS[1], ARGV[2])
return 1`;

export async function allow(redis: Cluster, key: string, limit: number, windowMs: number): Promise<boolean> {
  return (await redis.eval(ADMIT, 1, key, limit, windowMs, randomUUID())) === 1;
}
