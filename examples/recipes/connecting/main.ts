// SPDX-License-Identifier: Apache-2.0
// The Node.js example of docs/applications/connecting.md.
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import { Cluster } from 'ioredis';

const { SEEDS = '', PASSWORD, CA_FILE = '' } = process.env;
const TEMPORARY = /^(CLUSTERDOWN|TRYAGAIN|LOADING|NOREPLICAS|MOVED|ASK) /;

const cluster = new Cluster(SEEDS.split(','), {
  slotsRefreshInterval: 2000,
  slotsRefreshTimeout: 2000,
  // Otherwise commands collect in memory while the cluster is unreachable.
  enableOfflineQueue: false,
  redisOptions: {
    username: 'app',
    password: PASSWORD,
    tls: { ca: readFileSync(CA_FILE) },
    connectTimeout: 2000,
    commandTimeout: 2000,
    // A command's timeout leaves a silent connection open. This closes it.
    socketTimeout: 2000,
  },
});
cluster.on('error', (error) => console.error(error));

async function retry<T>(command: () => Promise<T>): Promise<T> {
  const deadline = performance.now() + 30_000;
  for (;;) {
    try {
      return await command();
    } catch (error) {
      const { name, message } = error as Error;
      const permanent = name === 'ReplyError' && !TEMPORARY.test(message);
      if (permanent || performance.now() > deadline) throw error;
      await setTimeout(200);
    }
  }
}

for await (const key of createInterface({ input: process.stdin })) {
  await retry(() => cluster.set(key, 'paid'));
  console.log(key);
}
cluster.disconnect();
