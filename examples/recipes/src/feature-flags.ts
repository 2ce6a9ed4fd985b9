// SPDX-License-Identifier: Apache-2.0
// Feature flags with a rollout in percent.
//
// Keys: `flags:APP` is a hash from each flag to the percentage of users who get it. Each instance of
// the application keeps a copy in memory and reads the hash again once a second.
//
// Promise: every instance gets every change, also one that was disconnected at the time. Flags that
// are set together are seen together. While the cluster is down, an instance keeps its last copy.
// Raising a percentage never takes the feature from a user.
//
// Lossless mode: not needed, if you check your change after a failover that came right behind it.
import { createHash } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import type { Cluster } from 'ioredis';

const REFRESH_MS = 1000;

export type IsOn = (flag: string, user: string) => boolean;

export async function setFlags(redis: Cluster, app: string, percents: Record<string, number>): Promise<void> {
  await redis.hset(`flags:${app}`, percents);
}

/** Loads the flags, and keeps them current until `signal` aborts. */
export async function watchFlags(redis: Cluster, app: string, signal: AbortSignal): Promise<IsOn> {
  let percents = await redis.hgetall(`flags:${app}`);
  void (async () => {
    while (!signal.aborted) {
      percents = await redis.hgetall(`flags:${app}`).catch((error: unknown) => {
        console.error(`keeping the last flags: ${String(error)}`);
        return percents;
      });
      await delay(REFRESH_MS);
    }
  })();
  return (flag, user) => bucket(flag, user) < Number(percents[flag] ?? 0);
}

/** A number from 0 to 99 that is the same on every instance. */
function bucket(flag: string, user: string): number {
  return createHash('sha256').update(`${flag}:${user}`).digest().readUInt32BE() % 100;
}
