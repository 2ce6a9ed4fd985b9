// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.workload;

import static dev.dunlin.chaos.traffic.Request.command;

import dev.dunlin.chaos.client.Reply;
import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.traffic.Request;
import java.util.List;
import java.util.stream.Collectors;

/// A JSON document with an array and a counter of its elements. It has the model of a list.
final class JsonWorkload {
    static final String NAME = "json";

    private JsonWorkload() {}

    static void step(Session session) {
        if (session.random(3) == 0) {
            read(session);
            return;
        }
        long value = session.unique();
        List<List<String>> commands =
                List.of(
                        command("JSON.SET", session.key(), "$", "{\"items\":[],\"count\":0}", "NX"),
                        command(
                                "JSON.ARRAPPEND",
                                session.key(),
                                ".items",
                                "{\"id\":" + value + "}"),
                        command("JSON.NUMINCRBY", session.key(), ".count", 1));
        session.send(
                session.transaction("push", value, commands, Request::text)
                        .withResult(JsonWorkload::length));
    }

    /// {@return the length of the array} If the counter differs, both are returned, which does not fit the model.
    private static String length(Reply reply) {
        return Session.items(reply).stream()
                .skip(1)
                .map(Request::text)
                .distinct()
                .collect(Collectors.joining("|"));
    }

    static void read(Session session) {
        session.send(
                session.request(
                                Event.READ,
                                "",
                                List.of(command("JSON.GET", session.key(), "$.items[*].id")))
                        .withResult(reply ->
                                reply instanceof Reply.Nil
                                        ? ""
                                        : reply.asText().replaceAll("^\\[|]$", "")));
    }
}
