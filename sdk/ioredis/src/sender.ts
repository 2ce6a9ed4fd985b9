// SPDX-License-Identifier: Apache-2.0
import { Command } from 'ioredis';
import { isReply } from './attempt.ts';
import { Delivery, type Context } from './delivery.ts';
import { Ids } from './ids.ts';
import { CLOSED, type AnyClient } from './internals.ts';
import type { Request } from './request.ts';
import type { Router } from './router.ts';

const PAUSE_MS = 100;
const CLOCK_INTERVAL_MS = 60_000;
const MAX_REQUESTS = 1_000_000;

const keysOf = (request: Request): string[] => request.commands.flatMap((command) => command.getKeys().map(String));

/** Decides when requests are sent. A request never overtakes one that waits for the same slot. */
export class Sender implements Context {
  readonly ids = new Ids();
  readonly router: Router;
  readonly #client: AnyClient;
  readonly #retryMs: number;
  /** In the order of the application's calls. */
  readonly #active = new Set<Delivery>();
  readonly #waiting = new Set<Delivery>();
  readonly #waitingSlots = new Set<number | null>();
  /** For each key, the unfinished writes that have had to pause. */
  readonly #delayedWrites = new Map<string, Set<Delivery>>();
  readonly #afterWaiting: (() => void)[] = [];
  #timer: NodeJS.Timeout | undefined;
  #admitted = 0;
  #clockDueMs = 0;
  #hasClock = false;
  /** The TIME that the first write waits for, and with it all later requests. */
  #firstTime: Request | undefined;

  constructor(client: AnyClient, router: Router, retryMs: number) {
    this.#client = client;
    this.router = router;
    this.#retryMs = retryMs;
  }

  get isCluster(): boolean {
    return this.#client.isCluster;
  }

  submit(request: Request): void {
    if (this.#active.size >= MAX_REQUESTS) {
      const error = new Error(`${MAX_REQUESTS} commands are under way. Wait for their replies before you send more.`);
      for (const command of request.commands) command.reject(error);
      return;
    }
    if (request.takesId && performance.now() >= this.#clockDueMs) this.#askTime();
    const delivery = this.#admit(request);
    const isBehind = request.kind === 'other' ? this.#waiting.size > 0 : this.#waitingSlots.has(request.slot);
    if (isBehind || this.#firstTime !== undefined) this.#hold(delivery);
    else delivery.send();
  }

  pause(delivery: Delivery): void {
    if (this.#client.status === 'end') {
      delivery.close();
      delivery.send();
      return;
    }
    this.#hold(delivery);
    if (delivery.request.kind === 'write') {
      for (const key of keysOf(delivery.request)) this.#delayedWrites.getOrInsert(key, new Set()).add(delivery);
    }
    if (this.#timer !== undefined) return;
    this.#timer = setTimeout(() => this.#sendWaiting(), PAUSE_MS);
    this.router.refresh();
  }

  hasOvertakenWrite({ request, number }: Delivery): boolean {
    if (this.#delayedWrites.size === 0) return false;
    return keysOf(request).some((key) => this.#delayedWrites.get(key)?.values().some((write) => write.number < number));
  }

  ended(delivery: Delivery): void {
    this.#active.delete(delivery);
    if (this.#delayedWrites.size === 0) return;
    for (const key of keysOf(delivery.request)) {
      const writes = this.#delayedWrites.get(key);
      if (writes?.delete(delivery) && writes.size === 0) this.#delayedWrites.delete(key);
    }
  }

  /** Resolves when the requests that wait now have been handed to ioredis. */
  sent(): Promise<void> | undefined {
    return this.#waiting.size === 0 ? undefined : new Promise((resolve) => this.#afterWaiting.push(resolve));
  }

  /** ioredis would keep the unanswered commands until it has reconnected, however long that takes. */
  connectionLost(): void {
    const deliveries = [...this.#active];
    if (!deliveries.some((delivery) => delivery.isWritten)) return;
    // Those that are not written yet must not overtake the others.
    for (const delivery of deliveries) delivery.abandon(new Error(CLOSED));
  }

  expire(nowMs: number): void {
    for (const delivery of this.#active) delivery.expire(nowMs);
  }

  close(): void {
    for (const delivery of this.#active) delivery.close();
    this.#sendWaiting();
  }

  #admit(request: Request): Delivery {
    const delivery = new Delivery(request, this.#admitted++, this, this.#retryMs);
    this.#active.add(delivery);
    return delivery;
  }

  #hold(delivery: Delivery): void {
    this.#waiting.add(delivery);
    this.#waitingSlots.add(delivery.request.slot);
  }

  #sendWaiting(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const due = [...this.#active].filter((each) => this.#waiting.has(each) && (this.#firstTime ?? each.request) === each.request);
    for (const delivery of due) this.#waiting.delete(delivery);
    if (this.#firstTime === undefined) this.#waitingSlots.clear();
    for (const delivery of due) delivery.send();
    if (this.#firstTime === undefined) for (const resolve of this.#afterWaiting.splice(0)) resolve();
  }

  /** An id carries the node's time, because the clock of this machine may be wrong. */
  #askTime(): void {
    this.#clockDueMs = Infinity;
    const time = new Command('time', [], { replyEncoding: 'utf8' });
    const request: Request = { commands: [time], last: time, kind: 'read', slot: null, needsPrimary: true, isPipelined: false, takesId: false };
    if (!this.#hasClock) this.#firstTime = request;
    const next = (dueMs: number, hasClock: boolean): void => {
      this.#clockDueMs = dueMs;
      this.#hasClock ||= hasClock;
      if (this.#firstTime !== request) return;
      this.#firstTime = undefined;
      this.#sendWaiting();
    };
    time.promise.then(
      ([seconds, micros]: [string, string]) => {
        this.ids.setClock(Number(seconds) * 1000 + Number(micros) / 1000);
        next(performance.now() + CLOCK_INTERVAL_MS, true);
      },
      // If the user may not run TIME, the local clock serves until a node's error corrects it. Any other cause fails the write too.
      (error: Error) => (isReply(error) && error.message.startsWith('NOPERM ') ? next(Infinity, true) : next(0, false)),
    );
    this.#admit(request).send();
  }
}
