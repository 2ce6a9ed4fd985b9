// SPDX-License-Identifier: Apache-2.0
// The connection that all recipes use.
//
// When a primary fails, ioredis sends its unanswered commands again to the new primary. A command
// can therefore run twice. Each recipe is written so that this does no harm.
import { Cluster } from 'ioredis';

export function connect(host: string, port: number): Cluster {
  const redis = new Cluster([{ host, port }], {
    // Retries are 100 ms apart. The default of 16 gives up before a failover has ended.
    maxRedirections: 300,
    shardedSubscribers: true,
  });
  redis.on('error', (error: Error) => {
    console.error(`cluster connection: ${error.message}`);
  });
  return redis;
}
