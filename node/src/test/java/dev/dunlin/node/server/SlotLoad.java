// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.base.cluster.Slot;
import dev.dunlin.testkit.Await;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/// A client that writes values of all types to a cluster while slots move, with commands that use several keys, transactions and
/// scripts. It sends each command that was carried out to a single node as well, whose data can then be compared.
///
/// It follows MOVED. Every other error is a fault, and so is an answer that the single node does not give.
///
/// Thread: its own.
public final class SlotLoad implements AutoCloseable {
    private static final int TAGS = 40;

    private final int firstPort;
    private final int singlePort;
    private final int databases;
    private final Random random;
    private final Map<Integer, RawConnection> connections = new HashMap<>();
    private final Map<Integer, Integer> ports = new HashMap<>();
    private final AtomicLong written = new AtomicLong();
    private final Thread thread;
    private volatile boolean ended;
    private volatile String fault = "";

    public SlotLoad(int firstPort, Node single, int databases, long seed) {
        this.firstPort = firstPort;
        this.singlePort = single.port();
        this.databases = databases;
        this.random = new Random(seed);
        this.thread = Thread.ofPlatform().name("slot-load").start(this::run);
    }

    /// {@return the keys that may exist; those with the same number belong to one slot}
    private static List<String> keys() {
        List<String> keys = new ArrayList<>();
        for (int tag = 0; tag < TAGS; tag++) {
            for (String name : List.of("s", "n", "x", "l", "m", "h", "e", "z", "t", "p", "b")) {
                keys.add(name + "{" + tag + "}");
            }
        }
        return keys;
    }

    /// {@return the expiry time, digest and pending entries of each of the keys that this connection is served}
    public static Map<String, String> facts(RawConnection c) {
        Map<String, String> facts = new TreeMap<>();
        for (String key : keys()) {
            String expiry = c.call("PEXPIRETIME", key);
            if (expiry.startsWith(":") && !expiry.equals(":-2")) {
                String value = c.call("DEBUG", "DIGEST-VALUE", key);
                String pending = key.startsWith("t") ? c.call("XPENDING", key, "g") : "";
                facts.put(key, expiry + " " + value + " " + pending);
            }
        }
        return facts;
    }

    public void awaitWrites(int count) {
        long goal = written.get() + count;
        Await.until("writes go on", () -> written.get() >= goal || !fault.isEmpty() || ended);
    }

    /// Stops, and returns what went wrong, or an empty text.
    public String end() {
        ended = true;
        Await.until("the load has ended", () -> !thread.isAlive());
        return fault;
    }

    private void run() {
        try (var single = new RawConnection(singlePort)) {
            for (int i = 0; !ended && fault.isEmpty(); i++) {
                String tag = "{" + random.nextInt(TAGS) + "}";
                String database = Integer.toString(random.nextInt(databases));
                String[][] commands = commands(tag, i);
                String theirs = "";
                single.call("SELECT", database);
                String ours =
                        inCluster(
                                Slot.ofKey(tag.getBytes(java.nio.charset.StandardCharsets.UTF_8)),
                                database,
                                commands);
                for (String[] command : commands) {
                    theirs = single.call(command);
                }
                if (!ours.equals(theirs)) {
                    fault =
                            String.join(" ", commands[commands.length - 1])
                                    + ": "
                                    + ours
                                    + " instead of "
                                    + theirs;
                }
                written.incrementAndGet();
            }
        } catch (RuntimeException e) {
            fault = e.toString();
        } finally {
            connections.values().forEach(RawConnection::close);
        }
    }

    /// {@return the answer to the last of these commands, which are a transaction if there are several}
    private String inCluster(int slot, String database, String[][] commands) {
        while (true) {
            int port = ports.getOrDefault(slot, firstPort);
            RawConnection connection = connections.computeIfAbsent(port, RawConnection::new);
            connection.call("SELECT", database);
            String reply = "";
            String moved = "";
            for (String[] command : commands) {
                reply = connection.call(command);
                moved = reply.startsWith("-MOVED ") ? reply : moved;
            }
            if (moved.isEmpty()) {
                return reply;
            }
            ports.put(slot, Integer.parseInt(moved.substring(moved.lastIndexOf(':') + 1)));
        }
    }

    private String[][] commands(String tag, int i) {
        String number = Integer.toString(i);
        String some = Integer.toString(random.nextInt(30));
        return switch (random.nextInt(26)) {
            case 0 -> one("SET", "s" + tag, number);
            case 1 -> one("INCR", "n" + tag);
            case 2 -> one("APPEND", "x" + tag, number);
            case 3 -> one("MSET", "s" + tag, number, "x" + tag, number);
            case 4 -> one("RPUSH", "l" + tag, number, some);
            case 5 -> one("LPOP", "l" + tag);
            case 6 -> one("LMOVE", "l" + tag, "m" + tag, "LEFT", "RIGHT");
            case 7 -> one("HSET", "h" + tag, some, number);
            case 8 -> one("HINCRBY", "h" + tag, "n", "3");
            case 9 -> one("SADD", "e" + tag, some, "m" + some);
            case 10 -> one("SREM", "e" + tag, some);
            case 11 -> one("ZADD", "z" + tag, some, "m" + some);
            case 12 -> one("ZUNIONSTORE", "z" + tag, "2", "z" + tag, "e" + tag);
            case 13 -> one("XADD", "t" + tag, (i + 1) + "-1", "f", number);
            case 14 -> one("XGROUP", "CREATE", "t" + tag, "g", "0", "MKSTREAM");
            case 15 ->
                    one("XREADGROUP", "GROUP", "g", "c", "COUNT", "2", "STREAMS", "t" + tag, ">");
            case 16 -> one("XACK", "t" + tag, "g", (i - some.length()) + "-1", i + "-1");
            case 17 -> one("DEL", pick("s", "x", "l", "h") + tag);
            case 18 -> one("RENAME", "s" + tag, "x" + tag);
            case 19 -> one("PEXPIREAT", pick("s", "e", "z") + tag, "19000000000" + (100 + i % 900));
            case 20 -> one("PERSIST", "e" + tag);
            case 21 -> one("PFADD", "p" + tag, number);
            case 22 ->
                    one("SETBIT", "b" + tag, some, number.substring(0, 1).equals("1") ? "1" : "0");
            case 23 ->
                    one(
                            "EVAL",
                            "redis.call('INCR', KEYS[1]) return redis.call('RPUSH', KEYS[2], ARGV[1])",
                            "2",
                            "n" + tag,
                            "m" + tag,
                            number);
            case 24 ->
                    new String[][] {
                        {"MULTI"}, {"INCR", "n" + tag}, {"RPUSH", "l" + tag, number}, {"EXEC"}
                    };
            default -> one("MGET", "s" + tag, "x" + tag, "n" + tag);
        };
    }

    private String pick(String... words) {
        return words[random.nextInt(words.length)];
    }

    private static String[][] one(String... command) {
        return new String[][] {command};
    }

    @Override
    public void close() {
        end();
    }
}
