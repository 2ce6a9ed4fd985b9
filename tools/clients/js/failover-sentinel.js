// SPDX-License-Identifier: Apache-2.0
// ioredis in Sentinel mode, with default settings. See runner/one_shard.py.
import console from 'node:console';
import process from 'node:process';
import { setTimeout } from 'node:timers/promises';
import Redis from 'ioredis';

const sentinels = process.env.SENTINELS.split(',').map((address) => {
  const [host, port] = address.split(':');
  return { host, port: Number(port) };
});
const redis = new Redis({ sentinels, name: 'mymaster' });
for (let number = 0; ; number++) {
  try {
    await redis.sadd('done', number);
    console.log(`accepted ${number}`);
  } catch (error) {
    console.log(`error ${error}`);
  }
  await setTimeout(5);
}
