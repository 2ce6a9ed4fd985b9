// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// A state is the content of one key. Each model names the fields that it uses. The zero value is a new key.
type state struct {
	number [4]int64
	text   [3]string
}

// A function changes the state as an operation does, and returns the result that the client must see. Nil is "".
type function struct {
	syntax *regexp.Regexp
	apply  func(s *state, o *operation) string
}

// A model holds the functions of a workload by name.
type model map[string]*function

var models = map[string]model{
	"register": register, "keys": register, "counter": counter, "set": set, "list-append": listAppend,
	"queue": queue, "stream": stream, "lock": lock, "bank-lua": bankLua, "bank-multi": bankMulti,
	"stock": stock, "payment": payment, "expiry": expiry, "replica-reads": replicaReads,
	"blocking-queue": blockingQueue, "blocking-stream": blockingStream, "json": replicaReads, "once": once,
}

// The syntax of arguments.
const (
	ignored = `.*`
	word    = `[^\s,]+`
	integer = `-?\d{1,18}`
	account = `[0-3]`
	worker  = `[01]`
	txnStep = `(a[0-2]:` + word + `|r[0-2])`
)

func define(syntax string, apply func(s *state, o *operation) string) *function {
	return &function{regexp.MustCompile("^" + syntax + "$"), apply}
}

// integer returns an argument that the function's syntax has already checked.
func (o *operation) integer(index int) int64 {
	n, _ := strconv.ParseInt(o.args[index], 10, 64)
	return n
}

func decimal(n int64) string { return strconv.FormatInt(n, 10) }

func bit(b bool) string {
	if b {
		return "1"
	}
	return "0"
}

var (
	readText   = define(ignored, func(s *state, _ *operation) string { return s.text[0] })
	readNumber = define(ignored, func(s *state, _ *operation) string { return decimal(s.number[0]) })
	pushText   = define(word, func(s *state, o *operation) string { return push(&s.text[0], o.args[0]) })
)

// text: the value.
var register = model{
	"read": readText,
	"write": define(word, func(s *state, o *operation) string {
		s.text[0] = o.args[0]
		return "OK"
	}),
	"cas": define(word+" "+word, func(s *state, o *operation) string {
		if s.text[0] != o.args[0] {
			return "0"
		}
		s.text[0] = o.args[1]
		return "1"
	}),
}

// number: the total.
var counter = model{
	"read": readNumber,
	"add": define(integer, func(s *state, o *operation) string {
		s.number[0] += o.integer(0)
		return decimal(s.number[0])
	}),
}

// text: the members, sorted.
var set = model{
	"read":   readText,
	"add":    define(word, func(s *state, o *operation) string { return bit(insert(&s.text[0], o.args[0])) }),
	"remove": define(word, func(s *state, o *operation) string { return bit(remove(&s.text[0], o.args[0])) }),
}

// text: the three lists.
var listAppend = model{
	"txn": define(txnStep+"( "+txnStep+")*", func(s *state, o *operation) string {
		parts := make([]string, len(o.args))
		for i, step := range o.args {
			if list := &s.text[step[1]-'0']; step[0] == 'a' {
				parts[i] = push(list, step[3:])
			} else {
				parts[i] = *list
			}
		}
		return strings.Join(parts, "|")
	}),
}

// text: the list.
var replicaReads = model{"read": readText, "push": pushText}

// text: the queue, the processing list.
var queue = model{
	"read": define(ignored, func(s *state, _ *operation) string { return s.text[0] + "|" + s.text[1] }),
	"push": pushText,
	"done": define(word, func(s *state, o *operation) string { return bit(remove(&s.text[1], o.args[0])) }),
	"take": define(ignored, func(s *state, _ *operation) string {
		head := pop(&s.text[0])
		if head != "" {
			push(&s.text[1], head)
		}
		return head
	}),
}

// text: the entries, the pending ids. number: entries added, entries delivered.
var stream = model{
	"read":  queue["read"],
	"ack":   queue["done"],
	"claim": define(ignored, func(s *state, _ *operation) string { return s.text[1] }),
	"add": define(word, func(s *state, o *operation) string {
		id := "1-" + decimal(s.number[0])
		s.number[0]++
		push(&s.text[0], id+"="+o.args[0])
		return id
	}),
	"take": define(ignored, func(s *state, _ *operation) string {
		next := s.number[1]
		if next == s.number[0] {
			return ""
		}
		s.number[1]++
		push(&s.text[1], "1-"+decimal(next))
		return elements(s.text[0])[next]
	}),
}

// text: the queue, the processing lists of workers 0 and 1.
var blockingQueue = model{
	"read": define(ignored, func(s *state, _ *operation) string { return strings.Join(s.text[:], "|") }),
	"push": pushText,
	"done": define(worker+" "+word, func(s *state, o *operation) string {
		return bit(remove(&s.text[1+o.integer(0)], o.args[1]))
	}),
	"blocking-take": define(worker+" "+integer, func(s *state, o *operation) string {
		head := pop(&s.text[0])
		if head != "" {
			push(&s.text[1+o.integer(0)], head)
		}
		return head
	}),
}

// As stream, but a pending entry is ID:WORKER.
var blockingStream = model{
	"read": stream["read"],
	"add":  stream["add"],
	"ack": define(word, func(s *state, o *operation) string {
		return bit(remove(&s.text[1], o.args[0]+":0") || remove(&s.text[1], o.args[0]+":1"))
	}),
	"blocking-take": define(worker+" "+integer, func(s *state, o *operation) string {
		entry := stream["take"].apply(s, o)
		if entry != "" {
			s.text[1] += ":" + o.args[0]
		}
		return entry
	}),
}

