// SPDX-License-Identifier: Apache-2.0
// What holds for a standalone client and for a cluster client alike. All keys have the hash tag {a}.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test, type TestContext } from 'node:test';
import { Queue, QueueEvents, Worker } from 'bullmq';
import type { Cluster, Redis, RedisOptions, Result } from 'ioredis';
import { exactlyOnce, UnknownOutcomeError, withId, type Settings } from '../src/index.ts';
import { until, type Node } from './nodes.ts';

declare module 'ioredis' {
  interface RedisCommander<Context> {
    add(key: string, amount: number): Result<number, Context>;
  }
}

export type Options = Pick<RedisOptions, 'keyPrefix' | 'enableAutoPipelining' | 'protocol' | 'username' | 'password' | 'commandTimeout' | 'maxRetriesPerRequest'>;
/** Makes a plain client that reaches the nodes through their proxies. */
export type Connect = (options: Options) => Redis | Cluster;

const HOUR_MS = 3_600_000;
/** A slow machine must not add resends to those that a test plans. */
const PATIENT = { timeoutMs: 60_000 };

export function opener(connect: Connect) {
  return (t: TestContext, options: Options = {}, settings: Partial<Settings> = PATIENT): Redis | Cluster => {
    const redis = exactlyOnce(connect(options), settings);
    redis.on('error', () => undefined);
    redis.defineCommand('add', { numberOfKeys: 1, lua: "return redis.call('INCRBY', KEYS[1], ARGV[1])" });
    t.after(() => redis.disconnect());
    return redis;
  };
}

