// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.workload;

import static dev.dunlin.chaos.traffic.Request.command;

import dev.dunlin.chaos.client.Reply;
import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.traffic.Request;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The steps of the workloads that do what applications do, with scripts or transactions. A missing key stands for its initial value.
final class ApplicationWorkloads {
    private static final String ACQUIRE =
            """
            if not redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', 86400000) then return 0 end
            return redis.call('INCR', KEYS[2])\
            """;

    private static final String RELEASE =
            """
            if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
            return redis.call('DEL', KEYS[1])\
            """;

    private static final String FENCED_WRITE =
            """
            if tonumber(ARGV[1]) < tonumber(redis.call('GET', KEYS[1]) or 0) then return 0 end
            redis.call('MSET', KEYS[1], ARGV[1], KEYS[2], ARGV[2])
            return 1\
            """;

    private static final String TRANSFER =
            """
            local from = tonumber(redis.call('GET', KEYS[1]) or 100)
            if from < tonumber(ARGV[1]) then return 0 end
            redis.call('SET', KEYS[1], from - ARGV[1])
            redis.call('SET', KEYS[2], (redis.call('GET', KEYS[2]) or 100) + ARGV[1])
            return 1\
            """;

    private static final String BUY =
            """
            redis.call('SET', KEYS[1], 20, 'NX')
            if redis.call('GET', KEYS[1]) == '0' then return -1 end
            redis.call('SADD', KEYS[2], ARGV[1])
            return redis.call('DECR', KEYS[1])\
            """;

    private static final String CANCEL =
            """
            if redis.call('SREM', KEYS[2], ARGV[1]) == 0 then return 0 end
            redis.call('INCR', KEYS[1])
            return 1\
            """;

    private static final String PAY =
            """
            local receipt = redis.call('HGET', KEYS[2], ARGV[1])
            if receipt then return receipt end
            receipt = redis.call('INCRBY', KEYS[1], ARGV[2])
            redis.call('HSET', KEYS[2], ARGV[1], receipt)
            return receipt\
            """;

    private static final int ACCOUNTS = 4;

    private ApplicationWorkloads() {}

    /// A holder writes with its token, and then releases the lock or keeps it. Others let the lock expire at any moment, as a pause of the holder would.
    static void lock(Session session) {
        String key = session.key();
        long owner = session.unique();
        switch (session.random(5)) {
            case 0 -> session.call("expire", "", "PEXPIRE", key, 0);
            case 1 -> readLock(session);
            default ->
                    session.call(
                                    "acquire",
                                    owner,
                                    "EVAL",
                                    ACQUIRE,
                                    2,
                                    key,
                                    session.key("token"),
                                    owner)
                            .map(Long::parseLong)
                            .filter(token -> token > 0)
                            .ifPresent(granted -> {
                                // Some writes carry the token of the holder before.
                                long token = Math.max(1, granted - session.random(3));
                                session.call(
                                        Event.WRITE,
                                        token + " " + owner,
                                        "EVAL",
                                        FENCED_WRITE,
                                        2,
                                        session.key("fence"),
                                        session.key("value"),
                                        token,
                                        owner);
                                if (session.random(4) > 0) {
                                    session.call("release", owner, "EVAL", RELEASE, 1, key, owner);
                                }
                            });
        }
    }

    static void readLock(Session session) {
        List<String> keys =
                command(
                        "MGET",
                        session.key(),
                        session.key("token"),
                        session.key("fence"),
                        session.key("value"));
        session.send(
                session.request(Event.READ, "", List.of(keys))
                        .withResult(reply -> withDefaults(reply, "|", "", "0", "0", "")));
    }

    static void transferByScript(Session session) {
        int from = session.random(ACCOUNTS);
        int to = (from + 1 + session.random(ACCOUNTS - 1)) % ACCOUNTS;
        int amount = 1 + session.random(80);
        if (session.random(4) == 0) {
            readAccounts(session);
        } else {
            session.call(
                    "transfer",
                    from + " " + to + " " + amount,
                    "EVAL",
                    TRANSFER,
                    2,
                    session.key(from),
                    session.key(to),
                    amount);
        }
    }

    static void transferByMulti(Session session) {
        int from = session.random(ACCOUNTS);
        int to = (from + 1 + session.random(ACCOUNTS - 1)) % ACCOUNTS;
        session.send(
                        accounts(
                                session,
                                List.of(
                                        command("UNWATCH"),
                                        command("WATCH", session.key(from), session.key(to)))))
                .ifPresent(text -> {
                    int[] balances =
                            Arrays.stream(text.split(",", -1))
                                    .mapToInt(Integer::parseInt)
                                    .toArray();
                    int amount = session.random(Math.max(0, balances[from]) + 1);
                    List<List<String>> writes =
                            List.of(
                                    command("SET", session.key(from), balances[from] - amount),
                                    command("SET", session.key(to), balances[to] + amount));
                    String argument =
                            String.join(
                                    " ", command(from, to, amount, balances[from], balances[to]));
                    session.send(
                            session.transaction("transfer", argument, writes, Request::text)
                                    .withResult(_ -> "1"));
                });
    }

    static void readAccounts(Session session) {
        session.send(accounts(session, List.of()));
    }

    private static Request accounts(Session session, List<List<String>> before) {
        List<List<String>> commands = new ArrayList<>(before);
        commands.add(
                command("MGET", session.key(0), session.key(1), session.key(2), session.key(3)));
        return session.request(Event.READ, "", commands)
                .withResult(reply -> withDefaults(reply, ",", "100", "100", "100", "100"));
    }

    static void stock(Session session) {
        int action = session.random(8);
        long order = action == 1 ? session.recent() : session.unique();
        if (action == 0) {
            readStock(session);
        } else {
            session.call(
                    action == 1 ? "cancel" : "buy",
                    order,
                    "EVAL",
                    action == 1 ? CANCEL : BUY,
                    2,
                    session.key(),
                    session.key("orders"),
                    order);
        }
    }

    static void readStock(Session session) {
        session.read(
                List.of(command("GET", session.key()), command("SMEMBERS", session.key("orders"))),
                reply -> reply instanceof Reply.Nil ? "20" : Session.sorted(reply));
    }

    static void payment(Session session) {
        int action = session.random(5);
        long id = action < 2 ? session.unique() : session.recent();
        long amount = 1L + Math.floorMod(id * 37, 100);
        if (action == 4) {
            DataWorkloads.readCounter(session);
        } else {
            session.call(
                    "pay",
                    id + " " + amount,
                    "EVAL",
                    PAY,
                    2,
                    session.key(),
                    session.key("receipts"),
                    id,
                    amount);
        }
    }

    private static String withDefaults(Reply reply, String separator, String... defaults) {
        List<Reply> items = Session.items(reply);
        return IntStream.range(0, items.size())
                .mapToObj(index ->
                        Objects.requireNonNullElse(Request.text(items.get(index)), defaults[index]))
                .collect(Collectors.joining(separator));
    }
}
