// SPDX-License-Identifier: Apache-2.0
import { setImmediate as nextTurn } from 'node:timers/promises';
import { lead } from '../src/leader-election.js';
import { acquire, release } from '../src/lock.js';
import { withRedlock } from '../src/redlock.js';
import { losingReplies } from './faults.js';
import { noneOf, trial } from './trial.js';
import { together, until } from './wait.js';

const SHORT_MS = 300;
const LONG_MS = 600_000;

export const lock = trial(
  {
    name: 'lock',
    promise: 'one holder, rising tokens',
    mistake: 'release with DEL',
    correct: release,
    naive: async (redis, held) => {
      await redis.del(held.key);
    },
  },
  async (lab, unlock) => {
    const { redis, id: name } = lab;
    const take = (ttlMs: number) => until('the lock is free', () => acquire(redis, name, ttlMs));
    // The first holder is paused until its lock has expired, and then releases it.
    const paused = await take(SHORT_MS);
    const second = await take(LONG_MS);
    await unlock(redis, paused);
    if ((await acquire(redis, name, LONG_MS)) !== null) return { held: false, seen: '2 holders at once' };
    await unlock(redis, second);
    const resent = await acquire(losingReplies(redis), name, LONG_MS);
    if (resent === null) return { held: false, seen: 'refused after a lost reply' };
    await unlock(redis, resent);

    let holders = 0;
    let newest = resent.token;
    let wrong = 0;
    await lab.loadAndKill(name, async () => {
      const held = await take(LONG_MS);
      if (++holders > 1 || held.token <= newest) wrong++;
      newest = held.token;
      await nextTurn();
      holders--;
      await unlock(redis, held);
    });
    return noneOf(wrong, lab.size, 'holds wrong');
  },
);

export const leaderElection = trial(
  {
    name: 'leader-election',
    promise: 'each batch is settled once',
    mistake: 'the database ignores the term',
    correct: { checksTerm: true },
    naive: { checksTerm: false },
  },
  async (lab, { checksTerm }) => {
    const settled: number[] = [];
    let highestTerm = 0;
    let due = 0;
    const accepts = (term: number) => {
      highestTerm = Math.max(highestTerm, term);
      return !checksTerm || term === highestTerm;
    };
    let pauses = 2;
    const step = async (term: number) => {
      const batch = settled.length;
      if (!accepts(term) || batch >= due) return;
      if (pauses-- > 0) await until('another leader settles the batch', () => settled.length > batch);
      if (accepts(term)) settled[batch] = (settled[batch] ?? 0) + 1;
    };
    const stop = new AbortController();
    const job = { name: lab.id, ttlMs: SHORT_MS, step };
    const batches = lab.loadAndKill(lab.id, () => {
      const batch = due++;
      return until('the batch is settled', () => settled.length > batch);
    });
    await Promise.all([
      together(3, () => lead(lab.redis, job, stop.signal)),
      batches.finally(() => {
        stop.abort();
      }),
    ]);
    return noneOf(settled.filter((times) => times !== 1).length, lab.size, 'settled again');
  },
);

export const redlock = trial(
  {
    name: 'redlock',
    promise: 'no update is lost',
    mistake: 'no fencing token',
    correct: { checksToken: true },
    naive: { checksToken: false },
  },
  async ({ redis, id }, { checksToken }) => {
    const keys = ['a', 'b', 'c'].map((tag) => `{${tag}}:${id}`);
    const account = { balance: 0, token: 0 };
    let deposits = 0;
    let refused = 0;
    const deposit = (ttlMs: number, pause: () => Promise<unknown>) =>
      until('the lock is free', () =>
        withRedlock(redis, keys, ttlMs, async () => {
          const token = ++account.token;
          const balance = account.balance;
          await pause();
          if (checksToken && token !== account.token) return void refused++;
          account.balance = balance + 1;
          deposits++;
        }),
      );
    const paused = deposit(SHORT_MS, () => until('the next holder has finished', () => deposits > 0));
    await until('the first holder has read the balance', () => account.token > 0);
    await Promise.all([paused, deposit(LONG_MS, nextTurn)]);
    await together(20, () => deposit(LONG_MS, nextTurn));
    // Only the paused holder may find that another one had the lock at the same time.
    if (refused > 1) return { held: false, seen: `${refused} holders overlapped` };
    return noneOf(deposits - account.balance, deposits, 'deposits lost');
  },
);
