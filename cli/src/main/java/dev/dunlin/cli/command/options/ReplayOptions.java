// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.options;

import dev.dunlin.cli.base.CliException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The size of the temporary node in which a log is replayed.
public final class ReplayOptions {
    @Option(
            names = "--replay-memory",
            paramLabel = "MB",
            description =
                    "Memory for data if the log is replayed in a temporary node. More data is replayed in parts."
                            + " Default: half of the memory here, less 256 MB.")
    public @Nullable Integer memoryMb;

    public void requireValid() {
        if (memoryMb != null && memoryMb < 1) {
            throw CliException.usage("--replay-memory needs at least 1 MB", "--replay-memory 1024");
        }
    }
}
