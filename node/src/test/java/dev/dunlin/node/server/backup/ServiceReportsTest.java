// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.backup;

import static dev.dunlin.node.server.TestNodes.ask;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServiceReportsTest {
    private static final String REPORT =
            "service=rehearsal;process=;state=exited;restored=0;duration=9;keys=0;problem=error/gone/";

    @TempDir Path dir;

    @Test
    void givenAReport_whenTheNodeRestarts_thenItKnowsItUntilItIsReset() throws Exception {
        try (Node node = TestNodes.clustered(dir)) {
            assertThat(ask(node, "REPLCONF", "dunlin-service", REPORT)).isEqualTo("+OK");
            for (String bad :
                    List.of(
                            "",
                            REPORT + "%",
                            REPORT + "x".repeat(100_000),
                            REPORT.replace("process=", "process=\r\n"))) {
                assertThat(ask(node, "REPLCONF", "dunlin-service", bad)).startsWith("-ERR syntax");
            }
        }
        Files.writeString(
                dir.resolve("nodes.conf.services"), "received=1;si", StandardOpenOption.APPEND);
        try (Node node = TestNodes.clustered(dir)) {
            assertThat(ask(node, "INFO", "cluster")).containsOnlyOnce("service_").contains(REPORT);

            assertThat(ask(node, "CLUSTER", "RESET")).isEqualTo("+OK");
            assertThat(ask(node, "INFO", "cluster")).doesNotContain("service_");
        }
    }
}
