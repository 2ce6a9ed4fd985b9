// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.scripting;

import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.resp.RespError;
import java.util.Collection;
import java.util.List;

/// What a script or function declares about itself.
///
/// @param declared whether it declares anything; scripts without a first line like `#!lua` are checked command by command instead
/// @param names the flags as FUNCTION LIST shows them
record ScriptFlags(boolean declared, List<String> names) {
    static final ScriptFlags NONE = new ScriptFlags(false, List.of());

    private static final List<String> ALL =
            List.of("no-writes", "allow-oom", "allow-stale", "no-cluster", "allow-cross-slot-keys");

    static boolean isFlag(String name) {
        return ALL.contains(name);
    }

    /// {@return these flags in Redis's order}
    static ScriptFlags of(Collection<String> names) {
        return new ScriptFlags(true, ALL.stream().filter(names::contains).toList());
    }

    /// {@return the flags in a script's first line}
    ///
    /// @param line `#!lua flags=no-writes,allow-stale`
    /// @throws CommandException when it says something else
    static ScriptFlags parse(String line) {
        List<String> words = List.of(line.strip().split("\\s+", -1));
        if (!words.getFirst().equals("#!lua")) {
            throw refusal("Unexpected engine in script shebang: " + words.getFirst());
        }
        ScriptFlags flags = of(List.of());
        for (String word : words.subList(1, words.size())) {
            if (!word.startsWith("flags=")) {
                throw refusal("Unknown lua shebang option: " + word);
            }
            List<String> names = List.of(word.substring("flags=".length()).split(",", -1));
            for (String name : names) {
                if (!isFlag(name) && !name.isEmpty()) {
                    throw refusal("Unexpected flag in script shebang: " + name);
                }
            }
            flags = of(names);
        }
        return flags;
    }

    private static CommandException refusal(String text) {
        return new CommandException(RespError.ofBytes("ERR " + text));
    }

    boolean has(String name) {
        return names.contains(name);
    }
}
