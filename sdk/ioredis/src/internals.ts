// SPDX-License-Identifier: Apache-2.0
// The members of ioredis that this package uses, including those that its types hide.
import type { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import type { Command } from 'ioredis';

/** Libraries such as BullMQ recognize a closed client by this message of ioredis. */
export const CLOSED = 'Connection is closed.';

/** What a pipeline passes with each command. After its last command, it writes to the destination. */
export interface PipelineStream {
  destination: { redis: { stream: { write(): void } } };
  write(data: string): void;
}

/** Makes a cluster send several commands on one connection, and leave their errors to the caller. */
export interface Destination {
  slot: number | null;
  to?: 'master';
  redis?: Connection;
}

export type Send = (command: Command, stream?: PipelineStream, destination?: Destination) => unknown;

interface Common extends EventEmitter {
  status: string;
  sendCommand: Send;
  pipeline: (...args: unknown[]) => object;
  multi: (...args: unknown[]) => object;
  duplicate: (...args: unknown[]) => AnyClient;
  disconnect: (reconnect?: boolean) => void;
}

/** A `Redis`: a standalone client, or a cluster's connection to one node. */
export interface Connection extends Common {
  isCluster: false;
  options: { db?: number; monitor?: boolean };
  mode: 'normal' | 'subscriber' | 'monitor';
  stream?: Socket;
  condition?: { select: number };
  commandQueue: { peekFront(): { command: Command } | undefined };
}

export interface ClusterClient extends Common {
  isCluster: true;
  options: { slotsRefreshInterval?: number };
  /** For each slot, `host:port` of its primary and then of its replicas. */
  slots: string[][];
  connectionPool: { findOrCreate(address: Address): Connection };
  natMapper(address: string): Address;
  nodes(): Connection[];
  refreshSlotsCache(): void;
  quit: (callback?: unknown) => Promise<unknown>;
}

interface Address {
  host: string;
  port: number;
}

export type AnyClient = Connection | ClusterClient;
