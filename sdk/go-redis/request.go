// SPDX-License-Identifier: Apache-2.0

package dunlin

import (
	"errors"
	"slices"
	"strings"
	"sync"

	"github.com/redis/go-redis/v9"
)

// errRetry is the verdict that a request needs another attempt.
var errRetry = errors.New("dunlin: retry")

// A request is a command or a transaction, through all its attempts. It has the rules for retries, and does no I/O.
type request struct {
	sessions *sessions
	// cmds has one command, or those between MULTI and EXEC.
	cmds             []redis.Cmder
	transaction      bool
	hasID            bool
	ownID            *string
	repeatable       bool
	errorBeforeFetch error

	// The library splits DEL and the like by slot, and sends the parts at once.
	mutex      sync.Mutex
	ids        map[string]sequenceID
	sent       bool
	mayHaveRun bool
}

// circumstances are what a verdict depends on besides the error.
type circumstances struct {
	cluster bool
	expired bool
	// After WATCH, a new connection watches nothing, so a request can only be fetched.
	pinned func() bool
}

func (r *request) fetching() bool { return r.errorBeforeFetch != nil }

// withPrefix returns what goes on the wire. Each part of a split command has an id of its own.
func (r *request) withPrefix(part string, args []any) []any {
	wire := append(make([]any, 0, len(args)+4), "ONCE")
	if r.ownID != nil {
		wire = append(wire, "ID", *r.ownID)
	} else {
		wire = append(wire, "SEQ", r.sequenceID(part).String())
	}
	if r.fetching() {
		wire = append(wire, "FETCH")
	}
	return append(wire, args...)
}

func (r *request) sequenceID(part string) sequenceID {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	id, ok := r.ids[part]
	if !ok {
		if r.ids == nil {
			r.ids = map[string]sequenceID{}
		}
		id = r.sessions.take()
		r.ids[part] = id
	}
	return id
}

func (r *request) noteSent(mayHaveRun bool) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.sent = true
	r.mayHaveRun = r.mayHaveRun || mayHaveRun
}

// settle turns the error of an attempt into that for the application, or into errRetry.
func (r *request) settle(err error, now circumstances) error {
	if err == nil || errors.Is(err, redis.Nil) {
		if r.hasID && !r.sent {
			return errBypassed
		}
		return r.known(err)
	}
	if r.fetching() && codeOf(err) == "NOTRUN" {
		if r.transaction && now.pinned() && isTemporary(r.errorBeforeFetch, now.cluster) {
			return r.known(redis.TxFailedErr)
		}
		return r.known(r.errorBeforeFetch)
	}
	if nodeUnixMs, ok := nodeTimeMs(err); ok && len(r.ids) > 0 {
		r.sessions.setTime(nodeUnixMs)
		return r.settleClockError(err, now)
	}
	if !now.expired && r.repeatable {
		if isTemporary(err, now.cluster) && (r.fetching() || !now.pinned()) {
			return errRetry
		}
		if r.mayHaveRun && !r.fetching() {
			// The error says nothing about the earlier attempt. FETCH does, and also stops it from
			// running later, so that the caller may repeat it, as after NOSCRIPT.
			r.errorBeforeFetch = err
			return errRetry
		}
	}
	// A transaction finds out that a script is missing only while it runs.
	if r.mayHaveRun && !isReplyOfCommand(err) && !(r.transaction && codeOf(err) == "NOSCRIPT") {
		return r.unknown(err)
	}
	if lacksOnce(err) {
		return errNoOnce
	}
	return r.known(err)
}

func (r *request) settleClockError(err error, now circumstances) error {
	if r.mayHaveRun {
		return r.unknown(err)
	}
	// Each attempt with this id was refused, so another id cannot run the write twice.
	clear(r.ids)
	switch {
	case now.pinned() && r.transaction:
		return redis.TxFailedErr
	case now.pinned() || now.expired:
		return err
	default:
		return errRetry
	}
}

func (r *request) known(err error) error {
	for _, id := range r.ids {
		r.sessions.giveBack(id)
	}
	return err
}

// unknown keeps the sessions out of use, so that their receipts stay on the node.
func (r *request) unknown(cause error) error {
	if r.ownID != nil {
		return &UnknownOutcomeError{*r.ownID, cause}
	}
	var ids []string
	for _, id := range r.ids {
		ids = append(ids, id.String())
	}
	slices.Sort(ids)
	return &UnknownOutcomeError{strings.Join(ids, ","), cause}
}
