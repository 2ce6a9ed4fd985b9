// SPDX-License-Identifier: Apache-2.0
// Hands commands to ioredis, for the right node and database.
import { Command } from 'ioredis';
import type { Attempt } from './attempt.ts';
import type { AnyClient, Connection, Destination, Send } from './internals.ts';
import type { Request } from './request.ts';

export class Router {
  readonly #client: AnyClient;
  readonly #send: Send;
  readonly #forwarded = new WeakSet<Command>();

  /** `send` is ioredis's own `sendCommand`. */
  constructor(client: AnyClient, send: Send) {
    this.#client = client;
    this.#send = send;
  }

  /** The database that the application has selected. */
  get database(): number {
    const client = this.#client;
    return client.isCluster ? 0 : (client.condition?.select ?? client.options.db ?? 0);
  }

  /** Leaves a command to ioredis, with its own redirections and resends. */
  forward(command: Command, slot: number | null = null, database = this.database): void {
    this.#forwarded.add(command);
    if (slot !== null) command.getSlot = () => slot;
    this.#inDatabase(database, () => this.#call(command));
  }

  hasForwarded(command: Command): boolean {
    return this.#forwarded.has(command);
  }

  send(attempt: Attempt, request: Request, database: number, redis?: Connection): void {
    const destination: Destination = { slot: request.slot, to: request.needsPrimary ? 'master' : undefined, redis };
    this.#inDatabase(database, () => {
      for (const command of attempt.commands) if (!attempt.hasEnded) this.#call(command, destination);
    });
  }

  /** Returns the connection that a redirection names. MOVED also updates the slot's owner. */
  follow(slot: number, address: string, asking: boolean): Connection | undefined {
    const client = this.#client;
    if (!client.isCluster || client.status !== 'ready') return undefined;
    const node = client.natMapper(address);
    const connection = client.connectionPool.findOrCreate(node);
    if (!asking) {
      client.slots[slot] = [`${node.host}:${node.port}`];
      this.refresh();
    }
    return connection;
  }

  refresh(): void {
    if (this.#client.isCluster && this.#client.status === 'ready') this.#client.refreshSlotsCache();
  }

  #inDatabase(database: number, send: () => void): void {
    const selected = this.database;
    if (database !== selected) this.forward(new Command('select', [database], {}, () => undefined));
    send();
    if (database !== selected) this.forward(new Command('select', [selected], {}, () => undefined));
  }

  #call(command: Command, destination?: Destination): void {
    const result = this.#send.call(this.#client, command, undefined, destination);
    // With tracing, this is a second promise, whose errors the command's own reports too.
    if (result !== command.promise && result instanceof Promise) result.catch(() => undefined);
  }
}
