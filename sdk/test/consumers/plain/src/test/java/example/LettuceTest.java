// SPDX-License-Identifier: Apache-2.0
package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.dunlin.test.Dunlin;
import dev.dunlin.test.DunlinTest;
import io.lettuce.core.ReadFrom;
import io.lettuce.core.RedisClient;
import io.lettuce.core.cluster.RedisClusterClient;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LettuceTest {
    @Test
    void worksWithoutTheExtension() {
        try (Dunlin dunlin = Dunlin.node().config("requirepass p@ss").start();
                var client = RedisClient.create(dunlin.uri().toString())) {
            var redis = client.connect().sync();
            redis.setex("code", 60, "4711");
            dunlin.advanceTime(Duration.ofSeconds(61));
            assertNull(redis.get("code"));
        }
    }

    @Test
    @DunlinTest(shards = 3, replicas = 1, config = "requirepass secret")
    void readsFromReplicasAndFollowsAFailover(Dunlin dunlin) {
        try (var client = RedisClusterClient.create(dunlin.uri().toString())) {
            var connection = client.connect();
            connection.setReadFrom(ReadFrom.REPLICA);
            connection.sync().incr("count");
            dunlin.awaitReady();
            assertEquals("1", connection.sync().get("count"));
            dunlin.failOver("count");
            assertEquals(2, connection.sync().incr("count"));
        }
    }
}
