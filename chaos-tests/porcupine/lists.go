// SPDX-License-Identifier: Apache-2.0

package main

import (
	"strconv"
	"strings"
)

// A list is its elements joined by commas, as in a history. That keeps states immutable and comparable.

func elements(list string) []string {
	if list == "" {
		return nil
	}
	return strings.Split(list, ",")
}

// push appends an element and returns the new length.
func push(list *string, element string) string {
	if *list != "" {
		element = *list + "," + element
	}
	*list = element
	return strconv.Itoa(strings.Count(element, ",") + 1)
}

// pop removes and returns the first element, or "" if there is none.
func pop(list *string) (head string) {
	head, *list, _ = strings.Cut(*list, ",")
	return head
}

// remove deletes the first occurrence of an element, and returns whether there was one.
func remove(list *string, element string) bool {
	before, after, found := strings.Cut(","+*list+",", ","+element+",")
	if found {
		*list = strings.Trim(before+","+after, ",")
	}
	return found
}

// insert adds an element to a sorted list, and returns false if it was already there.
func insert(list *string, element string) bool {
	for rest := *list; rest != ""; {
		offset := len(*list) - len(rest)
		if next := pop(&rest); next == element {
			return false
		} else if next > element {
			*list = (*list)[:offset] + element + "," + (*list)[offset:]
			return true
		}
	}
	push(list, element)
	return true
}
