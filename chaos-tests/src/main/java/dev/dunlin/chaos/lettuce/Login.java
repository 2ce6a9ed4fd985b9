// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.lettuce;

import io.lettuce.core.RedisCredentials;
import io.lettuce.core.RedisCredentialsProvider;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SslOptions;
import io.lettuce.core.cluster.ClusterClientOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Lets Lettuce use the files `password` and `ca.crt`, if they are in the folder that the system property `login` names.
public final class Login {
    private static final Path PASSWORD = Path.of(System.getProperty("login"), "password");
    private static final Path CA = PASSWORD.resolveSibling("ca.crt");

    private Login() {}

    @SuppressWarnings("deprecation") // In a pod this runs with the image's older Lettuce.
    static RedisURI seed(String host, int port) {
        RedisURI.Builder seed = RedisURI.Builder.redis(host, port).withSsl(Files.exists(CA));
        if (Files.exists(PASSWORD)) {
            seed.withAuthentication(RedisCredentialsProvider.from(Login::credentials));
        }
        return seed.build();
    }

    static ClusterClientOptions.Builder options() {
        ClusterClientOptions.Builder options = ClusterClientOptions.builder();
        return Files.exists(CA)
                ? options.sslOptions(SslOptions.builder().trustManager(CA.toFile()).build())
                : options;
    }

    /// Called for each new connection, because the password may have been renewed.
    private static RedisCredentials credentials() {
        try {
            return RedisCredentials.just("default", Files.readAllLines(PASSWORD).getFirst());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
