// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.workload;

import static dev.dunlin.chaos.traffic.Request.command;
import static dev.dunlin.chaos.workload.StreamWorkload.item;

import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.traffic.Request;
import java.util.List;
import java.util.stream.Stream;

/// The steps of the workloads whose workers mostly wait. A worker leaves some elements unfinished, so that reads show who holds them.
final class BlockingWorkloads {
    private BlockingWorkloads() {}

    static void pushJob(Session session) {
        long job = session.unique();
        if (session.random(3) == 0) {
            readJobs(session);
        } else {
            session.call("push", job, "RPUSH", session.key(), job);
        }
    }

    static void awaitJob(Session session, int worker) {
        int timeoutMs = timeoutMs(session);
        String own = session.key(worker);
        session.call(
                        Event.BLOCKING_TAKE,
                        worker + " " + timeoutMs,
                        "BLMOVE",
                        session.key(),
                        own,
                        "LEFT",
                        "RIGHT",
                        timeoutMs / 1000.0)
                .filter(_ -> session.random(2) == 0)
                .ifPresent(job -> session.call("done", worker + " " + job, "LREM", own, 1, job));
    }

    static void readJobs(Session session) {
        session.read(
                Stream.of(session.key(), session.key(0), session.key(1))
                        .map(key -> command("LRANGE", key, 0, -1))
                        .toList(),
                Request::text);
    }

    static void addEntry(Session session) {
        long value = session.unique();
        if (session.random(3) == 0) {
            readEntries(session);
        } else {
            List<String> add = command("XADD", session.key(), "1-*", "v", value);
            StreamWorkload.send(session, "add", value, add, Request::text);
        }
    }

    static void awaitEntry(Session session, int worker) {
        int timeoutMs = timeoutMs(session);
        String key = session.key();
        List<String> take =
                command(
                        "XREADGROUP",
                        "GROUP",
                        "g",
                        worker,
                        "COUNT",
                        1,
                        "BLOCK",
                        timeoutMs,
                        "STREAMS",
                        key,
                        ">");
        StreamWorkload.send(
                        session,
                        Event.BLOCKING_TAKE,
                        worker + " " + timeoutMs,
                        take,
                        StreamWorkload::delivered)
                .filter(_ -> session.random(2) == 0)
                .map(entry -> entry.split("=", -1)[0])
                .ifPresent(id ->
                        StreamWorkload.send(
                                session, "ack", id, command("XACK", key, "g", id), Request::text));
    }

    static void readEntries(Session session) {
        StreamWorkload.read(session, row -> item(row, 0).asText() + ":" + item(row, 1).asText());
    }

    /// A client gives up after a second, so the server's timeout comes well before that.
    private static int timeoutMs(Session session) {
        return 200 + session.random(400);
    }
}
