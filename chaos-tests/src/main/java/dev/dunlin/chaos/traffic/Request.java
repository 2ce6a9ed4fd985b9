// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.traffic;

import dev.dunlin.chaos.client.Reply;
import dev.dunlin.chaos.history.Event;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// One operation of a workload, and the commands that carry it out. The reply of the last command is its result.
///
/// @param key names the operation's data in the history; it begins with a hash tag, as all keys of the commands do
/// @param journaled whether an entry in the slot's journal follows the commands
public record Request(
        String workload,
        String function,
        String key,
        String argument,
        List<List<String>> commands,
        Function<Reply, @Nullable String> result,
        boolean journaled) {
    /// A request whose result is the [#text] of the reply.
    public Request(
            String workload,
            String function,
            String key,
            String argument,
            List<List<String>> commands) {
        this(workload, function, key, argument, commands, Request::text, true);
    }

    /// {@return a command of these words}
    public static List<String> command(Object... words) {
        return Arrays.stream(words).map(String::valueOf).toList();
    }

    /// {@return null for nil; the elements of an array are joined by commas}
    public static @Nullable String text(Reply reply) {
        return switch (reply) {
            case Reply.Nil _ -> null;
            case Reply.Array(List<Reply> items) ->
                    items.stream().map(Request::text).collect(Collectors.joining(","));
            default -> reply.asText();
        };
    }

    public Request withResult(Function<Reply, @Nullable String> other) {
        return new Request(workload, function, key, argument, commands, other, journaled);
    }

    public Request withoutJournal() {
        return new Request(workload, function, key, argument, commands, result, false);
    }

    boolean hasId() {
        return !commands.isEmpty() && commands.getLast().getFirst().equals("ONCE");
    }

    public boolean isWrite() {
        return !function.endsWith(Event.READ);
    }
}
