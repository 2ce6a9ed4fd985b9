// SPDX-License-Identifier: Apache-2.0
import { blockingMs } from './commands.ts';
import type { Connection } from './internals.ts';

interface Silence {
  /** The command whose reply is next, or the socket while it connects. */
  awaited: object;
  bytes: number;
  elapsedMs: number;
}

/**
 * Closes connections on which a reply is overdue, because nothing else does when a machine is lost.
 * Unlike ioredis's `socketTimeout`, it gives a blocking command its time.
 */
export class Watchdog {
  readonly #timeoutMs: number;
  readonly #silences = new WeakMap<Connection, Silence>();

  constructor(timeoutMs: number) {
    this.#timeoutMs = timeoutMs;
  }

  /** Counts the caller's intervals and not the clock, so that a stalled event loop does not look like a silent node. */
  check(connection: Connection, intervalMs: number): void {
    const socket = connection.stream;
    const command = connection.status === 'connecting' ? undefined : connection.commandQueue.peekFront()?.command;
    const awaited = connection.status === 'connecting' ? socket : command;
    if (socket === undefined || socket.destroyed || awaited === undefined) {
      this.#silences.delete(connection);
      return;
    }
    const silence = this.#silences.get(connection);
    if (silence?.awaited !== awaited || silence.bytes !== socket.bytesRead) {
      this.#silences.set(connection, { awaited, bytes: socket.bytesRead, elapsedMs: 0 });
      return;
    }
    silence.elapsedMs += intervalMs;
    if (silence.elapsedMs >= this.#timeoutMs + (command === undefined ? 0 : blockingMs(command))) {
      socket.destroy(new Error(`The node has not answered for ${silence.elapsedMs} ms. If a command needs longer, raise timeoutMs.`));
    }
  }
}
