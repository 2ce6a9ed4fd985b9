// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.lossless;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.FileDamage;
import dev.dunlin.node.server.LosslessCluster;
import dev.dunlin.node.server.NodeFiles;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.ExpectedErrors;
import dev.dunlin.testkit.InfoField;
import dev.dunlin.testkit.Repetition;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Seeded damage to the files of one member of a lossless shard, while the other member is intact. No acknowledged write may be lost, no
/// wrong value may be served, and the shard must heal by itself.
///
/// `-Ddamage.first=N -Ddamage.count=1` repeats one seed. It does not repeat the files that earlier seeds have left.
@ExpectedErrors({"the background check has found", "the files are damaged"})
class LosslessDamageTest {
    private static final int COUNT = Repetition.of("damage.count", 6, 1000);
    private static final int FIRST = Integer.getInteger("damage.first", 1);

    /// Most of a round is spent waiting for elections, so a long run uses several clusters.
    private static final int CLUSTERS = Math.min(8, Math.ceilDiv(COUNT, 50));

    private static final List<Integer> SHARD = List.of(0, 3);
    private static final int KEYS = 30;

    private enum Moment {
        /// Both members crash, and the damaged one starts first.
        BOTH_CRASH,
        ONE_CRASHES,
        /// The background check has a chance to repair the damage. Then both crash.
        RUNNING
    }

    @TempDir private Path dir;

    @Test
    void givenDamageToOneMember_whenTheOtherIsIntact_thenNothingIsLostAndTheShardHeals()
            throws Exception {
        List<Future<Integer>> runs = new ArrayList<>();
        try (var threads = Executors.newThreadPerTaskExecutor(Thread.ofPlatform().factory())) {
            for (int i = 0; i < CLUSTERS; i++) {
                int first = FIRST + i;
                runs.add(threads.submit(() -> run(first)));
            }
        }
        int rounds = 0;
        for (Future<Integer> run : runs) {
            rounds += run.get();
        }
        assertThat(rounds).isEqualTo(COUNT);
    }

    private int run(int first) throws Exception {
        int rounds = 0;
        try (var cluster = new LosslessCluster(dir.resolve("cluster" + first), "always")) {
            cluster.form();
            Map<String, String> acknowledged = new TreeMap<>();
            for (int seed = first; seed < FIRST + COUNT; seed += CLUSTERS) {
                var round = new Round(cluster, acknowledged, seed);
                try {
                    round.run();
                } catch (Exception | AssertionError e) {
                    System.out.println(round.story + " FAILED: " + e);
                    throw new AssertionError(round.story.toString(), e);
                }
                System.out.println(round.story);
                rounds++;
            }
        }
        return rounds;
    }

    private static final class Round {
        private final LosslessCluster cluster;
        private final Map<String, String> acknowledged;
        private final SplittableRandom random;
        private final StringBuilder story;

        Round(LosslessCluster cluster, Map<String, String> acknowledged, int seed) {
            this.cluster = cluster;
            this.acknowledged = acknowledged;
            this.random = new SplittableRandom(seed);
            this.story = new StringBuilder("damage seed " + seed + ":");
        }

        void run() throws Exception {
            int victim = SHARD.get(random.nextInt(2));
            Moment moment = List.of(Moment.values()).get(random.nextInt(4) % 3);
            story.append(' ').append(moment);
            write();
            if (random.nextInt(3) == 0) {
                rewrite(victim);
            }
            if (random.nextInt(4) > 0) {
                write();
            }
            settle();
            if (moment == Moment.RUNNING) {
                damage(victim);
                awaitChecks(victim);
                settle();
            }
            crash(moment == Moment.ONE_CRASHES ? List.of(victim) : SHARD);
            if (moment != Moment.RUNNING) {
                // A slow machine may have let the shard drop a member between the two stops.
                victim =
                        moment == Moment.ONE_CRASHES || isMember(other(victim))
                                ? victim
                                : other(victim);
                damage(victim);
            }
            cluster.start(victim);
            if (moment != Moment.ONE_CRASHES) {
                verifyAlone(victim, moment == Moment.RUNNING);
                cluster.start(other(victim));
            }
            verify(SHARD);
            settle();
            for (int node : SHARD) {
                verifyCopy(node);
            }
        }

        private static int other(int node) {
            return SHARD.get(0) + SHARD.get(1) - node;
        }

        private void write() {
            for (int i = random.nextInt(1, 12); i > 0; i--) {
                String key = LosslessCluster.TAG + random.nextInt(KEYS);
                String value =
                        Long.toHexString(random.nextLong())
                                .repeat(random.nextInt(4) == 0 ? random.nextInt(1, 700) : 1);
                assertThat(cluster.run(SHARD, "SET", key, value)).isEqualTo("+OK");
                acknowledged.put(key, value);
            }
        }

