// SPDX-License-Identifier: Apache-2.0

package main

import "strings"

// mergeUnseen gives one name to all elements that open operations append and that no result or other operation mentions.
// No result depends on their order, so the verdict stays the same. The search then tries their subsets, not their permutations.
func mergeUnseen(h *history) {
	// The arguments that append an element, with the position where it starts.
	type site struct {
		arg   *string
		start int
	}
	var sites []site
	var mentions []string
	for _, o := range h.operations {
		results := strings.Split(o.result, "|")
		if o.function != listAppend["txn"] {
			if o.function != pushText && o.function != stream["add"] {
				mentions = append(append(mentions, results...), o.args...)
			} else if o.isOpen() {
				sites = append(sites, site{&o.args[0], 0})
			}
			continue
		}
		for i, step := range o.args {
			if step[0] == 'a' && o.isOpen() {
				sites = append(sites, site{&o.args[i], len("a0:")})
			} else if step[0] == 'r' && i < len(results) {
				mentions = append(mentions, results[i])
			}
		}
	}
	if len(sites) < 2 {
		return
	}
	// A stream shows an element as ID=X.
	seen := "," + strings.ReplaceAll(strings.Join(mentions, ","), "=", ",") + ","
	name := ""
	for _, s := range sites {
		element := (*s.arg)[s.start:]
		if strings.ContainsAny(element, "=|") || strings.Contains(seen, ","+element+",") {
			continue
		}
		if name == "" {
			name = element
		}
		*s.arg = (*s.arg)[:s.start] + name
	}
}
