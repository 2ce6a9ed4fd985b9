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
                    "Memory for data in a temporary node, which replays a log or measures the data. More data is taken in parts."
                            + " Default: half of the memory here, less 256 MB.")
    public @Nullable Integer memoryMb;

    public void requireValid() {
        if (memoryMb != null && memoryMb < 1) {
            throw CliException.usage("--replay-memory needs at least 1 MB", "--replay-memory 1024");
        }
    }
}
