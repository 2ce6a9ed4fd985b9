// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.store;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.clusterbus.tls.TlsFiles;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.services.s3.S3Client;

/// Sets up the S3 library from the usual `AWS_` variables. Credentials, region and mode are always
/// given to it, so it reads no profile and asks no metadata service.
final class S3Clients {
    /// With the pauses between them, these take about 25 s: less than a node waits for a replica
    /// that does not read.
    private static final int ATTEMPTS = 12;

    private static final int CONNECTIONS_MAX = 1024;

    private S3Clients() {}

    /// @param endpoint null for that of the variables, or else Amazon's
    static S3Client create(@Nullable String endpoint, Map<String, String> variables)
            throws IOException {
        var http =
                Apache5HttpClient.builder()
                        .maxConnections(CONNECTIONS_MAX)
                        .connectionTimeout(Duration.ofSeconds(10));
        Optional<String> authorities = first(variables, "AWS_CA_BUNDLE");
        if (authorities.isPresent()) {
            http.tlsTrustManagersProvider(
                    new TlsFiles(null, null, "", Path.of(authorities.get()), null)
                                    .load()
                                    .trustManagers()
                            ::getTrustManagers);
        }
        var pauses =
                BackoffStrategy.exponentialDelay(Duration.ofMillis(100), Duration.ofSeconds(10));
        var retries =
                AwsRetryStrategy.standardRetryStrategy().toBuilder()
                        .maxAttempts(ATTEMPTS)
                        .backoffStrategy(pauses)
                        .throttlingBackoffStrategy(pauses)
                        .circuitBreakerEnabled(false)
                        .build();
        var builder =
                S3Client.builder()
                        .credentialsProvider(
                                StaticCredentialsProvider.create(credentials(variables)))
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
                        .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
                        .overrideConfiguration(all ->
                                all.defaultProfileFile(ProfileFile.aggregator().build())
                                        .retryStrategy(retries)
                                        .apiCallTimeout(Duration.ofMinutes(10)));
        String url =
                endpoint != null
                        ? endpoint
                        : first(variables, "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL").orElse(null);
        if (url != null) {
            if (!url.matches(
                    "https?://([A-Za-z0-9.-]+|\\[[0-9A-Fa-f:]+])(:\\d{1,5})?(/[\\w./-]*)?")) {
                throw new BackupException(
                        BackupException.Kind.USAGE,
                        "the endpoint of the store is not a URL",
                        "write it like --s3-endpoint https://HOST:PORT");
            }
            builder.endpointOverride(URI.create(url)).forcePathStyle(true);
        }
        return builder.build();
    }

    private static AwsCredentials credentials(Map<String, String> variables)
            throws BackupException {
        Optional<String> id = first(variables, "AWS_ACCESS_KEY_ID");
        Optional<String> secret = first(variables, "AWS_SECRET_ACCESS_KEY");
        Optional<String> token = first(variables, "AWS_SESSION_TOKEN");
        if (id.isEmpty() || secret.isEmpty()) {
            throw new BackupException(
                    BackupException.Kind.USAGE,
                    "there are no credentials for the store",
                    "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
        }
        return token.isEmpty()
                ? AwsBasicCredentials.create(id.get(), secret.get())
                : AwsSessionCredentials.create(id.get(), secret.get(), token.get());
    }

    private static Optional<String> first(Map<String, String> variables, String... names) {
        return Stream.of(names)
                .map(name -> variables.getOrDefault(name, "").strip())
                .filter(value -> !value.isEmpty())
                .findFirst();
    }
}
