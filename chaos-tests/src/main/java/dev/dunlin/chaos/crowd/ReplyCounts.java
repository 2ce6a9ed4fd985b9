// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.crowd;

import dev.dunlin.chaos.client.Reply;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;

/// What the clients were told, by kind: replies, errors by their first word, connections that were refused or closed.
///
/// Thread: any.
final class ReplyCounts {
    /// Errors with which a node that is full may answer, or a command that has the wrong type of key.
    private static final Set<String> CLEAR = Set.of("OOM", "WRONGTYPE");

    private static final Set<String> CLEAR_TEXTS =
            Set.of(
                    "ERR max number of clients reached",
                    "ERR the reply takes more than",
                    "ERR value is not an integer or out of range",
                    "ERR hash value is not an integer",
                    "ERR string exceeds maximum allowed size");

    private final Map<String, LongAdder> counts = new ConcurrentSkipListMap<>();
    private final Map<String, LongAdder> unclear = new ConcurrentSkipListMap<>();

    void count(String what) {
        counts.computeIfAbsent(what, _ -> new LongAdder()).increment();
    }

    void reply(Reply reply) {
        if (!(reply instanceof Reply.Failure(String text))) {
            count("replies");
            return;
        }
        String word = text.split(" ", 2)[0];
        count(word.equals("ERR") ? "errors ERR" : "errors " + word);
        if (!CLEAR.contains(word) && CLEAR_TEXTS.stream().noneMatch(text::startsWith)) {
            unclear.computeIfAbsent(text, _ -> new LongAdder()).increment();
        }
    }

    long acknowledged() {
        return counts.getOrDefault("replies", new LongAdder()).sum();
    }

    Map<String, LongAdder> counts() {
        return counts;
    }

    /// {@return errors that do not say what a full node should say}
    Map<String, LongAdder> unclear() {
        return unclear;
    }
}
