// SPDX-License-Identifier: Apache-2.0

// Command porcupine is the second checker of the chaos suite. It checks each key of a history for linearizability.
// It shares no code with the Java checkers.
//
// It prints one JSON object. It exits with 0 if it could check the history, whatever the verdict, and with 2 if it could not.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"os"
	"runtime"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	"github.com/anishathalye/porcupine"
)

const softMemoryLimitBytes = 800 << 20

type report struct {
	Keys       int     `json:"keys"`
	Operations int     `json:"operations"`
	Illegal    []keyID `json:"illegal"`
	Undecided  []keyID `json:"undecided"`
}

func main() {
	debug.SetMemoryLimit(softMemoryLimitBytes)
	os.Exit(run(os.Args[1:], os.Stdout, os.Stderr))
}

func run(args []string, stdout, stderr io.Writer) int {
	flags := flag.NewFlagSet("porcupine", flag.ContinueOnError)
	flags.SetOutput(stderr)
	keyLimit := flags.Duration("key-limit", 5*time.Second, "a key that takes longer is undecided")
	totalLimit := flags.Duration("total-limit", 3*time.Minute, "keys that are not checked by then are undecided")
	if flags.Parse(args) != nil || flags.NArg() != 1 {
		fmt.Fprintln(stderr, "usage: porcupine [-key-limit 5s] [-total-limit 3m] checked.jsonl")
		return 2
	}
	histories, err := readFile(flags.Arg(0))
	if err == nil {
		err = json.NewEncoder(stdout).Encode(checkAll(histories, *keyLimit, time.Now().Add(*totalLimit)))
	}
	if err != nil {
		fmt.Fprintln(stderr, "porcupine:", err)
		return 2
	}
	return 0
}

func checkAll(histories []*history, keyLimit time.Duration, end time.Time) report {
	results := make([]porcupine.CheckResult, len(histories))
	inParallel(len(histories), func(i int) {
		deadline := time.Now().Add(keyLimit)
		if deadline.After(end) {
			deadline = end
		}
		results[i] = check(histories[i], deadline)
	})
	r := report{Keys: len(histories), Illegal: []keyID{}, Undecided: []keyID{}}
	for i, h := range histories {
		r.Operations += len(h.operations)
		switch results[i] {
		case porcupine.Illegal:
			r.Illegal = append(r.Illegal, h.id)
		case porcupine.Unknown:
			r.Undecided = append(r.Undecided, h.id)
		}
	}
	return r
}

// inParallel runs the tasks 0 to count-1. A hard key needs much memory, so at most four run at once.
func inParallel(count int, task func(int)) {
	var taken atomic.Int64
	var workers sync.WaitGroup
	for w := 0; w < runtime.NumCPU() && w < 4; w++ {
		workers.Add(1)
		go func() {
			defer workers.Done()
			for n := int(taken.Add(1)); n <= count; n = int(taken.Add(1)) {
				task(n - 1)
			}
		}()
	}
	workers.Wait()
}
