// SPDX-License-Identifier: Apache-2.0
// Runs the calls of `bin/dev once`. tools/once/README.md describes the lines.
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import { Cluster, type Result } from 'ioredis';
import { exactlyOnce, PRESET, UnknownOutcomeError } from '../src/index.ts';

declare module 'ioredis' {
  interface RedisCommander<Context> {
    logAndCount(key: string, log: string, value: string): Result<number, Context>;
  }
}

const TEMPORARY = /^(CLUSTERDOWN|TRYAGAIN|LOADING|NOREPLICAS|MOVED|ASK|EXECABORT) /;
const [mode, seeds = ''] = process.argv.slice(2);
const { timeoutMs, retryMs } = PRESET;

const redis =
  mode === 'once'
    ? exactlyOnce(new Cluster(seeds.split(',')))
    : new Cluster(seeds.split(','), {
        slotsRefreshInterval: timeoutMs,
        redisOptions: { connectTimeout: timeoutMs, commandTimeout: timeoutMs, socketTimeout: timeoutMs },
      });
redis.on('error', (error: Error) => console.error(error.message));
redis.defineCommand('logAndCount', { numberOfKeys: 2, lua: "redis.call('RPUSH', KEYS[2], ARGV[1]) return redis.call('INCR', KEYS[1])" });

const OPERATIONS: Record<string, (key: string, value: string) => Promise<string | number | null>> = {
  incr: (key) => redis.incr(key),
  rpush: (key, value) => redis.rpush(key, value),
  lpop: (key) => redis.lpop(key),
  setnx: (key, value) => redis.set(key, value, 'NX'),
  multi: async (key, value) => {
    const replies = await redis.multi().incr(key).rpush(`${key}:log`, value).exec();
    return replies?.map(([error, reply]) => String(error ?? reply)).join(' ') ?? null;
  },
  script: (key, value) => redis.logAndCount(key, `${key}:log`, value),
};

async function retry<T>(command: () => Promise<T>): Promise<T> {
  const deadline = performance.now() + retryMs;
  for (;;) {
    try {
      return await command();
    } catch (error) {
      const { name, message } = error as Error;
      if ((name === 'ReplyError' && !TEMPORARY.test(message)) || performance.now() > deadline) throw error;
      await setTimeout(200);
    }
  }
}

await redis.ping();
console.log('ready');
for await (const line of createInterface({ input: process.stdin })) {
  const [call, name = '', key = '', value = ''] = line.split(' ');
  const operation = OPERATIONS[name];
  if (operation === undefined) throw new Error(`unknown operation: ${line}`);
  (mode === 'once' ? operation(key, value) : retry(() => operation(key, value))).then(
    (reply) => console.log(`${call} ok ${reply ?? 'nil'}`),
    (error: Error) => console.log(`${call} ${error instanceof UnknownOutcomeError ? 'unknown' : 'error'} ${error.message}`),
  );
}
redis.disconnect();
