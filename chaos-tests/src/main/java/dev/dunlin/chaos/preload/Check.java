// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.preload;

import dev.dunlin.chaos.client.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/// A read, and what it must return. Pure.
///
/// @param expected the strings and numbers of the reply, with nested arrays flattened
/// @param compared selects the part of the flattened reply that `expected` describes
record Check(List<String> command, List<String> expected, UnaryOperator<List<String>> compared) {
    static final String NIL = new Reply.Nil().asText();

    private static final int SHOWN_WORDS = 4;

    Check(List<String> command, List<String> expected) {
        this(command, expected, UnaryOperator.identity());
    }

    /// {@return the first difference, in words; empty if there is none}
    Optional<String> difference(Reply reply) {
        List<String> flat = new ArrayList<>();
        flatten(reply, flat);
        List<String> actual = compared.apply(flat);
        int at = Arrays.mismatch(actual.toArray(), expected.toArray());
        if (at < 0) {
            return Optional.empty();
        }
        String read = command.stream().limit(SHOWN_WORDS).collect(Collectors.joining(" "));
        return Optional.of(
                "%s: item %d is %s, not %s"
                        .formatted(read, at, item(actual, at), item(expected, at)));
    }

    private static String item(List<String> items, int index) {
        return index < items.size()
                ? items.get(index).replaceFirst("(?<=^.{16}).{4,}(?=.{16}$)", "...")
                : "absent";
    }

    private static void flatten(Reply reply, List<String> flat) {
        if (reply instanceof Reply.Array(List<Reply> items)) {
            items.forEach(item -> flatten(item, flat));
        } else {
            flat.add(reply.asText());
        }
    }
}
