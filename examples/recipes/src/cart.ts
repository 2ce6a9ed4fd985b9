// SPDX-License-Identifier: Apache-2.0
// A shopping cart.
//
// Keys: `cart:USER` is a hash from item to quantity. It expires 30 days after its last change. Prices
// are not stored: read them from the catalogue at checkout.
//
// Promise: changes from several tabs or devices do not overwrite each other, because each one writes
// only its own item.
//
// Lossless mode: not needed. A failover can undo the last change.
import type { Cluster } from 'ioredis';

const KEEP_SECONDS = 30 * 24 * 60 * 60;
const ITEMS_MAX = 500;

const SET_QUANTITY = `
if ARGV[2] == '0' then
  redis.call('HDEL', KEYS[1], ARGV[1])
elseif redis.call('HLEN', KEYS[1]) < tonumber(ARGV[3]) or redis.call('HEXISTS', KEYS[1], ARGV[1]) == 1 then
  redis.call('HSET', KEYS[1], ARGV[1], ARGV[2])
else
  return 0
end
redis.call('EXPIRE', KEYS[1], ARGV[4])
return 1`;

/** A quantity of 0 removes the item. Returns false if the cart is full. */
export async function setQuantity(redis: Cluster, user: string, item: string, quantity: number): Promise<boolean> {
  if (!Number.isSafeInteger(quantity) || quantity < 0) throw new RangeError('quantity must be 0 or more');
  return (await redis.eval(SET_QUANTITY, 1, `cart:${user}`, item, quantity, ITEMS_MAX, KEEP_SECONDS)) === 1;
}

export async function contents(redis: Cluster, user: string): Promise<Map<string, number>> {
  const fields = Object.entries(await redis.hgetall(`cart:${user}`));
  return new Map(fields.map(([item, quantity]) => [item, Number(quantity)]));
}
