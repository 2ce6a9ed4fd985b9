// SPDX-License-Identifier: Apache-2.0
package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dunlin.test.Dunlin;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

@SpringBootTest
class CounterTest {
    static final Dunlin DUNLIN = Dunlin.cluster(3, 1).config("requirepass secret").start();

    @DynamicPropertySource
    static void redis(DynamicPropertyRegistry registry) {
        DUNLIN.springProperties(registry::add);
    }

    @Test
    void counterSurvivesAFailover(@Autowired StringRedisTemplate redis) {
        redis.opsForValue().increment("count");
        DUNLIN.failOver("count");
        assertEquals(2, redis.opsForValue().increment("count"));
    }
}
