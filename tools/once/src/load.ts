// SPDX-License-Identifier: Apache-2.0
import { until } from '../../../examples/recipes/stress/wait.js';
import { CALLERS, type Driver } from './driver.js';
import { TAGS } from './workload.js';

const TICK_MS = 200;
/** So each driver makes 120 calls a second. */
const CALLS_PER_TICK = 24;
const CALLS_PER_SLOW_TICK = 3;
/** A rush lasts until each driver has this many answers. */
const RUSH_ANSWERS = 3 * CALLERS;

/** Sets the pace of all drivers. */
export class Load {
  #timer: NodeJS.Timeout | undefined;
  #callsPerTick = CALLS_PER_TICK;

  constructor(private readonly drivers: Driver[]) {}

  get answers(): number {
    return this.drivers.reduce((sum, driver) => sum + driver.history.length, 0);
  }

  start(): void {
    this.#timer = setInterval(() => this.drivers.forEach((driver) => driver.start(this.#callsPerTick, TAGS)), TICK_MS);
  }

  /**
   * Keeps all callers busy on these hash tags, and causes the fault in the middle of that.
   * A write can run twice only if it is waiting for its commit at that moment, which few are at the usual pace.
   */
  async rush(tags: string[], fault: () => unknown): Promise<void> {
    const goals = new Map(this.drivers.map((driver) => [driver, driver.history.length + RUSH_ANSWERS]));
    for (const driver of this.drivers) {
      driver.onAnswer = () => driver.start(1, tags);
      driver.start(CALLERS, tags);
    }
    await this.#until('every driver gets answers', (driver) => driver.history.length >= (goals.get(driver) ?? 0));
    await fault();
    for (const driver of this.drivers) driver.onAnswer = () => undefined;
  }

  /** Leaves most of the CPU to this work, such as the start of nodes. */
  async slowlyDuring(work: () => Promise<void>): Promise<void> {
    this.#callsPerTick = CALLS_PER_SLOW_TICK;
    await work();
    this.#callsPerTick = CALLS_PER_TICK;
  }

  connected(): Promise<void> {
    return this.#until('every driver has connected', (driver) => driver.isReady);
  }

  async finish(): Promise<void> {
    clearInterval(this.#timer);
    await this.#until('every call has an answer', (driver) => driver.callsUnderWay === 0);
  }

  async #until(what: string, condition: (driver: Driver) => boolean): Promise<void> {
    const late = (): string[] => this.drivers.filter((driver) => !condition(driver)).map((driver) => driver.name);
    try {
      await until(what, () => (this.drivers.forEach((driver) => driver.assertHealthy()), late().length === 0));
    } catch (error) {
      throw new Error(`${(error as Error).message} (waiting for ${late().join(', ')})`, { cause: error });
    }
  }
}
