// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"os"
	"strings"
)

const (
	maxLineBytes = 64 << 20
	batchBytes   = 1 << 20
	// The return index of an operation whose outcome is unknown.
	never = math.MaxInt64
)

type keyID struct {
	Workload string `json:"workload"`
	Key      string `json:"key"`
}

// A history holds the operations on one key, in call order.
type history struct {
	id         keyID
	operations []*operation
}

type operation struct {
	function       *function
	args           []string
	result         string // nil is ""
	call, ret      int64
	isRead, failed bool
}

func (o *operation) isOpen() bool { return o.ret == never }

type event struct {
	Index    *int64 `json:"i"`
	Process  int64  `json:"p"`
	Kind     string `json:"k"`
	Workload string `json:"w"`
	Function string `json:"f"`
	Key      string `json:"key"`
	Value    string `json:"v"`
	err      error
}

type reader struct {
	histories []*history
	byKey     map[keyID]*history
	open      map[int64]*operation // by process
	lastIndex int64
}

// readFile returns the histories without failed operations and without reads that have no result.
// An operation that never completes counts as info.
func readFile(path string) ([]*history, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	r := reader{byKey: map[keyID]*history{}, open: map[int64]*operation{}, lastIndex: -1}
	lines := bufio.NewScanner(file)
	lines.Buffer(make([]byte, 1<<20), maxLineBytes)
	var header map[string]any
	if !lines.Scan() || json.Unmarshal(lines.Bytes(), &header) != nil || header["k"] != nil {
		return nil, fmt.Errorf("%s, line 1: expected the header of a history", path)
	}
	number := 2
	for batch := decodeBatch(lines); len(batch) > 0; batch = decodeBatch(lines) {
		for i := range batch {
			if err := r.add(&batch[i]); err != nil {
				return nil, fmt.Errorf("%s, line %d: %w", path, number, err)
			}
			number++
		}
	}
	if err := lines.Err(); err != nil {
		return nil, fmt.Errorf("%s, line %d: %w", path, number, err)
	}
	for _, h := range r.histories {
		kept := h.operations[:0]
		for _, o := range h.operations {
			if !o.failed && !(o.isRead && o.isOpen()) {
				kept = append(kept, o)
			}
		}
		h.operations = kept
	}
	return r.histories, nil
}

// decodeBatch decodes the next lines in parallel. Decoding is the largest cost of a check.
func decodeBatch(lines *bufio.Scanner) []event {
	var texts [][]byte
	for size := 0; size < batchBytes && lines.Scan(); size += len(lines.Bytes()) + 1 {
		texts = append(texts, append([]byte(nil), lines.Bytes()...))
	}
	events := make([]event, len(texts))
	inParallel(len(texts), func(i int) { events[i].err = json.Unmarshal(texts[i], &events[i]) })
	return events
}

func (r *reader) add(e *event) error {
	if e.err != nil {
		return e.err
	}
	if e.Index == nil || *e.Index <= r.lastIndex {
		return errors.New("the index i is missing or does not increase")
	}
	r.lastIndex = *e.Index
	if e.Process < 0 {
		return nil
	}
	if e.Kind == "invoke" {
		return r.invoke(e)
	}
	o := r.open[e.Process]
	if o == nil {
		return fmt.Errorf("process %d has no open operation", e.Process)
	}
	delete(r.open, e.Process)
	switch e.Kind {
	case "ok":
		o.ret, o.result = *e.Index, e.Value
	case "fail":
		o.failed = true
	case "info":
	default:
		return fmt.Errorf("unknown kind %q", e.Kind)
	}
	return nil
}

func (r *reader) invoke(e *event) error {
	m := models[e.Workload]
	f := m[e.Function]
	switch {
	case m == nil:
		return fmt.Errorf("unknown workload %q; add its model to models.go", e.Workload)
	case f == nil:
		return fmt.Errorf("unknown function %q of workload %s; add it to models.go", e.Function, e.Workload)
	case !f.syntax.MatchString(e.Value):
		return fmt.Errorf("the arguments %q of %s do not match %s", e.Value, e.Function, f.syntax)
	case r.open[e.Process] != nil:
		return fmt.Errorf("process %d already has an open operation", e.Process)
	}
	id := keyID{e.Workload, e.Key}
	h := r.byKey[id]
	if h == nil {
		h = &history{id: id}
		r.byKey[id] = h
		r.histories = append(r.histories, h)
	}
	o := &operation{function: f, args: strings.Fields(e.Value), call: *e.Index, ret: never, isRead: e.Function == "read"}
	h.operations = append(h.operations, o)
	r.open[e.Process] = o
	return nil
}
