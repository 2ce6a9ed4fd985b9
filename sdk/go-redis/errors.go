// SPDX-License-Identifier: Apache-2.0

package dunlin

import (
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/redis/go-redis/v9"
)

// UnknownOutcomeError means that a write has run once or not at all.
type UnknownOutcomeError struct {
	// ID is the request id.
	ID string
	// Cause is the error that ended the retries.
	Cause error
}

func (e *UnknownOutcomeError) Error() string {
	return fmt.Sprintf("dunlin: the write with the id %q may or may not have run; check the data before you repeat it: %v", e.ID, e.Cause)
}

// Unwrap hides a cause that is a reply. Code that finds NOSCRIPT or the like in an error takes the
// write to have failed, and repeats it.
func (e *UnknownOutcomeError) Unwrap() error {
	if isReply(e.Cause) {
		return nil
	}
	return e.Cause
}

var (
	errNoOnce = errors.New("dunlin: this server has no request ids, so the write has not run; " +
		"ExactlyOnce needs a Dunlin newer than 2.0.0 on all nodes")
	errSeveralWrites = errors.New("dunlin: WithID names one write, but this pipeline has several; use a transaction")
	errBypassed      = errors.New("dunlin: the write has run, but without a request id; " +
		"call ExactlyOnce before the client is used, and do not use a full-duplex AutoPipeliner")

	clockCodes     = []string{"IDAHEAD", "RECEIPTGONE"}
	temporaryCodes = []string{"CLUSTERDOWN", "LOADING", "MASTERDOWN", "NOREPLICAS", "READONLY", "TRYAGAIN"}
	redirectCodes  = []string{"ASK", "MOVED"}
	refusalCodes   = slices.Concat(clockCodes, temporaryCodes, redirectCodes, []string{
		"BUSY", "EXECABORT", "MISCONF", "NOAUTH", "NOPERM", "NORECEIPTS", "NOSCRIPT", "OOM", "UNBLOCKED", "WRONGPASS",
	})
)

func isReply(err error) bool {
	_, ok := errors.AsType[redis.Error](err)
	return ok
}

// replyText is the text of an error reply, or of the reason for which EXEC was refused.
func replyText(err error) string {
	reply, ok := errors.AsType[redis.Error](err)
	if !ok {
		return ""
	}
	if _, reason, found := strings.Cut(reply.Error(), "because of: "); found && redis.IsExecAbortError(reply) {
		return reason
	}
	return reply.Error()
}

func codeOf(err error) string {
	code, _, _ := strings.Cut(replyText(err), " ")
	return code
}

// nodeTimeMs returns the time in an error that says that an id is too old or too new.
func nodeTimeMs(err error) (int64, bool) {
	words := strings.SplitN(replyText(err), " ", 3)
	if len(words) < 2 || !slices.Contains(clockCodes, words[0]) {
		return 0, false
	}
	unixMs, parseErr := strconv.ParseInt(words[1], 10, 64)
	return unixMs, parseErr == nil
}

func lacksOnce(err error) bool {
	return strings.Contains(replyText(err), "unknown command 'ONCE'")
}

func isTemporary(err error, cluster bool) bool {
	if isReply(err) {
		code := codeOf(err)
		return slices.Contains(temporaryCodes, code) || cluster && slices.Contains(redirectCodes, code) ||
			redis.IsMaxClientsError(err)
	}
	_, network := errors.AsType[net.Error](err)
	return network || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) ||
		errors.Is(err, redis.ErrPoolTimeout) || errors.Is(err, redis.ErrClusterTopologyUnhealthy)
}

// isReplyOfCommand is false for a refusal, which says nothing about earlier attempts.
func isReplyOfCommand(err error) bool {
	return isReply(err) && !slices.Contains(refusalCodes, codeOf(err)) && !lacksOnce(err) && !redis.IsMaxClientsError(err)
}
