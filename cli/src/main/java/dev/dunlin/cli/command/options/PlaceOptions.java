// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.options;

import dev.dunlin.backup.store.Store;
import dev.dunlin.cli.base.Environment;
import dev.dunlin.cli.data.DataRun;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// Where backups are kept.
public final class PlaceOptions {
    @Parameters(
            paramLabel = "PLACE",
            description =
                    "The backup location: s3://BUCKET/PREFIX with $AWS_REGION, or a directory."
                            + " Credentials come from $AWS_ACCESS_KEY_ID and $AWS_SECRET_ACCESS_KEY,"
                            + " an AWS profile or an IAM role.")
    public String place = "";

    @Mixin StoreOptions options = new StoreOptions();

    public Store store(Environment environment, DataRun run) throws IOException {
        return store(environment, run, null, null);
    }

    /// {@return a store that asks for this server-side encryption when it writes}
    public Store store(
            Environment environment, DataRun run, @Nullable String sse, @Nullable String kmsKeyId)
            throws IOException {
        return options.store(place, environment, run, sse, kmsKeyId);
    }
}
