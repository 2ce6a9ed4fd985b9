// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.node.server.ServerProcess.Kind;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.SystemTest;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// A primary or a replica that is restarted continues the replication stream where it was, so no data set is sent a second time.
@SystemTest
class RestartSyncTest {
    /// A test that runs with each combination of Dunlin and redis-server as primary and replica.
    @Retention(RetentionPolicy.RUNTIME)
    @ParameterizedTest
    @CsvSource({"DUNLIN, DUNLIN", "DUNLIN, REDIS", "REDIS, DUNLIN", "REDIS, REDIS"})
    private @interface InAllPairings {}

    @TempDir private Path dir;

    @InAllPairings
    void givenAPair_whenEitherIsStartedAgain_thenOnlyWhatWasMissedIsSent(
            Kind primaryKind, Kind replicaKind) throws Exception {
        try (var primary = alone(primaryKind, "--save", "3600 1000000");
                var replica =
                        alone(
                                replicaKind,
                                "--save",
                                "3600 1000000",
                                "--replicaof",
                                "127.0.0.1 " + primary.port())) {
            replica.awaitLink();
            for (int i = 0; i < 100; i++) {
                primary.ask("SET", "before" + i, "1");
            }
            primary.awaitReplicated(replica);

            primary.shutDown();
            primary.startAgain();
            replica.awaitLink();

            assertPartial(primary, 1);
            primary.ask("SET", "between", "2");
            primary.awaitReplicated(replica);

            replica.shutDown();
            primary.ask("SET", "missed", "3");
            replica.startAgain();
            replica.awaitLink();

            assertPartial(primary, 2);
            primary.awaitReplicated(replica);
            assertThat(replica.ask("MGET", "before99", "between", "missed"))
                    .isEqualTo("[$1 $2 $3]");
            assertThat(replica.ask("DBSIZE")).isEqualTo(":102");
        }
    }

    /// The dump must contain everything that replicas have, even what the node sent them during its shutdown.
    @Test
    void givenASignal_whenAPrimaryHasSavedAndStartsAgain_thenItsReplicaGoesOn() throws Exception {
        try (var primary = alone(Kind.DUNLIN, "--save", "3600 1");
                var replica = alone(Kind.DUNLIN, "--replicaof", "127.0.0.1 " + primary.port())) {
            replica.awaitLink();
            primary.ask("SET", "before", "1");
            primary.awaitReplicated(replica);

            primary.terminate();
            Await.until("it has ended", primary::hasEnded);
            primary.startAgain();
            replica.awaitLink();

            assertPartial(primary, 1);
        }
    }

    @InAllPairings
    void givenAReplicaThatNeverSaved_whenKilled_thenItStartsWithWhatItHadReceived(
            Kind primaryKind, Kind replicaKind) throws Exception {
        try (var primary = alone(primaryKind)) {
            for (int i = 0; i < 100; i++) {
                primary.ask("SET", "before" + i, "1");
            }
            String[] follow = {"--replicaof", "127.0.0.1 " + primary.port()};
            try (var replica = alone(replicaKind, follow)) {
                replica.awaitLink();
                replica.kill();
                primary.ask("SET", "missed", "2");
                replica.startAgain();
                replica.awaitLink();

                assertThat(primary.info("sync_full")).isEqualTo("1");
                assertThat(primary.info("sync_partial_ok")).isEqualTo("1");
                Await.until("it has caught up", () -> replica.ask("EXISTS", "missed").equals(":1"));
                assertThat(replica.ask("MGET", "before99", "missed")).isEqualTo("[$1 $2]");

                replica.kill();
                primary.kill();
                replica.startAgain();
                assertThat(replica.ask("GET", "before99")).isEqualTo("$1");
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void givenNothingIsToBeLeftOnDisk_whenSynced_thenNothingIs(Kind kind) throws Exception {
        try (var primary = alone(kind, "--rdb-del-sync-files", "yes");
                var replica =
                        alone(
                                kind,
                                "--rdb-del-sync-files",
                                "yes",
                                "--replicaof",
                                "127.0.0.1 " + primary.port())) {
            replica.awaitLink();
            assertThat(replica.home()).isDirectoryNotContaining("glob:**.rdb");
        }
    }

    private ServerProcess alone(Kind kind, String... options) throws Exception {
        return new ServerProcess(kind, dir, 0, "--cluster-enabled", "no", options).answering();
    }

    private static void assertPartial(ServerProcess primary, int times) {
        assertThat(primary.info("sync_full")).isEqualTo("0");
        assertThat(primary.info("sync_partial_ok")).isEqualTo("" + times);
    }
}
