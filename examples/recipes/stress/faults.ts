// SPDX-License-Identifier: Apache-2.0
// Clients that fail in the ways that application processes and networks do.
import { Command, type Cluster } from 'ioredis';

/** The application's process ends here. */
export class Crash extends Error {}

/** Returns null if the call crashed. */
export async function orCrash<T>(call: Promise<T>): Promise<T | null> {
  try {
    return await call;
  } catch (error) {
    if (error instanceof Crash) return null;
    throw error;
  }
}

/** The client of a process that crashes after this many commands. */
export function crashingAfter(redis: Cluster, commands: number): Cluster {
  let sent = 0;
  return intercepted(redis, (command) => (sent++ < commands ? redis.sendCommand(command) : Promise.reject(new Crash())));
}

/** A client whose connections break just after each command, before its reply, as in a failover. */
export function losingReplies(redis: Cluster): Cluster {
  return intercepted(redis, (command) => {
    process.nextTick(() => redis.nodes('master').forEach((node) => node.status === 'ready' && node.stream.destroy()));
    return redis.sendCommand(command);
  });
}

/** A client that submits each command twice, as when its own caller retries. */
export function repeating(redis: Cluster): Cluster {
  return intercepted(redis, async (command) => {
    await redis.sendCommand(new Command(command.name, command.args));
    return redis.sendCommand(command);
  });
}

function intercepted(redis: Cluster, sendCommand: (command: Command) => unknown): Cluster {
  return Object.assign(Object.create(redis) as Cluster, { sendCommand });
}
