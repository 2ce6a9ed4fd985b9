// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.workload;

import static dev.dunlin.chaos.traffic.Request.command;

import dev.dunlin.chaos.traffic.Request;
import java.util.List;
import java.util.Objects;

/// The steps of the workloads whose clients resend a write until they have an answer.
final class ResendingWorkloads {
    private static final String POP_AND_ADD =
            """
            local job = redis.call('LPOP', KEYS[2])
            return job and redis.call('INCRBY', KEYS[1], job)\
            """;

    private static final double BLOCK_SECONDS = 0.1;

    private ResendingWorkloads() {}

    static void withIds(Session session) {
        switch (session.random(8)) {
            case 0 -> read(session);
            case 1, 2 -> session.resender().repeatFinished(session, 1 << session.random(5));
            default -> session.resender().sendWithId(session, write(session));
        }
    }

    private static Request write(Session session) {
        long value = session.unique();
        String total = session.key();
        String jobs = session.key("jobs");
        String holder = session.key("holder");
        List<String> add = command("INCRBY", total, value);
        List<String> push = command("RPUSH", jobs, value);
        return switch (session.random(9)) {
            case 0 -> single(session, "add", value, add);
            case 1, 2 -> single(session, "push", value, push);
            case 3 -> single(session, "pop", value, command("LPOP", jobs));
            case 4 ->
                    single(session, "blocking-pop", value, command("BLPOP", jobs, BLOCK_SECONDS))
                            .withResult(reply -> Request.text(Session.items(reply).getLast()));
            case 5 -> single(session, "claim", value, command("SET", holder, value, "NX"));
            case 6 -> single(session, "release", value, command("GETDEL", holder));
            case 7 -> session.transaction("txn", value, List.of(add, push), Request::text);
            default ->
                    single(session, "script", value, command("EVAL", POP_AND_ADD, 2, total, jobs));
        };
    }

    private static Request single(
            Session session, String function, long value, List<String> command) {
        return session.request(function, value, List.of(command));
    }

    static void read(Session session) {
        session.read(
                List.of(
                        command("GET", session.key()),
                        command("LRANGE", session.key("jobs"), 0, -1),
                        command("GET", session.key("holder"))),
                reply -> Objects.requireNonNullElse(Request.text(reply), ""));
    }

    static void withoutIds(Session session) {
        long value = session.unique();
        session.resender()
                .sendWithoutId(
                        session,
                        single(session, "push", value, command("RPUSH", session.key(), value)));
    }
}
