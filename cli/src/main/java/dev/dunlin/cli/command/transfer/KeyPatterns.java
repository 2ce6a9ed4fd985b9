// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.transfer;

import dev.dunlin.backup.load.model.KeyPattern;
import dev.dunlin.cli.base.CliException;

/// Reads a pattern for keys from the command line.
public final class KeyPatterns {
    /// The JVM puts it in place of each byte of an argument that the locale cannot decode.
    private static final int REPLACEMENT_CHARACTER = 0xFFFD;

    private KeyPatterns() {}

    public static KeyPattern parse(String argument) {
        if (argument.indexOf(REPLACEMENT_CHARACTER) >= 0) {
            throw CliException.usage(
                    "the pattern has bytes that are not text in this locale",
                    "set LC_ALL=C.UTF-8, or write each such byte as \\xNN");
        }
        return new KeyPattern(argument);
    }
}
