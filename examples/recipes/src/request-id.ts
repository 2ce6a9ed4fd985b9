// SPDX-License-Identifier: Apache-2.0
// A write that is safe to repeat, for a client library without a package for exactly-once writes.
//
// Keys: `{ACCOUNT}:balance` is the balance. `{ACCOUNT}:request:ID` stores the reply to a request. The
// hash tag keeps both in one slot, so one script can write them together.
//
// Promise: a request that is sent several times is credited once, and gets the same reply each time.
// Keep the id for longer than any caller retries; here, that is a day. Each kind of write needs such
// a script.
//
// Lossless mode: needed. In asynchronous mode a failover can lose the last credits with their ids.
import type { Cluster } from 'ioredis';

const KEEP_SECONDS = 24 * 60 * 60;

const CREDIT = `
local done = redis.call('GET', KEYS[2])
if done then return tonumber(done) end
local balance = redis.call('INCRBY', KEYS[1], ARGV[1])
redis.call('SET', KEYS[2], redis.call('GET', KEYS[1]), 'EX', ARGV[2])
return balance`;

/** Returns the new balance. */
export async function credit(redis: Cluster, account: string, id: string, cents: number): Promise<number> {
  return (await redis.eval(CREDIT, 2, `{${account}}:balance`, `{${account}}:request:${id}`, cents, KEEP_SECONDS)) as number;
}
