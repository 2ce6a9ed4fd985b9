// SPDX-License-Identifier: Apache-2.0

package dunlin

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
)

func (f *fixture) unknown(err error) *UnknownOutcomeError {
	f.Helper()
	unknown, ok := errors.AsType[*UnknownOutcomeError](err)
	if !ok {
		f.Fatalf("got %v, want an unknown outcome", err)
	}
	return unknown
}

func (f *fixture) incrementInTransaction(ctx context.Context, client redis.Cmdable) (int64, error) {
	pipe := client.TxPipeline()
	count := pipe.Incr(ctx, f.key)
	pipe.Expire(ctx, f.key, time.Hour)
	_, err := pipe.Exec(ctx)
	f.equal(count.Err() != nil, err != nil)
	return count.Val(), err
}

func (f *fixture) incrementAfterWatch() (count int64, err error) {
	err = f.client.Watch(ctx, func(tx *redis.Tx) error {
		count, err = f.incrementInTransaction(ctx, tx)
		return err
	}, f.key)
	return count, err
}

func TestGivenNoPackage_whenAReplyIsLost_thenTheLibraryRunsTheWriteTwice(t *testing.T) {
	f := newFixture(t, true, 3, "")
	f.plan(loseReply)
	f.equal(f.client.Append(ctx, f.key, "ONCE").Val(), 8)
}

func TestGivenLosses_whenWriting_thenEachWriteRunsOnceAndHasItsReply(t *testing.T) {
	forEachClient(t, func(f *fixture) {
		f.plan(loseReply, loseRequest, loseReply)
		f.equal(f.client.Incr(ctx, f.key).Val(), 1)
		f.stored("1")
		f.plan(loseReply)
		f.equal(f.client.SetNX(ctx, f.key+"lock", "me", time.Hour).Val(), true)
		f.ok(f.client.ZAdd(ctx, f.key+"z", redis.Z{Score: 1.5, Member: "a"}, redis.Z{Score: 2, Member: "b"}).Err())
		f.plan(loseReply)
		f.equal(f.client.BZPopMin(ctx, time.Second, f.key+"z").Val().Z, redis.Z{Score: 1.5, Member: "a"})
		f.plan(loseReply)
		f.ok(f.client.XGroupCreateMkStream(ctx, f.key+"s", "group", "0").Err())
		f.plan(loseReply)
		f.equal(f.client.LPop(ctx, f.key+"none").Err(), redis.Nil)
	})
}

func TestGivenALostReply_whenPipelining_thenEachWriteRunsOnce(t *testing.T) {
	forEachClient(t, func(f *fixture) {
		f.plan(loseReply)
		pipe := f.client.Pipeline()
		first, wrong, second := pipe.Incr(ctx, f.key), pipe.LPop(ctx, f.key), pipe.Incr(ctx, f.key)
		read := pipe.Get(ctx, f.key)
		_, err := pipe.Exec(ctx)
		f.equal([]any{first.Val(), second.Val(), read.Val()}, []any{1, 2, "2"})
		f.equal([]string{codeOf(err), codeOf(wrong.Err())}, []string{"WRONGTYPE", "WRONGTYPE"})
	})
}

func TestGivenLosses_whenATransactionRuns_thenItRunsOnce(t *testing.T) {
	forEachClient(t, func(f *fixture) {
		// This rebuilds the client's chain of hooks.
		f.client.AddHook(passThrough{})
		f.plan(loseRequest, loseReply)
		count, err := f.incrementInTransaction(ctx, f.client)
		f.ok(err)
		f.equal(count, 1)
		f.stored("1")
	})
}

type passThrough struct{}

func (passThrough) DialHook(next redis.DialHook) redis.DialHook          { return next }
func (passThrough) ProcessHook(next redis.ProcessHook) redis.ProcessHook { return next }
func (passThrough) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return next
}

func TestGivenWatch_whenTheReplyIsLost_thenItIsFetched(t *testing.T) {
	forEachClient(t, func(f *fixture) {
		f.plan(loseReply, loseReply)
		count, err := f.incrementAfterWatch()
		f.ok(err)
		f.equal(count, 1)
		f.stored("1")
	})
}

func TestGivenWatch_whenTheRequestIsLost_thenTheTransactionFailsAndDoesNotRun(t *testing.T) {
	forEachClient(t, func(f *fixture) {
		f.plan(loseRequest)
		_, err := f.incrementAfterWatch()
		f.equal(err == redis.TxFailedErr, true)
		f.stored("")
	})
}

