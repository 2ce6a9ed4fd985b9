// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// jsonl turns a script into a history of the key "k". Steps are separated by ";".
// "add 1>2" is a complete operation. The results "info" and "fail" are those outcomes.
// "add 1" is only a call, and ">2" completes the latest such call.
func jsonl(workload, script string) string {
	lines := []string{`{"format":1}`}
	emit := func(process int, kind, function, value string) {
		lines = append(lines, fmt.Sprintf(`{"i":%d,"p":%d,"k":%q,"w":%q,"f":%q,"key":"k","v":%q}`,
			len(lines), process, kind, workload, function, value))
	}
	open := 0
	for _, step := range strings.Split(script, ";") {
		call, result, completes := strings.Cut(strings.TrimSpace(step), ">")
		function, args, _ := strings.Cut(call, " ")
		if call != "" {
			open++
			emit(open, "invoke", function, args)
		}
		if completes {
			kind := "ok"
			if result == "info" || result == "fail" {
				kind, result = result, ""
			}
			emit(open, kind, function, result)
			open--
		}
	}
	return strings.Join(lines, "\n")
}

func runOn(t *testing.T, content string, flags ...string) (code int, stdout, stderr string) {
	path := filepath.Join(t.TempDir(), "checked.jsonl")
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	var out, errs bytes.Buffer
	code = run(append(flags, path), &out, &errs)
	return code, out.String(), errs.String()
}

func expectIllegal(t *testing.T, workload, script string, want int) {
	t.Helper()
	// The limits are wall time, and the gate runs this test at the lowest priority.
	_, out, errs := runOn(t, jsonl(workload, script), "-key-limit=3m")
	var r report
	if json.Unmarshal([]byte(out), &r) != nil || r.Keys != 1 || len(r.Undecided) != 0 || len(r.Illegal) != want {
		t.Errorf("%s: %s\nwant %d illegal keys, got %s%s", workload, script, want, out, errs)
	}
}

// series joins the steps 1 to count. In each, "#" is its number and "$" is count minus its number.
func series(count int, step string) (script string) {
	for i := 1; i <= count; i++ {
		script += strings.NewReplacer("#", fmt.Sprint(i), "$", fmt.Sprint(count-i)).Replace(step) + ";"
	}
	return script
}

