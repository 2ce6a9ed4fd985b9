// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.options;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The running server of an import.
public final class SourceOptions {
    @Option(
            names = "--from",
            paramLabel = "HOST:PORT",
            description = "A running server, or any nodes of a running cluster, with commas.")
    public @Nullable String address;

    @Option(names = "--follow", description = "Keep copying its writes until Ctrl-C or SIGTERM.")
    boolean follow;

    @Option(
            names = "--until-quiet",
            paramLabel = "SECONDS",
            description = "Follow, and stop after this many seconds without a write.")
    public @Nullable Integer quietSeconds;

    @Option(
            names = "--scan",
            description =
                    "Copy with SCAN and DUMP, from a hosted Redis that forbids PSYNC."
                            + " Without --follow, stop its writers first, or the copy can miss their changes.")
    public boolean scan;

    @Mixin public SourceLoginOptions login = new SourceLoginOptions();
    @Mixin public SourceNameOptions name = new SourceNameOptions();

    public boolean follows() {
        return follow || quietSeconds != null;
    }
}
