// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.backup;

import static dev.dunlin.node.server.TestNodes.line;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StateFileWritesTest {
    @TempDir private Path dir;

    /// A second name shows whether the old file was written to. A crash could then have left a part of it.
    @ParameterizedTest
    @CsvSource({
        "last-backup, dunlin-backup-made 7 place /backups/a, 7 0 /backups/a",
        "services, dunlin-service service=rehearsal;process=;state=exited;restored=0;duration=9;keys=0, state=exited"
    })
    void givenAStateFile_whenItChangesJustBeforeTheNodeCloses_thenANewFileHasReplacedIt(
            String suffix, String report, String stored) throws Exception {
        Path file = dir.resolve("nodes.conf." + suffix);
        Path old = dir.resolve("old");
        try (Node node = TestNodes.clustered(dir)) {
            Files.createLink(old, Files.writeString(file, "old\n"));

            assertThat(line(node, "REPLCONF " + report)).isEqualTo("+OK");
        }

        assertThat(file).content().contains(stored).endsWith("\n");
        assertThat(old).hasContent("old");
    }

    @Test
    void givenAFlush_whenTheNodeRestarts_thenItStillReportsItUntilItIsReset() throws Exception {
        try (Node node = TestNodes.clustered(dir)) {
            line(node, "FLUSHALL");
            line(node, "FUNCTION FLUSH");
            Await.until("it is stored", () -> Files.exists(dir.resolve("nodes.conf.last-flush")));
        }

        try (Node node = TestNodes.clustered(dir)) {
            assertThat(TestNodes.info(node, "flush_last")).matches("time=\\d+ .* command=FLUSHALL");
            line(node, "CLUSTER RESET");
            assertThat(TestNodes.info(node, "flush_last")).isEmpty();
        }
    }

    @Test
    void givenAStateFileThatCannotBeWritten_whenTheCauseIsGone_thenItIsWrittenWithoutAnotherChange()
            throws Exception {
        Path file = dir.resolve("nodes.conf.last-backup");
        Path later = dir.resolve("nodes.conf.services");
        try (Node node = TestNodes.clustered(dir)) {
            Files.createDirectory(file);
            assertThat(line(node, "REPLCONF dunlin-backup-failed 9")).isEqualTo("+OK");
            line(
                    node,
                    "REPLCONF dunlin-service service=rehearsal;process=;state=exited;restored=0;duration=9;keys=0");
            Await.until("a later change is written", () -> Files.exists(later));
            assertThat(line(node, "INFO cluster")).contains("backup_last_failure_time:9");

            Files.delete(file);
        }

        assertThat(file).content().isEqualTo("0 9 \n");
    }
}
