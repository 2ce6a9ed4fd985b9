// SPDX-License-Identifier: Apache-2.0
import { OPERATIONS, QUEUE_LENGTH, type Call, type Operation } from './history.js';

/** The hash tags of all keys. A new cluster of three shards has some in each. */
export const TAGS = Array.from({ length: 12 }, (_, index) => `{t${index}}`);

/** Chooses the calls of one driver. */
export class Workload {
  #calls = 0;
  readonly #counts = new Map<string, number>();

  constructor(private readonly name: string) {}

  keyOf(tag: string, operation: Operation): string {
    return `${tag}:${this.name}:${operation}`;
  }

  next(tags: string[]): Pick<Call, 'operation' | 'key' | 'value'> {
    const number = this.#calls++;
    const operation = OPERATIONS[number % OPERATIONS.length] ?? 'incr';
    const tag = tags[Math.floor(number / OPERATIONS.length) % tags.length] ?? '';
    const key = this.keyOf(tag, operation);
    const earlier = this.#counts.get(key) ?? 0;
    this.#counts.set(key, earlier + 1);
    const value = `v${number}`;
    // Two calls compete for each key.
    if (operation === 'setnx') return { operation, key: `${key}:${earlier >> 1}`, value };
    // The list must never become empty, even if every pop runs twice.
    if (operation === 'lpop' && earlier >= QUEUE_LENGTH / 2) return { operation: 'incr', key: this.keyOf(tag, 'incr'), value };
    return { operation, key, value };
  }
}
