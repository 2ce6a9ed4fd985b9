// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.SystemTest;
import dev.dunlin.testkit.Words;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// With `--seed`, a workflow runs inside clusterctl, and stays unfinished when that ends.
@SystemTest
class InterruptedWorkflowTest {
    private static final List<String> READING =
            List.of(
                    "status",
                    "check",
                    "big-keys",
                    "locate key",
                    "config get",
                    "config history",
                    "user get",
                    "function get",
                    "durability",
                    "set-aside list",
                    "name",
                    "check --copies",
                    "standby status",
                    "top --once",
                    "workflow list",
                    "workflow show 1",
                    "rebalance --dry-run",
                    "recover --dry-run",
                    "restart --dry-run");

    @Test
    void givenAnInterruptedWorkflow_whenCommandsOnlyRead_thenItWaitsUntilItIsResumed(
            @TempDir Path temp) throws Exception {
        try (TestServers servers = TestServers.ofDunlins(temp, 3)) {
            servers.clusterctl(
                    6,
                    "reshard",
                    "--to",
                    servers.address(),
                    Words.of("--slots 16000-16383 --slots-per-second 1 --timeout 1 --yes"));
            servers.clusterctl(0, (Object[]) Words.of("workflow limit 1 --slots-per-second 0"));

            for (String command : READING) {
                var result =
                        servers.cli()
                                .run(
                                        Programs.words(
                                                Words.of(command),
                                                "--seed",
                                                servers.address()
                                                        + ",127.0.0.1:"
                                                        + servers.port(1)));
                assertThat(result.status()).as("%s: %s", command, result.err()).isNotEqualTo(2);
            }

            assertThat(servers.clusterctl(0, "workflow", "show", 1))
                    .contains("step 0/", "clusterctl workflow resume wf-000001");
            assertThat(servers.clusterctl(4, "recover", "--dry-run"))
                    .contains("workflow cancel wf-000001");
            assertThat(servers.at(2, "CLUSTER", "NODES")).containsPattern("myself.*-16383");
            assertThat(servers.clusterctl(0, "workflow", "resume", 1)).contains("SUCCEEDED");
        }
    }
}
