// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/redis/rueidis"
)

// go-redis and rueidis in Sentinel mode. See runner/sentinels.py.
var (
	sentinels     = strings.Split(os.Getenv("SENTINELS"), ",")
	readsReplicas = os.Getenv("READS") == "replica"
	readKey       = os.Getenv("KEY")
)

func goRedisSentinel() {
	connect := func(replica bool) *redis.Client {
		return redis.NewFailoverClient(&redis.FailoverOptions{MasterName: "mymaster", SentinelAddrs: sentinels, ReplicaOnly: replica})
	}
	primary := connect(false)
	reader := primary
	if readsReplicas {
		reader = connect(true)
	}
	repeat(func(ctx context.Context, number string) error {
		return errors.Join(reader.Get(ctx, readKey).Err(), primary.SAdd(ctx, "done", number).Err())
	})
}

func rueidisSentinel() {
	options := rueidis.ClientOption{InitAddress: sentinels, Sentinel: rueidis.SentinelOption{MasterSet: "mymaster"}}
	if readsReplicas {
		options.SendToReplicas = func(command rueidis.Completed) bool { return command.IsReadOnly() }
	}
	client, err := rueidis.NewClient(options)
	check(err == nil, "the client starts: %v", err)
	repeat(func(ctx context.Context, number string) error {
		return errors.Join(
			client.Do(ctx, client.B().Get().Key(readKey).Build()).Error(),
			client.Do(ctx, client.B().Sadd().Key("done").Member(number).Build()).Error(),
		)
	})
}

func repeat(round func(context.Context, string) error) {
	pause, err := time.ParseDuration(os.Getenv("PAUSE_MS") + "ms")
	check(err == nil, "PAUSE_MS is a number")
	for number := 0; ; number++ {
		if err := round(context.Background(), strconv.Itoa(number)); err != nil {
			fmt.Printf("error %q\n", err)
		} else {
			fmt.Println("accepted", number)
		}
		time.Sleep(pause)
	}
}
