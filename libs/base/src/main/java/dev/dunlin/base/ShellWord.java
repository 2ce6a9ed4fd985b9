// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base;

/// Quotes one argument of an advised command for a POSIX shell.
public final class ShellWord {
    private ShellWord() {}

    public static String quoted(String word) {
        return word.matches("[\\w./=:,+@-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
