// SPDX-License-Identifier: Apache-2.0
import type { Socket } from 'node:net';
import { Attempt, isReply, type Listener, type Reply } from './attempt.ts';
import { blockingMs, isPureRead } from './commands.ts';
import { UnknownOutcomeError } from './errors.ts';
import type { Ids } from './ids.ts';
import { CLOSED, type Connection } from './internals.ts';
import type { Request } from './request.ts';
import type { Router } from './router.ts';
import { judge } from './verdict.ts';

/** After so many attempts without a pause, the nodes probably disagree about a slot. */
const MAX_IMMEDIATE_RETRIES = 5;
const NO_IDS = 'The server takes no request ids (ONCE). Upgrade it to a Dunlin release after 2.0.0, or use this client without exactlyOnce().';

/** What the deliveries of one client share. */
export interface Context {
  readonly isCluster: boolean;
  readonly ids: Ids;
  readonly router: Router;
  /** Calls `send` again after a short pause. */
  pause(delivery: Delivery): void;
  /** Whether an earlier write of one of its keys has had to pause, and is still unfinished. */
  hasOvertakenWrite(delivery: Delivery): boolean;
  ended(delivery: Delivery): void;
}

/** Takes a request through its attempts to its one result. */
export class Delivery implements Listener {
  readonly request: Request;
  /** Rises in the order of the application's calls. */
  readonly number: number;
  readonly #context: Context;
  readonly #database: number;
  #deadlineMs: number;
  #attempt: Attempt | undefined;
  #immediateRetries = 0;
  #lastError: Error | undefined;
  #isClosed = false;

  constructor(request: Request, number: number, context: Context, retryMs: number) {
    this.request = request;
    this.number = number;
    this.#context = context;
    this.#database = context.router.database;
    this.#deadlineMs = performance.now() + retryMs;
  }

  get isWritten(): boolean {
    return this.#attempt?.hasEnded === false && this.#attempt.writtenMs !== undefined;
  }

  send(): void {
    this.#immediateRetries = 0;
    if (this.request.kind === 'other') {
      this.#context.ended(this);
      this.#context.router.forward(this.request.last, this.request.slot, this.#database);
    } else if (this.#isClosed) {
      this.#giveUp(new Error(CLOSED));
    } else {
      this.#transmit();
    }
  }

  /** The application has closed the client, so nothing is retried. */
  close(): void {
    this.#isClosed = true;
  }

  abandon(error: Error): void {
    this.#attempt?.abandon(error);
  }

