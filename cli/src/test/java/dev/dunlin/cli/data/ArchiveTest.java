// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static dev.dunlin.cli.data.TestServers.between;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.dunlin.backup.archive.Archiver;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.Resources;
import dev.dunlin.backup.run.Task;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.store.DirectoryStore;
import dev.dunlin.backup.store.Store;
import dev.dunlin.base.secrets.NodeLogin;
import dev.dunlin.cli.Cli;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.SystemTest;
import dev.dunlin.testkit.Words;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

@SuppressWarnings("NullAway.Init")
@SystemTest
class ArchiveTest {
    static final List<Boolean> RESTORED_FIRST = Repetition.variants(false, true);

    private static final String BASE_MADE = "made the base backup";

    @TempDir static Path shared;
    @AutoClose static TestServers source;
    @AutoClose static TestServers target;

    @AutoClose final Resources open = new Resources();
    @TempDir Path temp;

    @BeforeAll
    static void start() throws Exception {
        source = TestServers.ofDunlins(shared, 3);
        target = TestServers.ofDunlins(shared, 2);
    }

    @BeforeEach
    void empty() throws IOException {
        source.empty();
        target.empty();
    }

    @Test
    void givenAMigrationAndThenFlushall_whenTheTimeBeforeIsRestored_thenOtherShardsHaveAllKeys()
            throws Exception {
        Path place = temp.resolve("archive");
        source.run("SET early 1");
        source.each(
                (Object[])
                        Words.of(
                                "ACL SETUSER archiver on >secret +ping +info +cluster|nodes +cluster|info +replconf +psync +changefeed|state +changefeed|on +changefeed|archived +storedconfig|get +acl|list +config|get"));
        Background archive =
                open.add(
                                source.start(
                                        "archive",
                                        place,
                                        "--user",
                                        "archiver",
                                        "--password-file",
                                        Files.writeString(temp.resolve("password"), "secret")))
                        .awaitOutput(BASE_MADE);
        source.fill();
        source.migrate(0, 1);
        source.fillWithTheRest();
        source.run("RENAME early {early}renamed");
        Map<String, String> before = source.contents();
        Instant time = between();
        source.each("FLUSHALL");
        Instant flushed = between();
        // On a busy machine, its start may take long enough for a warning.
        assertThat(archive.stop().replace("warning: no primary has answered yet", ""))
                .doesNotContain("copying", "warning");

        assertThat(target.clusterctl(0, "backup", place, "--list", "-o", "json"))
                .contains("restorable")
                .containsPattern("\"restorableVerified\" ?: false");
        target.clusterctl(0, "restore", place, "--to-time", time);
        assertThat(target.contents()).isEqualTo(before);
        assertThat(target.each("FCALL", "seven", 0)).containsOnly("7");

        assertThat(target.clusterctl(2, "restore", place, "--to-time", "2026-03-01T10:15:00"))
                .contains("has no zone");
        assertThat(
                        target.clusterctl(
                                4,
                                "restore",
                                place,
                                "--to-time",
                                time.plusSeconds(3600),
                                "--flush",
                                "--yes"))
                .contains("does not have the time");
        assertThat(target.contents()).isEqualTo(before);

        target.clusterctl(0, "restore", place, "--to-time", flushed, "--flush", "--yes");
        assertThat(target.contents()).isEmpty();

        var some =
                target.cli()
                        .run(
                                Programs.words(
                                        "restore",
                                        place,
                                        "--to-time",
                                        time,
                                        "--match",
                                        "{early}*",
                                        "--seed",
                                        target.address()));
        assertThat(some.status()).as(some.err()).isZero();
        assertThat(target.contents()).containsOnlyKeys("{early}renamed");

        damageEachSegmentButTheLast(place);
        assertThat(target.clusterctl(5, "restore", place, "--to-time", time, "--flush", "--yes"))
                .contains("the archive is damaged", "nothing was changed");
        assertThat(target.contents()).containsOnlyKeys("{early}renamed");
    }

    @Test
    void givenTwoArchivers_whenTheFirstIsKilled_thenTheSecondContinuesWithoutAGap()
            throws Exception {
        Path place = temp.resolve("archive");
        Background first = open.add(source.start("archive", place)).awaitOutput(BASE_MADE);
        Background second = open.add(source.start("archive", place));
        // If the disk stalls for some seconds, the second archiver replaces the first.
        second.await("one of them waits", () -> waits(first) || waits(second));
        boolean replaced = waits(first);
        Background waiting = replaced ? first : second;
        source.run("INCR count");
        (replaced ? second : first).close();
        source.run("INCR count");
        Instant whileNoneWrote = between();
        source.run("INCR count");

        waiting.await("it takes over", () -> !waits(waiting));
        assertThat(waiting.stop()).contains("continuing").doesNotContain("copying");
        target.clusterctl(0, "restore", place, "--to-time", whileNoneWrote);
        assertThat(target.run("GET count")).isEqualTo("2");

        assertThat(source.each("INFO", "everything"))
                .allMatch(info -> info.contains("archive_lag_ms"));
        source.clusterctl(0, "archive", "--end");
        assertThat(source.each("INFO", "everything"))
                .noneMatch(info -> info.contains("archive_lag_ms"));
    }

