// SPDX-License-Identifier: Apache-2.0
// A job queue on a stream, with retries and dead letters.
//
// Keys: `stream:{NAME}` has the jobs, and one consumer group. The server tracks which jobs are being
// worked on, since when, and how often they were delivered. Finished jobs are deleted. The list
// `stream:{NAME}:dead` has the jobs that were given up.
//
// Promise: each job is done at least once, or ends in `:dead`. Another worker claims a job when its
// handler throws, crashes, or takes longer than `retryMs`. So handlers must be idempotent.
//
// Lossless mode: needed. In asynchronous mode a failover can lose the last jobs that were added.
import { hostname } from 'node:os';
import type { Cluster } from 'ioredis';

const GROUP = 'workers';

// An overdue job comes before a new one.
const TAKE = `
local stream, dead = unpack(KEYS)
local group, consumer, retryMs, attemptsMax = unpack(ARGV)
if redis.call('EXISTS', stream) == 0 then return end
local overdue = redis.call('XPENDING', stream, group, 'IDLE', retryMs, '-', '+', 1)[1]
if not overdue then
  local fresh = redis.call('XREADGROUP', 'GROUP', group, consumer, 'COUNT', 1, 'STREAMS', stream, '>')
  return fresh and fresh[1][2][1]
end
local entry = redis.call('XCLAIM', stream, group, consumer, 0, overdue[1])[1]
if not entry or overdue[4] < tonumber(attemptsMax) then return entry end
redis.call('RPUSH', dead, entry[2][2])
redis.call('XACK', stream, group, entry[1])
redis.call('XDEL', stream, entry[1])`;

const ADD = `
if redis.call('EXISTS', KEYS[1]) == 0 then redis.call('XGROUP', 'CREATE', KEYS[1], ARGV[1], 0, 'MKSTREAM') end
redis.call('XADD', KEYS[1], '*', 'job', ARGV[2])`;

const FINISH = `
redis.call('XACK', KEYS[1], ARGV[1], ARGV[2])
redis.call('XDEL', KEYS[1], ARGV[2])`;

export interface Queue {
  name: string;
  retryMs: number;
  attemptsMax: number;
}

type Entry = [id: string, fields: ['job', string]];

const stream = (queue: Queue): string => `stream:{${queue.name}}`;
const dead = (queue: Queue): string => `${stream(queue)}:dead`;

export async function add(redis: Cluster, queue: Queue, job: string): Promise<void> {
  await redis.eval(ADD, 1, stream(queue), GROUP, job);
}

/** Does one job, and passes on what `handle` throws. Returns false if it did none: wait a moment then. */
export async function work(redis: Cluster, queue: Queue, handle: (job: string) => Promise<void>): Promise<boolean> {
  const options = [GROUP, hostname(), queue.retryMs, queue.attemptsMax];
  const entry = (await redis.eval(TAKE, 2, stream(queue), dead(queue), ...options)) as Entry | null;
  if (entry === null) return false;
  const [id, [, job]] = entry;
  await handle(job);
  await redis.eval(FINISH, 1, stream(queue), GROUP, id);
  return true;
}

/** Let producers check this, so that the queue cannot fill the node. */
export async function unfinished(redis: Cluster, queue: Queue): Promise<number> {
  return redis.xlen(stream(queue));
}

export async function deadLetters(redis: Cluster, queue: Queue, count: number): Promise<string[]> {
  return redis.lrange(dead(queue), 0, count - 1);
}