func TestGivenWatch_whenExecIsRefusedForAWhile_thenItIsNotResentWithoutItsWatch(t *testing.T) {
	forEachClient(t, func(f *fixture) {
		f.configure("min-replicas-to-write", "1", "0")
		f.plan(none, loseRequest)
		_, err := f.incrementAfterWatch()
		f.equal(err != nil, true)
		f.equal(f.faults, []fault{loseRequest})
		f.plan()
	})
}

func TestGivenAScriptThatTheNodeLacks_whenRepliesAreLost_thenItRunsOnce(t *testing.T) {
	forEachClient(t, func(f *fixture) {
		script := redis.NewScript("return redis.call('INCR', KEYS[1]) -- " + f.key)
		f.plan(loseReply, none, none, loseReply)
		f.equal(script.Run(ctx, f.client, []string{f.key}).Val(), 1)
		f.afterLoss = func() { f.ok(nodes[0].ScriptFlush(ctx).Err()) }
		f.plan(loseReply)
		f.equal(script.Run(ctx, f.client, []string{f.key}).Val(), 2)
		f.stored("2")
	})
}

func TestGivenAFunction_whenItsReplyIsLost_thenItRunsOnce(t *testing.T) {
	library := "#!lua name=count\nredis.register_function('count', function(keys) return redis.call('INCR', keys[1]) end)"
	forEachClient(t, func(f *fixture) {
		f.ok(nodes[0].FunctionLoadReplace(ctx, library).Err())
		f.plan(loseReply)
		f.equal(f.client.FCall(ctx, "count", []string{f.key}).Val(), 1)
	})
}

func TestGivenOnlyLostReplies_whenRetriesEnd_thenTheOutcomeIsUnknown(t *testing.T) {
	forEachClient(t, func(f *fixture) {
		f.always = loseReply
		first := f.unknown(f.client.Incr(ctx, f.key).Err())
		_, err := f.incrementInTransaction(ctx, f.client)
		second := f.unknown(err)
		_, err = f.client.Pipelined(ctx, func(pipe redis.Pipeliner) error {
			pipe.Get(ctx, f.key)
			return pipe.Incr(ctx, f.key).Err()
		})
		f.unknown(err)
		f.stored("3")
		f.equal(strings.Split(first.ID, ":")[0] == strings.Split(second.ID, ":")[0], false)
		f.equal(nodes[0].Do(ctx, "once", "seq", first.ID, "fetch", "incr", f.key).Val(), 1)
	}, RetryFor(0))
}

func TestGivenALostReply_whenTheContextEnds_thenTheOutcomeIsUnknown(t *testing.T) {
	forEachClient(t, func(f *fixture) {
		ending, cancel := context.WithCancel(ctx)
		defer cancel()
		f.afterLoss = cancel
		f.plan(loseReply)
		f.unknown(f.client.Incr(ending, f.key).Err())
	})
}

func TestGivenALostReply_whenTheResendIsDenied_thenTheOutcomeIsUnknown(t *testing.T) {
	f := newFixture(t, true, 3, "denied")
	for _, node := range nodes {
		f.ok(node.ACLSetUser(ctx, "denied", "on", ">denied", "~*", "+@all", "-time").Err())
	}
	ExactlyOnce(f.client)
	f.afterLoss = func() { f.ok(nodes[0].ACLSetUser(ctx, "denied", "-incr").Err()) }
	f.plan(loseReply)
	f.equal(codeOf(f.unknown(f.client.Incr(ctx, f.key).Err()).Cause), "NOPERM")
	f.equal(codeOf(f.client.Incr(ctx, f.key).Err()), "NOPERM")
}

func TestGivenAnOwnID_whenRepeated_thenTheWriteRunsOnce(t *testing.T) {
	forEachClient(t, func(f *fixture) {
		payment, order := WithID(ctx, "payment \x00"+f.key), WithID(ctx, "order"+f.key)
		for range 2 {
			f.equal(f.client.Incr(payment, f.key).Val(), 1)
			count, err := f.incrementInTransaction(order, f.client)
			f.ok(err)
			f.equal(count, 2)
		}
		f.equal(codeOf(f.client.Decr(payment, f.key).Err()), "IDREUSED")
		f.equal(f.client.Incr(WithID(ctx, ""), f.key).Err() != nil, true)
		_, err := f.client.Pipelined(payment, func(pipe redis.Pipeliner) error {
			return errors.Join(pipe.Incr(ctx, f.key).Err(), pipe.Incr(ctx, f.key).Err())
		})
		f.equal(err, errSeveralWrites)
		f.stored("2")
	})
}

