// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.backup;

import static dev.dunlin.node.server.TestNodes.ask;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.LoadReport;
import dev.dunlin.base.cluster.ReceivedLoad;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecentLoadsTest {
    @TempDir Path dir;

    private static String text(int id, LoadReport.State state) {
        return new LoadReport(
                        Integer.toString(id),
                        state,
                        new LoadReport.Subject(
                                LoadReport.Action.RESTORE, "alice", "/backups", 7, "0-9", true),
                        new LoadReport.Counts(1, 0, 0, 2, 3, false))
                .encode();
    }

    private static String report(Node node, String text) throws Exception {
        return ask(node, "CLUSTER", "DURABILITY", "REPORT-LOAD", text);
    }

    @Test
    void givenManyLoads_whenTheNodeRestarts_thenItKnowsTheLatestUntilItIsReset() throws Exception {
        try (Node node = TestNodes.clustered(dir)) {
            for (int id = 1; id <= 20; id++) {
                assertThat(report(node, text(id, LoadReport.State.STARTED))).isEqualTo("+OK");
                assertThat(report(node, text(id, LoadReport.State.FAILED))).isEqualTo("+OK");
            }
            String good = text(21, LoadReport.State.STARTED);
            for (String bad :
                    List.of(
                            "",
                            good.replace("alice", "%"),
                            good.replace("alice", "x".repeat(100_000)),
                            good.replace("id=", "id=\r\n"))) {
                assertThat(report(node, bad)).startsWith("-ERR syntax");
            }
        }
        Files.writeString(
                dir.resolve("nodes.conf.loads"), "received=1;us", StandardOpenOption.APPEND);
        try (Node node = TestNodes.clustered(dir)) {
            assertThat(ask(node, "INFO", "cluster").lines())
                    .filteredOn(line -> line.startsWith("load_"))
                    .hasSize(ReceivedLoad.KEPT_MAX)
                    .allMatch(line -> line.contains(";user=default;address=127.0.0.1"))
                    .first()
                    .asString()
                    .endsWith(text(5, LoadReport.State.FAILED));

            assertThat(ask(node, "CLUSTER", "RESET")).isEqualTo("+OK");
            assertThat(ask(node, "INFO", "cluster")).doesNotContain("load_0");
        }
    }
}
