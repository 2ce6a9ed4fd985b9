// SPDX-License-Identifier: Apache-2.0
// Connects the package to a client, by replacing some of that object's methods.
import { Command } from 'ioredis';
import { Assembler } from './assembler.ts';
import { StandIn } from './attempt.ts';
import { nameOf } from './commands.ts';
import type { AnyClient, PipelineStream } from './internals.ts';
import { Router } from './router.ts';
import { Sender } from './sender.ts';
import { Watchdog } from './watchdog.ts';

const CHECK_INTERVAL_MS = 250;
const REFRESH_INTERVAL_MS = 2000;
const WRAPPED = Symbol.for('dunlin-ioredis');

export interface Settings {
  /** A connection that stays silent for this long, although a reply is due, is replaced. A blocking command gets its own timeout on top. */
  readonly timeoutMs: number;
  /** For how long a command is retried. */
  readonly retryMs: number;
}

export const isWrapped = (client: object): boolean => WRAPPED in client;

export function wrap(client: AnyClient, settings: Settings): void {
  if (isWrapped(client) || (!client.isCluster && client.options.monitor)) return;
  Object.defineProperty(client, WRAPPED, { value: true });
  const sender = new Sender(client, new Router(client, client.sendCommand), settings.retryMs);
  interceptCommands(client, sender);
  interceptClosing(client, sender);
  supervise(client, sender, settings.timeoutMs);
  const { duplicate } = client;
  client.duplicate = (...args) => {
    const copy = duplicate.apply(client, args);
    wrap(copy, settings);
    return copy;
  };
}

function interceptCommands(client: AnyClient, sender: Sender): void {
  const { router } = sender;
  const assembler = new Assembler(client.isCluster);
  const { sendCommand } = client;
  const batches = new WeakMap<PipelineStream, Command[]>();

  const submit = (batch: Command[]): void => {
    const requests = [...assembler.add(batch)];
    if (requests.filter((request) => request.ownId !== undefined).length > 1) {
      // The second command would count as a repeat of the first.
      const error = new TypeError('withId names one write, but this pipeline has several commands. Use multi() instead.');
      for (const command of batch) command.reject(error);
      return;
    }
    for (const request of requests) {
      // Each request remembers its database, so SELECT need not wait for those before it.
      if (nameOf(request.last) === 'select') router.forward(request.last);
      else sender.submit(request);
    }
  };

  const collect = (command: Command, stream: PipelineStream): void => {
    const batch = batches.getOrInsertComputed(stream, () => []);
    batch.push(command);
    stream.destination = { redis: { stream: { write: () => submit(batch) } } };
    stream.write('');
  };

  client.sendCommand = (command, stream, destination) => {
    if (command instanceof StandIn || router.hasForwarded(command) || belongsToIoredis(client, command, stream)) {
      return sendCommand.call(client, command, stream, destination);
    }
    if (stream === undefined) submit([command]);
    else collect(command, stream);
    return command.promise;
  };

  // Each request is routed and retried by itself, so a pipeline must not do that for all of them.
  for (const method of ['pipeline', 'multi'] as const) {
    const create = client[method];
    client[method] = function (this: AnyClient, ...args) {
      const pipeline = create.apply(this, args);
      return pipeline instanceof Promise ? pipeline : Object.assign(pipeline, { isCluster: false });
    };
  }
}

/** Whether the command sets up a connection, or is for a RESP2 subscriber, which takes no writes. */
function belongsToIoredis(client: AnyClient, command: Command, stream: PipelineStream | undefined): boolean {
  if (!client.isCluster && client.mode !== 'normal') return true;
  if (client.status !== 'connect' || stream !== undefined) return false;
  const name = nameOf(command);
  return client.isCluster ? name === 'cluster' : Command.checkFlag('HANDSHAKE_COMMANDS', name) || isPreparation(command);
}

const isPreparation = (command: Command): boolean => nameOf(command) === 'himport' && String(command.args[0]).toLowerCase() === 'prepare';

function interceptClosing(client: AnyClient, sender: Sender): void {
  const { disconnect } = client;
  client.disconnect = (reconnect) => {
    disconnect.call(client, reconnect);
    if (!reconnect) sender.close();
  };
  client.on('end', () => {
    if (client.status === 'end') sender.close();
  });
  if (client.isCluster) {
    const { quit } = client;
    client.quit = (callback) => {
      const sent = client.status === 'ready' ? sender.sent() : undefined;
      return sent?.then(() => quit.call(client, callback)) ?? quit.call(client, callback);
    };
  } else {
    client.on('close', () => sender.connectionLost());
  }
}

/** Runs the timers while the client is open. They do not keep the process alive. */
function supervise(client: AnyClient, sender: Sender, timeoutMs: number): void {
  const watchdog = new Watchdog(timeoutMs);
  let timers: NodeJS.Timeout[] = [];
  const check = (): void => {
    for (const connection of client.isCluster ? client.nodes() : [client]) watchdog.check(connection, CHECK_INTERVAL_MS);
    sender.expire(performance.now());
  };
  const update = (): void => {
    if (client.status === 'wait' || client.status === 'end') {
      timers.splice(0).forEach(clearInterval);
    } else if (timers.length === 0) {
      timers = [setInterval(check, CHECK_INTERVAL_MS).unref()];
      // A lost primary cannot redirect a blocked pop or a subscriber.
      const needsRefresh = client.isCluster && client.options.slotsRefreshInterval === undefined;
      if (needsRefresh) timers.push(setInterval(() => sender.router.refresh(), REFRESH_INTERVAL_MS).unref());
    }
  };
  client.on('connecting', update).on('end', update);
  update();
}
