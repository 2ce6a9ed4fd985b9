// SPDX-License-Identifier: Apache-2.0
import type { Socket } from 'node:net';
import type { Command } from 'ioredis';
import type { Kind } from './commands.ts';
import type { Id } from './ids.ts';

/** What is sent, and resent, as a whole: one command, or a transaction from MULTI to EXEC. */
export interface Request {
  readonly commands: readonly Command[];
  /** The single command, or EXEC. */
  readonly last: Command;
  readonly kind: Kind;
  /** Null for a standalone client, and for a request that any node can serve. */
  slot: number | null;
  readonly needsPrimary: boolean;
  readonly isPipelined: boolean;
  /** A cluster takes no id for a write without keys. */
  readonly takesId: boolean;
  readonly ownId?: string | Buffer;
  /** The first WATCH that guards this transaction. */
  readonly watch?: Request;

  /** Made when the request is first written, so that waiting does not age it. */
  id?: Id;
  /** Where it was last written. */
  socket?: Socket;
  /** Whether it was written once without an answer, so that it may have run. */
  inDoubt?: boolean;
  /** Whether the node lacks its script. */
  needsScript?: boolean;
}
