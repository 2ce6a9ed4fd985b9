// SPDX-License-Identifier: Apache-2.0
import { randomBytes } from 'node:crypto';

const MAX_FREE_SESSIONS = 100_000;

export interface Id {
  /** `session:number:unix-ms` */
  readonly text: string;
  readonly session: string;
  readonly number: number;
}

/** Makes ids. A node keeps only the last receipt of a session, so each write that is under way needs its own. */
export class Ids {
  readonly #free: Id[] = [];
  /** The nodes' time minus this process's monotonic time. */
  #offsetMs = Date.now() - performance.now();

  take(): Id {
    const last = this.#free.pop();
    const session = last?.session ?? randomBytes(12).toString('base64url');
    const number = (last?.number ?? 0) + 1;
    return { text: `${session}:${number}:${Math.floor(performance.now() + this.#offsetMs)}`, session, number };
  }

  /** Only for a write whose outcome is known, because the session's next write replaces its receipt. */
  release(id: Id): void {
    if (this.#free.length < MAX_FREE_SESSIONS) this.#free.push(id);
  }

  /** The reply with this time has taken a while, so ids are slightly behind the node, which is the safe side. */
  setClock(nodeUnixMs: number): void {
    this.#offsetMs = nodeUnixMs - performance.now();
  }
}
