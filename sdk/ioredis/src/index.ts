// SPDX-License-Identifier: Apache-2.0
import type { RedisCommander } from 'ioredis';
import { ownIds } from './assembler.ts';
import type { AnyClient, Send } from './internals.ts';
import { isWrapped, wrap, type Settings } from './wrap.ts';

export { UnknownOutcomeError } from './errors.ts';
export type { Settings };

const MAX_ID_BYTES = 256;
/** A node remembers a session for 15 minutes. */
const MAX_MS = 600_000;

/** The defaults of `exactlyOnce`. They fit a `cluster-node-timeout` of 5 s. */
export const PRESET: Settings = Object.freeze({ timeoutMs: 2000, retryMs: 30_000 });

/** A `Redis` or a `Cluster` of ioredis. */
export interface Client {
  readonly isCluster: boolean;
  readonly status: string;
  duplicate(...args: never[]): unknown;
}

/**
 * Makes every write of this client run exactly once, and retries its commands through a failover.
 * Call it where you create the client. It changes and returns that same object, and its duplicates inherit the change.
 */
export function exactlyOnce<T extends Client>(client: T, settings: Partial<Settings> = {}): T {
  const { timeoutMs = PRESET.timeoutMs, retryMs = PRESET.retryMs } = settings;
  for (const [name, value] of Object.entries({ timeoutMs, retryMs })) {
    if (!(value >= 1 && value <= MAX_MS)) throw new RangeError(`${name} must be from 1 to ${MAX_MS}, but is ${value}`);
  }
  wrap(client as unknown as AnyClient, { timeoutMs, retryMs });
  return client;
}

/**
 * Gives one command or transaction an id of your own, such as that of a payment: `withId(redis, 'pay-17').incrby(key, 25)`.
 * For a day, by default, the same call with this id gets the first reply and does not run, whichever process makes it.
 */
export function withId<T extends Client>(client: T, id: string | Buffer): Pick<T, (keyof RedisCommander | 'multi') & keyof T> {
  if (!isWrapped(client)) throw new TypeError('withId needs a client that exactlyOnce has wrapped');
  const bytes = Buffer.byteLength(id);
  if (bytes < 1 || bytes > MAX_ID_BYTES) throw new RangeError(`an id must have 1 to ${MAX_ID_BYTES} bytes, but has ${bytes}`);
  const inner = client as unknown as AnyClient;
  const sendCommand: Send = (command, stream) => {
    ownIds.set(command, id);
    return inner.sendCommand(command, stream);
  };
  // An automatic pipeline is shared with other callers.
  const options = { ...inner.options, enableAutoPipelining: false };
  return Object.create(client, { sendCommand: { value: sendCommand }, options: { value: options } }) as T;
}
