// SPDX-License-Identifier: Apache-2.0
// Rules about commands: which need an id, and how long their reply may take.
import { exists, hasFlag } from '@ioredis/commands';
import type { Command } from 'ioredis';

/** A write gets an id and is retried, a read is only retried, and any other command is left to ioredis. */
export type Kind = 'write' | 'read' | 'other';

// ioredis's table has neither flag for these.
const WRITES = new Set(['eval', 'evalsha', 'fcall', 'exec']);
const READS = new Set(['watch', 'publish', 'spublish', 'xinfo', 'object', 'time']);
const WRITING_SUBCOMMANDS = new Map([
  ['xgroup', ['create', 'createconsumer', 'delconsumer', 'destroy', 'setid']],
  ['function', ['load', 'delete', 'flush', 'restore']],
  ['himport', ['set']],
  ['bless', ['set']],
]);

export const nameOf = (command: Command): string => command.name.toLowerCase();

/** ioredis does not know JSON.SET, BF.ADD and the like. The node ignores the id of those that only read. */
const isUnlisted = (name: string): boolean => name.includes('.') || name === 'delifeq';

export function kindOf(command: Command): Kind {
  const name = nameOf(command);
  if (!exists(name)) return isUnlisted(name) ? 'write' : 'other';
  // A node takes no id for these.
  if (name === 'migrate' || hasFlag(name, 'admin')) return 'other';
  if (command.isReadOnly === true || READS.has(name) || hasFlag(name, 'readonly')) return 'read';
  if (WRITES.has(name) || hasFlag(name, 'write')) return 'write';
  return WRITING_SUBCOMMANDS.get(name)?.includes(String(command.args[0]).toLowerCase()) ? 'write' : 'other';
}

export const isPureRead = (command: Command): boolean => exists(nameOf(command)) && hasFlag(nameOf(command), 'readonly');

/** For a command that ioredis does not know, the argument that is most likely its key. MOVED corrects a wrong guess. */
export function guessKey(command: Command): Command['args'][number] | undefined {
  return isUnlisted(nameOf(command)) ? command.args[0] : undefined;
}

/** For how long a healthy node may leave this command unanswered, beyond the timeout. */
export function blockingMs(command: Command): number {
  if (command.inTransaction) return 0;
  const name = nameOf(command);
  if (name === 'wait' || name === 'waitaof') return Number(command.args.at(-1)) || Infinity;
  // SAVE, for example, takes as long as the data needs.
  if (exists(name) && hasFlag(name, 'admin')) return Infinity;
  const timeoutMs = command.extractBlockingTimeout();
  return timeoutMs === 0 ? Infinity : (timeoutMs ?? 0);
}
