// SPDX-License-Identifier: Apache-2.0
// The Node.js example of docs/applications/connecting.md.
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { exactlyOnce } from 'dunlin-ioredis';
import { Cluster } from 'ioredis';

const { SEEDS = '', PASSWORD, CA_FILE = '' } = process.env;

const redisOptions = { username: 'app', password: PASSWORD, tls: { ca: readFileSync(CA_FILE) } };
const cluster = exactlyOnce(new Cluster(SEEDS.split(','), { redisOptions }));
cluster.on('error', (error) => console.error(error));

for await (const key of createInterface({ input: process.stdin })) {
  await cluster.set(key, 'paid');
  console.log(key);
}
cluster.disconnect();
