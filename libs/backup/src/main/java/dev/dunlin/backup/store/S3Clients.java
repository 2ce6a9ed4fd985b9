// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.store;

import dev.dunlin.backup.run.BackupException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.TrustManager;
import javax.xml.stream.XMLStreamException;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.services.s3.S3Client;

/// Sets up the S3 library from the usual `AWS_` variables. Region and mode are always given to it.
/// It reads profiles and asks other services only for credentials, and only if the variables have
/// no keys.
final class S3Clients {
    /// With the pauses between them, these take about 25 s: less than a node waits for a replica
    /// that does not read.
    private static final int ATTEMPTS = 12;

    private static final int CONNECTIONS_MAX = 1024;

    private S3Clients() {}

    static S3Client create(
            S3Options options, Map<String, String> variables, S3Credentials credentials)
            throws IOException {
        options.validate();
        String url =
                options.endpoint() != null
                        ? options.endpoint()
                        : first(variables, "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL").orElse(null);
        boolean pathStyle =
                options.addressing() == null ? url != null : options.addressing().equals("path");
        var http =
                Apache5HttpClient.builder()
                        .maxConnections(CONNECTIONS_MAX)
                        .connectionTimeout(Duration.ofSeconds(10));
        Optional<String> authorities = first(variables, "AWS_CA_BUNDLE");
        if (authorities.isPresent()) {
            var trust = new RenewedTrust(Path.of(authorities.get()));
            http.tlsTrustManagersProvider(() -> new TrustManager[] {trust});
        }
        var pauses =
                BackoffStrategy.exponentialDelay(Duration.ofMillis(100), Duration.ofSeconds(10));
        var retries =
                AwsRetryStrategy.standardRetryStrategy().toBuilder()
                        .maxAttempts(ATTEMPTS)
                        .backoffStrategy(pauses)
                        .throttlingBackoffStrategy(pauses)
                        // The XML parser hides the IOException of a reply that ends early.
                        .retryOnExceptionOrCauseInstanceOf(XMLStreamException.class)
                        .circuitBreakerEnabled(false)
                        .build();
        var builder =
                S3Client.builder()
                        .region(
                                Region.of(
                                        first(variables, "AWS_REGION", "AWS_DEFAULT_REGION")
                                                .orElse("us-east-1")))
                        .defaultsMode(DefaultsMode.STANDARD)
                        .httpClientBuilder(http)
                        // Many stores lack Amazon's newer checksums and chunks. All know
                        // Content-MD5.
                        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                        .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                        .serviceConfiguration(s3 ->
                                s3.chunkedEncodingEnabled(false).pathStyleAccessEnabled(pathStyle))
                        .overrideConfiguration(all ->
                                all.defaultProfileFile(ProfileFile.aggregator().build())
                                        .retryStrategy(retries)
                                        .apiCallTimeout(Duration.ofMinutes(10)));
        if (url != null) {
            if (!url.matches(
                    "https?://([A-Za-z0-9.-]+|\\[[0-9A-Fa-f:]+])(:\\d{1,5})?(/[\\w./-]*)?")) {
                throw new BackupException(
                        BackupException.Kind.USAGE,
                        "the endpoint of the store is not a URL",
                        "write it like --s3-endpoint https://HOST:PORT");
            }
            builder.endpointOverride(URI.create(url));
        }
        return builder.credentialsProvider(credentials).build();
    }

    static Optional<String> first(Map<String, String> variables, String... names) {
        return Stream.of(names)
                .map(name -> variables.getOrDefault(name, "").strip())
                .filter(value -> !value.isEmpty())
                .findFirst();
    }
}
