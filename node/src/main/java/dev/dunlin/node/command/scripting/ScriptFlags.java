// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.scripting;

import dev.dunlin.formats.codec.ConfigWords;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.resp.RespError;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// What a script or function declares about itself.
///
/// @param declared whether it declares anything; scripts without a first line like `#!lua` are checked command by command instead
/// @param names the flags as FUNCTION LIST shows them
/// @param commandFlags the flags of a command that does the same; they decide whether the script may start
record ScriptFlags(boolean declared, List<String> names, Set<Flag> commandFlags) {
    static final ScriptFlags NONE = new ScriptFlags(false, List.of(), Set.of(Flag.MAY_REPLICATE));

    private static final List<String> ALL =
            List.of("no-writes", "allow-oom", "allow-stale", "no-cluster", "allow-cross-slot-keys");

    static boolean isFlag(String name) {
        return ALL.contains(name);
    }

    /// {@return these flags in Redis's order}
    static ScriptFlags of(Collection<String> names) {
        Set<Flag> flags = EnumSet.noneOf(Flag.class);
        if (!names.contains("no-writes")) {
            flags.add(Flag.WRITE);
            if (!names.contains("allow-oom")) {
                flags.add(Flag.DENYOOM);
            }
        }
        if (names.contains("allow-stale")) {
            flags.add(Flag.STALE);
        }
        if (names.contains("allow-cross-slot-keys")) {
            flags.add(Flag.READS_ANY_KEY);
        }
        return new ScriptFlags(true, ALL.stream().filter(names::contains).toList(), flags);
    }

    /// {@return the flags in a script's first line}
    ///
    /// @param line `#!lua flags=no-writes,allow-stale`
    /// @throws CommandException when it says something else
    static ScriptFlags parse(String line) {
        List<String> words =
                ConfigWords.splitBytes(line)
                        .orElseThrow(() -> refusal("Invalid engine in script shebang"));
        if (!words.getFirst().equals("#!lua")) {
            throw refusal("Unexpected engine in script shebang: " + words.getFirst());
        }
        Set<String> flags = new HashSet<>();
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
            flags.addAll(names);
        }
        return of(flags);
    }

    private static CommandException refusal(String text) {
        return new CommandException(RespError.ofBytes("ERR " + text));
    }

    /// {@return [#commandFlags] for one call}
    ///
    /// @param readOnlyCommand whether a command like EVAL_RO calls the script
    Set<Flag> ofCall(boolean readOnlyCommand) {
        return readOnlyCommand && !declared ? Set.of() : commandFlags;
    }

    /// {@return whether all keys that the script uses in a cluster must be in one slot}
    boolean needsOneSlot() {
        return declared && !has("allow-cross-slot-keys");
    }

    boolean has(String name) {
        return names.contains(name);
    }
}
