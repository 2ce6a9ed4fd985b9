// SPDX-License-Identifier: Apache-2.0

export const OPERATIONS = ['incr', 'rpush', 'lpop', 'setnx', 'multi', 'script'] as const;
export type Operation = (typeof OPERATIONS)[number];

/** A list for `lpop` starts with the numbers from 1 to this. */
export const QUEUE_LENGTH = 4000;

export interface Call {
  operation: Operation;
  /** Only calls of one operation use it. */
  key: string;
  /** No other call has it. */
  value: string;
  /** `error` claims that the write has not run. */
  outcome: 'ok' | 'unknown' | 'error';
  /** The reply, or the error's text. */
  reply: string;
  /** Positions in the order of the driver's events. */
  began: number;
  ended: number;
}

/** What a key contains at the end. `multi` and `script` have both, the list under `KEY:log`. */
export interface Stored {
  text: string | null;
  list: string[];
}
