// SPDX-License-Identifier: Apache-2.0
// Flash-sale stock that is never oversold.
//
// Keys: `sale:{ITEM}:stock` has the number of items on sale. `sale:{ITEM}:orders` is the set of orders
// that hold one. What is left is the difference, so no counter can drift from the orders.
//
// Promise: no more orders hold an item than there is stock. An order that is sent again holds one
// item, and a cancellation that is sent again returns one. One item's sale runs on one core. If that
// is too slow, split the stock over several values of ITEM.
//
// Lossless mode: needed. In asynchronous mode a failover can forget orders, and sell their items again.
import type { Cluster } from 'ioredis';

const RESERVE = `
if redis.call('SISMEMBER', KEYS[2], ARGV[1]) == 1 then return 1 end
if redis.call('SCARD', KEYS[2]) >= tonumber(redis.call('GET', KEYS[1]) or 0) then return 0 end
return redis.call('SADD', KEYS[2], ARGV[1])`;

export async function open(redis: Cluster, item: string, stock: number): Promise<void> {
  await redis.set(`sale:{${item}}:stock`, stock);
}

/** Returns false if the item is sold out. */
export async function reserve(redis: Cluster, item: string, order: string): Promise<boolean> {
  return (await redis.eval(RESERVE, 2, `sale:{${item}}:stock`, `sale:{${item}}:orders`, order)) === 1;
}

export async function cancel(redis: Cluster, item: string, order: string): Promise<void> {
  await redis.srem(`sale:{${item}}:orders`, order);
}
