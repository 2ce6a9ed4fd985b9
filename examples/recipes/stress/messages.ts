// SPDX-License-Identifier: Apache-2.0
import { randomUUID } from 'node:crypto';
import { Logger } from '@nestjs/common';
import type { ClientProxy } from '@nestjs/microservices';
import { lastValueFrom } from 'rxjs';
import * as rooms from '../src/chat.js';
import * as onList from '../src/list-queue.js';
import * as nest from '../src/nest-transport.js';
import * as onStream from '../src/stream-queue.js';
import { HOST } from './cluster.js';
import { Crash, orCrash } from './faults.js';
import type { Lab } from './lab.js';
import { noneOf, trial, type Finding } from './trial.js';
import { together, until } from './wait.js';

type Queues = typeof onList;

/** Every tenth job crashes its first worker, and every fiftieth crashes all of them. */
async function crashWorkers(lab: Lab, queues: Queues): Promise<Finding> {
  const { redis, size } = lab;
  const queue = { name: lab.id, retryMs: 200, attemptsMax: 5 };
  const tried = new Set<string>();
  const done = new Set<string>();
  const isPoison = (job: string) => Number(job) % 50 === 1;
  const handle = (job: string) => {
    const crashes = isPoison(job) || (Number(job) % 10 === 0 && !tried.has(job));
    tried.add(job);
    return crashes ? Promise.reject(new Crash()) : Promise.resolve(void done.add(job));
  };
  const work = () => orCrash(queues.work(redis, queue, handle));
  await lab.loadAndKill(queue.name, async (index) => {
    await queues.add(redis, queue, String(index));
    if (index % 2 === 0) await work();
  });
  await until('the queue is empty', async () => {
    await together(20, work);
    return (await queues.unfinished(redis, queue)) === 0;
  });
  const dead = new Set(await queues.deadLetters(redis, queue, size));
  const jobs = Array.from({ length: size }, (_, index) => String(index));
  return noneOf(jobs.filter((job) => !(isPoison(job) ? dead : done).has(job)).length, size, 'jobs lost');
}

export const listQueue = trial<Queues>(
  {
    name: 'list-queue',
    promise: 'each job is done or in dead letters',
    mistake: 'LPOP, then work',
    correct: onList,
    naive: {
      ...onList,
      work: async (redis, queue, handle) => {
        const job = await redis.lpop(`jobs:{${queue.name}}:ready`);
        if (job !== null) await handle(job);
        return job !== null;
      },
    },
  },
  crashWorkers,
);

export const streamQueue = trial<Queues>(
  {
    name: 'stream-queue',
    promise: 'each job is done or in dead letters',
    mistake: 'XACK, then work',
    correct: onStream,
    naive: {
      ...onStream,
      work: async (redis, queue, handle) => {
        const taken: string[] = [];
        await onStream.work(redis, queue, (job) => Promise.resolve(void taken.push(job)));
        for (const job of taken) await handle(job);
        return taken.length > 0;
      },
    },
  },
  crashWorkers,
);

export const chat = trial(
  {
    name: 'chat',
    promise: 'all get all messages, in one order',
    mistake: 'only SPUBLISH',
    correct: { send: rooms.send, join: rooms.join },
    naive: {
      send: async (redis, room, text) => {
        await redis.spublish(room, text);
      },
      join: async (redis, room, show) => {
        redis.on('smessage', (_, text: string) => {
          show(text);
        });
        redis.on('ready', () => void redis.ssubscribe(room).catch(console.error));
        await redis.ssubscribe(room);
      },
    },
  },
  async (lab, { send, join }) => {
    const { redis, id: room, size } = lab;
    const steady: string[] = [];
    const reconnecting: string[] = [];
    const phone = lab.connect();
    await join(lab.connect(), room, (text) => steady.push(text), lab.signal);
    await join(phone, room, (text) => reconnecting.push(text), lab.signal);

    await phone.exists(`{${room}}`);
    phone.disconnect();
    await until('the member is disconnected', () => phone.status === 'end');
    await send(redis, room, 'message while offline');
    await phone.connect();
    const awaitAll = () => {
      const marker = randomUUID();
      return until('all members get messages', async () => {
        await send(redis, room, marker);
        return steady.includes(marker) && reconnecting.includes(marker);
      });
    };
    await awaitAll();
    await lab.loadAndKill(room, (index) => send(redis, room, `message ${index}`));
    await awaitAll();

    const messages = (shown: string[]) => shown.filter((text) => text.startsWith('message'));
    const [first, second] = [messages(steady), messages(reconnecting)];
    const sent = size + 1;
    const missed = sent - Math.min(new Set(first).size, new Set(second).size);
    if (missed === 0 && (first.length !== sent || first.join() !== second.join())) {
      return { held: false, seen: 'twice or out of order' };
    }
    return noneOf(missed, sent, 'missed');
  },
);

export const nestTransport = trial<(client: ClientProxy, order: string) => Promise<unknown>>(
  {
    name: 'nest-transport',
    promise: 'a call that returns was handled',
    mistake: 'emit, and trust it',
    correct: async (client, order) => {
      const reply = await nest.confirm(client, order);
      if (reply !== `confirmed ${order}`) throw new Error(`order ${order} got the reply "${reply}"`);
    },
    naive: (client, order) => lastValueFrom(client.emit(nest.PATTERN, order), { defaultValue: null }),
  },
  async (lab, call) => {
    const { cluster, size } = lab;
    const confirmed = new Set<string>();
    Logger.overrideLogger(['error']);
    const client = nest.createClient(HOST, cluster.port);
    try {
      await client.connect();
      // These calls come while the service is down. The service then connects to another node.
      const early = together(10, (index) => call(client, `early-${index}`));
      await lastValueFrom(client.emit('nobody.listens', ''), { defaultValue: null });
      const service = await nest.startService(HOST, cluster.port + 1, confirmed);
      try {
        await early;
        await until('the service listens', async () => (await call(client, 'probe'), confirmed.delete('probe')));
        await lab.load((index) => call(client, `order-${index}`));
        await until('the service has all orders', async () => (await call(client, 'last'), confirmed.has('last')));
      } finally {
        await service.close();
      }
    } finally {
      await client.close();
    }
    const handled = [...confirmed].filter((order) => /^(early|order)-/.test(order));
    return noneOf(size + 10 - handled.length, size + 10, 'calls lost');
  },
);
