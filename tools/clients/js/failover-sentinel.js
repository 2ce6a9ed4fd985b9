// SPDX-License-Identifier: Apache-2.0
// ioredis or node-redis in Sentinel mode. See runner/sentinels.py.
import console from 'node:console';
import process from 'node:process';
import { setTimeout } from 'node:timers/promises';
import Redis from 'ioredis';
import { createSentinel } from 'redis';

const { SENTINELS, READS, KEY, PAUSE_MS } = process.env;
const name = 'mymaster';
const sentinels = SENTINELS.split(',').map((address) => {
  const [host, port] = address.split(':');
  return { host, port: Number(port) };
});

const libraries = {
  ioredis() {
    const primary = new Redis({ sentinels, name });
    const reader = READS === 'replica' ? new Redis({ sentinels, name, role: 'slave' }) : primary;
    return async (number) => {
      await reader.get(KEY);
      await primary.sadd('done', number);
    };
  },
  async 'node-redis'() {
    const options = READS === 'replica' ? { replicaPoolSize: 1 } : {};
    const redis = createSentinel({ name, sentinelRootNodes: sentinels, ...options });
    redis.on('error', (error) => console.log(`event ${error}`));
    await redis.connect();
    return async (number) => {
      await redis.get(KEY);
      await redis.sAdd('done', String(number));
    };
  },
};

const round = await libraries[process.argv[2]]();
for (let number = 0; ; number++) {
  try {
    await round(number);
    console.log(`accepted ${number}`);
  } catch (error) {
    console.log(`error ${error}`);
  }
  await setTimeout(Number(PAUSE_MS));
}
