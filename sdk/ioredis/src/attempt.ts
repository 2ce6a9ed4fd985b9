// SPDX-License-Identifier: Apache-2.0
// One transmission of a request. ioredis never gets the application's commands, only the stand-ins of an attempt.
import type { Socket } from 'node:net';
import { Command } from 'ioredis';
import { CLOSED } from './internals.ts';
import type { Request } from './request.ts';

const PING = '*1\r\n$4\r\nPING\r\n';

export type Reply = { value: unknown; error?: undefined } | { error: Error };

export const isReply = (error: Error): boolean => error.name === 'ReplyError';

export interface Listener {
  /** The request is about to be written to this socket. Returns the words that go before its last command. */
  writing(socket: Socket): (string | Buffer)[];
  /** One reply for each of the request's commands. */
  answered(replies: Reply[]): void;
  lost(error: Error): void;
}

/**
 * An attempt is written to one socket, at most once. ioredis also sends commands that have timed out, and resends the unanswered
 * rest of a transaction. Here it sends PING in their place.
 */
export class Attempt {
  readonly commands: Command[];
  /** The monotonic time at which it was written. */
  writtenMs: number | undefined;
  readonly #request: Request;
  readonly #listener: Listener;
  readonly #replies: Reply[] = [];
  #socket: Socket | undefined;
  #prefix: (string | Buffer)[] = [];
  #written = 0;
  #hasEnded = false;

  constructor(request: Request, asking: boolean, listener: Listener) {
    this.#request = request;
    this.#listener = listener;
    const originals = asking ? [new Command('asking'), ...request.commands] : request.commands;
    this.commands = originals.map((original, index) => new StandIn(this, original, index));
  }

  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  /** Ends the attempt without an answer. */
  abandon(error: Error): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#listener.lost(error);
  }

  write(original: Command, index: number, socket: Socket): string | Buffer {
    if (index !== this.#written || (this.#socket ?? socket) !== socket) this.abandon(new Error(CLOSED));
    if (this.#hasEnded) return PING;
    if (this.#written++ === 0) this.#begin(socket);
    // A command of `defineCommand` is EVAL for an object that it has not seen, and EVALSHA after that.
    // A transaction brings its own scripts, because NOSCRIPT would fail only one of its commands.
    const bytes = original.toWritable(this.#request.needsScript || this.#request.commands.length > 1 ? this : socket);
    return original === this.#request.last ? withPrefix(this.#prefix, bytes) : bytes;
  }

  receive(reply: Reply): void {
    // ioredis also rejects commands that it has not written with an error reply, that of a refused login.
    if (reply.error !== undefined && (!isReply(reply.error) || this.#socket === undefined)) this.abandon(reply.error);
    if (this.#socket?.destroyed) this.abandon(new Error(CLOSED));
    if (this.#hasEnded || this.#replies.push(reply) < this.commands.length) return;
    this.#hasEnded = true;
    this.#listener.answered(this.#replies.slice(-this.#request.commands.length));
  }

  #begin(socket: Socket): void {
    this.#socket = socket;
    this.writtenMs = performance.now();
    this.#prefix = this.#listener.writing(socket);
    if ((this.#request.isPipelined || this.commands.length > 1) && socket.writableCorked === 0) {
      socket.cork();
      process.nextTick(() => socket.uncork());
    }
  }
}

export class StandIn extends Command {
  readonly #attempt: Attempt;
  readonly #original: Command;
  readonly #index: number;

  constructor(attempt: Attempt, original: Command, index: number) {
    // Without a name, no argument transformer runs a second time.
    super('');
    this.name = original.name;
    this.args = original.args;
    this.isReadOnly = original.isReadOnly;
    this.inTransaction = original.inTransaction;
    this.#attempt = attempt;
    this.#original = original;
    this.#index = index;
    const { resolve, reject } = this;
    this.resolve = (value: unknown) => {
      resolve(value);
      attempt.receive({ value });
    };
    this.reject = (error) => {
      reject(error);
      attempt.receive({ error });
    };
    // The attempt has the error. Only ioredis's tracing uses this promise.
    this.promise.catch(() => undefined);
  }

  override toWritable(socket: object): string | Buffer {
    return this.#attempt.write(this.#original, this.#index, socket as Socket);
  }

  override setReplyContext(context: Parameters<Command['setReplyContext']>[0]): void {
    this.#original.setReplyContext(context);
  }

  override transformReply(reply: Buffer | Buffer[]): Buffer | Buffer[] {
    return reply;
  }

  /** The option `blockingTimeout` would report an empty list although the node may have popped an element. */
  override setBlockingTimeout(): void {}
}

/** Puts words before an encoded command. */
function withPrefix(words: (string | Buffer)[], command: string | Buffer): string | Buffer {
  if (words.length === 0) return command;
  const headerEnd = command.indexOf('\r\n');
  const count = Number(typeof command === 'string' ? command.slice(1, headerEnd) : command.toString('latin1', 1, headerEnd));
  const parts = [
    `*${count + words.length}`,
    ...words.flatMap((word) => [`\r\n$${Buffer.byteLength(word)}\r\n`, word]),
    typeof command === 'string' ? command.slice(headerEnd) : command.subarray(headerEnd),
  ];
  if (parts.every((part) => typeof part === 'string')) return parts.join('');
  return Buffer.concat(parts.map((part) => (typeof part === 'string' ? Buffer.from(part) : part)));
}
