// SPDX-License-Identifier: Apache-2.0

// Uses Go libraries for what people use them for: `main asynq`, `main redsync` or `main redis_rate`.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-redis/redis_rate/v10"
	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	"github.com/hibiken/asynq"
	"github.com/redis/go-redis/v9"
)

var (
	address   = env("REDIS_HOST", "127.0.0.1") + ":" + env("REDIS_PORT", "6379")
	clustered = os.Getenv("REDIS_CLUSTER") == "1"
	// The cluster changes while this file exists. Touching it shows that there was a round.
	changes = os.Getenv("CHANGES")
	// Whether a primary is killed meanwhile. What was done then may have lost its reply, and the client does it again.
	crashing = os.Getenv("CRASH") == "1"
	until    = sync.OnceValue(func() time.Time { return time.Now().Add(seconds()) })
	rounds   atomic.Int64
)

// While a slot moves, commands with several of its keys are told to try again; by default a client does so three times.
const patience = 300

func env(name, otherwise string) string {
	if value := os.Getenv(name); value != "" {
		return value
	}
	return otherwise
}

func seconds() time.Duration {
	value, err := strconv.ParseFloat(env("SECONDS", "3"), 64)
	check(err == nil, "SECONDS is a number")
	return time.Duration(value * float64(time.Second))
}

func check(condition bool, what string, details ...any) {
	if !condition {
		fmt.Fprintf(os.Stderr, "not as expected: "+what+"\n", details...)
		os.Exit(1)
	}
}

// Whether to do one more round. After the first one it says which key is in use, so that just this key's shard can be changed.
func working(key string) bool {
	round := rounds.Add(1)
	if round == 2 {
		fmt.Println("busy with", key)
	}
	stillChanging := os.Chtimes(changes, time.Time{}, time.Now()) == nil
	return round == 1 || time.Now().Before(until()) || stillChanging
}

func connect() redis.UniversalClient {
	if clustered {
		return redis.NewClusterClient(&redis.ClusterOptions{
			Addrs:        []string{address},
			MaxRedirects: patience,
			// As in docs/applications/connecting.md. By default, go-redis keeps asking a killed primary for up to a minute.
			ClusterStateReloadInterval: 2 * time.Second,
		})
	}
	return redis.NewClient(&redis.Options{Addr: address})
}

// Gives Asynq the clients of connect. Its own options lack the reload interval.
type connector struct{}

func (connector) MakeRedisClient() any { return connect() }

// A job queue with delays and retries.
//
// Asynq promises that a task runs at least once, and that one with an id of its own is there once. So none may be lost during a
// failover or when a primary is killed; that a task runs again is allowed, and counted.
func jobs() {
	options := connector{}
	var completed sync.Map
	var distinct, runs atomic.Int64
	server := asynq.NewServer(options, asynq.Config{
		Concurrency:              8,
		LogLevel:                 asynq.FatalLevel,
		DelayedTaskCheckInterval: 100 * time.Millisecond,
		RetryDelayFunc:           func(int, error, *asynq.Task) time.Duration { return 10 * time.Millisecond },
	})
	handler := asynq.HandlerFunc(func(ctx context.Context, task *asynq.Task) error {
		if retried, _ := asynq.GetRetryCount(ctx); task.Type() == "fails once" && retried == 0 {
			return fmt.Errorf("once")
		}
		runs.Add(1)
		if _, known := completed.LoadOrStore(string(task.Payload()), true); !known {
			distinct.Add(1)
		}
		return nil
	})
	check(server.Start(handler) == nil, "the server starts")
	client := asynq.NewClient(options)
	added := int64(0)
	for working("asynq:{default}") {
		kind := "plain"
		if added%10 == 0 {
			kind = "fails once"
		}
		id := fmt.Sprintf("task-%d", added)
		_, err := client.Enqueue(asynq.NewTask(kind, []byte(id)), asynq.TaskID(id), asynq.MaxRetry(20))
		// The reply to the first try was lost.
		if crashing && errors.Is(err, asynq.ErrTaskIDConflict) {
			err = nil
		}
		check(err == nil, "a task is added: %v", err)
		added++
		// A short queue: nobody wants to measure how long it takes to move a long one.
		for added-distinct.Load() > 200 {
			time.Sleep(time.Millisecond)
		}
	}
	for deadline := time.Now().Add(120 * time.Second); distinct.Load() < added; {
		check(time.Now().Before(deadline), "all tasks end: %d of %d", distinct.Load(), added)
		time.Sleep(10 * time.Millisecond)
	}
	server.Shutdown()
	fmt.Printf("%d tasks, some of them retried, each completed; %d ran again\n", added, runs.Load()-added)
}

// A lock that only one of many may hold.
//
// Redsync with one server or cluster relies on that server's memory. The planned failover waits for the replica, so there may never
// be two holders. Nor when a primary is killed, as the replica has every lock that was given; only the reply to an unlock may be lost,
// and then a second try finds nothing to unlock. That is counted.
func locks() {
	mutexes := redsync.New(goredis.NewPool(connect()))
	var holders, held, ended atomic.Int64
	var workers sync.WaitGroup
	for range 8 {
		workers.Add(1)
		go func() {
			defer workers.Done()
			for working("lock:ledger") {
				mutex := mutexes.NewMutex("lock:ledger", redsync.WithTries(10000),
					redsync.WithRetryDelay(2*time.Millisecond), redsync.WithExpiry(10*time.Second))
				err := mutex.Lock()
				check(err == nil, "the lock is free some time: %v", err)
				check(holders.Add(1) == 1, "only one holds the lock")
				holders.Add(-1)
				held.Add(1)
				released, err := mutex.Unlock()
				if crashing && !released {
					ended.Add(1)
					continue
				}
				check(err == nil, "the lock is released: %v", err)
			}
		}()
	}
	workers.Wait()
	fmt.Printf("eight workers held the lock %d times, never two at once; %d times it was gone at its release\n", held.Load(), ended.Load())
}

// A rate limiter with a leaky bucket.
//
// Each request is one script, so never more than the limit may pass, whatever becomes of the cluster. If a killed primary has counted
// a request without a reply, it is counted again, so one user may get one less.
func rates() {
	limiter := redis_rate.NewLimiter(connect())
	users, short := 0, 0
	for working("rate:{users}") {
		users++
		name := fmt.Sprintf("{users}:%d", users)
		allowed := 0
		for range 30 {
			// One a day: none comes back while this runs.
			limit := redis_rate.Limit{Rate: 1, Burst: 10, Period: 24 * time.Hour}
			result, err := limiter.Allow(context.Background(), name, limit)
			check(err == nil, "the limiter answers: %v", err)
			allowed += result.Allowed
		}
		if crashing && allowed == 9 {
			short++
			continue
		}
		check(allowed == 10, "10 of 30 requests are allowed, not %d", allowed)
	}
	check(short <= 1, "%d users got less than the limit", short)
	fmt.Printf("%d users with 30 requests each, exactly 10 allowed; %d had one less\n", users, short)
}

func main() {
	check(len(os.Args) == 2, "one argument: asynq, redsync, redis_rate, go-redis or rueidis")
	switch os.Args[1] {
	case "asynq":
		jobs()
	case "redsync":
		locks()
	case "redis_rate":
		rates()
	case "go-redis":
		goRedisSentinel()
	case "rueidis":
		rueidisSentinel()
	default:
		check(false, "one argument: asynq, redsync, redis_rate, go-redis or rueidis")
	}
}
