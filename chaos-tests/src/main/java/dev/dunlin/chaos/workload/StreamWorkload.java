// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.workload;

import static dev.dunlin.chaos.traffic.Request.command;

import dev.dunlin.chaos.client.Reply;
import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.traffic.Request;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The steps of the workload `stream`. Ids are `1-N`, so that they do not depend on a clock.
final class StreamWorkload {
    private StreamWorkload() {}

    static void step(Session session) {
        String key = session.key();
        long value = session.unique();
        String consumer = "c" + session.random(3);
        switch (session.random(8)) {
            case 0, 1, 2 ->
                    send(
                            session,
                            "add",
                            value,
                            command("XADD", key, "1-*", "v", value),
                            Request::text);
            case 3, 4, 5 ->
                    send(
                                    session,
                                    "take",
                                    "",
                                    command(
                                            "XREADGROUP",
                                            "GROUP",
                                            "g",
                                            consumer,
                                            "COUNT",
                                            1,
                                            "STREAMS",
                                            key,
                                            ">"),
                                    StreamWorkload::delivered)
                            .filter(_ -> session.random(3) > 0)
                            .map(entry -> entry.split("=", -1)[0])
                            .ifPresent(id ->
                                    send(
                                            session,
                                            "ack",
                                            id,
                                            command("XACK", key, "g", id),
                                            Request::text));
            case 6 ->
                    send(
                            session,
                            "claim",
                            "",
                            command(
                                    "XAUTOCLAIM",
                                    key,
                                    "g",
                                    consumer,
                                    0,
                                    0,
                                    "COUNT",
                                    1000,
                                    "JUSTID"),
                            reply -> Request.text(item(reply, 1)));
            default -> read(session);
        }
    }

    /// {@return the entries in a reply of XREADGROUP; null for none}
    static @Nullable String delivered(Reply reply) {
        return reply instanceof Reply.Nil ? null : entries(item(item(reply, 0), 1));
    }

    static void read(Session session) {
        read(session, row -> item(row, 0).asText());
    }

    /// @param pending gives the text for a row of XPENDING
    static void read(Session session, Function<Reply, String> pending) {
        List<List<String>> commands =
                List.of(
                        createGroup(session),
                        command("MULTI"),
                        command("XRANGE", session.key(), "-", "+"),
                        command("XPENDING", session.key(), "g", "-", "+", 1000),
                        command("EXEC"));
        session.send(
                session.request(Event.READ, "", commands)
                        .withResult(reply ->
                                entries(item(reply, 0)) + "|" + join(item(reply, 1), pending)));
    }

    /// Any write can be lost, so every request makes sure that the group exists.
    static Optional<String> send(
            Session session,
            String function,
            Object argument,
            List<String> command,
            Function<Reply, @Nullable String> result) {
        return session.send(
                session.request(function, argument, List.of(createGroup(session), command))
                        .withResult(result));
    }

    private static List<String> createGroup(Session session) {
        return command("XGROUP", "CREATE", session.key(), "g", 0, "MKSTREAM");
    }

    private static String entries(Reply entries) {
        return join(
                entries, entry -> item(entry, 0).asText() + "=" + item(item(entry, 1), 1).asText());
    }

    private static String join(Reply array, Function<Reply, String> text) {
        return Session.items(array).stream().map(text).collect(Collectors.joining(","));
    }

    static Reply item(Reply array, int index) {
        List<Reply> items = Session.items(array);
        return index < items.size() ? items.get(index) : new Reply.Nil();
    }
}
