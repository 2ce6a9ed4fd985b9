// SPDX-License-Identifier: Apache-2.0
package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.dunlin.test.Dunlin;
import dev.dunlin.test.DunlinTest;
import java.time.Duration;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisCluster;

@DunlinTest
class JedisTest {
    @Test
    void codeExpires(Dunlin dunlin) {
        try (var jedis = new Jedis(dunlin.uri())) {
            jedis.setex("code", 60, "4711");
            dunlin.advanceTime(Duration.ofSeconds(61));
            assertNull(jedis.get("code"));
        }
    }

    @RepeatedTest(20)
    void parallelTestsDoNotSeeEachOther(Dunlin dunlin) {
        try (var jedis = new Jedis(dunlin.uri())) {
            for (long i = 1; i <= 20; i++) {
                assertEquals(i, jedis.eval("return redis.call('incr', KEYS[1])", 1, "count"));
            }
        }
    }

    @Test
    @DunlinTest(shards = 3, replicas = 1)
    void cartSurvivesItsPrimary(Dunlin dunlin) {
        try (var jedis = new JedisCluster(new HostAndPort(dunlin.host(), dunlin.port()))) {
            jedis.set("cart", "3 apples");
            dunlin.awaitReady();
            dunlin.primaryOf("cart").stop();
            dunlin.awaitReady();
            assertEquals("3 apples", jedis.get("cart"));
        }
    }
}
