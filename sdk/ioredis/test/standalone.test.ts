// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { after, before, beforeEach, test } from 'node:test';
import { Command, Redis } from 'ioredis';
import { kindOf } from '../src/commands.ts';
import { exactlyOnce, withId } from '../src/index.ts';
import { commonCases, opener, type Connect } from './cases.ts';
import { Node, until } from './nodes.ts';
import { HOST } from './proxy.ts';

const node = new Node();
const connect: Connect = (options) => new Redis(node.proxy.port, HOST, { ...options, retryStrategy: () => 10 });
const open = opener(connect);

before(async () => {
  await node.start(false);
  await until(() => node.direct.flushall().then(Boolean, () => false));
});
after(() => node.stop());
beforeEach(async () => {
  node.proxy.reset();
  await node.direct.flushall();
});

commonCases(connect, node, [node]);

test('givenNodesCommands_whenClassified_thenEveryWriteGetsId', async () => {
  type Info = [name: string, arity: number, flags: string[], ...rest: unknown[]];
  const commands = (await node.direct.call('COMMAND')) as Info[];
  const writes = commands.flatMap((info) => [info, ...(info[9] as Info[])]).filter(([, , flags]) => flags.includes('write') && !flags.includes('admin'));
  const missed = writes.map(([name]) => name.split('|')).filter(([name = '', ...args]) => kindOf(new Command(name, args)) !== 'write');
  assert.ok(writes.length > 100);
  assert.deepEqual(missed, [['migrate']]);
});

test('givenSelect_whenEarlierWriteIsResent_thenItKeepsItsDatabase', async (t) => {
  const redis = open(t);
  node.proxy.plan('lose request', 'incr');
  await Promise.all([redis.incr('n'), redis.select(1), redis.incrby('n', 5)]);
  assert.deepEqual([await node.direct.get('n'), await redis.get('n')], ['1', '5']);
});

test('givenScriptWithoutKeys_whenReplyIsLost_thenItRunsOnce', async (t) => {
  node.proxy.plan('lose reply', 'eval');
  assert.equal(await open(t).eval("return redis.call('INCR', 'n')", 0), 1);
});

test('givenWrongPassword_whenWriting_thenErrorIsThatOfLogin', async (t) => {
  await assert.rejects(open(t, { username: 'nobody', password: 'wrong' }).incr('n'), /WRONGPASS/);
});

test('givenSubscriber_whenPublishing_thenMessageArrives', async (t) => {
  const subscriber = open(t, { protocol: 2 });
  await subscriber.subscribe('news');
  const [message] = await Promise.all([once(subscriber, 'message'), open(t).publish('news', 'hello')]);
  assert.deepEqual(message, ['news', 'hello']);
  await assert.rejects(subscriber.incr('n'), /subscriber mode/);
});

test('givenBadArguments_whenWrapping_thenErrorNamesThem', (t) => {
  const redis = new Redis(node.proxy.port, HOST, { lazyConnect: true });
  t.after(() => redis.disconnect());
  assert.throws(() => withId(redis, 'id'), /exactlyOnce/);
  assert.throws(() => exactlyOnce(redis, { retryMs: Number.NaN }), /retryMs must be from 1 to 600000/);
  for (const id of ['', 'x'.repeat(257)]) assert.throws(() => withId(exactlyOnce(redis), id), /1 to 256 bytes/);
});
