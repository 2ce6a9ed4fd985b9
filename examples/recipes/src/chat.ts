// SPDX-License-Identifier: Apache-2.0
// Chat rooms with sharded pub/sub.
//
// Keys: `chat:{ROOM}` is a stream with about the last 10,000 messages. The sharded channel of the same
// name only tells members to read it, and its traffic stays in one shard.
//
// Promise: every member gets every message once, and all get them in the same order. Pub/sub alone
// drops what is sent while a member reconnects. So members also read the stream every two seconds.
//
// Lossless mode: needed for the promise. In asynchronous mode a failover can lose the last messages.
import type { Cluster } from 'ioredis';

const POLL_MS = 2000;
const PAGE = 100;

export async function send(redis: Cluster, room: string, text: string): Promise<void> {
  const key = `chat:{${room}}`;
  await redis.xadd(key, 'MAXLEN', '~', 10_000, '*', 'text', text);
  await redis.spublish(key, '');
}

/** Shows the room's history and all new messages, until `signal` aborts. Use one client for each room. */
export async function join(redis: Cluster, room: string, show: (text: string) => void, signal: AbortSignal): Promise<void> {
  const key = `chat:{${room}}`;
  let lastId = '0-0';
  let reading = false;
  let due = false;

  async function read(): Promise<void> {
    while (due && !signal.aborted) {
      due = false;
      const page = await redis.xrange(key, `(${lastId}`, '+', 'COUNT', PAGE);
      for (const [id, [, text = '']] of page) {
        lastId = id;
        show(text);
      }
      due ||= page.length === PAGE;
    }
  }

  function wake(): void {
    due = true;
    if (reading) return;
    reading = true;
    read()
      .catch((error: unknown) => {
        console.error(`cannot read ${room}: ${String(error)}`);
      })
      .finally(() => (reading = false));
  }

  redis.on('smessage', wake);
  await redis.ssubscribe(key);
  const timer = setInterval(wake, POLL_MS);
  signal.addEventListener('abort', () => {
    clearInterval(timer);
  });
  wake();
}
