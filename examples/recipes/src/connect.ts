// SPDX-License-Identifier: Apache-2.0
// The connection that all recipes use.
//
// When a primary fails, a client sends its unanswered commands again to the new primary. With
// `exactlyOnce`, they still run only once, and the recipes rely on that. request-id.ts shows what a
// client without such a package has to do.
import { exactlyOnce } from 'dunlin-ioredis';
import { Cluster } from 'ioredis';

export function connect(host: string, port: number): Cluster {
  const redis = exactlyOnce(new Cluster([{ host, port }], { shardedSubscribers: true }));
  redis.on('error', (error: Error) => {
    console.error(`cluster connection: ${error.message}`);
  });
  return redis;
}
