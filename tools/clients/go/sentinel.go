// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"
)

// go-redis in Sentinel mode, with default settings. See runner/one_shard.py.
func sentinel() {
	client := redis.NewFailoverClient(&redis.FailoverOptions{
		MasterName:    "mymaster",
		SentinelAddrs: strings.Split(os.Getenv("SENTINELS"), ","),
	})
	for number := 0; ; number++ {
		if err := client.SAdd(context.Background(), "done", number).Err(); err != nil {
			fmt.Println("error", err)
		} else {
			fmt.Println("accepted", number)
		}
		time.Sleep(5 * time.Millisecond)
	}
}
