// SPDX-License-Identifier: Apache-2.0
// The Java example of docs/applications/connecting.md.
package dev.dunlin.clients;

import io.lettuce.core.ClientOptions.DisconnectedBehavior;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SocketOptions;
import io.lettuce.core.SslOptions;
import io.lettuce.core.TimeoutOptions;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Scanner;
import java.util.function.Supplier;
import java.util.stream.Stream;

public final class Connecting {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final String TEMPORARY =
            "(CLUSTERDOWN|TRYAGAIN|LOADING|NOREPLICAS|MOVED|ASK) .*";

    public static void main(String[] arguments) throws InterruptedException {
        var seeds = Stream.of(System.getenv("SEEDS").split(",")).map(Connecting::seed).toList();
        try (var client = RedisClusterClient.create(seeds)) {
            client.setOptions(options());
            var cluster = retry(client::connect).sync();
            var keys = new Scanner(System.in, StandardCharsets.UTF_8);
            while (keys.hasNextLine()) {
                String key = keys.nextLine();
                retry(() -> cluster.set(key, "paid"));
                System.out.println(key);
            }
        }
    }

    private static RedisURI seed(String address) {
        var seed = RedisURI.create("rediss://" + address);
        seed.setAuthentication("app", System.getenv("PASSWORD"));
        seed.setTimeout(TIMEOUT);
        return seed;
    }

    private static ClusterClientOptions options() {
        var ca = new File(System.getenv("CA_FILE"));
        var refresh = ClusterTopologyRefreshOptions.builder().enablePeriodicRefresh(TIMEOUT);
        return ClusterClientOptions.builder()
                .sslOptions(SslOptions.builder().trustManager(ca).build())
                .socketOptions(SocketOptions.builder().connectTimeout(TIMEOUT).build())
                .timeoutOptions(TimeoutOptions.enabled(TIMEOUT))
                .topologyRefreshOptions(refresh.build())
                // Otherwise commands for a lost node collect in memory.
                .disconnectedBehavior(DisconnectedBehavior.REJECT_COMMANDS)
                .build();
    }

    private static <T> T retry(Supplier<T> command) throws InterruptedException {
        long beganNs = System.nanoTime();
        while (true) {
            try {
                return command.get();
            } catch (RedisException error) {
                boolean permanent =
                        error instanceof RedisCommandExecutionException
                                && !String.valueOf(error.getMessage()).matches(TEMPORARY);
                if (permanent || Duration.ofNanos(System.nanoTime() - beganNs).toSeconds() >= 30) {
                    throw error;
                }
                Thread.sleep(200);
            }
        }
    }
}
