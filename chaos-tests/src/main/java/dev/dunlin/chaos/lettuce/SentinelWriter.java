// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.lettuce;

import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisException;
import io.lettuce.core.api.sync.RedisCommands;

/// The Lettuce program of `bin/dev clients`: it finds the primary through the Sentinels in `SENTINELS`, with default settings, and adds
/// numbers to a set until it is killed.
public final class SentinelWriter {
    private static final long PAUSE_MS = 5;

    private SentinelWriter() {}

    /// Prints `accepted N` or `error TEXT` for each number.
    public static void main(String[] arguments) throws InterruptedException {
        var client =
                RedisClient.create("redis-sentinel://" + System.getenv("SENTINELS") + "#mymaster");
        RedisCommands<String, String> redis = client.connect().sync();
        for (long number = 0; ; number++) {
            try {
                redis.sadd("done", Long.toString(number));
                System.out.println("accepted " + number);
            } catch (RedisException e) {
                System.out.println("error " + e);
            }
            Thread.sleep(PAUSE_MS);
        }
    }
}
