// SPDX-License-Identifier: Apache-2.0
// Daily active users, with bitmaps and with HyperLogLog.
//
// Keys: `active:{APP}:bits:DAY` has one bit for each user number, which is 1.25 MB for ten million
// users. `active:{APP}:hll:DAY` takes any id and at most 12 KB. The hash tag keeps all days in one
// slot, so that they can be combined. The keys expire after 90 days.
//
// Promise: a user counts once in any range of days, however often they visit. The bitmap is exact.
// HyperLogLog has a standard error of 0.81 %.
//
// Lossless mode: not needed. A failover can lose the last visits.
import type { Cluster } from 'ioredis';

const KEEP_SECONDS = 90 * 24 * 60 * 60;
/** One large number would make the whole bitmap large. */
const USERS_MAX = 100_000_000;

const VISIT = `
redis.call('SETBIT', KEYS[1], ARGV[1], 1)
redis.call('PFADD', KEYS[2], ARGV[1])
for _, key in ipairs(KEYS) do redis.call('EXPIRE', key, ARGV[2], 'NX') end`;

const UNION = `
redis.call('BITOP', 'OR', unpack(KEYS))
local count = redis.call('BITCOUNT', KEYS[1])
redis.call('DEL', KEYS[1])
return count`;

const key = (app: string, kind: string, day: string): string => `active:{${app}}:${kind}:${day}`;

/** `day` is a date such as 2026-01-31, always in the same time zone. */
export async function visit(redis: Cluster, app: string, day: string, user: number): Promise<void> {
  if (!Number.isInteger(user) || user < 0 || user >= USERS_MAX) throw new RangeError('user number out of range');
  await redis.eval(VISIT, 2, key(app, 'bits', day), key(app, 'hll', day), user, KEEP_SECONDS);
}

export async function count(redis: Cluster, app: string, days: string[]): Promise<number> {
  const keys = ['union', ...days].map((day) => key(app, 'bits', day));
  return (await redis.eval(UNION, keys.length, ...keys)) as number;
}

export async function estimate(redis: Cluster, app: string, days: string[]): Promise<number> {
  return redis.pfcount(...days.map((day) => key(app, 'hll', day)));
}
