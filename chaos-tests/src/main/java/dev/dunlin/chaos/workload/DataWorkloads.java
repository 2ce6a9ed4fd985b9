// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.workload;

import static dev.dunlin.chaos.traffic.Request.command;

import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.traffic.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.IntStream;

/// The steps of the workloads that use one data type each.
final class DataWorkloads {
    private static final String COMPARE_AND_SET =
            """
            if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
            redis.call('SET', KEYS[1], ARGV[2])
            return 1\
            """;

    private static final int LISTS = 3;

    private DataWorkloads() {}

    static void register(Session session) {
        long value = session.unique();
        switch (session.random(3)) {
            case 0 -> session.call(Event.WRITE, value, "SET", session.key(), value);
            case 1 ->
                    get(session)
                            .ifPresent(old ->
                                    session.call(
                                            "cas",
                                            old + " " + value,
                                            "EVAL",
                                            COMPARE_AND_SET,
                                            1,
                                            session.key(),
                                            old,
                                            value));
            default -> get(session);
        }
    }

    static Optional<String> get(Session session) {
        return session.call(Event.READ, "", "GET", session.key());
    }

    static void listAppend(Session session) {
        var steps = new StringJoiner(" ");
        List<List<String>> commands = new ArrayList<>();
        int count = 1 + session.random(4);
        int appends = session.random(count);
        for (int step = 0; step < count; step++) {
            int list = session.random(LISTS);
            if (step == appends || session.random(3) == 0) {
                long value = session.unique();
                steps.add("a" + list + ":" + value);
                commands.add(command("RPUSH", session.key(list), value));
            } else {
                steps.add("r" + list);
                commands.add(range(session.key(list)));
            }
        }
        session.send(session.transaction("txn", steps, commands, Request::text));
    }

    static void readLists(Session session) {
        session.send(
                session.transaction(
                        "txn",
                        "r0 r1 r2",
                        IntStream.range(0, LISTS)
                                .mapToObj(list -> range(session.key(list)))
                                .toList(),
                        Request::text));
    }

    static void set(Session session) {
        int action = session.random(6);
        long member = action < 3 ? session.unique() : session.recent();
        switch (action) {
            case 4 -> session.call("remove", member, "SREM", session.key(), member);
            case 5 -> readSet(session);
            default -> session.call("add", member, "SADD", session.key(), member);
        }
    }

    static void readSet(Session session) {
        session.send(
                session.request(Event.READ, "", List.of(command("SMEMBERS", session.key())))
                        .withResult(Session::sorted));
    }

    static void counter(Session session) {
        int amount = session.random(100);
        if (amount % 4 == 0) {
            readCounter(session);
        } else {
            session.call("add", amount, "INCRBY", session.key(), amount);
        }
    }

    static void readCounter(Session session) {
        session.send(
                session.request(Event.READ, "", List.of(command("GET", session.key())))
                        .withResult(reply -> Objects.requireNonNullElse(Request.text(reply), "0")));
    }

    static void queue(Session session) {
        long job = session.unique();
        String processing = session.key("processing");
        switch (session.random(6)) {
            case 0 ->
                    finish(
                            session,
                            session.call(
                                    "take",
                                    "",
                                    "LMOVE",
                                    session.key(),
                                    processing,
                                    "LEFT",
                                    "RIGHT"));
            case 1 ->
                    finish(
                            session,
                            session.call(
                                    "take",
                                    "",
                                    "BLMOVE",
                                    session.key(),
                                    processing,
                                    "LEFT",
                                    "RIGHT",
                                    0.05));
            case 2 -> readQueue(session);
            default -> session.call("push", job, "RPUSH", session.key(), job);
        }
    }

    /// Some jobs stay in the processing list, as those of a worker that has crashed do.
    private static void finish(Session session, Optional<String> taken) {
        taken.filter(_ -> session.random(4) > 0)
                .ifPresent(job ->
                        session.call("done", job, "LREM", session.key("processing"), 1, job));
    }

    static void readQueue(Session session) {
        session.read(
                List.of(range(session.key()), range(session.key("processing"))), Request::text);
    }

    static void expiry(Session session) {
        if (session.step() == 0) {
            int ttlMs = 100 + session.random(2000);
            session.call("set", ttlMs, "SET", session.key(), "x", "PX", ttlMs);
        } else {
            get(session.earlier(1 << session.random(7)));
        }
    }

    static void replicaReads(Session session) {
        if (session.random(2) == 0) {
            long value = session.unique();
            session.call("push", value, "RPUSH", session.key(), value);
        } else {
            session.sendToReplica(
                    session.request(
                                    Event.REPLICA_READ,
                                    "",
                                    List.of(command("READONLY"), range(session.key())))
                            .withoutJournal());
        }
    }

    static void readList(Session session) {
        session.send(session.request(Event.READ, "", List.of(range(session.key()))));
    }

    private static List<String> range(String key) {
        return command("LRANGE", key, 0, -1);
    }
}
