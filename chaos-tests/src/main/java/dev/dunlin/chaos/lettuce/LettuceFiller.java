// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.lettuce;

import io.lettuce.core.RedisFuture;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.api.async.RedisAdvancedClusterAsyncCommands;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Writes or checks keys that never change while other clients write: `LettuceFiller HOST PORT
/// fill|check COUNT`. Prints how many keys could not be written, or do not have their value.
public final class LettuceFiller {
    private static final int AT_ONCE = 512;
    private static final int TIMEOUT_SECONDS = 60;

    private LettuceFiller() {}

    private record Asked(String expected, RedisFuture<String> answer) {}

    /// Fills or checks.
    public static void main(String[] args) throws InterruptedException {
        boolean fills = args[2].equals("fill");
        int count = Integer.parseInt(args[3]);
        RedisClusterClient client =
                RedisClusterClient.create(Login.seed(args[0], Integer.parseInt(args[1])));
        client.setOptions(Login.options().build());
        RedisAdvancedClusterAsyncCommands<String, String> commands = client.connect().async();
        Deque<Asked> asked = new ArrayDeque<>();
        long wrong = 0;
        for (int number = 0; number < count; number++) {
            String key = "filler:" + number;
            String value =
                    "a value of sixty-four bytes that says to which key it belongs: " + number;
            asked.add(
                    fills
                            ? new Asked("OK", commands.set(key, value))
                            : new Asked(value, commands.get(key)));
            if (asked.size() == AT_ONCE) {
                wrong += isWrong(asked.remove()) ? 1 : 0;
            }
        }
        while (!asked.isEmpty()) {
            wrong += isWrong(asked.remove()) ? 1 : 0;
        }
        System.out.println(wrong);
        Runtime.getRuntime().halt(0);
    }

    private static boolean isWrong(Asked asked) throws InterruptedException {
        try {
            String answer = asked.answer().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            if (asked.expected().equals(answer)) {
                return false;
            }
            System.err.println("'" + answer + "' and not '" + asked.expected() + "'");
        } catch (ExecutionException | TimeoutException e) {
            System.err.println(e);
        }
        return true;
    }
}