func TestGivenAClockThatHasJumped_whenWriting_thenThereIsNoError(t *testing.T) {
	for _, cluster := range []bool{false, true} {
		f := newFixture(t, cluster, 3, "")
		var state *client
		ExactlyOnce(f.client, func(c *client) { state = c })
		f.ok(f.client.Incr(ctx, f.key).Err())
		for _, jump := range []time.Duration{time.Hour, -time.Hour} {
			state.sessions.setTime(time.Now().Add(jump).UnixMilli())
			f.ok(f.client.Incr(ctx, f.key).Err())
			state.sessions.setTime(time.Now().Add(jump).UnixMilli())
			_, err := f.incrementInTransaction(ctx, f.client)
			f.ok(err)
		}
		f.stored("5")
	}
}

func TestGivenAServerWithoutOnce_whenWriting_thenNothingRunsAndTheClientStaysUsable(t *testing.T) {
	forEachClient(t, func(f *fixture) {
		f.always = hideOnce
		f.equal(f.client.Incr(ctx, f.key).Err(), errNoOnce)
		_, err := f.incrementInTransaction(ctx, f.client)
		f.equal(err, errNoOnce)
		_, err = f.incrementAfterWatch()
		f.equal(err, errNoOnce)
		f.equal(f.client.Get(ctx, f.key).Err(), redis.Nil)
	})
}

func TestGivenCommandsThatTakeNoID_whenSentToACluster_thenTheyWork(t *testing.T) {
	f := newFixture(t, true, 3, "")
	ExactlyOnce(f.client)
	f.ok(f.client.Publish(ctx, "channel", "message").Err())
	f.equal(f.client.Eval(ctx, "return 7", nil).Val(), 7)
	f.ok(f.client.FlushAll(ctx).Err())
}

func TestGivenAUsedClusterClient_whenAWriteOfSeveralSlotsLosesReplies_thenEachPartRunsOnce(t *testing.T) {
	f := newFixture(t, true, 3, "")
	f.ok(errors.Join(f.client.Set(ctx, f.key, 1, 0).Err(), f.client.Set(ctx, "{a}"+f.key, 1, 0).Err()))
	// Only this resolver splits commands.
	f.client.(*redis.ClusterClient).SetCommandInfoResolver(redis.NewCommandMetadataResolver())
	ExactlyOnce(f.client)
	f.plan(loseReply, loseReply)
	deleted, err := f.client.Del(ctx, f.key, "{a}"+f.key).Result()
	f.ok(err)
	f.equal(deleted, 2)
}

func TestGivenRedirects_whenRepliesAreLost_thenEachWriteRunsOnce(t *testing.T) {
	for _, redirect := range []string{"MOVED", "ASK"} {
		f := newFixture(t, true, 3, "")
		f.key = "{a}" + f.key
		if redirect == "ASK" {
			f.key = "{f}" + f.key
			slot := nodes[0].ClusterKeySlot(ctx, f.key).Val()
			f.ok(nodes[1].Do(ctx, "cluster", "setslot", slot, "importing", nodes[0].ClusterMyID(ctx).Val()).Err())
			f.ok(nodes[0].Do(ctx, "cluster", "setslot", slot, "migrating", nodes[1].ClusterMyID(ctx).Val()).Err())
		}
		allOnFirstNode := []redis.ClusterSlot{{End: 16383, Nodes: []redis.ClusterNode{{Addr: nodes[0].Options().Addr}}}}
		client := ExactlyOnce(redis.NewClusterClient(&redis.ClusterOptions{
			Dialer:       f.dial,
			ClusterSlots: func(context.Context) ([]redis.ClusterSlot, error) { return allOnFirstNode, nil },
		}))
		defer client.Close()
		f.plan(none, loseReply)
		f.equal(client.Incr(ctx, f.key).Val(), 1)
		f.plan(none, loseReply)
		cmds, err := client.Pipelined(ctx, func(pipe redis.Pipeliner) error { return pipe.Incr(ctx, f.key).Err() })
		f.ok(err)
		f.equal(cmds[0].(*redis.IntCmd).Val(), 2)
		f.plan(none, loseReply)
		count, err := f.incrementInTransaction(ctx, client)
		f.ok(err)
		f.equal(count, 3)
	}
}

func TestGivenManyCallers_whenRepliesAreLost_thenEachGetsAnotherNumber(t *testing.T) {
	forEachClient(t, func(f *fixture) {
		f.plan(loseReply, loseRequest, loseReply, loseReply)
		var callers sync.WaitGroup
		var seen sync.Map
		for range 50 {
			callers.Go(func() {
				count, err := f.client.Incr(ctx, f.key).Result()
				if _, twice := seen.LoadOrStore(count, true); twice || err != nil {
					f.Error(fmt.Sprint(count, err))
				}
			})
		}
		callers.Wait()
		f.stored("50")
	})
}
