// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.persistence;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.node.server.ServerProcess.Kind;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Nodes with an append-only file know after a restart which part of the replication stream they have.
@SystemTest
class AofHistoryTest {
    @TempDir private Path dir;

    @AutoClose private ServerProcess primary;
    @AutoClose private ServerProcess replica;

    @BeforeEach
    void start() throws Exception {
        primary = alone();
        replica = alone("--replicaof", "127.0.0.1 " + primary.port());
        replica.awaitLink();
        for (int i = 0; i < 20; i++) {
            // Each WAIT adds a record to the stream that the file does not have.
            primary.writeAndWait("SET", "before" + i, "1");
        }
    }

    private ServerProcess alone(String... options) throws Exception {
        return ServerProcess.standalone(Kind.DUNLIN, dir, "--appendonly yes", options);
    }

    @Test
    void givenAPair_whenEitherStartsAgain_thenOnlyWhatWasMissedIsSent() throws Exception {
        // After a full sync the replica's file is valid only once its first base is written.
        try (var c = new RawConnection(primary.port())) {
            c.call("SET", "before0", "1");
            Await.until(
                    "the replica's file has all",
                    () -> c.call("WAITAOF", "0", "1", "1000").endsWith(" :1]"));
        }
        replica.kill();
        primary.ask("SET", "missed", "2");
        replica.startAgain();
        replica.awaitLink();
        assertThat(primary.info("sync_full")).isEqualTo("1");
        assertThat(primary.info("sync_partial_ok")).isEqualTo("1");
        Await.until("it has caught up", () -> replica.ask("EXISTS", "missed").equals(":1"));
        assertThat(replica.ask("MGET", "before19", "missed")).isEqualTo("[$1 $2]");

        primary.terminate();
        Await.until("it has ended", primary::hasEnded);
        primary.startAgain();
        replica.awaitLink();
        assertThat(primary.info("sync_full")).isEqualTo("0");
        assertThat(primary.info("sync_partial_ok")).isEqualTo("1");

        primary.writeAndWait("SET", "after", "3");
        assertThat(replica.ask("DBSIZE")).isEqualTo(":22");
    }

    /// As people do to take back a FLUSHALL.
    @Test
    void givenACommandThatWasTakenOutOfTheFile_whenThePrimaryStarts_thenItsReplicaGetsAllData()
            throws Exception {
        primary.writeAndWait("FLUSHALL");
        primary.terminate();
        Await.until("it has ended", primary::hasEnded);
        takeOut("*1\r\n$8\r\nFLUSHALL\r\n");

        primary.startAgain();
        replica.awaitLink();

        assertThat(primary.info("sync_full")).isEqualTo("1");
        assertThat(replica.ask("DBSIZE")).isEqualTo(":20");
    }

    private void takeOut(String command) throws IOException {
        try (var files = Files.list(primary.home().resolve("appendonlydir"))) {
            Path file =
                    files.filter(f -> f.toString().endsWith(".incr.aof")).findFirst().orElseThrow();
            String text = Files.readString(file, ISO_8859_1);
            assertThat(text).contains(command);
            Files.writeString(file, text.replace(command, ""), ISO_8859_1);
            assertThat(DamagedFilesTest.checkAof("--accept-edit", file.toString())).isZero();
        }
    }
}
