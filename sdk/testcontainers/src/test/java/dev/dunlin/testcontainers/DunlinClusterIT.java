// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testcontainers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.chaos.cluster.Cluster;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// Needs Docker and the image: `sudo .ci/run containers`.
class DunlinClusterIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Test
    void givenAReplicatedWrite_whenItsPrimaryIsPartitioned_thenTheNewPrimaryServesIt() {
        try (var cluster = DunlinCluster.builder().build()) {
            cluster.start();
            DunlinCluster.Node old = cluster.primaryOf("cart");
            try (var client = clientOf(old);
                    var connection = client.connect()) {
                var primary = connection.getConnection(old.host(), old.port()).sync();
                primary.set("cart", "3 apples");
                assertThat(primary.waitForReplication(1, 30_000)).isEqualTo(1);
            }

            try (var _ = cluster.partitionFromClientsToo(old)) {
                assertThatThrownBy(() -> connect(old)).isInstanceOf(SocketTimeoutException.class);
                assertThat(Cluster.await(LIMIT, () -> !cluster.primaryOf("cart").equals(old)))
                        .as("failover")
                        .isTrue();
            }
            cluster.awaitHealthy(LIMIT);

            assertThat(cluster.primaryOf("cart")).isNotEqualTo(old);
            try (var client = clientOf(old);
                    var connection = client.connect()) {
                assertThat(connection.sync().get("cart")).isEqualTo("3 apples");
            }
        }
    }

    private static RedisClusterClient clientOf(DunlinCluster.Node seed) {
        return RedisClusterClient.create(RedisURI.create(seed.host(), seed.port()));
    }

    private static void connect(DunlinCluster.Node node) throws IOException {
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(node.host(), node.port()), 500);
        }
    }
}
