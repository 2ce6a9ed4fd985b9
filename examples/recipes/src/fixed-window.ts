// SPDX-License-Identifier: Apache-2.0
// Rate limit with a fixed window. It is the cheapest one: one counter for each client.
//
// Keys: the key that you pass is the counter. The window begins with the first request, and ends
// when the key expires.
//
// Promise: at most `limit` requests pass in a window, and the window always ends. Around the end of
// a window, twice the limit can pass in a short time.
//
// Lossless mode: not needed. A failover can let a few more requests pass.
import type { Cluster } from 'ioredis';

// One script, because a client that crashes between INCR and PEXPIRE would block its user for ever.
const COUNT = `
local count = redis.call('INCR', KEYS[1])
redis.call('PEXPIRE', KEYS[1], ARGV[1], 'NX')
return count`;

export async function allow(redis: Cluster, key: string, limit: number, windowMs: number): Promise<boolean> {
  return ((await redis.eval(COUNT, 1, key, windowMs)) as number) <= limit;
}
