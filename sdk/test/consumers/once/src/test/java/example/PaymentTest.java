// SPDX-License-Identifier: Apache-2.0
package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dunlin.lettuce.ExactlyOnce;
import dev.dunlin.test.Dunlin;
import dev.dunlin.test.DunlinTest;
import io.lettuce.core.RedisURI;
import org.junit.jupiter.api.Test;

@DunlinTest
class PaymentTest {
    @Test
    void givenAnId_whenAPaymentIsRepeated_thenItCountsOnce(Dunlin dunlin) {
        try (var client = ExactlyOnce.client(RedisURI.create(dunlin.uri()))) {
            var redis = client.connect().sync();

            ExactlyOnce.withId("payment-1", () -> redis.incrby("balance", 25));
            ExactlyOnce.withId("payment-1", () -> redis.incrby("balance", 25));

            assertEquals("25", redis.get("balance"));
        }
    }
}