  /** Gives up if ioredis still has no connection for the request at its deadline. */
  expire(nowMs: number): void {
    if (nowMs > this.#deadlineMs && !this.isWritten) this.abandon(new Error('No node could be reached in time.', { cause: this.#lastError }));
  }

  writing(socket: Socket): (string | Buffer)[] {
    const { request } = this;
    // A WATCH holds only on its own connection, and only until the first EXEC.
    const isUnguarded = request.watch !== undefined && (request.socket !== undefined || request.watch.socket !== socket);
    const fetch = isUnguarded ? ['FETCH'] : [];
    request.socket = socket;
    if (request.ownId !== undefined) return ['ONCE', 'ID', request.ownId, ...fetch];
    if (!request.takesId) return [];
    request.id ??= this.#context.ids.take();
    return ['ONCE', 'SEQ', request.id.text, ...fetch];
  }

  lost(error: Error): void {
    const { request } = this;
    if (this.#attempt?.writtenMs !== undefined && request.kind === 'write') request.inDoubt = true;
    const couldRunTwice = request.inDoubt && !request.takesId;
    if (couldRunTwice || (isReply(error) && judge(error.message, false).next !== 'pause')) this.#giveUp(error);
    else this.#retryLater(error);
  }

  answered(replies: Reply[]): void {
    const { request } = this;
    const { ids, router, isCluster } = this.#context;
    // A refused command is the reason for its transaction's EXECABORT.
    const error = replies.at(-1)?.error && replies.find((reply) => reply.error)?.error;
    if (error === undefined) return this.#isStale() ? this.#context.pause(this) : this.#finish(replies);
    const verdict = judge(error.message, isCluster);
    switch (verdict.next) {
      case 'report':
        return request.inDoubt && error !== replies.at(-1)?.error ? this.#giveUp(error) : this.#finish(replies);
      case 'give up':
        return request.inDoubt ? this.#giveUp(error) : this.#finish(replies);
      case 'pause':
        return this.#retryLater(error);
      case 'redirect':
        request.slot = verdict.slot;
        return this.#retryNow(error, router.follow(verdict.slot, verdict.address, verdict.asking), verdict.asking);
      case 'correct clock':
        ids.setClock(verdict.nodeUnixMs);
        if (request.inDoubt || request.id === undefined) return this.#giveUp(error);
        // Every attempt was refused, so the write can start over with another id.
        request.id = undefined;
        // A node that has just got a slot without its receipts refuses even new ids for a moment.
        return this.#retryLater(error);
      case 'send script':
        // Only a command of `defineCommand` knows its script, and turns into EVAL.
        request.last.toWritable({});
        if (request.needsScript || request.last.name !== 'eval') return this.#finish(replies);
        request.needsScript = true;
        return this.#retryNow(error);
      case 'not run':
        if (request.watch === undefined) return this.#finish(replies);
        // FETCH stops a late first attempt only if the id is the package's.
        if (request.inDoubt && request.ownId !== undefined) return this.#giveUp(error);
        return this.#finish([...replies.slice(0, -1), { value: null }]);
      case 'no ids':
        // Such a server has queued the transaction, and would queue all later commands too.
        if (request.commands.length > 1) request.socket?.destroy();
        return this.#giveUp(new Error(NO_IDS, { cause: error }));
    }
  }

  /** Whether this is a read that has overtaken a refused write of its key. It is then repeated after that write. */
  #isStale(): boolean {
    const { request } = this;
    if (request.kind !== 'read') return false;
    return this.#context.hasOvertakenWrite(this) && isPureRead(request.last) && !this.#isClosed && performance.now() <= this.#deadlineMs;
  }

  #transmit(connection?: Connection, asking = false): void {
    this.#attempt = new Attempt(this.request, asking, this);
    this.#context.router.send(this.#attempt, this.request, this.#database, connection);
  }

  #retryNow(error: Error, connection?: Connection, asking = false): void {
    if (this.#isClosed || ++this.#immediateRetries > MAX_IMMEDIATE_RETRIES) return this.#retryLater(error);
    this.#excuseBlocking();
    this.#transmit(connection, asking && connection !== undefined);
  }

  #retryLater(error: Error): void {
    this.#excuseBlocking();
    this.#lastError = error;
    if (this.#isClosed || performance.now() > this.#deadlineMs) this.#giveUp(error);
    else this.#context.pause(this);
  }

  /** The time for which a pop has waited for an element does not count as retrying. */
  #excuseBlocking(): void {
    const writtenMs = this.#attempt?.writtenMs;
    if (writtenMs !== undefined) this.#deadlineMs += Math.min(performance.now() - writtenMs, blockingMs(this.request.last));
  }

  /** Ends the request with an error that is only its result if no attempt is in doubt. */
  #giveUp(cause: Error): void {
    const { request } = this;
    let error = cause;
    if (request.inDoubt) {
      // The id stays out of the message, in which ioredis would search for NOSCRIPT.
      const message = this.#isClosed ? CLOSED : `The write may or may not have run; read its keys to find out. Last error: ${cause.message}`;
      error = new UnknownOutcomeError(message, request.ownId ?? request.id?.text, cause);
      request.id = undefined;
    }
    this.#finish(request.commands.map(() => ({ error })));
  }

  #finish(replies: Reply[]): void {
    const { request } = this;
    if (request.id !== undefined) this.#context.ids.release(request.id);
    // A WATCH that has failed guards nothing.
    if (replies.at(-1)?.error) request.socket = undefined;
    this.#context.ended(this);
    for (const [index, reply] of replies.entries()) {
      const command = request.commands[index];
      if (reply.error) command?.reject(reply.error);
      else command?.resolve(reply.value);
    }
  }
}
