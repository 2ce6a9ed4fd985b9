// SPDX-License-Identifier: Apache-2.0
import * as activity from '../src/active-users.js';
import { contents, setQuantity } from '../src/cart.js';
import * as sale from '../src/flash-sale.js';
import { once, type Operation } from '../src/idempotency.js';
import * as board from '../src/leaderboard.js';
import { credit } from '../src/request-id.js';
import { Crash, orCrash, repeating } from './faults.js';
import { noneOf, trial } from './trial.js';
import { countOf, together, until } from './wait.js';

export const idempotency = trial(
  {
    name: 'idempotency',
    promise: 'a payment is debited once',
    mistake: 'GET, then SET',
    correct: once,
    naive: async (redis, id, operation) => {
      const result = (await redis.get(id)) ?? (await operation.perform());
      await redis.set(id, result);
      return { state: 'done', result };
    },
  },
  async (lab, handle) => {
    let notOnce = 0;
    let wrongReplies = 0;
    await lab.loadAndKill(lab.id, async (index) => {
      const id = `${lab.id}:${index}`;
      const debits: string[] = [];
      // Every tenth payment crashes once: half of them before the debit, and half after it.
      let crashes = index % 10 === 0;
      const operation: Operation = {
        body: 'pay 5',
        claimMs: 200,
        find: () => Promise.resolve(debits[0] ?? null),
        perform: () => {
          const receipt = `receipt-${debits.length}`;
          if (!crashes || index % 20 === 0) debits.push(receipt);
          const reply = crashes ? Promise.reject(new Crash()) : Promise.resolve(receipt);
          crashes = false;
          return reply;
        },
      };
      const receipts = await together(4, () =>
        until('the payment has a result', async () => {
          const outcome = await orCrash(handle(lab.redis, id, operation));
          return outcome?.state === 'done' && outcome.result;
        }),
      );
      const reused = await handle(lab.redis, id, { ...operation, body: 'pay 500' });
      if (debits.length !== 1) notOnce++;
      if (receipts.some((each) => each !== debits[0]) || reused.state !== 'mismatch') wrongReplies++;
    });
    if (notOnce === 0 && wrongReplies > 0) return noneOf(wrongReplies, lab.size, 'wrong replies');
    return noneOf(notOnce, lab.size, 'debits wrong');
  },
);

export const requestId = trial(
  {
    name: 'request-id',
    promise: 'a repeated credit counts once',
    mistake: 'only INCRBY',
    correct: credit,
    naive: (redis, account, _, cents) => redis.incrby(`{${account}}:balance`, cents),
  },
  async (lab, add) => {
    const { redis, id: account, size } = lab;
    const balances = new Set<number>();
    await lab.loadAndKill(account, async (index) => {
      for (const balance of await together(2, () => add(redis, account, `credit-${index}`, 1))) balances.add(balance);
    });
    const balance = Number(await redis.get(`{${account}}:balance`));
    return { held: balance === size && balances.size === size, seen: `balance ${balance} for ${size} credits` };
  },
);

export const flashSale = trial(
  {
    name: 'flash-sale',
    promise: 'exactly the stock is sold',
    mistake: 'GET, then DECR',
    correct: { reserve: sale.reserve, cancel: sale.cancel },
    naive: {
      reserve: async (redis, item) => {
        if (Number(await redis.get(`sale:{${item}}:stock`)) <= 0) return false;
        await redis.decr(`sale:{${item}}:stock`);
        return true;
      },
      cancel: async (redis, item) => {
        await redis.incr(`sale:{${item}}:stock`);
      },
    },
  },
  async (lab, { reserve, cancel }) => {
    const { redis, id: item, size } = lab;
    const stock = size;
    await sale.open(redis, item, stock);
    let sold = 0;
    // The load sells most of the stock, and a rush asks for far more than the rest.
    await lab.loadAndKill(item, async (index) => {
      if (!(await reserve(redis, item, `order-${index}`))) return;
      if (index % 10 === 0) await cancel(redis, item, `order-${index}`);
      else sold++;
    });
    sold += await countOf(size, (index) => reserve(repeating(redis), item, `rush-${index}`));
    return { held: sold === stock, seen: `${sold} sold, stock ${stock}` };
  },
);

export const cart = trial(
  {
    name: 'cart',
    promise: 'parallel changes all stay',
    mistake: 'one JSON value: GET, then SET',
    correct: { setQuantity, contents },
    naive: {
      setQuantity: async (redis, user, item, quantity) => {
        const items = JSON.parse((await redis.get(user)) ?? '{}') as Record<string, number>;
        await redis.set(user, JSON.stringify({ ...items, [item]: quantity }));
        return true;
      },
      contents: async (redis, user) =>
        new Map(Object.entries(JSON.parse((await redis.get(user)) ?? '{}') as Record<string, number>)),
    },
  },
  async ({ redis, id: user }, version) => {
    const items = 100;
    const quantity = (index: number) => index % 4;
    await together(items, (index) => version.setQuantity(repeating(redis), user, `item-${index}`, 9));
    await together(items, (index) => version.setQuantity(repeating(redis), user, `item-${index}`, quantity(index)));
    const stored = await version.contents(redis, user);
    const lost = Array.from({ length: items }).filter((_, index) => (stored.get(`item-${index}`) ?? 0) !== quantity(index));
    return noneOf(lost.length, items, 'changes lost');
  },
);

export const leaderboard = trial(
  {
    name: 'leaderboard',
    promise: 'the best score stays',
    mistake: 'ZSCORE, compare, then ZADD',
    correct: board.submit,
    naive: async (redis, name, player, score) => {
      if (Number(await redis.zscore(`board:${name}`, player)) < score) await redis.zadd(`board:${name}`, score, player);
    },
  },
  async (lab, submit) => {
    const { redis, id: name, size } = lab;
    const best = (index: number) => 10 * (size - index);
    await lab.load((index) => together(5, (less) => submit(repeating(redis), name, `player-${index}`, best(index) - less)));
    const rows = await board.top(redis, name, size);
    const wrong = await countOf(size, async (index) => {
      const player = `player-${index}`;
      return rows[index]?.join() !== `${player},${best(index)}` || (await board.rank(redis, name, player)) !== index + 1;
    });
    return noneOf(wrong, size, 'scores wrong');
  },
);

export const activeUsers = trial(
  {
    name: 'active-users',
    promise: 'a user counts once',
    mistake: 'add up the days',
    correct: activity.count,
    naive: async (redis, app, days) => {
      const counts = await Promise.all(days.map((day) => activity.count(redis, app, [day])));
      return counts.reduce((sum, each) => sum + each);
    },
  },
  async (lab, count) => {
    const { redis, id: app, size } = lab;
    const days = ['2026-01-01', '2026-01-02', '2026-01-03'];
    await lab.load((user) =>
      Promise.all(days.slice(user % 3).map((day) => activity.visit(repeating(redis), app, day, user))),
    );
    const exact = await count(redis, app, days);
    const estimate = await activity.estimate(redis, app, days);
    return { held: exact === size && Math.abs(estimate - size) <= size * 0.03, seen: `${exact} for ${size} users` };
  },
);
