// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.options;

import dev.dunlin.cli.output.OutputFormat;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Options of every command.
public class LocalOptions {
    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description =
                    "Directory of the local cluster. Default: $DUNLIN_DIR, else that of this project,"
                            + " which is .dunlin/cluster below its root.")
    public @Nullable Path directory;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            defaultValue = "table",
            description = "table, json or yaml. Default: ${DEFAULT-VALUE}.")
    public OutputFormat output = OutputFormat.TABLE;
}
