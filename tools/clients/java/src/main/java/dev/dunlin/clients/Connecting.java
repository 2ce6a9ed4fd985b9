// SPDX-License-Identifier: Apache-2.0
// The Java example of docs/applications/connecting.md.
package dev.dunlin.clients;

import dev.dunlin.lettuce.ExactlyOnce;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SslOptions;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.util.Scanner;
import java.util.stream.Stream;

public final class Connecting {
    public static void main(String[] arguments) {
        var seeds = Stream.of(System.getenv("SEEDS").split(",")).map(Connecting::seed).toList();
        var tls = SslOptions.builder().trustManager(new File(System.getenv("CA_FILE"))).build();
        try (var client = ExactlyOnce.clusterClient(seeds)) {
            client.setOptions(ExactlyOnce.clusterOptions().sslOptions(tls).build());
            var cluster = client.connect().sync();
            var keys = new Scanner(System.in, StandardCharsets.UTF_8);
            while (keys.hasNextLine()) {
                String key = keys.nextLine();
                cluster.set(key, "paid");
                System.out.println(key);
            }
        }
    }

    private static RedisURI seed(String address) {
        var seed = RedisURI.create("rediss://" + address);
        seed.setAuthentication("app", System.getenv("PASSWORD"));
        return seed;
    }
}
