// SPDX-License-Identifier: Apache-2.0
package example;

import static org.junit.jupiter.api.Assertions.assertNull;

import dev.dunlin.test.Dunlin;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

@SpringBootTest
class SessionTest {
    static final Dunlin DUNLIN = Dunlin.node().start();

    @DynamicPropertySource
    static void redis(DynamicPropertyRegistry registry) {
        DUNLIN.springProperties(registry::add);
    }

    @Test
    void sessionExpires(@Autowired StringRedisTemplate redis) {
        redis.opsForValue().set("session", "ada", Duration.ofMinutes(30));
        DUNLIN.advanceTime(Duration.ofMinutes(31));
        assertNull(redis.opsForValue().get("session"));
    }
}
