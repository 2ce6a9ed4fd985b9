// SPDX-License-Identifier: Apache-2.0

// Package dunlin makes each write of a go-redis client run exactly once on Dunlin.
//
//	client := dunlin.ExactlyOnce(redis.NewClusterClient(dunlin.ClusterPreset(&redis.ClusterOptions{Addrs: seeds})))
package dunlin

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"
)

const (
	timeout         = 2 * time.Second
	defaultRetryFor = 30 * time.Second
)

// An Option changes a default of [ExactlyOnce].
type Option func(*client)

// RetryFor sets for how long reads and writes are retried after their first temporary failure.
// The default is 30 s. The end of a call's context also ends its retries.
func RetryFor(duration time.Duration) Option {
	return func(c *client) { c.retryFor = duration }
}

// ExactlyOnce adds hooks that give the client's writes request ids, and returns the client.
//
// Call it once, before the client is used and after other calls of AddHook and OnNewNode.
// It panics unless the client is a [redis.Client] or a [redis.ClusterClient].
func ExactlyOnce[Client redis.UniversalClient](target Client, options ...Option) Client {
	c := &client{root: target, retryFor: defaultRetryFor}
	for _, option := range options {
		option(c)
	}
	switch target := c.root.(type) {
	case *redis.Client:
		target.AddHook(&hook{client: c, node: target})
	case *redis.ClusterClient:
		c.cluster = target
		hookNode := func(node *redis.Client) { node.AddHook(&hook{client: c, node: node}) }
		// With a context that has ended, this visits the nodes that are known already, without I/O.
		// Its error then only says that there are none.
		ended, cancel := context.WithCancel(context.Background())
		cancel()
		_ = target.ForEachShard(ended, func(_ context.Context, node *redis.Client) error {
			hookNode(node)
			return nil
		})
		target.OnNewNode(hookNode)
		target.AddHook(&hook{client: c})
	default:
		panic(fmt.Sprintf("dunlin: ExactlyOnce takes a *redis.Client or a *redis.ClusterClient, not a %T", target))
	}
	return target
}

type ownIDKey struct{}

// WithID gives the write or transaction that is sent with this context an id of 1 to 256 bytes.
// A repeat with that id, also from another process, gets the first reply and does not run, for as
// long as the node keeps the receipt (a day by default). Use the context for no other write.
func WithID(ctx context.Context, id string) context.Context {
	return context.WithValue(ctx, ownIDKey{}, id)
}

// Preset fills the unset options with values that make a client notice a lost machine within seconds.
func Preset(o *redis.Options) *redis.Options {
	setTimeouts(&o.DialerRetries, &o.ContextTimeoutEnabled, &o.DialTimeout, &o.ReadTimeout, &o.WriteTimeout)
	return o
}

// ClusterPreset is [Preset] for a cluster client.
func ClusterPreset(o *redis.ClusterOptions) *redis.ClusterOptions {
	setTimeouts(&o.DialerRetries, &o.ContextTimeoutEnabled, &o.DialTimeout, &o.ReadTimeout, &o.WriteTimeout,
		&o.ClusterStateReloadInterval)
	return o
}

// UniversalPreset is [Preset] for [redis.NewUniversalClient].
func UniversalPreset(o *redis.UniversalOptions) *redis.UniversalOptions {
	setTimeouts(&o.DialerRetries, &o.ContextTimeoutEnabled, &o.DialTimeout, &o.ReadTimeout, &o.WriteTimeout)
	return o
}

func setTimeouts(dialAttempts *int, followContext *bool, timeouts ...*time.Duration) {
	*dialAttempts = cmp.Or(*dialAttempts, 1)
	*followContext = true
	for _, duration := range timeouts {
		*duration = cmp.Or(*duration, timeout)
	}
}
