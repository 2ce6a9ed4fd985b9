// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.benchmarks.os.Pinning;
import dev.dunlin.testkit.Needs;
import dev.dunlin.testkit.SystemTest;
import java.util.Map;
import org.junit.jupiter.api.Test;

@SystemTest
class ShardTest {
    @Test
    void givenRedis_whenAShardIsFormed_thenItsReplicaConfirmsWrites() throws Exception {
        try (var shard = new Shard()) {
            shard.form(
                    ServerSpec.parse("redis=" + Needs.program("redis-server")),
                    Pinning.none(),
                    Map.of());

            ControlClient primary = shard.primary().control();
            assertThat(primary.ask("SET", "key", "value")).isEqualTo("OK");
            assertThat(primary.ask("WAIT", "1", "30000")).isEqualTo("1");
            assertThat(primary.knows("wait")).isTrue();
            assertThat(primary.knows("client|durability")).isFalse();
        }
    }
}