        private void rewrite(int node) {
            String preamble = random.nextBoolean() ? "yes" : "no";
            story.append(" preamble=").append(preamble);
            cluster.ask(node, "CONFIG", "SET", "aof-use-rdb-preamble", preamble);
            cluster.ask(node, "BGREWRITEAOF");
        }

        /// Waits until both nodes are members, and their directories do not change.
        private void settle() {
            for (int node : SHARD) {
                Await.until(
                        "no rewrite is running",
                        () ->
                                info(node, "aof_rewrite_in_progress") == 0
                                        && info(node, "aof_rewrite_scheduled") == 0
                                        && manifestHasNoHistory(node));
            }
            cluster.awaitComplete();
        }

        /// Throws while a full sync is replacing the directory, which [Await] takes for "not yet".
        private boolean manifestHasNoHistory(int node) throws Exception {
            return !NodeFiles.manifestWithoutChecksums(cluster.home(node)).contains("type h");
        }

        private long info(int node, String field) {
            return Long.parseLong(InfoField.value(cluster.ask(node, "INFO", "persistence"), field));
        }

        private void damage(int node) throws Exception {
            Path home = cluster.home(node);
            List<Path> files =
                    FileDamage.filesIn(home).stream()
                            .filter(file -> !file.toString().contains(".damaged"))
                            .filter(file -> !file.toString().contains("set-aside"))
                            // A temporary file, which is about to be renamed.
                            .filter(file -> !file.toString().matches(".*\\.\\d+"))
                            // Most damage goes where the data is.
                            .flatMap(file ->
                                    Stream.generate(() -> file)
                                            .limit(file.toString().endsWith(".incr.aof") ? 4 : 1))
                            .toList();
            Path file = files.get(random.nextInt(files.size()));
            FileDamage kind =
                    List.of(FileDamage.values()).get(random.nextInt(FileDamage.values().length));
            story.append(' ').append(kind).append(' ').append(home.relativize(file));
            story.append(" at ")
                    .append(kind.applyTo(file, random))
                    .append(" of node ")
                    .append(node);
        }

        private void awaitChecks(int node) {
            long before = info(node, "file_checks");
            cluster.ask(node, "CONFIG", "SET", "file-check-interval", "1");
            Await.until("it has checked twice", () -> info(node, "file_checks") >= before + 2);
        }

        /// Stops nodes, and undoes what a clean stop adds to their append-only files.
        private void crash(List<Integer> nodes) throws Exception {
            Map<Path, byte[]> before = new TreeMap<>();
            for (int node : nodes) {
                before.putAll(FileDamage.contents(cluster.home(node).resolve("appendonlydir")));
            }
            nodes.stream()
                    .map(node ->
                            CompletableFuture.runAsync(
                                    () -> cluster.stop(node), Thread.ofPlatform()::start))
                    .toList()
                    .forEach(CompletableFuture::join);
            for (Map.Entry<Path, byte[]> file : before.entrySet()) {
                Files.write(file.getKey(), file.getValue());
            }
        }

        /// {@return whether the records of both other primaries, which are keepers, have the node as a member}
        private boolean isMember(int node) throws Exception {
            for (int keeper = 1; keeper <= 2; keeper++) {
                if (!Files.readString(cluster.home(keeper).resolve("nodes.conf"))
                        .matches("(?s).* members=\\S*" + cluster.id(node) + ".*")) {
                    return false;
                }
            }
            return true;
        }

        /// The damaged node runs without the intact one. If it is still a member, it may lead, so it must have everything.
        private void verifyAlone(int node, boolean wasRepaired) throws Exception {
            boolean member = cluster.status(node, "in_sync").equals("1");
            story.append(member ? " member" : " no member");
            if (wasRepaired) {
                assertThat(info(node, "file_awaiting_repair")).isZero();
            }
            if (info(node, "file_awaiting_repair") == 1) {
                try (var c = cluster.connect(node)) {
                    c.call("READONLY");
                    assertThat(c.call("GET", LosslessCluster.TAG + 0)).startsWith("-");
                    assertThat(c.call("DBSIZE")).startsWith("-");
                }
            }
            if (member) {
                assertThat(cluster.ask(node, "INFO", "keyspace"))
                        .contains("keys=" + acknowledged.size() + ",");
            }
            if (member && isMember(node) && cluster.ask(node, "ROLE").contains("master")) {
                verify(List.of(node));
            }
        }

        private void verify(List<Integer> candidates) {
            acknowledged.forEach((key, value) ->
                    assertThat(cluster.run(candidates, "GET", key)).as(key).isEqualTo("$" + value));
        }

        private void verifyCopy(int node) {
            try (var c = cluster.connect(node)) {
                c.call("READONLY");
                acknowledged.forEach((key, value) -> {
                    var reply = new AtomicReference<>("");
                    Await.until(
                            "it answers",
                            () -> {
                                reply.set(c.call("GET", key));
                                return !reply.toString().startsWith("-");
                            });
                    assertThat(reply.get()).as("%s on node %d", key, node).isEqualTo("$" + value);
                });
            }
        }
    }
}
