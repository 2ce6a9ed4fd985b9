// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.backup.load.JobGuard;
import dev.dunlin.base.cluster.LoadReport;
import dev.dunlin.base.cluster.LoadReport.Action;
import dev.dunlin.base.cluster.LoadReport.State;
import dev.dunlin.cli.Cli;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the nodes know of a load afterwards. No control plane runs.
@SuppressWarnings("NullAway.Init")
@SystemTest
class LoadRecordTest {
    @TempDir static Path temp;
    @AutoClose static TestServers shop;
    static Path place;

    @BeforeAll
    static void makeBackup() throws Exception {
        shop = TestServers.ofOneShard(temp);
        place = temp.resolve("backups");
        shop.run("SET {b}1 old", "SET {b}2 old", "SET {a}1 old");
        shop.clusterctl(0, "backup", place);
    }

    @BeforeEach
    void change() throws IOException {
        shop.run("FLUSHALL", "SET {b}1 new", "SET {b}3 new");
    }

    @Test
    void givenOtherKeys_whenSlotsAreRestored_thenTheRecordHasCallerSourceSlotsAndCounts()
            throws Exception {
        assertThat(shop.clusterctl(0, "restore", place, "--slots", "0-5460", "--yes"))
                .doesNotContain("will not show");

        LoadReport load = shop.loads().getLast();
        assertThat(load.state()).isEqualTo(State.SUCCEEDED);
        assertThat(load.counts()).isEqualTo(new LoadReport.Counts(2, 0, 0, 1, 1, false));
        assertThat(load.subject().action()).isEqualTo(Action.RESTORE);
        assertThat(load.subject().caller()).isEqualTo(System.getProperty("user.name"));
        assertThat(load.subject().source()).startsWith(place.toString());
        assertThat(load.subject().slots()).isEqualTo("0-5460");
    }

    @Test
    void givenAJobThatHasRestored_whenItIsRecreated_thenNewerKeysStay() throws Exception {
        String[] restore = {
            "restore", place.toString(), "--flush", "--yes", "--seed", shop.address()
        };
        Cli job = new Cli(temp).with(JobGuard.VARIABLE, "job/shop-restore-abcdef.1");
        assertThat(job.run(restore).status()).isZero();
        List<LoadReport> once = shop.loads();

        Cli.Result again = job.run(restore);

        assertThat(again.status()).isEqualTo(ExitCode.PRECONDITION.status());
        assertThat(again.err()).contains("this Job has already run", "restore.attempt");
        assertThat(shop.loads()).isEqualTo(once);
        assertThat(job.with(JobGuard.VARIABLE, "job/shop-restore-abcdef.3").run(restore).status())
                .isZero();
    }

    @Test
    void givenADryRunAndARefusal_whenAFlushFollows_thenOnlyThatIsRecorded() throws Exception {
        List<LoadReport> before = shop.loads();
        shop.clusterctl(0, "restore", place, "--flush", "--dry-run");
        assertThat(
                        shop.cli()
                                .run(
                                        "restore",
                                        place.toString(),
                                        "--flush",
                                        "--seed",
                                        shop.address())
                                .status())
                .isNotZero();
        assertThat(shop.loads()).isEqualTo(before);

        shop.clusterctl(0, "restore", place, "--flush", "--yes");

        assertThat(shop.loads()).hasSize(before.size() + 1);
        assertThat(shop.loads().getLast().subject().replaces()).isTrue();
    }

    @Test
    void givenAUserWhoMayNotReport_whenItMerges_thenItIsWarnedOnceAndTheKeysArrive()
            throws Exception {
        shop.run("ACL SETUSER weak on >secret ~* +@all -@admin");
        Path password = Files.writeString(temp.resolve("password"), "secret");

        assertThat(
                        shop.clusterctl(
                                0,
                                "restore",
                                place,
                                "--merge",
                                "--yes",
                                "--user",
                                "weak",
                                "--password-file",
                                password))
                .containsOnlyOnce("will not show")
                .contains("the user weak lacks +cluster|durability");

        assertThat(shop.run("GET {b}2")).isEqualTo("old");
    }

    @Test
    void givenALiveImport_whenTheTargetIsFlushed_thenItsStartIsReplacedByAFailure()
            throws Exception {
        try (var source = TestServers.ofRedis(temp, 1)) {
            source.run("SET a 1");
            try (Background live =
                    shop.start("import", "--from", source.address(), "--follow", "--merge", "--yes")
                            .awaitOutput("in sync")) {
                LoadReport start = shop.loads().getLast();
                assertThat(start.state()).isEqualTo(State.STARTED);
                assertThat(start.subject().action()).isEqualTo(Action.IMPORT);
                assertThat(start.subject().source()).isEqualTo(source.address());

                shop.run("FLUSHALL");
                live.stop(4);

                assertThat(shop.loads().getLast().id()).isEqualTo(start.id());
                assertThat(shop.loads().getLast().state()).isEqualTo(State.FAILED);
                assertThat(shop.loads().getLast().counts().written()).isOne();
            }
        }
    }

    @Test
    void givenALiveImport_whenItsThreadIsInterruptedAsByASignal_thenTheRecordSaysSo()
            throws Exception {
        try (var source = TestServers.ofRedis(temp, 1)) {
            String[] words = {
                "import",
                "--from",
                source.address(),
                "--follow",
                "--merge",
                "--yes",
                "--seed",
                shop.address()
            };
            Thread command = Thread.ofPlatform().daemon().start(() -> shop.cli().run(words));
            Await.until(
                    "it has started",
                    () -> shop.loads().stream().anyMatch(load -> load.state() == State.STARTED));

            command.interrupt();
            command.join();
        }

        assertThat(shop.loads().getLast().state()).isEqualTo(State.INTERRUPTED);
    }
}