    private static boolean waits(Background archiver) throws IOException {
        String output = archiver.output();
        return output.lastIndexOf("takes over when that stops") > output.lastIndexOf("continuing");
    }

    @Test
    @Tag(Repetition.TAG)
    void givenALogThatStallsForSeconds_whenTheArchiverIsStopped_thenTheTimeOfTheStopIsRestorable()
            throws Exception {
        Path place = temp.resolve("archive");
        Background archive = open.add(source.start("archive", place)).awaitOutput(BASE_MADE);
        source.run("INCR count", "CLIENT PAUSE 6000 WRITE");
        Instant stopped = between();

        archive.stop();

        target.clusterctl(0, "restore", place, "--to-time", stopped);
        assertThat(target.run("GET count")).isEqualTo("1");
    }

    @Test
    void givenAPlaceThatIsEmptied_whenTheArchiverChecksIt_thenItSaysSoAndMakesANewBase()
            throws Exception {
        Path place = temp.resolve("archive");
        source.run("INCR count");
        Background archive =
                open.add(source.start("archive", place, "--verify-hours", 1e-4))
                        .awaitOutput(BASE_MADE);
        assertThat(target.clusterctl(0, "backup", place, "--verify"))
                .contains("The archive is intact");

        Files.move(place, temp.resolve("lost"));

        archive.awaitOutput("warning: the archive is damaged");
        archive.await("it has a new base", () -> archive.output().split(BASE_MADE, -1).length > 2);
        source.run("INCR count");
        archive.stop();
        assertThat(target.clusterctl(5, "backup", place, "--verify"))
                .contains("missing", "still restorable");
        target.clusterctl(0, "restore", place, "--to-time", "latest");
        assertThat(target.run("GET count")).isEqualTo("2");
    }

    @Test
    void givenNoRightToDeleteAndAnUnfinishedBase_whenArchived_thenTheNewBaseCounts()
            throws Exception {
        Path place = temp.resolve("archive");
        Path unfinished =
                Files.createDirectories(place.resolve("20200101T000000.000Z"))
                        .resolve("shard-0.rdb");
        Files.createFile(unfinished);
        source.run("INCR count");
        var lines = new CopyOnWriteArrayList<String>();
        var servers =
                open.add(
                        new Servers(
                                List.of(source.address()),
                                new NodeLogin("", "", null, null),
                                Duration.ofMillis(TestServers.DEADLINE_MS)));
        Duration day = Duration.ofDays(1);
        var options = new Archiver.Options(day, day, new Archiver.Verification(day, 1 << 20));
        var archiver =
                new Archiver(
                        servers,
                        withoutDeletes(new DirectoryStore(place)),
                        options,
                        temp,
                        new Progress(lines::add));

        try (var running = new Task<>(archiver::run)) {
            Await.until(
                    "it has a base",
                    () -> running.isDone() || lines.toString().contains(BASE_MADE));
            archiver.stop();
            assertThat(running.result()).hasSize(1);
        }

        assertThat(lines.toString())
                .contains("the store does not delete")
                .containsOnlyOnce(BASE_MADE);
        assertThat(unfinished).exists();
        target.clusterctl(0, "restore", place, "--to-time", "latest");
        assertThat(target.run("GET count")).isEqualTo("1");
    }

    private static Store withoutDeletes(Store store) {
        InvocationHandler handler =
                (_, method, arguments) -> {
                    if (method.getName().startsWith("delete")) {
                        throw new BackupException(
                                BackupException.Kind.DENIED, "cannot delete", "allow it");
                    }
                    try {
                        return method.invoke(store, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                };
        return (Store)
                Proxy.newProxyInstance(
                        Store.class.getClassLoader(), new Class<?>[] {Store.class}, handler);
    }

    private static void damageEachSegmentButTheLast(Path place) throws IOException {
        try (Stream<Path> files = Files.list(place.resolve("log/00000000"))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).skip(1).toList()) {
                byte[] bytes = Files.readAllBytes(file);
                bytes[bytes.length / 2] ^= 1;
                Files.write(file, bytes);
            }
        }
    }