/** `node` serves {a}, and `nodes` are all. */
export function commonCases(connect: Connect, node: Node, nodes: Node[]): void {
  const open = opener(connect);
  const { proxy } = node;

  test('givenNoPackage_whenReplyIsLost_thenWriteRunsTwice', async (t) => {
    const redis = connect({});
    t.after(() => redis.disconnect());
    proxy.plan('lose reply', 'incr');
    assert.equal(await redis.incr('{a}n'), 2);
  });

  for (const protocol of [2, 3] as const) {
    test(`givenResp${protocol}_whenRepliesAreLost_thenEachWriteRunsOnceWithItsReply`, async (t) => {
      const redis = open(t, { protocol, keyPrefix: '{a}' });
      const bytes = Buffer.from([0, 255, 13, 10]);
      const calls: [string, () => Promise<unknown>, unknown][] = [
        ['incr', () => redis.incr('n'), 1],
        ['set', () => redis.set('lock', 'ü', 'NX'), 'OK'],
        ['rpush', () => redis.rpush('list', bytes, 'x', 'y'), 3],
        ['lpop', () => redis.lpopBuffer('list'), bytes],
        ['blpop', () => redis.blpop('list', 0), ['{a}list', 'x']],
        ['hset', () => redis.hset('hash', { field: 1, other: 2 }), 2],
        ['zadd', () => redis.zadd('scores', 1, 'one', 2, 'two'), 2],
        ['zpopmin', () => redis.zpopmin('scores', 1), ['one', '1']],
        ['xgroup', () => redis.call('xgroup', 'CREATE', 'stream', 'group', '$', 'MKSTREAM'), 'OK'],
        ['BF.ADD', async () => Number(await redis.call('BF.ADD', '{a}filter', 'x')), 1],
        ['eval', () => redis.add('n', 10), 11],
        ['INCR', () => new Promise((resolve) => void redis.call('INCR', 'n', (_, reply) => resolve(reply))), 12],
      ];
      for (const [words, call, reply] of calls) {
        proxy.plan('lose reply', ` ${words} `);
        assert.deepEqual(await call(), reply, words);
        assert.equal(proxy.isArmed, false, words);
      }
      assert.deepEqual(await redis.lrange('list', 0, -1), ['y']);
    });
  }

  test('givenWritesInTurn_whenSent_thenTheyShareSessionAndReadsHaveNoId', async (t) => {
    const redis = open(t);
    await redis.incr('{a}n');
    await redis.get('{a}n');
    await redis.incr('{a}n');
    assert.match(proxy.seen, /ONCE SEQ ([\w-]{16}):1:\d+ incr \{a\}n get \{a\}n ONCE SEQ \1:2:\d+ incr/);
  });

  for (const fault of ['lose request', 'lose reply', 'cut reply'] as const) {
    const name = fault.replace(/(\w)(\w+) (\w)/, (_, a: string, b: string, c: string) => a.toUpperCase() + b + c.toUpperCase());

    test(`givenPipeline_when${name}_thenWritesRunOnceInOrder`, async (t) => {
      const pipeline = open(t).pipeline();
      for (let i = 0; i < 50; i++) pipeline.rpush('{a}list', i);
      proxy.plan(fault, 'rpush');
      assert.deepEqual(await pipeline.exec(), Array.from({ length: 50 }, (_, i) => [null, i + 1]));
      assert.equal(await node.direct.llen('{a}list'), 50);
    });

    test(`givenTransaction_when${name}_thenItRunsOnce`, async (t) => {
      proxy.plan(fault, 'exec');
      const replies = await open(t).multi().incr('{a}n').add('{a}n', 2).add('{a}n', 3).hset('{a}h', 'f', 'v').hgetall('{a}h').exec();
      assert.deepEqual(replies?.map(([error, reply]) => error ?? reply), [1, 3, 6, 1, { f: 'v' }]);
      assert.equal(await node.direct.get('{a}n'), '6');
    });
  }

  test('givenAutoPipelining_whenReplyIsLost_thenWritesRunOnce', async (t) => {
    const redis = open(t, { enableAutoPipelining: true });
    proxy.plan('lose reply', 'incr');
    assert.deepEqual(await Promise.all([redis.incr('{a}n'), redis.add('{a}n', 5), redis.incr('{a}n')]), [1, 6, 7]);
  });

  test('givenTransactionWithoutPipeline_whenReplyIsLost_thenItRunsOnce', async (t) => {
    const redis = open(t);
    await redis.multi({ pipeline: false });
    await redis.incr('{a}n');
    assert.equal(await redis.discard(), 'OK');
    assert.equal(await redis.multi({ pipeline: false }), 'OK');
    assert.equal(await redis.incr('{a}n'), 'QUEUED');
    proxy.plan('lose reply', 'exec');
    assert.deepEqual(await redis.exec(), [[null, 1]]);
  });

  test('givenBadCommandInTransaction_whenExec_thenErrorIsThatOfIoredis', async (t) => {
    await assert.rejects(open(t).multi().incr('{a}n').call('set', '{a}n').exec(), (error: Error & { previousErrors: Error[] }) => {
      assert.match(error.message, /^EXECABORT/);
      assert.match(String(error.previousErrors), /wrong number of arguments/);
      return true;
    });
  });

  test('givenWatch_whenReplyIsLost_thenItIsFetched', async (t) => {
    const redis = open(t);
    await redis.watch('{a}n');
    proxy.plan('lose reply', 'exec');
    assert.deepEqual(await redis.multi().incr('{a}n').exec(), [[null, 1]]);
    assert.match(proxy.seen, /FETCH exec/);
  });

  test('givenWatch_whenRequestIsLost_thenWatchFails', async (t) => {
    const redis = open(t);
    await redis.watch('{a}n');
    proxy.plan('lose request', 'exec');
    assert.equal(await redis.multi().incr('{a}n').exec(), null);
    await redis.watch('{a}n');
    assert.deepEqual(await redis.multi().incr('{a}n').exec(), [[null, 1]]);
  });

  test('givenWatch_whenConnectionIsReplacedBeforeMulti_thenWatchFails', async (t) => {
    const redis = open(t);
    for (const command of ['incr', 'get'] as const) {
      await redis.watch('{a}n');
      proxy.plan('lose reply', 'get');
      await redis.get('{a}n');
      assert.equal(await redis.multi()[command]('{a}n').exec(), null, command);
    }
    assert.equal(await node.direct.exists('{a}n'), 0);
  });

  test('givenWatch_whenKeyChanges_thenWatchFails', async (t) => {
    const redis = open(t);
    await redis.watch('{a}n');
    await node.direct.set('{a}n', 7);
    assert.equal(await redis.multi().incr('{a}n').exec(), null);
  });

  test('givenFlushedScript_whenCalledWithOwnId_thenEvalKeepsId', async (t) => {
    const redis = open(t);
    await redis.add('{a}n', 1);
    await node.direct.script('FLUSH');
    assert.equal(await withId(redis, 'script').add('{a}n', 1), 2);
    assert.match(proxy.seen, /ONCE ID script evalsha .* ONCE ID script eval /);
  });

  test('givenEvalshaThatHasRun_whenScriptIsGoneAtResend_thenReplyIsNotNoscript', async (t) => {
    const sha = (await node.direct.script('LOAD', "return redis.call('INCR', KEYS[1])")) as string;
    proxy.plan('lose reply', 'evalsha', () => node.direct.script('FLUSH'));
    assert.equal(await open(t).evalsha(sha, 1, '{a}n'), 1);
  });

  test('givenOwnId_whenTwoClientsUseIt_thenWriteRunsOnce', async (t) => {
    const clients = [open(t), open(t, { enableAutoPipelining: true })];
    for (const redis of clients) {
      assert.equal(await withId(redis, 'pay-1').incrby('{a}n', 25), 25);
      assert.deepEqual(await withId(redis, Buffer.from([255, 0])).multi().incr('{a}n').exec(), [[null, 26]]);
      await assert.rejects(withId(redis, 'pay-1').incrby('{a}n', 30), /IDREUSED/);
    }
  });

  test('givenOwnId_whenPipelineHasTwoWrites_thenBothAreRefused', async (t) => {
    const redis = open(t);
    const replies = await (withId(redis, 'two') as Redis).pipeline().incr('{a}n').incr('{a}n').exec();
    assert.deepEqual(replies?.map(([error]) => error?.name), ['TypeError', 'TypeError']);
    assert.equal(await redis.get('{a}n'), null);
  });

  test('givenDuplicate_whenReplyIsLost_thenWriteRunsOnce', async (t) => {
    const copy = (open(t) as Redis).duplicate();
    t.after(() => copy.disconnect());
    proxy.plan('lose reply', 'incr');
    assert.equal(await copy.incr('{a}n'), 1);
  });

  test('givenSilentConnection_whenTimeoutPasses_thenWriteIsResent', async (t) => {
    proxy.plan('stay silent', 'incr');
    assert.equal(await open(t, {}, { timeoutMs: 500 }).incr('{a}n'), 1);
  });

  test('givenCommandTimeoutOfIoredis_whenPopOutlastsIt_thenNoElementIsLost', async (t) => {
    const popped = open(t, { commandTimeout: 300 }).blpop('{a}list', 0);
    await until(() => proxy.seen.split('blpop').length > 2);
    await node.direct.rpush('{a}list', 'x', 'y');
    assert.deepEqual(await popped, ['{a}list', 'x']);
    assert.equal(await node.direct.llen('{a}list'), 1);
  });

  test('givenTemporaryRefusal_whenItEnds_thenWritesRunAndReadSeesThem', async (t) => {
    const redis = open(t);
    await node.direct.config('SET', 'min-replicas-to-write', 1);
    t.after(() => node.direct.config('SET', 'min-replicas-to-write', 0));
    const replies = Promise.all([redis.incr('{a}n'), redis.multi().incr('{a}n').exec(), redis.get('{a}n')]);
    assert.equal(await redis.get('{a}other'), null);
    await until(() => proxy.seen.split('exec').length > 2);
    await node.direct.config('SET', 'min-replicas-to-write', 0);
    assert.equal((await replies)[2], '2');
  });

  test('givenLostReply_whenNodeStaysAway_thenOutcomeIsUnknownAndSessionIsRetired', async (t) => {
    const redis = open(t, {}, { ...PATIENT, retryMs: 1000 });
    await until(() => redis.set('{a}connected', 1).then(Boolean, () => false));
    proxy.plan('lose reply', 'incr', () => (proxy.isRefusing = true));
    const error: unknown = await redis.incr('{a}n').catch((error: unknown) => error);
    assert.ok(error instanceof UnknownOutcomeError, String(error));
    assert.ok(proxy.seen.includes(`ONCE SEQ ${String(error.id)} incr`));
    // This one is never written, so its failure is certain, and it must not run later.
    await assert.rejects(redis.incr('{a}n'), (error) => !(error instanceof UnknownOutcomeError));
    proxy.reset();
    await until(() => redis.get('{a}n').then(Boolean, () => false));
    assert.equal(await redis.incr('{a}n'), 2);
    assert.ok(!proxy.seen.includes(String(error.id).slice(0, 16)));
  });

  test('givenLostRequest_whenResendIsRefused_thenOutcomeIsUnknown', async (t) => {
    const redis = open(t);
    t.after(() => node.direct.config('SET', 'maxmemory', 0));
    proxy.plan('lose request', 'incr', () => node.direct.config('SET', 'maxmemory', 1));
    await assert.rejects(redis.incr('{a}n'), { name: 'UnknownOutcomeError', message: /OOM/ });
    await assert.rejects(redis.incr('{a}n'), { name: 'ReplyError', message: /^OOM/ });
  });

  test('givenBlockedPop_whenClientIsClosed_thenOutcomeIsUnknown', async (t) => {
    const redis = open(t);
    const popped = redis.blpop('{a}list', 0);
    await until(() => proxy.seen.includes('blpop'));
    redis.disconnect();
    await assert.rejects(popped, { name: 'UnknownOutcomeError', message: 'Connection is closed.' });
  });

  test('givenFirstWrite_whenNobodyWaitsForIt_thenReadAndQuitComeAfterIt', async (t) => {
    const redis = open(t);
    await once(redis, 'ready');
    assert.deepEqual(await Promise.all([redis.incr('{a}n'), redis.get('{a}n'), redis.quit()]), [1, '1', 'OK']);
  });

  for (const [name, skewMs] of [['Ahead', HOUR_MS], ['Behind', -HOUR_MS]] as const) {
    const openSkewed = (t: TestContext, options: Options): Redis | Cluster => {
      const nowMs = Date.now();
      const clock = t.mock.method(Date, 'now', () => nowMs + skewMs);
      const redis = open(t, options);
      clock.mock.restore();
      return redis;
    };

    test(`givenClock${name}_whenFirstReplyIsLost_thenWriteRunsOnce`, async (t) => {
      proxy.plan('lose reply', 'incr');
      assert.equal(await openSkewed(t, {}).incr('{a}n'), 1);
      assert.ok(Math.abs(Number(/:1:(\d+) /.exec(proxy.seen)?.[1]) - Date.now()) < HOUR_MS / 2);
    });

    test(`givenClock${name}AndNoRightToTime_whenWriting_thenWritesRun`, async (t) => {
      for (const each of nodes) await each.direct.acl('SETUSER', 'timeless', 'on', '>secret', '~*', '+@all', '-time');
      assert.equal(await openSkewed(t, { username: 'timeless', password: 'secret' }).incr('{a}n'), 1);
      assert.deepEqual(await openSkewed(t, { username: 'timeless', password: 'secret' }).multi().incr('{a}n').exec(), [[null, 2]]);
    });
  }

  test('givenServerWithoutIds_whenWriting_thenErrorSaysSoAndReadsGoOn', async (t) => {
    const redis = open(t);
    proxy.hidesOnce = true;
    await assert.rejects(redis.incr('{a}n'), /takes no request ids/);
    const [transaction, read] = [redis.multi().incr('{a}n').exec(), redis.get('{a}n')];
    await assert.rejects(transaction, /takes no request ids/);
    assert.equal(await read, null);
  });

  test('givenBullMq_whenRepliesAreLost_thenEachJobRunsOnce', async (t) => {
    const options = { connection: open(t, { maxRetriesPerRequest: null }), prefix: '{a}' };
    const done: number[] = [];
    const errors: Error[] = [];
    const queue = new Queue<number>('jobs', options);
    const events = new QueueEvents('jobs', options).on('error', (error) => errors.push(error));
    const worker = new Worker<number>('jobs', (job) => Promise.resolve(done.push(job.data)), options).on('error', (error) => errors.push(error));
    t.after(() => Promise.all([worker.close(true), events.close(), queue.close()]));
    await events.waitUntilReady();
    await until(() => /ONCE SEQ \S+ bzpopmin/.test(proxy.seen));

    proxy.plan('lose reply', 'first-job');
    await queue.add('first-job', 1);
    await until(() => done.length > 0);
    proxy.plan('lose reply', 'bulk-job');
    await queue.addBulk([2, 3].map((data) => ({ name: 'bulk-job', data })));
    proxy.cut();
    await (await queue.add('last-job', 4, { delay: 50 })).waitUntilFinished(events);

    assert.deepEqual(done, [1, 2, 3, 4]);
    assert.deepEqual(await queue.getJobCounts('completed', 'waiting', 'active'), { completed: 4, waiting: 0, active: 0 });
    errors.length = 0;
    await Promise.all([worker.close(), events.close(), queue.close()]);
    assert.deepEqual(errors, []);
  });
}
