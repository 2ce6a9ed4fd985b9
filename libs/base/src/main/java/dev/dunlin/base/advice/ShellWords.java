// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.advice;

import java.util.List;
import java.util.stream.Collectors;

/// Quotes arguments for a POSIX shell.
public final class ShellWords {
    private ShellWords() {}

    /// {@return the words on one line} Control characters are escaped, in a form that Bash and Zsh read.
    public static String line(List<String> words) {
        return words.stream().map(ShellWords::quoted).collect(Collectors.joining(" "));
    }

    public static String quoted(String word) {
        // Punctuation at the end would be taken for that of a sentence.
        if (word.matches("[\\w./=:,+@-]*([\\w/=+@-]|\\.\\.\\.)")) {
            return word;
        }
        var text = new StringBuilder("'");
        for (int i = 0; i < word.length(); i++) {
            char c = word.charAt(i);
            if (Character.isISOControl(c)) {
                text.append((c < 0x80 ? "'$'\\x%02x''" : "'$'\\xc2\\x%02x''").formatted((int) c));
            } else {
                text.append(c == '\'' ? "'\\''" : String.valueOf(c));
            }
        }
        return text.append('\'').toString();
    }
}