    /// @param restoredFirst whether the time without an archiver is restored before it is too old; the usual run does that with a directory
    @ParameterizedTest
    @FieldSource("RESTORED_FIRST")
    void
            givenARealS3Server_whenTheArchiverIsKilledAndOldBasesGo_thenItContinuesAndOnlyOldTimesAreRefused(
                    boolean restoredFirst) throws Exception {
        Map<String, String> variables = open.add(new SeaweedFs(temp)).variables();
        String place = "s3://" + SeaweedFs.BUCKET + "/shop";
        Cli cli = target.cli();
        variables.forEach(cli::with);
        Function<Object, Cli.Result> restore =
                time ->
                        cli.run(
                                Programs.words(
                                        "restore",
                                        place,
                                        "--to-time",
                                        time,
                                        "--flush",
                                        "--yes",
                                        "--seed",
                                        target.address()));
        source.fill();
        source.at(2, "CLUSTER", "DELSLOTS", 16_000);
        Background first =
                open.add(
                                new Background(
                                        temp,
                                        variables,
                                        "archive",
                                        place,
                                        "--wait",
                                        0,
                                        "--seed",
                                        source.address()))
                        .awaitOutput("warning: some slots have no primary");
        source.at(2, "CLUSTER", "ADDSLOTS", 16_000);
        first.awaitOutput(BASE_MADE).close();
        source.run("INCR number");
        Map<String, String> before = source.contents();
        Instant whileDown = between();
        source.run("INCR number");

        if (restoredFirst) {
            Background second =
                    open.add(
                                    new Background(
                                            temp,
                                            variables,
                                            "archive",
                                            place,
                                            "--seed",
                                            source.address()))
                            .awaitOutput("continuing");
            assertThat(second.stop()).doesNotContain("copying");
            assertThat(restore.apply(whileDown)).matches(result -> result.status() == 0);
            assertThat(target.contents()).isEqualTo(before);
        }

        Background third =
                open.add(
                                new Background(
                                        temp,
                                        variables,
                                        "archive",
                                        place,
                                        "--keep-days",
                                        1e-5,
                                        "--base-hours",
                                        1e-3,
                                        "--seed",
                                        source.address()))
                        .awaitOutput("deleting the base backup");
        source.run("INCR number");
        assertThat(third.stop()).contains("continuing");
        assertThat(restore.apply(whileDown).err()).contains("does not have the time");
        // It keeps less than a second, so any fixed time may be gone by now.
        assertThat(restore.apply("latest")).matches(result -> result.status() == 0);
        assertThat(target.contents()).isEqualTo(source.contents());
    }

    @Test
    void givenWritesAfterTheBase_whenHeldSlotsAreRecovered_thenOnlyTheyGetTheLogAndOnlyOnce()
            throws Exception {
        Path place = temp.resolve("archive");
        source.run("SET {a}balance 100");
        Background archive = open.add(source.start("archive", place)).awaitOutput(BASE_MADE);
        source.run(
                "INCRBY {a}balance 50",
                "INCR {a}count",
                "SET {a}session 1 EX 100000",
                "INCR {b}count");
        archive.stop();
        assertThat(target.clusterctl(4, "restore", place))
                .contains(
                        "--to-time TIME", "--to-time latest", "PLACE/NAME", "nothing was changed");
        target.clusterctl(0, "restore", place, "--to-time", "latest");
        assertThat(target.contents()).isEqualTo(source.contents());
        // As after an interrupted recovery of the slot of {a}. {d} is on the same node.
        for (TestServers each : List.of(source, target)) {
            each.run("SET {d}newer 1");
        }
        target.run("DEL {a}balance");
        target.each("CLUSTER", "DURABILITY", "HOLD-SLOTS", 1000, target.run("CLUSTER KEYSLOT a"));

        assertThat(target.clusterctl(0, "recover", "--from", place, "--yes"))
                .contains("and the log up to");

        assertThat(target.contents()).isEqualTo(source.contents());
        assertThat(target.each("CHANGEFEED", "STATE"))
                .as("a standby can see how much was recovered")
                .anyMatch(state -> state.contains(";recovered=15495,"));
        target.each("CHANGEFEED", "OFF");
    }

    @Test
    void givenADeletedKey_whenTheRestoreOfHistoryIsRun_thenItHasItsLastValue() throws Exception {
        Path place = temp.resolve("archive");
        Background archive = open.add(source.start("archive", place)).awaitOutput(BASE_MADE);
        source.run("SET order:1 secret");
        between();
        source.run("DEL order:1");
        archive.stop();
        Cli cli = target.cli();
        List<Object> history = List.of("history", place, "--key", "order:*");

        assertThat(cli.run(Programs.words(history)).out())
                .containsSubsequence("SET", "order:1", "DEL", "2 matching writes")
                .doesNotContain("secret");
        List<String> restore = new ArrayList<>();
        new ObjectMapper()
                .readTree(cli.run(Programs.words(history, "--command", "del", "-o", "json")).out())
                .at("/items/0/restoreArguments")
                .forEach(word -> restore.add(word.asText()));
        restore.removeAll(List.of("clusterctl", "--dry-run"));
        Cli.Result restored = cli.run(Programs.words(restore, "--seed", target.address()));

        assertThat(target.run("GET order:1")).as(restored.err()).isEqualTo("secret");
    }
}
