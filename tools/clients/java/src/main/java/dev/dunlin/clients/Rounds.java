// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clients;

import java.util.List;
import java.util.function.Consumer;

/// Reads and writes through Sentinels until it is killed. See runner/sentinels.py.
public final class Rounds {
    static final List<String> SENTINELS = List.of(System.getenv("SENTINELS").split(",", -1));
    static final String KEY = System.getenv("KEY");
    static final boolean READS_REPLICAS = "replica".equals(System.getenv("READS"));

    private Rounds() {}

    public static void main(String[] arguments) throws InterruptedException {
        Consumer<String> round =
                switch (arguments[0]) {
                    case "jedis" -> Libraries.jedis();
                    case "lettuce" -> Libraries.lettuce();
                    case "redisson" -> Libraries.redisson();
                    case "spring" -> Libraries.spring();
                    default -> throw new IllegalArgumentException(arguments[0]);
                };
        long pauseMs = Long.parseLong(System.getenv("PAUSE_MS"));
        for (long number = 0; ; number++) {
            try {
                round.accept(Long.toString(number));
                System.out.println("accepted " + number);
            } catch (RuntimeException e) {
                System.out.println("error " + e);
            }
            Thread.sleep(pauseMs);
        }
    }
}
