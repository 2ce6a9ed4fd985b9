// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.options;

import picocli.CommandLine.Option;

/// The option of the commands that wait until nodes have warmed up.
public final class WarmUpOptions {
    @Option(
            names = "--no-wait-warm-up",
            description =
                    "Do not wait until new or restarted nodes have warmed up. Their first clients are then slower.")
    public boolean skip;
}
