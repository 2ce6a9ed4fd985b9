// SPDX-License-Identifier: Apache-2.0
import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Call } from './history.js';
import type { Mode } from './report.js';
import { Workload } from './workload.js';

export const CALLERS = 100;

export const driverPath = (root: string, library: string): string => join(root, 'sdk', library, 'trial/driver');

/** A running driver, and the history of its calls. README.md describes the lines. */
export class Driver {
  readonly name: string;
  readonly workload: Workload;
  readonly history: Call[] = [];
  isReady = false;
  /** Called after each answer. */
  onAnswer = (): void => undefined;
  readonly #process: ChildProcess;
  readonly #open = new Map<string, Omit<Call, 'outcome' | 'reply' | 'ended'>>();
  readonly #log: string;
  #events = 0;
  #failure: string | undefined;

  constructor(
    root: string,
    readonly library: string,
    readonly mode: Mode,
    seeds: string,
    output: string,
  ) {
    this.name = `${library}.${mode}`;
    this.workload = new Workload(this.name);
    this.#log = join(output, `${this.name}.log`);
    const log = openSync(this.#log, 'w');
    this.#process = spawn(driverPath(root, library), [mode, seeds], { stdio: ['pipe', 'pipe', log] });
    closeSync(log);
    this.#process.on('error', (error) => (this.#failure ??= `cannot run: ${error.message}`));
    this.#process.on('exit', (code, signal) => (this.#failure ??= `has ended with ${signal ?? code}`));
    this.#process.stdin?.on('error', (error) => (this.#failure ??= `takes no calls: ${error.message}`));
    if (this.#process.stdout) createInterface({ input: this.#process.stdout }).on('line', (line) => this.#read(line));
  }

  get callsUnderWay(): number {
    return this.#open.size;
  }

  /** Starts this many calls on keys with these hash tags, as far as callers are free. */
  start(count: number, tags: string[]): void {
    let lines = '';
    for (let left = Math.min(count, CALLERS - this.#open.size); left > 0; left--) {
      const call = { ...this.workload.next(tags), began: this.#events++ };
      this.#open.set(String(call.began), call);
      lines += `${call.began} ${call.operation} ${call.key} ${call.value}\n`;
    }
    if (lines !== '') this.#process.stdin?.write(lines);
  }

  /** Throws if the driver has ended or has printed nonsense. */
  assertHealthy(): void {
    if (this.#failure !== undefined) throw new Error(`the driver ${this.name} ${this.#failure}; see ${this.#log}`);
  }

  stop(): void {
    this.#process.kill('SIGKILL');
  }

  #read(line: string): void {
    if (line === 'ready') {
      this.isReady = true;
      return;
    }
    const [, id = '', outcome, reply = ''] = /^(\d+) (ok|unknown|error) ?(.*)$/.exec(line) ?? [];
    const call = this.#open.get(id);
    if (call === undefined) {
      this.#failure ??= `has printed a line that answers no call: ${line}`;
      return;
    }
    this.#open.delete(id);
    // A plain client cannot tell whether a write that failed has run.
    const known = outcome === 'error' && this.mode === 'plain' ? 'unknown' : (outcome as Call['outcome']);
    this.history.push({ ...call, outcome: known, reply, ended: this.#events++ });
    this.onAnswer();
  }
}
