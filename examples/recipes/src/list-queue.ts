// SPDX-License-Identifier: Apache-2.0
// A job queue on a list, with retries and dead letters.
//
// Keys: `jobs:{NAME}:ready` is the list of waiting jobs. A worker moves a job to the sorted set
// `:taken`, with the time at which it is due again. `:attempts` counts its deliveries, and `:dead`
// has the jobs that were given up. A job is a string, and must contain a unique id.
//
// Promise: each job is done at least once, or ends in `:dead`. A job returns to the list when its
// handler throws, crashes, or takes longer than `retryMs`. So handlers must be idempotent.
//
// Lossless mode: needed. In asynchronous mode a failover can lose the last jobs that were added.
import type { Cluster } from 'ioredis';

const TAKE = `
local ready, taken, attempts, dead = unpack(KEYS)
local time = redis.call('TIME')
local nowMs = time[1] * 1000 + math.floor(time[2] / 1000)
for _, job in ipairs(redis.call('ZRANGEBYSCORE', taken, '-inf', nowMs, 'LIMIT', 0, 100)) do
  redis.call('ZREM', taken, job)
  if tonumber(redis.call('HGET', attempts, job)) < tonumber(ARGV[2]) then
    redis.call('RPUSH', ready, job)
  else
    redis.call('RPUSH', dead, job)
    redis.call('HDEL', attempts, job)
  end
end
local job = redis.call('LPOP', ready)
if job then
  redis.call('ZADD', taken, nowMs + ARGV[1], job)
  redis.call('HINCRBY', attempts, job, 1)
end
return job`;

const FINISH = `
redis.call('ZREM', KEYS[2], ARGV[1])
redis.call('HDEL', KEYS[3], ARGV[1])`;

const UNFINISHED = `return redis.call('LLEN', KEYS[1]) + redis.call('ZCARD', KEYS[2])`;

export interface Queue {
  name: string;
  retryMs: number;
  attemptsMax: number;
}

const key = (queue: Queue, part: string): string => `jobs:{${queue.name}}:${part}`;
const keys = (queue: Queue): string[] => ['ready', 'taken', 'attempts', 'dead'].map((part) => key(queue, part));

export async function add(redis: Cluster, queue: Queue, job: string): Promise<void> {
  await redis.rpush(key(queue, 'ready'), job);
}

/** Does one job, and passes on what `handle` throws. Returns false if none is due: wait a moment then. */
export async function work(redis: Cluster, queue: Queue, handle: (job: string) => Promise<void>): Promise<boolean> {
  const job = (await redis.eval(TAKE, 4, ...keys(queue), queue.retryMs, queue.attemptsMax)) as string | null;
  if (job === null) return false;
  await handle(job);
  await redis.eval(FINISH, 4, ...keys(queue), job);
  return true;
}

/** Let producers check this, so that the queue cannot fill the node. */
export async function unfinished(redis: Cluster, queue: Queue): Promise<number> {
  return (await redis.eval(UNFINISHED, 4, ...keys(queue))) as number;
}

export async function deadLetters(redis: Cluster, queue: Queue, count: number): Promise<string[]> {
  return redis.lrange(key(queue, 'dead'), 0, count - 1);
}
