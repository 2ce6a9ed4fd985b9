// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Random commands of all families, to fill a node or a real server with data of every kind.
public final class RandomCommands {
    private static final int DATABASES = 16;
    private static final int PIPELINE = 50;

    /// Commands that would delete all data, or change more than data.
    private static final Set<String> LEFT_OUT =
            Set.of("CONFIG", "DEBUG", "FLUSHALL", "FLUSHDB", "LATENCY", "SLOWLOG", "RESET");

    private RandomCommands() {}

    /// Sends so many commands and waits for each reply. In the end all remaining keys are made persistent.
    public static void write(int port, long seed, int count) throws IOException {
        var random = new Random(seed);
        List<CommandGenerator> families =
                List.of(
                        CommandGenerator.STRINGS,
                        CommandGenerator.HASHES,
                        CommandGenerator.SETS,
                        CommandGenerator.BITMAPS,
                        CommandGenerator.HYPER_LOG_LOGS,
                        CommandGenerator.LISTS,
                        CommandGenerator.SORTED_SETS,
                        CommandGenerator.PLACES,
                        CommandGenerator.STREAMS,
                        CommandGenerator.KEYS,
                        CommandGenerator.TRANSACTIONS);
        try (var c = new RespConnection(port)) {
            for (int i = 0; i < count; i++) {
                List<String> command = families.get(random.nextInt(families.size())).next(random);
                if (!LEFT_OUT.contains(command.getFirst())) {
                    c.call(command);
                }
            }
            c.call("DISCARD");
            for (int database = 0; database < DATABASES; database++) {
                c.call("SELECT", "" + database);
                for (Reply key : c.call("KEYS", "*").elements()) {
                    c.call("PERSIST", key.string());
                }
            }
        }
    }

    /// {@return the families that create data, as far as a server has them}
    static List<Family> familiesWithData(Peer peer) {
        List<Family> families =
                new ArrayList<>(
                        List.of(
                                CommandGenerator.STRINGS,
                                CommandGenerator.HASHES,
                                CommandGenerator.SETS,
                                CommandGenerator.BITMAPS,
                                CommandGenerator.LISTS,
                                CommandGenerator.SORTED_SETS,
                                CommandGenerator.STREAMS));
        families.addAll(LaterCommands.knownTo(peer));
        return families;
    }

    /// Sends so many commands of a family in pipelines, apart from those that change more than data.
    static void write(RespConnection server, Family family, Random random, int count)
            throws IOException {
        for (int sent = 0; sent < count; sent += PIPELINE) {
            List<List<String>> commands =
                    Stream.generate(() -> family.next(random))
                            .limit(Math.min(PIPELINE, count - sent))
                            .filter(command ->
                                    !LEFT_OUT.contains(command.getFirst())
                                            && !isLoggedUnusably(command))
                            .map(StreamDifferences::withLimitedCounts)
                            .flatMap(List::stream)
                            .toList();
            server.sendAll(commands);
            for (int i = 0; i < commands.size(); i++) {
                server.readBytes();
            }
        }
    }

    /// {@return whether Redis 8.8 or Valkey 9.1 may run a command that another server refuses, or log it in a form that is refused}
    private static boolean isLoggedUnusably(List<String> command) {
        String name = command.getFirst().toUpperCase(Locale.ROOT);
        return switch (name) {
            // They use the lower half of the index.
            case "LSET" -> command.size() > 2 && command.get(2).length() > 9;
            // Redis logs one of two relative times as an absolute one, and its own replicas refuse
            // the mix.
            case "MSETEX" -> command.stream().filter("EX"::equalsIgnoreCase).count() > 1;
            // Valkey takes these numbers, and then overflows.
            case "XGROUP", "HPEXPIREAT", "HSETEX", "HGETEX" ->
                    command.contains("" + Long.MAX_VALUE);
            // Valkey refuses them.
            default ->
                    name.startsWith("Z")
                            && command.stream().anyMatch(KnownDifferences::isOddNumber);
        };
    }

    /// Removes the TTLs of keys and fields that could expire during a test.
    static void keepForLong(RespConnection server) throws IOException {
        long soonMs = TimeUnit.DAYS.toMillis(1);
        for (Reply name : server.call("KEYS", "*").elements()) {
            String key = name.string();
            if (server.call("PTTL", key).integer() < soonMs) {
                server.call("PERSIST", key);
            }
            for (Reply field : server.call("HKEYS", key).elements()) {
                if (server.call("HPTTL", key, "FIELDS", "1", field.string())
                                .elements()
                                .getFirst()
                                .integer()
                        < soonMs) {
                    server.call("HPERSIST", key, "FIELDS", "1", field.string());
                }
            }
        }
    }

    /// {@return the digest of each key's value, its type and its expiry time} Expired keys are left out, whether
    /// or not they have been deleted.
    public static Map<String, String> contents(int port) throws IOException {
        Map<String, String> contents = new TreeMap<>();
        try (var c = new RespConnection(port)) {
            c.call("DEBUG", "SET-ACTIVE-EXPIRE", "0");
            for (int database = 0; database < DATABASES; database++) {
                c.call("SELECT", "" + database);
                for (Reply key : c.call("KEYS", "*").elements()) {
                    String name = key.string();
                    contents.put(
                            database + " " + name,
                            c.call("DEBUG", "DIGEST-VALUE", name)
                                    + " "
                                    + c.call("TYPE", name)
                                    + " "
                                    + c.call("PEXPIRETIME", name));
                }
            }
        }
        return contents;
    }
}
