// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.options;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Options of every command that may use the local cluster.
public class LocalOptions extends OutputOptions {
    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description =
                    "Directory of the local cluster. Default: $DUNLIN_DIR, else that of this project,"
                            + " which is .dunlin/cluster below its root.")
    public @Nullable Path directory;
}
