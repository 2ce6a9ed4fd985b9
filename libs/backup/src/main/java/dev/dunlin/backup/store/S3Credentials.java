// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.backup.run.BackupException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkException;

/// The credentials for each request: from a directory of files, else from the variables, else from the SDK's chain.
/// The chain has web identity, profile, container and instance role, and renews temporary credentials itself.
///
/// Thread: any.
final class S3Credentials implements AwsCredentialsProvider {
    private static final String DIRECTORY = "DUNLIN_S3_CREDENTIALS_DIR";
    private static final String ID = "AWS_ACCESS_KEY_ID";
    private static final String SECRET = "AWS_SECRET_ACCESS_KEY";
    private static final String TOKEN = "AWS_SESSION_TOKEN";
    private static final int FILE_BYTES_MAX = 64 << 10;

    /// The chain gives the failures of its sources only as text.
    private static final Pattern OUTAGE =
            Pattern.compile(
                    "Status Code: (5\\d\\d|429)|Rate exceeded|Unable to execute HTTP request");

    private final Map<String, String> variables;
    private final Optional<AwsCredentials> fixed;
    private @Nullable DefaultCredentialsProvider chain;

    S3Credentials(Map<String, String> variables) throws BackupException {
        this.variables = variables;
        fixed = keysIn(variables);
    }

    /// Throws if there are none at present. Otherwise a request would fail as if the store could not be reached.
    void require() throws IOException {
        var _ = find();
    }

    @Override
    public AwsCredentials resolveCredentials() {
        try {
            return find();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private AwsCredentials find() throws IOException {
        Optional<AwsCredentials> keys = keysIn(files()).or(() -> fixed);
        return keys.isPresent() ? keys.get() : fromChain();
    }

    private Map<String, String> files() throws IOException {
        Map<String, String> values = new HashMap<>();
        Optional<String> directory = S3Clients.first(variables, DIRECTORY);
        if (directory.isPresent()) {
            for (String name : List.of(ID, SECRET, TOKEN)) {
                try (InputStream in = Files.newInputStream(Path.of(directory.get(), name))) {
                    values.put(name, new String(in.readNBytes(FILE_BYTES_MAX), UTF_8));
                } catch (NoSuchFileException _) {
                    // A Secret may have no token, or only other variables.
                }
            }
        }
        return values;
    }

    private static Optional<AwsCredentials> keysIn(Map<String, String> values)
            throws BackupException {
        Optional<String> id = S3Clients.first(values, ID);
        Optional<String> secret = S3Clients.first(values, SECRET);
        Optional<String> token = S3Clients.first(values, TOKEN);
        if (id.isEmpty() && secret.isEmpty()) {
            return Optional.empty();
        }
        if (id.isEmpty() || secret.isEmpty()) {
            throw new BackupException(
                    BackupException.Kind.USAGE,
                    "the credentials for the store are incomplete",
                    "set both " + ID + " and " + SECRET);
        }
        return Optional.of(
                token.isEmpty()
                        ? AwsBasicCredentials.create(id.get(), secret.get())
                        : AwsSessionCredentials.create(id.get(), secret.get(), token.get()));
    }

    private synchronized AwsCredentials fromChain() throws BackupException {
        if (chain == null) {
            chain = DefaultCredentialsProvider.builder().build();
        }
        try {
            return chain.resolveCredentials();
        } catch (SdkException
                | IllegalArgumentException
                | IllegalStateException
                | UncheckedIOException e) {
            // A source that has worked before throws unwrapped, as for a profile that is half
            // written.
            forget();
            // The message first describes the chain, and then gives the failure of each source.
            String failures = String.valueOf(e.getMessage()).replaceFirst("(?s)^.*?\\) : ", "");
            String what = "there are no credentials for the store: " + failures;
            throw OUTAGE.matcher(failures).find()
                    ? new BackupException(
                            BackupException.Kind.FAILED,
                            what,
                            "check the service that gives the credentials, and try again")
                    : new BackupException(
                            BackupException.Kind.USAGE,
                            what,
                            "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY or AWS_PROFILE, "
                                    + "or give the pod or machine an IAM role");
        }
    }

    /// Makes the next request ask all sources again. The chain would keep credentials that were revoked early.
    synchronized void forget() {
        if (chain != null) {
            chain.close();
            chain = null;
        }
    }
}
