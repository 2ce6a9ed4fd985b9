// SPDX-License-Identifier: Apache-2.0
import { setTimeout as delay } from 'node:timers/promises';
import * as bloom from '../src/bloom-filter.js';
import { cached } from '../src/cache-aside.js';
import { setFlags, watchFlags } from '../src/feature-flags.js';
import { crashingAfter, orCrash } from './faults.js';
import { noneOf, trial } from './trial.js';
import { countOf, together, until } from './wait.js';

const QUERY_MS = 50;

export const cacheAside = trial(
  {
    name: 'cache-aside',
    promise: 'one load for many readers',
    mistake: 'GET, load, SET',
    correct: cached,
    naive: async (redis, id, source) => {
      const stored = await redis.get(id);
      if (stored !== null) return stored;
      const value = await source.load();
      await redis.set(id, value, 'PX', source.freshMs);
      return value;
    },
  },
  async ({ redis, id }, get) => {
    let loads = 0;
    const source = (value: string, freshMs: number) => ({
      freshMs,
      staleMs: 600_000,
      load: () => (loads++, delay(QUERY_MS, value)),
    });
    const cold = await together(100, () => get(redis, `${id}:cold`, source('cold', 600_000)));

    await get(redis, id, source('old', 1));
    const staleAt = Date.now() + 2;
    await until('the value is stale', () => Date.now() > staleAt);
    const read = () => get(redis, id, source('new', 600_000));
    const stale = await together(100, read);
    await until('the value is refreshed', async () => (await read()) === 'new');

    const answered = cold.every((value) => value === 'cold') && stale.includes('old');
    return { held: answered && loads === 3, seen: `${loads} loads for 3 values` };
  },
);

export const bloomFilter = trial(
  {
    name: 'bloom-filter',
    promise: 'no row is hidden',
    mistake: 'write the row, then BF.ADD',
    correct: bloom.insert,
    naive: async (redis, table, id, write) => {
      await write();
      await redis.call('BF.ADD', `bloom:{${table}}`, id);
    },
  },
  async (lab, insert) => {
    const { redis, id: table, size } = lab;
    const rows = new Set(['first']);
    await bloom.build(redis, table, 2 * size, () => [[...rows]]);
    await lab.loadAndKill(table, (index) => {
      const client = index % 10 === 0 ? crashingAfter(redis, 0) : redis;
      return orCrash(insert(client, table, `row-${index}`, () => Promise.resolve(void rows.add(`row-${index}`))));
    });
    const ids = [...rows];
    const countHidden = () => countOf(ids.length, async (at) => !(await bloom.mayExist(redis, table, ids[at] ?? '')));
    const hidden = await countHidden();
    const passed = await countOf(size, (index) => bloom.mayExist(redis, table, `unknown-${index}`));
    if (passed > size / 20) return { held: false, seen: `${passed} of ${size} unknown ids passed` };

    await redis.del(`bloom:{${table}}`);
    return noneOf(Math.max(hidden, await countHidden()), ids.length, 'hidden');
  },
);

export const featureFlags = trial(
  {
    name: 'feature-flags',
    promise: 'every instance gets every change',
    mistake: 'only PUBLISH the changes',
    correct: { setFlags, watchFlags },
    naive: {
      setFlags: async (redis, app, percents) => {
        await redis.publish(app, JSON.stringify(percents));
      },
      watchFlags: async (redis, app) => {
        const percents: Record<string, number> = {};
        redis.on('message', (_, change: string) => void Object.assign(percents, JSON.parse(change)));
        await redis.subscribe(app);
        return (flag) => percents[flag] === 100;
      },
    },
  },
  async (lab, flags) => {
    const { redis, id: app } = lab;
    const instance = lab.connect();
    const isOn = await flags.watchFlags(instance, app, lab.signal);
    instance.disconnect();
    await until('the instance is disconnected', () => instance.status === 'end');
    await flags.setFlags(redis, app, { missed: 100 });
    await instance.connect();
    await until('the instance gets changes again', async () => {
      await flags.setFlags(redis, app, { later: 100 });
      return isOn('later', 'ann');
    });
    return noneOf(isOn('missed', 'ann') ? 0 : 1, 2, 'changes missed');
  },
);
