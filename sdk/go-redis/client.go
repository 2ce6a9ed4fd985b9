// SPDX-License-Identifier: Apache-2.0

package dunlin

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"
)

// A client is what all hooks of one go-redis client share.
type client struct {
	root redis.UniversalClient
	// cluster is root, if that is a cluster client.
	cluster  *redis.ClusterClient
	retryFor time.Duration
	sessions sessions

	commands atomic.Pointer[commandTable]
	mutex    sync.Mutex
	loading  *load
}

type load struct {
	done chan struct{}
	err  error
}

// These keys contain the client, because a context may reach another one too.
type (
	callKey  struct{ client *client }
	probeKey struct{ client *client }
)

// table returns the node's commands. The first callers share one request for them and for the time.
func (c *client) table(ctx context.Context) (commandTable, error) {
	if table := c.commands.Load(); table != nil {
		return *table, nil
	}
	c.mutex.Lock()
	if c.loading == nil {
		c.loading = &load{done: make(chan struct{})}
		go func(started *load) {
			started.err = c.load()
			c.mutex.Lock()
			c.loading = nil
			c.mutex.Unlock()
			close(started.done)
		}(c.loading)
	}
	loading := c.loading
	c.mutex.Unlock()
	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-loading.done:
	}
	if loading.err != nil {
		return nil, loading.err
	}
	return *c.commands.Load(), nil
}

func (c *client) load() error {
	ctx := context.Background()
	commands := redis.NewCmd(ctx, "command", "info")
	if err := c.query(ctx, commands); err != nil {
		return fmt.Errorf("dunlin: COMMAND INFO, which tells writes from reads, has failed: %w", err)
	}
	table := commandTable{}
	table.add(commands.Val())
	now := redis.NewTimeCmd(ctx, "time")
	switch err := c.query(ctx, now); {
	case err == nil:
		c.sessions.setTime(now.Val().UnixMilli())
	case redis.IsPermissionError(err):
		c.sessions.setTime(time.Now().UnixMilli())
	default:
		return err
	}
	c.commands.Store(&table)
	return nil
}

func (c *client) query(ctx context.Context, cmd redis.Cmder) error {
	cmds := []redis.Cmder{cmd}
	query := &call{client: c, cmds: cmds, requests: []*request{{cmds: cmds, repeatable: true}}}
	query.send = func(ctx context.Context, cmds []redis.Cmder) error { return c.sendAnywhere(ctx, single, cmds) }
	query.isPinned = func() bool { return false }
	return query.run(ctx)
}

// sendAnywhere uses the client itself, and so any connection. A transaction comes without MULTI and EXEC.
func (c *client) sendAnywhere(ctx context.Context, form shape, cmds []redis.Cmder) error {
	if form == single {
		return c.root.Process(ctx, cmds[0])
	}
	pipe := c.root.Pipeline()
	if form == transaction {
		pipe = c.root.TxPipeline()
	}
	if err := pipe.BatchProcess(ctx, cmds...); err != nil {
		return err
	}
	_, err := pipe.Exec(ctx)
	return err
}

// rootChain finds the chain of the client itself, with a command that the hook does not send.
// The library has no other way for a hook to know whether it runs in a Tx.
func (c *client) rootChain(form shape) *chain {
	var found *chain
	ctx := context.WithValue(context.Background(), probeKey{c}, &found)
	if c.sendAnywhere(ctx, form, []redis.Cmder{redis.NewCmd(ctx, "ping")}) != nil {
		return nil
	}
	return found
}
