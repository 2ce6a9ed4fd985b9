// SPDX-License-Identifier: Apache-2.0

package dunlin

import (
	"fmt"
	"slices"
	"strings"

	"github.com/redis/go-redis/v9"
)

// A kind that neither reads nor writes, such as that of PUBLISH, gets no id and no retry.
type kind struct {
	reads, writes, hasKeys, hasSubcommands bool
}

var (
	scripts = []string{"eval", "evalsha", "fcall"}
	// The library sends some of these for the application, and a failover must not fail them.
	harmless = []string{"script|exists", "script|load", "time"}
	// The library needs these to connect, so they cannot wait for the table of commands.
	connectionCommands = []string{
		"asking", "auth", "client", "cluster", "command", "hello", "ping", "readonly", "select", "sentinel",
	}
)

type commandTable map[string]kind

// add takes a reply of COMMAND.
func (table commandTable) add(reply any) {
	infos, _ := reply.([]any)
	for _, info := range infos {
		fields, _ := info.([]any)
		if len(fields) < 10 {
			continue
		}
		name, _ := fields[0].(string)
		name = strings.ToLower(name)
		flags, _ := fields[2].([]any)
		firstKey, _ := fields[3].(int64)
		subcommands, _ := fields[9].([]any)
		takesID := !slices.Contains(flags, "admin") && name != "migrate"
		table[name] = kind{
			reads:          slices.Contains(flags, "readonly") || slices.Contains(harmless, name),
			writes:         takesID && slices.Contains(flags, "write") || slices.Contains(scripts, name),
			hasKeys:        firstKey > 0 || slices.Contains(flags, "movablekeys"),
			hasSubcommands: len(subcommands) > 0,
		}
		table.add(subcommands)
	}
}

func (table commandTable) kindOf(cmd redis.Cmder) kind {
	name := cmd.Name()
	found := table[name]
	if found.hasSubcommands {
		return table[name+"|"+strings.ToLower(argument(cmd, 1))]
	}
	if slices.Contains(scripts, name) {
		return kind{writes: true, hasKeys: argument(cmd, 2) != "0"}
	}
	return found
}

func argument(cmd redis.Cmder, position int) string {
	args := cmd.Args()
	if position >= len(args) {
		return ""
	}
	if bytes, ok := args[position].([]byte); ok {
		return string(bytes)
	}
	return fmt.Sprint(args[position])
}
