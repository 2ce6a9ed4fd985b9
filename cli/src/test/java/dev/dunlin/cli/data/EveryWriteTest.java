// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.backup.run.Resources;
import dev.dunlin.testkit.Checkout;
import dev.dunlin.testkit.Ports;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import dev.dunlin.testkit.SystemTest;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Every write command passes through an archive, a standby and an import. The commands come from the generators of the node's tests.
@SuppressWarnings("NullAway.Init")
@SystemTest
class EveryWriteTest {
    private static final int SEEDS = Repetition.of(1, 3);
    private static final int COMMANDS = Repetition.of("differential.commands", 250, 4000);
    private static final int DATABASES = 96;

    @TempDir Path temp;

    @Test
    void givenEveryWriteCommand_whenArchivedFollowedAndImported_thenEachResultEqualsAReplica()
            throws Exception {
        Seeds.forEachSeed(
                SEEDS,
                seed -> {
                    try (var open = new Resources()) {
                        trial(seed, open);
                    }
                });
    }

    private void trial(long seed, Resources open) throws Exception {
        Path place = temp.resolve("archive" + seed);
        TestServers source = open.add(oneShard());
        TestServers standby = open.add(oneShard());
        TestServers held = open.add(oneShard());
        TestServers sharded =
                open.add(TestServers.ofDunlins(temp, 3, "--cluster-databases", DATABASES));
        TestServers replica =
                open.add(TestServers.ofReplica(temp, source, "--cluster-databases", DATABASES));
        TestServers imported = open.add(TestServers.ofDunlins(temp, 1, "--databases", DATABASES));
        source.run("SET flushed 1");

        Background archive = open.add(source.start("archive", place));
        Background follower =
                open.add(standby.start("standby", "follow", "--from", source.address()));
        Background importer =
                open.add(imported.start("import", "--from", source.address(), "--follow"));
        archive.awaitOutput("made the base backup");
        importer.awaitOutput("in sync");
        awaitMark(source, "start", follower, replica, standby);

        everyWrite(seed, "send", source.port(0), held.port(0), seed, COMMANDS);

        awaitMark(source, "end", follower, replica, standby);
        Instant end = TestServers.between();
        assertThat(importer.stop()).doesNotContain("warning:");
        archive.stop();
        assertThat(
                        follower.stop()
                                .lines()
                                .filter(line ->
                                        line.contains(" copied ") && line.contains(" keys ")))
                .as("only the first copy")
                .hasSize(1);
        // This log can grow by any amount, so it would be staged before a key is deleted.
        held.run("FLUSHALL");
        assertThat(held.clusterctl(0, "restore", place, "--to-time", end))
                .doesNotContain("temporary node");
        assertThat(sharded.clusterctl(0, "restore", place, "--to-time", end))
                .contains("temporary node");
        assertThat(
                        standby.clusterctl(
                                4, "restore", place, "--to-time", end, "--flush", "--dry-run"))
                .contains("standby promote", "nothing was changed");
        everyWrite(
                seed,
                "compare",
                replica.port(0),
                "the standby=" + standby.port(0),
                "the restore in held slots=" + held.port(0),
                "the import=" + imported.port(0),
                "the restore into three shards="
                        + sharded.port(0)
                        + ","
                        + sharded.port(1)
                        + ","
                        + sharded.port(2));
    }

    /// With a primary port, it takes commands with keys in different slots.
    private TestServers oneShard() throws Exception {
        return TestServers.ofOneShard(
                temp, "--cluster-databases", DATABASES, "--primary-port", Ports.free());
    }

    private static void awaitMark(
            TestServers source, String mark, Background follower, TestServers... copies)
            throws IOException {
        source.run("SET mark " + mark);
        for (TestServers copy : copies) {
            follower.await(
                    "each copy has the mark " + mark, () -> copy.run("GET mark").equals(mark));
        }
    }

    /// {@return what the program has printed}
    static String everyWrite(long seed, Object... arguments) throws IOException {
        Programs.Result result =
                Programs.result(
                        "",
                        Programs.JAVA,
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Dseed=" + seed,
                        "-cp",
                        Checkout.path("node/target/test-classes")
                                + File.pathSeparator
                                + System.getProperty("java.class.path"),
                        "dev.dunlin.node.command.EveryWrite",
                        arguments);
        assertThat(result.status()).as(result.output()).isZero();
        return result.output();
    }
}
