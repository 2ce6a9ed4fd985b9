// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { Socket } from 'node:net';
import { test } from 'node:test';
import { Command } from 'ioredis';
import type { Connection } from '../src/internals.ts';
import { Watchdog } from '../src/watchdog.ts';

/** After how many seconds of silence a connection that waits for this command is closed. */
function secondsUntilClosed(status: string, name?: string, ...args: (string | number)[]): number {
  const watchdog = new Watchdog(2000);
  const stream = new Socket().on('error', () => undefined);
  const head = name === undefined ? undefined : { command: new Command(name, args) };
  const connection = { status, stream, commandQueue: { peekFront: () => head } } as Connection;
  for (let seconds = 0; seconds < 100; seconds++) {
    watchdog.check(connection, 1000);
    if (stream.destroyed) return seconds;
  }
  return Infinity;
}

test('givenSilence_whenReplyIsDue_thenConnectionIsClosed', () => {
  assert.equal(secondsUntilClosed('ready', 'get', 'key'), 2);
  assert.equal(secondsUntilClosed('connect', 'hello', 3), 2);
  assert.equal(secondsUntilClosed('connecting'), 2);
});

test('givenBlockingCommand_whenSilent_thenItGetsItsOwnTime', () => {
  assert.equal(secondsUntilClosed('ready', 'bzpopmin', 'key', 5), 7);
  assert.equal(secondsUntilClosed('ready', 'xread', 'BLOCK', 10_000, 'STREAMS', 'key', '$'), 12);
  assert.equal(secondsUntilClosed('ready', 'wait', 1, 3000), 5);
  assert.equal(secondsUntilClosed('ready', 'blpop', 'key', 0), Infinity);
  assert.equal(secondsUntilClosed('ready', 'save'), Infinity);
});

test('givenIdleConnection_whenSilent_thenItStaysOpen', () => {
  assert.equal(secondsUntilClosed('ready'), Infinity);
});
