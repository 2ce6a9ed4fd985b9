// SPDX-License-Identifier: Apache-2.0
// Fraud and velocity counters: how often and how much a card may pay in a span of time.
//
// Keys: `velocity:CARD` is a sorted set of approved payments, `CENTS:ID`, with the time as the score.
// It has at most `countMax` entries. Use a token for the card, never its number.
//
// Promise: parallel payments cannot exceed a limit together, because one script checks and records.
// The payment's id is the request's id, so a payment that is submitted again within a day gets the
// same verdict and counts once.
//
// Lossless mode: needed for a strict limit. In asynchronous mode a failover can forget the last
// payments.
import { withId } from 'dunlin-ioredis';
import type { Cluster } from 'ioredis';

const APPROVE = `
local time = redis.call('TIME')
local nowMs = time[1] * 1000 + math.floor(time[2] / 1000)
redis.call('ZREMRANGEBYSCORE', KEYS[1], '-inf', nowMs - ARGV[5])
local earlier = redis.call('ZRANGE', KEYS[1], 0, -1)
if #earlier >= tonumber(ARGV[3]) then return 'too-often' end
local cents = tonumber(ARGV[2])
for _, each in ipairs(earlier) do cents = cents + string.match(each, '^%d+') end
if cents > tonumber(ARGV[4]) then return 'too-much' end
redis.call('ZADD', KEYS[1], nowMs, ARGV[2] .. ':' .. ARGV[1])
redis.call('PEXPIRE', KEYS[1], ARGV[5])
return 'approved'`;

export interface Payment {
  id: string;
  card: string;
  cents: number;
}

export interface Limits {
  countMax: number;
  centsMax: number;
  windowMs: number;
}

export type Verdict = 'approved' | 'too-often' | 'too-much';

export async function approve(redis: Cluster, payment: Payment, limits: Limits): Promise<Verdict> {
  const { id, card, cents } = payment;
  if (!Number.isSafeInteger(cents) || cents <= 0) throw new RangeError('cents must be a positive integer');
  const { countMax, centsMax, windowMs } = limits;
  const key = `velocity:${card}`;
  return (await withId(redis, `${key}:${id}`).eval(APPROVE, 1, key, id, cents, countMax, centsMax, windowMs)) as Verdict;
}
