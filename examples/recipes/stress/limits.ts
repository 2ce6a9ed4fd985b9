// SPDX-License-Identifier: Apache-2.0
import type { Cluster } from 'ioredis';
import * as fixed from '../src/fixed-window.js';
import * as sliding from '../src/sliding-window.js';
import * as bucket from '../src/token-bucket.js';
import { approve } from '../src/velocity.js';
import { crashingAfter, losingReplies, orCrash } from './faults.js';
import type { Lab } from './lab.js';
import { noneOf, trial, type Finding } from './trial.js';
import { countOf, together, until } from './wait.js';

const LIMIT = 50;
const DAY_MS = 86_400_000;

type Allow = (redis: Cluster, key: string, limit: number, windowMs: number) => Promise<boolean>;

/** A burst gets exactly the limit, although its replies are lost. With a short window, a client that was refused passes again. */
async function burst({ redis, id }: Lab, allow: Allow): Promise<Finding> {
  // This request opens the connection.
  await allow(redis, `{${id}}:first`, LIMIT, DAY_MS);
  const passed = await countOf(10 * LIMIT, () => allow(losingReplies(redis), id, LIMIT, DAY_MS));
  if (passed === LIMIT) {
    await countOf(10, () => allow(redis, `${id}:short`, 1, 100));
    await until('the limit lets a request pass again', () => allow(redis, `${id}:short`, 1, 100));
  }
  return { held: passed === LIMIT, seen: `${passed} passed, limit ${LIMIT}` };
}

export const fixedWindow = trial<Allow>(
  {
    name: 'fixed-window',
    promise: 'the window always ends',
    mistake: 'INCR, then EXPIRE',
    correct: fixed.allow,
    naive: async (redis, key, limit, windowMs) => {
      const count = await redis.incr(key);
      if (count === 1) await redis.pexpire(key, windowMs);
      return count <= limit;
    },
  },
  async (lab, allow) => {
    const { redis, id, size } = lab;
    const limited = await burst(lab, allow);
    if (!limited.held) return limited;
    await lab.load(async (index) => {
      await orCrash(allow(index % 10 === 0 ? crashingAfter(redis, 1) : redis, `${id}:${index}`, LIMIT, DAY_MS));
      await allow(redis, `${id}:${index}`, LIMIT, DAY_MS);
    });
    return noneOf(await countOf(size, async (index) => (await redis.pttl(`${id}:${index}`)) < 0), size, 'never end');
  },
);

export const slidingWindow = trial<Allow>(
  {
    name: 'sliding-window',
    promise: 'never more than the limit',
    mistake: 'the timestamp is the member',
    correct: sliding.allow,
    naive: async (redis, key, limit, windowMs) => {
      const script = `
        redis.call('ZREMRANGEBYSCORE', KEYS[1], '-inf', ARGV[1] - ARGV[3])
        if redis.call('ZCARD', KEYS[1]) >= tonumber(ARGV[2]) then return 0 end
        redis.call('ZADD', KEYS[1], ARGV[1], ARGV[1])
        return 1`;
      return (await redis.eval(script, 1, key, Date.now(), limit, windowMs)) === 1;
    },
  },
  burst,
);

export const tokenBucket = trial<Allow>(
  {
    name: 'token-bucket',
    promise: 'a burst gets one bucket',
    mistake: 'compute the tokens in the client',
    correct: bucket.allow,
    naive: async (redis, key, limit, windowMs) => {
      const { tokens = limit, atMs = Date.now() } = await redis.hgetall(key);
      const left = Math.min(limit, Number(tokens) + ((Date.now() - Number(atMs)) * limit) / windowMs);
      if (left >= 1) await redis.hset(key, { tokens: left - 1, atMs: Date.now() });
      return left >= 1;
    },
  },
  burst,
);

export const velocity = trial(
  {
    name: 'velocity',
    promise: 'a card stays within its limits',
    mistake: 'GET, check, then INCRBY',
    correct: approve,
    naive: async (redis, { card, cents }, limits) => {
      if (Number(await redis.get(card)) + cents > limits.centsMax) return 'too-much';
      await redis.incrby(card, cents);
      return 'approved';
    },
  },
  async (lab, decide) => {
    const { redis } = lab;
    const limits = { countMax: 4, centsMax: 1000, windowMs: DAY_MS };
    let wrong = 0;
    await lab.loadAndKill(lab.id, async (index) => {
      const [cents, expected] = index % 2 === 0 ? [300, 3] : [10, limits.countMax];
      const payment = (at: number) => ({ id: `payment-${at}`, card: `${lab.id}:${index}`, cents });
      const submitTwice = (at: number) => together(2, () => decide(redis, payment(at), limits));
      const verdicts = (await together(6, submitTwice)).flat();
      if (verdicts.filter((verdict) => verdict === 'approved').length !== 2 * expected) wrong++;
    });
    return noneOf(wrong, lab.size, 'cards wrong');
  },
);
