// SPDX-License-Identifier: Apache-2.0

package main

import (
	"hash/maphash"
	"time"

	"github.com/anishathalye/porcupine"
)

const unlimited = -1

var hashSeed = maphash.MakeSeed()

// A position is the state of a key with the progress of the search.
type position struct {
	state
	openInRow int  // open operations that took effect since the last completed one
	ended     bool // all completed operations are linearized
}

// check gives the verdict for one key.
//
// Porcupine tries open operations first, in all their orders, before each completed operation.
// So the first searches let only a few open operations take effect in a row.
// A linearization that they find is valid. Only the search without a limit can show that there is none.
func check(h *history, deadline time.Time) porcupine.CheckResult {
	mergeUnseen(h)
	operations := make([]porcupine.Operation, 0, len(h.operations)+1)
	open := 0
	for _, o := range h.operations {
		operations = append(operations, porcupine.Operation{Input: o, Call: o.call, Return: o.ret})
		if o.isOpen() {
			open++
		}
	}
	// The end marker has no input. An open operation that is linearized after it never took effect.
	operations = append(operations, porcupine.Operation{Call: never - 2, Return: never - 1})
	for limit := 1; limit < open && limit <= 3; limit++ {
		if result := search(operations, limit, deadline); result != porcupine.Illegal {
			return result
		}
	}
	return search(operations, unlimited, deadline)
}

func search(operations []porcupine.Operation, openInRowLimit int, deadline time.Time) porcupine.CheckResult {
	left := time.Until(deadline)
	if left <= 0 {
		return porcupine.Unknown
	}
	return porcupine.CheckOperationsTimeout(porcupine.Model{
		Init: func() any { return position{} },
		Step: func(before, input, _ any) (bool, any) {
			p := before.(position)
			o, _ := input.(*operation)
			if !p.step(o, openInRowLimit) {
				return false, nil
			}
			return true, p
		},
		Hash: func(p any) uint64 { return p.(position).hash() },
	}, operations, left)
}

// step applies an operation, and returns false if it cannot be linearized here.
func (p *position) step(o *operation, openInRowLimit int) bool {
	switch {
	case o == nil || p.ended:
		p.ended = true
		return true
	case !o.isOpen():
		p.openInRow = 0
		return o.function.apply(&p.state, o) == o.result
	case p.openInRow == openInRowLimit:
		return false
	}
	if openInRowLimit != unlimited {
		p.openInRow++
	}
	before := p.state
	o.function.apply(&p.state, o)
	// An open operation that changes nothing here can equally be linearized after the end marker.
	return p.state != before
}

func (s state) hash() uint64 {
	var h uint64
	for _, n := range s.number {
		h = h*1000003 + uint64(n)
	}
	for _, t := range s.text {
		h = h*1000003 + maphash.String(hashSeed, t)
	}
	return h
}
