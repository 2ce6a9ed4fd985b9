// SPDX-License-Identifier: Apache-2.0

package dunlin

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"
)

const (
	firstPause = 10 * time.Millisecond
	maxPause   = 200 * time.Millisecond
	maxIDBytes = 256
)

// A call is a command, pipeline or transaction of the application, and makes its attempts.
type call struct {
	client   *client
	form     shape
	cmds     []redis.Cmder
	requests []*request
	// writes has the requests with ids of a pipeline.
	writes map[redis.Cmder]*request
	// send continues where the call has come from.
	send     redis.ProcessPipelineHook
	isPinned func() bool
}

func (c *client) newCall(ctx context.Context, form shape, cmds []redis.Cmder) (*call, error) {
	table, err := c.table(ctx)
	if err != nil {
		return nil, err
	}
	var ownID *string
	if id, ok := ctx.Value(ownIDKey{}).(string); ok {
		if id == "" || len(id) > maxIDBytes {
			return nil, fmt.Errorf("dunlin: an id must have 1 to %d bytes, not %d", maxIDBytes, len(id))
		}
		ownID = &id
	}
	created := &call{client: c, form: form, cmds: cmds}
	switch form {
	case single:
		created.requests = []*request{c.newRequest(table, cmds, ownID)}
	case transaction:
		created.requests = []*request{c.newRequest(table, cmds[1:len(cmds)-1], ownID)}
		created.requests[0].transaction = true
	case pipeline:
		created.writes = map[redis.Cmder]*request{}
		for i, cmd := range cmds {
			r := c.newRequest(table, cmds[i:i+1], ownID)
			created.requests = append(created.requests, r)
			if !r.hasID {
				continue
			}
			if created.writes[cmd] != nil {
				return nil, fmt.Errorf("dunlin: this pipeline contains one %s object twice; make a new one for each write", cmd.Name())
			}
			created.writes[cmd] = r
		}
		if ownID != nil && len(created.writes) > 1 {
			return nil, errSeveralWrites
		}
	}
	return created, nil
}

func (c *client) newRequest(table commandTable, cmds []redis.Cmder, ownID *string) *request {
	r := &request{sessions: &c.sessions, cmds: cmds, ownID: ownID}
	onlyReads := true
	for _, cmd := range cmds {
		kind := table.kindOf(cmd)
		// A cluster has no slot for the receipt of a write without keys.
		r.hasID = r.hasID || kind.writes && (kind.hasKeys || c.cluster == nil || ownID != nil)
		onlyReads = onlyReads && kind.reads
	}
	r.repeatable = r.hasID || onlyReads
	return r
}

// toWire returns nil for a command that gets no id, such as those that open a connection for this call.
func (c *call) toWire(cmd redis.Cmder) *wireCmd {
	if redirected, ok := cmd.(*wireCmd); ok {
		return redirected
	}
	r, part := c.requests[0], ""
	switch {
	case c.form == pipeline:
		r = c.writes[cmd]
	case c.form == transaction && cmd.Name() != "exec", c.form == single && cmd.Name() != r.cmds[0].Name():
		return nil
	case c.form == single && cmd != r.cmds[0]:
		part = argument(cmd, 1) + " " + argument(cmd, 2)
	}
	if r == nil || !r.hasID {
		return nil
	}
	return &wireCmd{Cmder: cmd, request: r, args: r.withPrefix(part, cmd.Args())}
}

func (c *call) run(ctx context.Context) error {
	ctx = context.WithValue(ctx, callKey{c.client}, c)
	pending, err := c.requests, c.send(ctx, c.cmds)
	// The time counts from the first failure, because a blocking pop may wait for longer.
	deadline := time.Now().Add(c.client.retryFor)
	now := circumstances{cluster: c.client.cluster != nil, pinned: c.isPinned}
	for pause := firstPause; ; pause = min(2*pause, maxPause) {
		now.expired = ctx.Err() != nil || !time.Now().Before(deadline)
		if c.form == pipeline {
			if pending = settlePipeline(pending, err, now); len(pending) == 0 {
				return pipelineError(c.cmds)
			}
		} else if err = settleOne(pending[0], err, now); err != errRetry {
			return err
		}
		if now.cluster {
			c.client.cluster.ReloadState(ctx)
		}
		select {
		case <-ctx.Done():
			err = ctx.Err()
			setErrors(commandsOf(pending), err)
		case <-time.After(pause):
			err = c.resend(ctx, pending)
		}
	}
}

func (c *call) resend(ctx context.Context, pending []*request) error {
	cmds := commandsOf(pending)
	if c.isPinned() {
		return c.client.sendAnywhere(ctx, c.form, cmds)
	}
	if c.form == transaction {
		cmds = c.cmds
		setErrors(cmds, nil)
	}
	return c.send(ctx, cmds)
}

// settleOne takes a single command or a transaction.
func settleOne(r *request, err error, now circumstances) error {
	outcome := err
	if r.transaction && codeOf(err) == "EXECABORT" {
		// The reason is the reply to one of the queued commands.
		for _, cmd := range r.cmds {
			if cmd.Err() != nil && codeOf(cmd.Err()) != "EXECABORT" {
				outcome = cmd.Err()
				break
			}
		}
	}
	switch verdict := r.settle(outcome, now); {
	case errors.Is(outcome, verdict):
		return err
	case verdict == errRetry:
		setErrors(r.cmds, nil)
		return errRetry
	default:
		setErrors(r.cmds, verdict)
		return verdict
	}
}

// settlePipeline returns the requests that need another attempt.
func settlePipeline(pending []*request, err error, now circumstances) []*request {
	if cmds := commandsOf(pending); err != nil && firstError(cmds) == nil {
		setErrors(cmds, err)
	}
	var again []*request
	for _, r := range pending {
		if settleOne(r, r.cmds[0].Err(), now) == errRetry {
			again = append(again, r)
		}
	}
	return again
}

func commandsOf(requests []*request) []redis.Cmder {
	cmds := make([]redis.Cmder, 0, len(requests))
	for _, r := range requests {
		cmds = append(cmds, r.cmds...)
	}
	return cmds
}

func setErrors(cmds []redis.Cmder, err error) {
	for _, cmd := range cmds {
		cmd.SetErr(err)
	}
}

// pipelineError is the first error, except that nothing may hide an unknown outcome.
func pipelineError(cmds []redis.Cmder) error {
	for _, cmd := range cmds {
		if unknown, ok := errors.AsType[*UnknownOutcomeError](cmd.Err()); ok {
			return unknown
		}
	}
	return firstError(cmds)
}

func firstError(cmds []redis.Cmder) error {
	for _, cmd := range cmds {
		if err := cmd.Err(); err != nil {
			return err
		}
	}
	return nil
}
