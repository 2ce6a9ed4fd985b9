// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.options;

import dev.dunlin.backup.run.Resources;
import dev.dunlin.backup.store.DirectoryStore;
import dev.dunlin.backup.store.S3Options;
import dev.dunlin.backup.store.S3Store;
import dev.dunlin.backup.store.Store;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.Environment;
import dev.dunlin.cli.data.DataRun;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// How to reach the place of backups.
public final class StoreOptions {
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

    public boolean isGiven() {
        return endpoint != null || addressing != null;
    }

    /// {@return a store that asks for this server-side encryption when it writes}
    public Store store(
            String place,
            Environment environment,
            DataRun run,
            @Nullable String sse,
            @Nullable String kmsKeyId)
            throws IOException {
        return store(place, environment, run.open(), sse, kmsKeyId);
    }

    /// Same, for a store that is closed with `open`.
    public Store store(
            String place,
            Environment environment,
            Resources open,
            @Nullable String sse,
            @Nullable String kmsKeyId)
            throws IOException {
        var options = new S3Options(endpoint, addressing, sse, kmsKeyId);
        if (place.contains("://")) {
            return open.add(
                    new S3Store(place, options, environment.variables(), environment.scratch()));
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
