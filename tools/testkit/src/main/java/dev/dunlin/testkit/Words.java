// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit;

import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

/// Lets a test write a command, or a list of names, as people type it.
public final class Words {
    private Words() {}

    /// {@return the words of a line} Each word `{}` stands for the next argument, which is not split.
    public static String[] of(String line, Object... arguments) {
        Iterator<Object> next = List.of(arguments).iterator();
        return Programs.words(
                Stream.of(line.split(" ", -1))
                        .map(word -> word.equals("{}") ? next.next() : word)
                        .toList());
    }
}
