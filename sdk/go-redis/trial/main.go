// SPDX-License-Identifier: Apache-2.0

// The go-redis driver of `bin/dev once`: runs the calls of standard input, with the package or without.
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"strings"
	"sync"
	"time"

	dunlin "dunlin.dev/sdk/go-redis"
	"github.com/redis/go-redis/v9"
)

var script = redis.NewScript("redis.call('RPUSH', KEYS[2], ARGV[1]) return redis.call('INCR', KEYS[1])")

func main() {
	if len(os.Args) != 3 || os.Args[1] != "once" && os.Args[1] != "plain" {
		log.Fatal("usage: driver once|plain SEEDS")
	}
	client := redis.NewClusterClient(dunlin.ClusterPreset(&redis.ClusterOptions{Addrs: strings.Split(os.Args[2], ","), PoolSize: 100}))
	defer client.Close()
	call := runWithRetries
	if os.Args[1] == "once" {
		dunlin.ExactlyOnce(client)
		call = run
	}
	if err := client.Exists(context.Background(), "ready").Err(); err != nil {
		log.Fatal(err)
	}
	out := log.New(os.Stdout, "", 0)
	out.Print("ready")
	var calls sync.WaitGroup
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		fields := strings.Fields(lines.Text())
		calls.Go(func() {
			reply, err := call(context.Background(), client, fields[1], fields[2], fields[3])
			if _, unknown := errors.AsType[*dunlin.UnknownOutcomeError](err); unknown {
				out.Printf("%s unknown %q", fields[0], err)
			} else if errors.Is(err, redis.Nil) {
				out.Printf("%s ok nil", fields[0])
			} else if err != nil {
				out.Printf("%s error %q", fields[0], err)
			} else {
				out.Printf("%s ok %v", fields[0], reply)
			}
		})
	}
	calls.Wait()
	if err := lines.Err(); err != nil {
		log.Fatal(err)
	}
}

// runWithRetries is what an application without the package does. No call of the trial fails for good.
func runWithRetries(ctx context.Context, client redis.Cmdable, operation, key, value string) (any, error) {
	deadline := time.Now().Add(30 * time.Second)
	for {
		reply, err := run(ctx, client, operation, key, value)
		if err == nil || errors.Is(err, redis.Nil) || time.Now().After(deadline) {
			return reply, err
		}
		time.Sleep(200 * time.Millisecond)
	}
}

func run(ctx context.Context, client redis.Cmdable, operation, key, value string) (any, error) {
	switch operation {
	case "incr":
		return client.Incr(ctx, key).Result()
	case "rpush":
		return client.RPush(ctx, key, value).Result()
	case "lpop":
		return client.LPop(ctx, key).Result()
	case "setnx":
		return client.SetArgs(ctx, key, value, redis.SetArgs{Mode: "NX"}).Result()
	case "multi":
		pipe := client.TxPipeline()
		count, length := pipe.Incr(ctx, key), pipe.RPush(ctx, key+":log", value)
		_, err := pipe.Exec(ctx)
		return fmt.Sprint(count.Val(), length.Val()), err
	case "script":
		return script.Run(ctx, client, []string{key, key + ":log"}, value).Result()
	default:
		return nil, fmt.Errorf("unknown operation %s", operation)
	}
}
