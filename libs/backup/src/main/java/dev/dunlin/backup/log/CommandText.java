// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.log;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.base.text.Escapes;
import dev.dunlin.formats.aof.LoggedName;
import dev.dunlin.formats.rdb.ValueCommands;
import java.util.List;
import java.util.Locale;

/// Reads the words of commands.
public final class CommandText {
    private static final int SHOWN_BYTES_MAX = 80;

    private CommandText() {}

    public static String name(List<byte[]> command) {
        String name = word(command, 0);
        return LoggedName.meansXgroup(name) ? "XGROUP" : name;
    }

    /// {@return a name, option or number in upper case; empty when the command is shorter}
    public static String word(List<byte[]> command, int index) {
        return index < command.size() ? start(command.get(index)).toUpperCase(Locale.ROOT) : "";
    }

    /// {@return a key as a message may show it}
    public static String shown(byte[] key) {
        return '"'
                + start(key).replaceAll("[^ -~]", "?")
                + (key.length > SHOWN_BYTES_MAX ? "...\"" : "\"");
    }

    /// {@return the beginning of a word in double quotes, with the escapes that redis-cli reads}
    public static String escaped(byte[] word, int bytesMax) {
        String start = new String(word, 0, Math.min(word.length, bytesMax), ISO_8859_1);
        return '"'
                + Escapes.hex(Escapes.quotes(start), Escapes::isBeyondAscii)
                + (word.length > bytesMax ? "\"..." : "\"");
    }

    /// {@return the name and the first argument, for a message}
    public static String shown(List<byte[]> command) {
        return name(command) + (command.size() > 1 ? " " + shown(command.get(1)) : "");
    }

    private static String start(byte[] word) {
        return new String(word, 0, Math.min(word.length, SHOWN_BYTES_MAX), ISO_8859_1);
    }

    /// {@return a FUNCTION command that may run twice} Each shard of a source loads the same libraries, so the target gets them several times.
    public static List<byte[]> repeatable(List<byte[]> function) {
        return switch (word(function, 1)) {
            case "LOAD" -> ValueCommands.words("FUNCTION", "LOAD", "REPLACE", function.getLast());
            case "RESTORE" ->
                    function.size() < 3 || word(function, 3).equals("FLUSH")
                            ? function
                            : ValueCommands.words(function.subList(0, 3), "REPLACE");
            default -> function;
        };
    }
}
