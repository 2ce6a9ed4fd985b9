// SPDX-License-Identifier: Apache-2.0
// Where the server is, and for how long to use it.
import { utimesSync } from 'node:fs';
import Redis, { Cluster } from 'ioredis';

export const host = process.env.REDIS_HOST ?? '127.0.0.1';
export const port = Number(process.env.REDIS_PORT ?? 6379);
export const clustered = process.env.REDIS_CLUSTER === '1';
// The cluster changes while this file exists. Touching it shows that there was a round.
const changes = process.env.CHANGES ?? '';
export const changing = changes !== '';
// Whether a primary is killed meanwhile. What was done then may have lost its reply, and the client does it again.
export const crashing = process.env.CRASH === '1';
let until;
let rounds = 0;

// Whether to do one more round. After the first one it says which key is in use, so that just this key's shard can be changed.
export function working(key) {
  until ??= Date.now() + 1000 * Number(process.env.SECONDS ?? 3);
  if (rounds++ === 1) console.log(`busy with ${key}`);
  return stillChanging() || rounds === 1 || Date.now() < until;
}

function stillChanging() {
  try {
    utimesSync(changes, new Date(), new Date());
    return true;
  } catch {
    return false;
  }
}

export function connect(options = {}) {
  // While a slot moves, commands with several of its keys are told to try again; by default a client gives up after 1.6 s.
  return clustered
    ? new Cluster([{ host, port }], { redisOptions: options, maxRedirections: 300 })
    : new Redis({ host, port, ...options });
}

export function check(condition, what) {
  if (!condition) {
    console.error(`not as expected: ${what}`);
    process.exit(1);
  }
}

export const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

export function done(what) {
  console.log(what);
  process.exit(0);
}
