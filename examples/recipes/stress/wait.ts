// SPDX-License-Identifier: Apache-2.0
import { setTimeout as delay } from 'node:timers/promises';

const DEADLINE_MS = 90_000;
const POLL_MS = 10;

/** Polls until `attempt` returns something other than false or null. */
export async function until<T>(
  what: string,
  attempt: () => Promise<T | false | null> | T | false | null,
  pollMs = POLL_MS,
): Promise<T> {
  for (const deadline = Date.now() + DEADLINE_MS; Date.now() < deadline; await delay(pollMs)) {
    const result = await attempt();
    if (result !== false && result !== null) return result;
  }
  throw new Error(`not within ${DEADLINE_MS / 1000} s: ${what}`);
}

/** Starts all calls before any of them has a reply. */
export function together<T>(count: number, call: (index: number) => Promise<T>): Promise<T[]> {
  return Promise.all(Array.from({ length: count }, (_, index) => call(index)));
}

/** How many of the calls, started together, return true. */
export async function countOf(count: number, call: (index: number) => Promise<boolean>): Promise<number> {
  return (await together(count, call)).filter(Boolean).length;
}
