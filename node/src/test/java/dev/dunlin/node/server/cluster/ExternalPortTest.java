// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.cluster;

import static dev.dunlin.node.server.TestNodes.ask;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Ports;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExternalPortTest {
    @Test
    void givenExternalAddresses_whenClientsAsk_thenEachGetsTheAddressesOfItsPort(@TempDir Path dir)
            throws Exception {
        int external = Ports.free();
        try (Node first =
                        TestNodes.clustered(
                                dir.resolve("first"),
                                "external-port",
                                "" + external,
                                "cluster-announce-external one.example:31000");
                Node second =
                        TestNodes.clustered(
                                dir.resolve("second"),
                                "external-port",
                                "" + Ports.free(),
                                "cluster-announce-external two.example:31010");
                var outside = new RawConnection(external)) {
            ask(first, "CLUSTER", "ADDSLOTSRANGE", "0", "99");
            ask(second, "CLUSTER", "ADDSLOTSRANGE", "100", "16383");
            TestNodes.meet(List.of(first, second));
            Await.until(
                    "the cluster is up",
                    () -> outside.call("GET", "a").equals("-MOVED 15495 two.example:31010"));

            assertThat(ask(first, "GET", "a")).isEqualTo("-MOVED 15495 127.0.0.1:" + second.port());
            assertThat(outside.call("CLUSTER", "SLOTS"))
                    .contains("[$one.example :31000 ", "[$two.example :31010 ")
                    .doesNotContain(":" + second.port() + " ");
            assertThat(outside.call("CLUSTER", "SHARDS"))
                    .contains("$endpoint $two.example", "$port :31010");
            assertThat(outside.call("CLUSTER", "NODES")).contains(" two.example:31010@");
            assertThat(ask(first, "CLUSTER", "SLOTS")).doesNotContain("example");

            ask(second, "CONFIG", "SET", "cluster-announce-external", "moved.example:31010");
            Await.until(
                    "the new address is known",
                    () -> outside.call("GET", "a").equals("-MOVED 15495 moved.example:31010"));
        }
    }
}
