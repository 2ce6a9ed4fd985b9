// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.session.Client;
import org.junit.jupiter.api.Test;

/// Commands about the cluster on a node that loads its data, and joins its cluster only then. So does the harness, which never joins one.
class ClusterWhileLoadingTest {
    @Test
    void givenANodeOfAClusterThatLoads_whenAskedForIt_thenItSaysThatItLoads() {
        try (var harness = new CommandHarness(true)) {
            Client client = harness.client();

            assertThat(harness.call(client, "CLUSTER", "INFO").text()).startsWith("LOADING ");
            assertThat(harness.call(client, "CLUSTER", "NODES").text()).startsWith("LOADING ");
            assertThat(harness.call(client, "READONLY").text()).isEqualTo("OK");
        }
    }

    @Test
    void givenNoCluster_whenAskedForIt_thenThereIsNone() {
        try (var harness = new CommandHarness(false)) {
            assertThat(harness.call(harness.client(), "CLUSTER", "INFO").text())
                    .isEqualTo("ERR This instance has cluster support disabled");
            assertThat(harness.call(harness.client(), "READONLY").text())
                    .isEqualTo("ERR This instance has cluster support disabled");
        }
    }
}
