// SPDX-License-Identifier: Apache-2.0

package dunlin

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/redis/go-redis/v9"
)

type shape int

const (
	single shape = iota
	pipeline
	transaction
)

// A chain is one sequence of hooks that the library has built. The client has its own, and so does
// each Tx and Conn, whose commands are pinned to one connection.
type chain struct {
	next redis.ProcessPipelineHook
}

// A hook starts a call for commands that belong to none, and adds ids just before a connection.
// A cluster client routes between these two steps, so it has a hook, and so has each of its nodes.
type hook struct {
	client *client
	// node is nil in the hook of a cluster client itself.
	node        *redis.Client
	nodeHasOnce atomic.Bool
}

func (h *hook) DialHook(next redis.DialHook) redis.DialHook { return next }

func (h *hook) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	own := &chain{func(ctx context.Context, cmds []redis.Cmder) error { return next(ctx, cmds[0]) }}
	return func(ctx context.Context, cmd redis.Cmder) error {
		return h.process(ctx, own, single, []redis.Cmder{cmd})
	}
}

func (h *hook) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	own := &chain{next}
	return func(ctx context.Context, cmds []redis.Cmder) error {
		if len(cmds) > 2 {
			if exec, ok := cmds[len(cmds)-1].(*redis.SliceCmd); ok && exec.Name() == "exec" {
				return h.process(ctx, own, transaction, cmds)
			}
		}
		return h.process(ctx, own, pipeline, cmds)
	}
}

func (h *hook) process(ctx context.Context, own *chain, form shape, cmds []redis.Cmder) error {
	if probe, ok := ctx.Value(probeKey{h.client}).(**chain); ok {
		*probe = own
		return nil
	}
	if current, ok := ctx.Value(callKey{h.client}).(*call); ok {
		return h.send(ctx, current, own, form, cmds)
	}
	if !slices.ContainsFunc(cmds, func(cmd redis.Cmder) bool { return !slices.Contains(connectionCommands, cmd.Name()) }) {
		return own.next(ctx, cmds)
	}
	current, err := h.client.newCall(ctx, form, cmds)
	if err != nil {
		setErrors(cmds, err)
		return err
	}
	current.send = func(ctx context.Context, cmds []redis.Cmder) error { return h.send(ctx, current, own, form, cmds) }
	current.isPinned = sync.OnceValue(func() bool {
		if h.client.cluster != nil {
			return h.node != nil
		}
		return own != h.client.rootChain(form)
	})
	return current.run(ctx)
}

func (h *hook) send(ctx context.Context, current *call, own *chain, form shape, cmds []redis.Cmder) error {
	if h.node == nil {
		return own.next(ctx, cmds)
	}
	wire := slices.Clone(cmds)
	var writes []*wireCmd
	for i, cmd := range cmds {
		if write := current.toWire(cmd); write != nil {
			wire[i] = write
			writes = append(writes, write)
		}
	}
	if form == transaction && len(writes) > 0 && h.client.cluster != nil && !current.isPinned() {
		if err := h.checkNodeHasOnce(ctx); err != nil {
			return err
		}
	}
	err := own.next(ctx, wire)
	for _, write := range writes {
		if !write.written.Swap(false) {
			continue
		}
		mayHaveRun := err != nil && !isReply(err)
		// The library may still replace a success with the error of another command or part.
		switch form {
		case single:
			mayHaveRun = mayHaveRun || err == nil
		case pipeline:
			mayHaveRun = mayHaveRun || write.Err() == nil
		}
		write.request.noteSent(mayHaveRun)
	}
	return err
}

// checkNodeHasOnce protects the pool. A server without ONCE stays in the transaction, and the
// cluster client would use that connection again.
func (h *hook) checkNodeHasOnce(ctx context.Context) error {
	if h.nodeHasOnce.Load() {
		return nil
	}
	infos, err := h.node.Do(ctx, "command", "info", "once").Slice()
	if err != nil {
		return err
	}
	if len(infos) == 0 || infos[0] == nil {
		return errNoOnce
	}
	h.nodeHasOnce.Store(true)
	return nil
}

// A wireCmd has other arguments than the application's command, but parses the reply into that.
type wireCmd struct {
	redis.Cmder
	request *request
	args    []any
	written atomic.Bool
}

// Args is called when the command is written to a connection.
func (w *wireCmd) Args() []any {
	w.written.Store(true)
	return w.args
}

// NoRetry leaves resending to the call, which must know of every attempt that lost its reply.
func (w *wireCmd) NoRetry() bool { return true }
