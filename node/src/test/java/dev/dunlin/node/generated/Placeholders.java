// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.generated;

import dev.dunlin.node.command.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// Words of a generated command whose values are known only when it runs.
final class Placeholders {
    /// No byte is this char.
    private static final String MARK = "\u2039";

    /// The host and port of the spare node.
    static final String ADDRESS = MARK + "address";

    /// The shortest timeout, or none for [Step.Via#WAITING].
    static final String SECONDS = MARK + "seconds";

    static final String MILLISECONDS = MARK + "milliseconds";

    private Placeholders() {}

    /// {@return a word that stands for the reply to a command, or for the elements of that reply}
    static String replyOf(String command) {
        return MARK + command;
    }

    static boolean is(String word) {
        return word.startsWith(MARK);
    }

    /// {@return whether the words must stay in their places} Otherwise a random word could become an address or a
    /// timeout.
    static boolean fixesOrder(List<String> words) {
        return words.stream().anyMatch(Placeholders::is);
    }

    /// @param ask runs a command after all earlier ones
    static List<String> resolve(
            List<String> words, boolean waits, int sparePort, Function<List<String>, Reply> ask) {
        List<String> resolved = new ArrayList<>();
        for (String word : words) {
            if (!is(word)) {
                resolved.add(word);
                continue;
            }
            resolved.addAll(
                    switch (word) {
                        case ADDRESS -> List.of("127.0.0.1", Integer.toString(sparePort));
                        case SECONDS -> List.of(waits ? "0" : "0.001");
                        case MILLISECONDS -> List.of(waits ? "0" : "1");
                        default -> words(ask.apply(List.of(word.substring(1).split(" ", -1))));
                    });
        }
        return resolved;
    }

    private static List<String> words(Reply reply) {
        List<String> words = reply.elements().isEmpty() ? List.of(reply.string()) : reply.strings();
        return words.stream()
                .map(word -> word.length() < Shard.ARGUMENT_BYTES_MAX ? word : "")
                .toList();
    }
}
