// SPDX-License-Identifier: Apache-2.0
// Leader election for a job that one instance runs at a time, such as a settlement.
//
// Keys: those of lock.ts. The leader holds the lock and extends it before each step. The lock's
// fencing token is the leader's term.
//
// Promise: when the leader stops or crashes, another instance takes over with a higher term. A paused
// leader can finish a step after that. So each step must show its term to the database twice: when it
// reads what is due, and when it writes. The database stores the highest term and refuses lower ones.
// Then no batch is settled twice. A step should take much less than `ttlMs`, and wait a moment if
// nothing is due.
//
// Lossless mode: needed. In asynchronous mode two leaders can get the same term.
import { setTimeout as delay } from 'node:timers/promises';
import type { Cluster } from 'ioredis';
import { acquire, extend, release } from './lock.js';

export interface Job {
  name: string;
  ttlMs: number;
  step: (term: number) => Promise<void>;
}

/** Call it on every instance. It returns when `signal` aborts. If a step throws, it resigns and throws. */
export async function lead(redis: Cluster, job: Job, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    const lock = await acquire(redis, job.name, job.ttlMs);
    if (lock === null) {
      await delay(job.ttlMs / 3);
      continue;
    }
    try {
      while (!signal.aborted && (await extend(redis, lock, job.ttlMs))) await job.step(lock.token);
    } finally {
      await release(redis, lock);
    }
  }
}
