// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.options;

import dev.dunlin.backup.store.DirectoryStore;
import dev.dunlin.backup.store.S3Options;
import dev.dunlin.backup.store.S3Store;
import dev.dunlin.backup.store.Store;
import dev.dunlin.cli.CliException;
import dev.dunlin.cli.Environment;
import dev.dunlin.cli.data.DataRun;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Where backups are kept.
public final class PlaceOptions {
    @Parameters(
            paramLabel = "PLACE",
            description =
                    "A directory, or s3://BUCKET/PREFIX with $AWS_REGION. Credentials come from $AWS_ACCESS_KEY_ID and $AWS_SECRET_ACCESS_KEY, an AWS profile or an IAM role.")
    String place = "";

    @Option(
            names = "--s3-endpoint",
            paramLabel = "URL",
            description = "An S3-compatible server. Default: $AWS_ENDPOINT_URL, else Amazon S3.")
    @Nullable String endpoint;

    @Option(
            names = "--s3-addressing",
            paramLabel = "STYLE",
            description =
                    "Where the bucket is in the URL: path, or virtual for the host name. Default: virtual for Amazon S3, else path.")
    @Nullable String addressing;

    public Store store(Environment environment, DataRun run) throws IOException {
        return store(environment, run, null, null);
    }

    /// {@return a store that asks for this server-side encryption when it writes}
    public Store store(
            Environment environment, DataRun run, @Nullable String sse, @Nullable String kmsKeyId)
            throws IOException {
        var options = new S3Options(endpoint, addressing, sse, kmsKeyId);
        if (place.contains("://")) {
            return run.open()
                    .add(
                            new S3Store(
                                    place,
                                    options,
                                    environment.variables(),
                                    DataOptions.scratch(environment)));
        }
        if (place.isEmpty() || !options.equals(S3Options.NONE)) {
            throw CliException.usage(
                    place.isEmpty()
                            ? "PLACE is empty"
                            : "the --s3 options are for a bucket, and " + place + " is a directory",
                    "name a directory, or s3://BUCKET/PREFIX");
        }
        return new DirectoryStore(environment.workingDirectory().resolve(place));
    }
}
