// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import dev.dunlin.backup.store.DirectoryStore;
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
final class PlaceOptions {
    @Parameters(
            paramLabel = "PLACE",
            description =
                    "A directory, or s3://BUCKET/PREFIX with $AWS_ACCESS_KEY_ID, $AWS_SECRET_ACCESS_KEY and $AWS_REGION.")
    String place = "";

    @Option(
            names = "--s3-endpoint",
            paramLabel = "URL",
            description = "An S3-compatible server. Default: $AWS_ENDPOINT_URL, else Amazon S3.")
    @Nullable String endpoint;

    Store store(Environment environment, DataRun run) throws IOException {
        if (place.contains("://")) {
            return run.open()
                    .add(
                            new S3Store(
                                    place,
                                    endpoint,
                                    environment.variables(),
                                    DataOptions.scratch(environment)));
        }
        if (place.isEmpty() || endpoint != null) {
            throw CliException.usage(
                    place.isEmpty()
                            ? "PLACE is empty"
                            : "--s3-endpoint is for a bucket, and " + place + " is a directory",
                    "name a directory, or s3://BUCKET/PREFIX");
        }
        return new DirectoryStore(environment.workingDirectory().resolve(place));
    }
}
