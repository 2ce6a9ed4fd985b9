// SPDX-License-Identifier: Apache-2.0
import { Command } from 'ioredis';
import { guessKey, kindOf, nameOf } from './commands.ts';
import type { Request } from './request.ts';

/** The ids that `withId` has given to commands. */
export const ownIds = new WeakMap<Command, string | Buffer>();

/** Groups the application's commands into requests. */
export class Assembler {
  readonly #isCluster: boolean;
  /** From MULTI on, until EXEC completes it. */
  #transaction: Command[] | undefined;
  /** The first WATCH of each slot. If its connection has survived, so have the later ones. */
  readonly #watches = new Map<number | null, Request>();

  constructor(isCluster: boolean) {
    this.#isCluster = isCluster;
  }

  get isInTransaction(): boolean {
    return this.#transaction !== undefined;
  }

  /** Takes one command or one pipeline, and yields the requests that are complete with it. */
  *add(batch: Command[]): Generator<Request> {
    // As in ioredis, a pipeline's commands without keys go where the others go, and its reads see its writes.
    const shared = { slot: this.#slotOf(batch), needsPrimary: batch.some((command) => kindOf(command) !== 'read'), isPipelined: batch.length > 1 };
    for (const command of batch) {
      const commands = this.#complete(command);
      if (commands !== undefined) yield this.#request(commands, command, shared);
    }
    // The application may wait for these replies before it sends EXEC.
    for (const command of this.#transaction === undefined ? [] : batch.slice(-this.#transaction.length)) acknowledge(command);
  }

  #complete(command: Command): Command[] | undefined {
    const name = nameOf(command);
    const open = this.#transaction;
    if (open === undefined) {
      if (name === 'unwatch' || name === 'reset') this.#watches.clear();
      if (name !== 'multi') return [command];
      this.#transaction = [command];
    } else if (name === 'exec') {
      this.#transaction = undefined;
      return [...open, command];
    } else if (name === 'discard' || name === 'reset' || name === 'quit') {
      this.#transaction = undefined;
      this.#watches.clear();
      open.forEach(acknowledge);
      // The node has not seen the transaction, so all that is left of DISCARD is that it ends a WATCH.
      if (name === 'discard') command.name = 'unwatch';
      return [command];
    } else {
      command.inTransaction = true;
      open.push(command);
    }
    return undefined;
  }

  #request(commands: Command[], last: Command, shared: Pick<Request, 'slot' | 'needsPrimary' | 'isPipelined'>): Request {
    const isWatch = nameOf(last) === 'watch';
    const ownId = isWatch ? undefined : ownIds.get(last);
    const kind = ownId === undefined ? kindOf(last) : 'write';
    const ownSlot = this.#slotOf(commands);
    const slot = ownSlot ?? shared.slot;
    const watch = commands.length > 1 ? this.#watches.get(slot) : undefined;
    const takesId = kind === 'write' && (ownId !== undefined || watch !== undefined || !this.#isCluster || ownSlot !== null);
    const needsPrimary = shared.needsPrimary || isWatch || kind === 'write';
    const request: Request = { commands, last, kind, slot, needsPrimary, isPipelined: shared.isPipelined, takesId, ownId, watch };
    if (watch !== undefined) this.#watches.delete(slot);
    if (isWatch && !this.#watches.has(slot)) this.#watches.set(slot, request);
    return request;
  }

  #slotOf(commands: Command[]): number | null {
    if (!this.#isCluster) return null;
    for (const command of commands) {
      const key = guessKey(command);
      const slot: number | null = (key === undefined ? command : new Command('get', [key])).getSlot();
      if (slot !== null) return slot;
    }
    return null;
  }
}

function acknowledge(command: Command): void {
  command.resolve(Buffer.from(nameOf(command) === 'multi' ? 'OK' : 'QUEUED'));
}