// text: the holder, the value. number: the last token, the fence.
var lock = model{
	"read": define(ignored, func(s *state, _ *operation) string {
		return fmt.Sprintf("%s|%d|%d|%s", s.text[0], s.number[0], s.number[1], s.text[1])
	}),
	"acquire": define(word, func(s *state, o *operation) string {
		if s.text[0] != "" {
			return "0"
		}
		s.text[0] = o.args[0]
		s.number[0]++
		return decimal(s.number[0])
	}),
	"release": define(word, func(s *state, o *operation) string { return bit(remove(&s.text[0], o.args[0])) }),
	"expire":  define(ignored, func(s *state, _ *operation) string { return bit(pop(&s.text[0]) != "") }),
	"write": define(integer+" "+word, func(s *state, o *operation) string {
		if o.integer(0) < s.number[1] {
			return "0"
		}
		s.number[1], s.text[1] = o.integer(0), o.args[1]
		return "1"
	}),
}

const (
	openingBalance = 100
	transferSyntax = account + " " + account + " " + integer
)

func (s *state) balance(account int64) int64 { return openingBalance + s.number[account] }

func (s *state) transferIf(allowed bool, o *operation) string {
	if allowed {
		s.number[o.integer(0)] -= o.integer(2)
		s.number[o.integer(1)] += o.integer(2)
	}
	return bit(allowed)
}

// number: the change of each balance.
var bankLua = model{
	"read": define(ignored, func(s *state, _ *operation) string {
		return fmt.Sprintf("%d,%d,%d,%d", s.balance(0), s.balance(1), s.balance(2), s.balance(3))
	}),
	"transfer": define(transferSyntax, func(s *state, o *operation) string {
		return s.transferIf(s.balance(o.integer(0)) >= o.integer(2), o)
	}),
}

var bankMulti = model{
	"read": bankLua["read"],
	"transfer": define(transferSyntax+" "+integer+" "+integer, func(s *state, o *operation) string {
		return s.transferIf(s.balance(o.integer(0)) == o.integer(3) && s.balance(o.integer(1)) == o.integer(4), o)
	}),
}

const itemsInStock = 20

func (s *state) itemsLeft() int64 { return itemsInStock - int64(len(elements(s.text[0]))) }

// text: the orders, sorted.
var stock = model{
	"read":   define(ignored, func(s *state, _ *operation) string { return decimal(s.itemsLeft()) + "|" + s.text[0] }),
	"cancel": set["remove"],
	"buy": define(word, func(s *state, o *operation) string {
		if s.itemsLeft() == 0 {
			return "-1"
		}
		insert(&s.text[0], o.args[0])
		return decimal(s.itemsLeft())
	}),
}

// number: the balance. text: ID=RECEIPT of each payment, sorted.
var payment = model{
	"read": readNumber,
	"pay": define(word+" "+integer, func(s *state, o *operation) string {
		prefix := o.args[0] + "="
		if _, rest, paid := strings.Cut(","+s.text[0], ","+prefix); paid {
			return pop(&rest)
		}
		s.number[0] += o.integer(1)
		insert(&s.text[0], prefix+decimal(s.number[0]))
		return decimal(s.number[0])
	}),
}

// withID defines a function whose arguments are an id and a number. Only the first attempt with an id runs.
func withID(run func(s *state, value string) string) *function {
	return define(word+" "+integer, func(s *state, o *operation) string {
		prefix := o.args[0] + "="
		if _, rest, ran := strings.Cut(","+s.text[2], ","+prefix); ran {
			return pop(&rest)
		}
		reply := run(s, o.args[1])
		insert(&s.text[2], prefix+reply)
		return reply
	})
}

// increase adds a number that a function's syntax has checked, and returns the total.
func (s *state) increase(amount string) string {
	n, _ := strconv.ParseInt(amount, 10, 64)
	s.number[0] += n
	return decimal(s.number[0])
}

var popJob = withID(func(s *state, _ string) string { return pop(&s.text[0]) })

// number: the total. text: the jobs, the holder, ID=REPLY of each request, sorted.
var once = model{
	"read": define(ignored, func(s *state, _ *operation) string {
		// A total of 0 is a missing key.
		return strings.TrimPrefix(decimal(s.number[0]), "0") + "|" + s.text[0] + "|" + s.text[1]
	}),
	"add":          withID((*state).increase),
	"push":         withID(func(s *state, job string) string { return push(&s.text[0], job) }),
	"pop":          popJob,
	"blocking-pop": popJob,
	"release":      withID(func(s *state, _ string) string { return pop(&s.text[1]) }),
	"fetch":        withID(func(*state, string) string { return "NOTRUN" }),
	"txn":          withID(func(s *state, n string) string { return s.increase(n) + "|" + push(&s.text[0], n) }),
	"claim": withID(func(s *state, holder string) string {
		if s.text[1] != "" {
			return ""
		}
		s.text[1] = holder
		return "OK"
	}),
	"script": withID(func(s *state, _ string) string {
		if s.text[0] == "" {
			return ""
		}
		return s.increase(pop(&s.text[0]))
	}),
}

// text: the value. number: 1 once a read has seen that the key expired.
var expiry = model{
	"set": define(ignored, func(s *state, _ *operation) string {
		if s.number[0] == 0 {
			s.text[0] = "x"
		}
		return "OK"
	}),
	"read": define(ignored, func(s *state, o *operation) string {
		if s.text[0] != "" && o.result == "" {
			s.text[0], s.number[0] = "", 1
		}
		return s.text[0]
	}),
}
