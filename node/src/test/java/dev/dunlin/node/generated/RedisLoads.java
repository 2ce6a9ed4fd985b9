// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.generated;

import static dev.dunlin.node.generated.Violation.Kind.REDIS_LOAD;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import dev.dunlin.node.command.Reply;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Io;
import dev.dunlin.testkit.Judge;
import dev.dunlin.testkit.RedisServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Lets a real Redis load a shard's data in each way, with and without `sanitize-dump-payload`.
final class RedisLoads implements AutoCloseable {
    private static final Pattern COUNTS = Pattern.compile("\"entries-(added|read)\", :(\\d+)");

    private final Path directory;
    private final RedisServer redis;
    private final Connection admin;
    private final String modules;

    RedisLoads(Path directory) throws IOException {
        this.directory = directory;
        redis = Judge.startNewest(directory);
        admin = new Connection(redis.port());
        modules = admin.require("MODULE LIST").toString();
    }

    /// Restores the DUMP of each key. It deletes the keys of modules that Redis lacks, so call it before [#files] and [#fullSync].
    void payloads(Shard shard) {
        Connection node = shard.primary.admin;
        for (int database = 0; database < Server.DATABASES; database++) {
            for (String key : Contents.select(shard.primary, database, "*")) {
                String type = node.require("TYPE {}", key).text();
                if (!hasType(type)) {
                    node.require("DEL {}", key);
                    continue;
                }
                Reply payload = node.require("DUMP {}", key);
                if (!payload.text().equals("nil")) {
                    load(type + " " + key, "RESTORE", "k", "0", payload.string(), "REPLACE");
                    if (type.equals("stream")) {
                        requirePossibleCounts();
                    }
                }
            }
            // KEYS hides an expired key, but a dump has it until a command such as SCAN deletes it.
            node.require("SCAN 0 COUNT 1000000");
        }
    }

    private boolean hasType(String type) {
        return switch (type) {
            case "none", "string", "hash", "list", "set", "zset", "stream", "array" -> true;
            case "vectorset" -> modules.contains("\"vectorset\"");
            case "ReJSON-RL" -> modules.contains("\"ReJSON\"");
            default -> modules.contains("\"bf\"");
        };
    }

    /// Redis 8.10 checks this when it loads a stream, but Redis 8.8 does not.
    private void requirePossibleCounts() {
        Matcher count = COUNTS.matcher(admin.require("XINFO STREAM k FULL COUNT 1").toString());
        long added = 0;
        while (count.find()) {
            long number = Long.parseLong(count.group(2));
            added = count.group(1).equals("added") ? number : added;
            REDIS_LOAD.unless(number <= added, () -> "a group has read more than was added");
        }
    }

    /// Loads a dump file, and an append-only file that has just been rewritten.
    void files(Shard shard) {
        for (String save : List.of("SAVE", "BGREWRITEAOF")) {
            shard.awaitIdle();
            shard.primary.admin.require(save);
        }
        shard.awaitIdle();
        Io.run(() -> copyFiles(shard.primary.directory));
        load("the dump file", "DEBUG", "RELOAD", "NOSAVE");
        load("the append-only file", "DEBUG", "LOADAOF");
        REDIS_LOAD.unless(!log().contains("CRITICAL"), this::log);
    }

    private void copyFiles(Path from) throws IOException {
        Files.copy(from.resolve("dump.rdb"), directory.resolve("dump.rdb"), REPLACE_EXISTING);
        Path source = from.resolve("appendonlydir");
        Path target = Files.createDirectories(directory.resolve("appendonlydir"));
        String manifest = "appendonly.aof.manifest";
        // The node may still be deleting the files that the manifest no longer names.
        Stream<String> named =
                Files.readAllLines(source.resolve(manifest)).stream()
                        .filter(line -> line.matches("file .* type [bi].*"))
                        .map(line -> line.split(" ", -1)[1]);
        for (String name : Stream.concat(Stream.of(manifest), named).toList()) {
            Files.copy(source.resolve(name), target.resolve(name), REPLACE_EXISTING);
        }
    }

    /// Syncs from the replica, because the shard counts the full syncs of its primary.
    void fullSync(Shard shard) {
        shard.awaitReplica();
        shard.replica.admin.require("CONFIG SET rdb-format redis-8.8");
        admin.require("REPLICAOF 127.0.0.1 " + shard.replica.node.port());
        Await.until(
                "Redis has synced",
                () -> {
                    REDIS_LOAD.unless(redis.isAlive(), this::log);
                    return redis.info("master_link_status").equals("up");
                });
        admin.require("REPLICAOF NO ONE");
        shard.replica.admin.require("CONFIG SET rdb-format redis");
    }

    private void load(String what, String... command) {
        for (String sanitize : List.of("no", "yes")) {
            admin.require("CONFIG SET sanitize-dump-payload " + sanitize);
            Reply reply;
            try {
                reply = admin.call(List.of(command));
            } catch (Violation ended) {
                throw new Violation(REDIS_LOAD, what + " has ended Redis: " + log());
            }
            REDIS_LOAD.unless(!reply.isError(), () -> what + ": " + reply.text() + "\n" + log());
        }
    }

    /// {@return its end}
    private String log() {
        String log = Io.get(redis::log);
        return log.substring(Math.max(0, log.length() - 1500));
    }

    @Override
    public void close() {
        admin.close();
        redis.close();
    }
}
