// SPDX-License-Identifier: Apache-2.0
// One-time passwords with a limit on attempts.
//
// Keys: `otp:USER` is a hash with an HMAC of the code and the number of attempts. It expires after
// five minutes. A plain hash of six digits could be reversed by trying them all.
//
// Promise: a code is compared at most five times and accepted at most once, also when guesses arrive
// in parallel. A new code starts a new count, so put a rate limit on `issue`.
//
// Lossless mode: needed. In asynchronous mode a failover can bring back a used code or attempts.
import { createHmac, randomInt } from 'node:crypto';
import type { Cluster } from 'ioredis';

export const ATTEMPTS_MAX = 5;
const LIFE_SECONDS = 5 * 60;

const ISSUE = `
redis.call('HSET', KEYS[1], 'digest', ARGV[1], 'attempts', 0)
redis.call('EXPIRE', KEYS[1], ARGV[2])`;

const VERIFY = `
local digest = redis.call('HGET', KEYS[1], 'digest')
if not digest then return 'expired' end
if redis.call('HINCRBY', KEYS[1], 'attempts', 1) > tonumber(ARGV[2]) then return 'locked' end
if digest ~= ARGV[1] then return 'wrong' end
redis.call('DEL', KEYS[1])
return 'accepted'`;

export type Verdict = 'accepted' | 'wrong' | 'locked' | 'expired';

/** Returns the code to send to the user. */
export async function issue(redis: Cluster, secret: string, user: string): Promise<string> {
  const code = String(randomInt(1_000_000)).padStart(6, '0');
  await redis.eval(ISSUE, 1, `otp:${user}`, digest(secret, user, code), LIFE_SECONDS);
  return code;
}

export async function verify(redis: Cluster, secret: string, user: string, code: string): Promise<Verdict> {
  return (await redis.eval(VERIFY, 1, `otp:${user}`, digest(secret, user, code), ATTEMPTS_MAX)) as Verdict;
}

function digest(secret: string, user: string, code: string): string {
  return createHmac('sha256', secret).update(JSON.stringify([user, code])).digest('base64');
}