func TestGivenHistory_whenChecked_thenOnlyTheBadEndingIsIllegal(t *testing.T) {
	tested := map[string]bool{}
	for _, c := range []struct{ workload, start, good, bad string }{
		{"register", "read>; cas 1 2>0; write 1>OK; cas 1 2>1;", "read>2", "read>1"},
		{"keys", "write 1>OK;", "read>1", "read>"},
		{"counter", "read>0; add 2>2;", "add 3>5", "add 3>3"},
		{"set", "add 9>1; add 10>1; add 1>1; add 9>0; remove 1>1; remove 1>0;", "read>10,9", "read>1,10,9"},
		{"list-append", "txn a0:5 r1 a2:6>1||1; txn a0:7 a1:8>info;", "txn r0 r1>5,7|8", "txn r0 r1>5,7|"},
		{"queue", "take>; push a>1; push b>2; push c>3; take>a; take>b; done a>1; done a>0; read>c|b;", "take>c", "take>b"},
		{"stream", "add a>1-0; add b>1-1; take>1-0=a; take>1-1=b; claim>1-0,1-1; ack 1-0>1; ack 1-0>0; read>1-0=a,1-1=b|1-1;", "take>", "take>1-1=b"},
		{"lock", "read>|0|0|; expire>0; acquire a>1; acquire b>0; release b>0; expire>1; acquire b>2; write 2 v>1; write 2 w>1; read>b|2|2|w; release b>1;", "write 1 x>0", "write 1 x>1"},
		{"bank-lua", "transfer 0 3 100>1; read>0,100,100,200;", "transfer 0 1 1>0", "transfer 0 1 1>1"},
		{"bank-multi", "transfer 0 1 5 100 100>1; transfer 0 2 5 100 100>0; read>95,105,100,100;", "transfer 2 1 5 100 100>0", "transfer 2 1 5 100 100>1"},
		{"stock", series(20, "buy #>$"), "buy x>-1", "buy x>0"},
		{"stock", "buy 9>19; buy 10>18; buy 1>17; cancel 1>1; cancel 1>0;", "read>18|10,9", "read>17|10,9"},
		{"payment", "read>0; pay 11 5>5; pay 1 2>7;", "pay 11 5>5; read>7", "pay 11 5>12"},
		{"expiry", "read>; set 50>OK; read>x; read>;", "read>", "read>x"},
		{"expiry", "read>;", "set 50>info; read>; read>x", "read>x"},
		{"replica-reads", "push a>1; push b>2;", "read>a,b", "read>b,a"},
		{"json", "push 7>1; push 8>2;", "read>7,8", "read>8,7"},
		{"json", "push 7>1;", "push 8>2", "push 8>2|1"},
		{"blocking-queue", "blocking-take 1 200; push a>1; >a; done 0 a>0;", "read>||a", "read>|a|"},
		{"blocking-stream", "blocking-take 1 200; add a>1-0; >1-0=a;", "read>1-0=a|1-0:1; ack 1-0>1", "read>1-0=a|1-0:0"},
		{"once", "read>||; add s1:1 5>5; add o1 2>7; add s1:1 5>5;", "read>7||", "read>12||"},
		{"once", "push o1 7>1; txn o2 8>8|2; pop o3 1>info;", "pop o3 1>7; script o4 1>16", "pop o3 1>8"},
		{"once", "blocking-pop o1 1>; push o2 7>1;", "blocking-pop o1 1>; read>|7|", "blocking-pop o1 1>7"},
		{"once", "claim o1 7>OK; claim o2 8>; release o3 1>7;", "claim o2 8>; claim o1 7>OK; read>||", "claim o2 8>OK"},
		{"once", "add s1:1 5>info; fetch s1:1 5>NOTRUN;", "add s1:1 5>NOTRUN; read>||", "read>5||"},
		// Concurrent, failed and open operations.
		{"register", "write 1>OK; write 2; read>2;", "read>2; >OK", "read>1; >OK"},
		{"register", "write 1>fail; read>info;", "read>", "read>1"},
		{"register", "write 1>info; write 2>OK; read>2; read>1;", "read>1", "read>2"},
		{"counter", "add 1;", "read>1", "read>2"},
		{"counter", series(6, "add 1>info"), "read>5", "read>7"},
		{"queue", series(3, "push #>info") + "take>3; take>2;", "read>1|3,2", "read>2|3,2"},
		{"stream", series(3, "add #>info"), "read>1-0=3,1-1=2|", "read>1-0=3,1-1=3|"},
		{"list-append", series(8, "txn a0:#>info") + "txn a0:9>7; txn a1:1>1;", "txn a0:10>10", "txn a0:10>7"},
		{"replica-reads", series(8, "push lost#>info") + series(300, "push #>#"), "push x>303", "push x>300"},
	} {
		tested[c.workload] = true
		expectIllegal(t, c.workload, c.start+c.good, 0)
		expectIllegal(t, c.workload, c.start+c.bad, 1)
	}
	for workload := range models {
		if !tested[workload] {
			t.Errorf("the model %s has no test", workload)
		}
	}
}

func TestGivenNoTime_whenChecked_thenTheKeyIsUndecided(t *testing.T) {
	want := `{"keys":1,"operations":1,"illegal":[],"undecided":[{"workload":"counter","key":"k"}]}` + "\n"
	for _, limit := range []string{"-key-limit=0s", "-total-limit=0s"} {
		if code, out, _ := runOn(t, jsonl("counter", "add 1>1; add 1>fail; read>info"), limit); code != 0 || out != want {
			t.Errorf("%s: exit code %d, output %s", limit, code, out)
		}
	}
}

func TestGivenBadInput_whenRead_thenTheErrorNamesTheLine(t *testing.T) {
	for content, want := range map[string]string{
		"":                                    "line 1: expected the header",
		"{}\n{\"i\":":                         "line 2: ",
		"{}\n{}":                              "line 2: the index",
		jsonl("tree", "read>"):                `line 2: unknown workload "tree"`,
		jsonl("counter", "read>0; pop>1"):     `line 4: unknown function "pop"`,
		jsonl("bank-lua", "transfer 0 4 1>1"): "line 2: the arguments",
		jsonl("counter", ">1"):                "line 2: process 0 has no open operation",
	} {
		if code, out, errs := runOn(t, content); code != 2 || out != "" || !strings.Contains(errs, want) {
			t.Errorf("want %q, got exit code %d and %s%s", want, code, out, errs)
		}
	}
}
