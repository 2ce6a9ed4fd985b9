// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { after, before, beforeEach, test } from 'node:test';
import { Cluster } from 'ioredis';
import { commonCases, opener, type Connect } from './cases.ts';
import { Node, until } from './nodes.ts';
import { HOST } from './proxy.ts';

// `high` serves {a}, and `low` serves {b}, {c} and {f}.
const [low, high] = [new Node(), new Node()];
const nodes = [low, high];
const connect: Connect = ({ enableAutoPipelining, ...redisOptions }) =>
  new Cluster([{ host: HOST, port: low.proxy.port }], {
    natMap: Object.fromEntries(nodes.map((node) => [`${HOST}:${node.port}`, { host: HOST, port: node.proxy.port }])),
    enableAutoPipelining,
    redisOptions,
  });
const open = opener(connect);

before(async () => {
  await Promise.all(nodes.map((node) => node.start(true)));
  // A node that has just started refuses CLUSTER with LOADING.
  await until(() => low.direct.cluster('ADDSLOTSRANGE', 0, 8191).then(Boolean, () => false));
  await until(() => high.direct.cluster('ADDSLOTSRANGE', 8192, 16383).then(Boolean, () => false));
  await low.direct.call('CLUSTER', 'MEET', HOST, high.port, high.busPort);
  for (const node of nodes) await until(async () => (await node.direct.cluster('INFO')).includes('cluster_state:ok'));
});
after(() => Promise.all(nodes.map((node) => node.stop())));
beforeEach(async () => {
  for (const node of nodes) {
    node.proxy.reset();
    await node.direct.flushall();
  }
});

commonCases(connect, high, nodes);

/** Starts to migrate the key's slot from `low` to `high`, and returns the slot. */
async function beginMigration(key: string): Promise<number> {
  const slot = await low.direct.cluster('KEYSLOT', key);
  await high.direct.call('CLUSTER', 'SETSLOT', slot, 'IMPORTING', await low.direct.cluster('MYID'));
  await low.direct.call('CLUSTER', 'SETSLOT', slot, 'MIGRATING', await high.direct.cluster('MYID'));
  return slot;
}

test('givenMigratingSlot_whenWriting_thenAskIsFollowed', async (t) => {
  const redis = open(t);
  await beginMigration('{c}');
  high.proxy.plan('lose reply', 'incr');
  assert.equal(await redis.incr('{c}n'), 1);
  high.proxy.plan('lose reply', 'exec');
  assert.deepEqual(await redis.multi().incr('{c}n').exec(), [[null, 2]]);
  assert.match(high.proxy.seen, /asking ONCE SEQ \S+ incr .*asking multi/);
});

test('givenMovedSlot_whenWriting_thenMovedIsFollowedAndReadSeesWrites', async (t) => {
  const redis = open(t);
  await redis.incr('{a}n');
  const slot = await beginMigration('{f}');
  for (const node of [high, low]) await node.direct.call('CLUSTER', 'SETSLOT', slot, 'NODE', await high.direct.cluster('MYID'));
  // The slot has come without its receipts, so the node first refuses the ids, but not the read.
  const replies = await Promise.all([redis.incr('{f}n'), redis.multi().incr('{f}n').exec(), redis.get('{f}n')]);
  assert.equal(replies[2], '2');
});

test('givenPipelineForTwoShards_whenOneLosesReply_thenAllWritesRunOnce', async (t) => {
  low.proxy.plan('lose reply', 'incr');
  assert.deepEqual(await open(t).pipeline().incr('{a}n').incr('{b}n').incr('{a}n').exec(), [[null, 1], [null, 1], [null, 2]]);
});

test('givenCommandWithoutKeysInPipeline_whenSent_thenItGoesToPipelinesNode', async (t) => {
  const replies = await open(t).pipeline().set('{b}n', 1).dbsize().cluster('MYID').exec();
  assert.deepEqual(replies?.map(([, reply]) => reply), ['OK', 1, await low.direct.cluster('MYID')]);
});

test('givenWriteWithoutKeys_whenReplyIsLost_thenItIsNotResent', async (t) => {
  const redis = open(t);
  assert.equal(await redis.eval('return 1', 0), 1);
  for (const node of nodes) node.proxy.plan('lose reply', 'eval');
  await assert.rejects(redis.eval('return 2', 0), { name: 'UnknownOutcomeError', id: undefined });
});
