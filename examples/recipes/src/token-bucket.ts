// SPDX-License-Identifier: Apache-2.0
// Rate limit with a token bucket. It allows a burst, and after that a steady rate.
//
// Keys: the key that you pass is a hash with the tokens that are left and the time of that count.
// It expires when the bucket would be full again, so idle clients take no memory.
//
// Promise: at most `limit` requests pass at once, and the bucket refills by `limit` tokens in
// `windowMs`.
//
// Lossless mode: not needed. A failover can let a few more requests pass.
import type { Cluster } from 'ioredis';

const TAKE = `
local limit, windowMs = tonumber(ARGV[1]), tonumber(ARGV[2])
local time = redis.call('TIME')
local nowMs = time[1] * 1000 + math.floor(time[2] / 1000)
local tokens, atMs = unpack(redis.call('HMGET', KEYS[1], 'tokens', 'atMs'))
-- After a failover, the clock may be behind that of the old primary.
local passedMs = math.max(0, nowMs - (atMs or nowMs))
tokens = math.min(limit, (tokens or limit) + passedMs * limit / windowMs)
if tokens < 1 then return 0 end
redis.call('HSET', KEYS[1], 'tokens', tokens - 1, 'atMs', nowMs)
redis.call('PEXPIRE', KEYS[1], windowMs)
return 1`;

export async function allow(redis: Cluster, key: string, limit: number, windowMs: number): Promise<boolean> {
  return (await redis.eval(TAKE, 1, key, limit, windowMs)) === 1;
}
