// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import dev.dunlin.controlplane.v1.DurabilityMode;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The option of `up` and `create` that chooses the mode of a new cluster.
final class NewDurability {
    @Option(
            names = "--durability",
            paramLabel = "MODE",
            description =
                    "lossless: no acknowledged write is lost. async: as in Redis, writes are faster, and a failover can lose the latest. Default: lossless, unless the cluster cannot be or is a cache.")
    DurabilityCommand.@Nullable Mode mode;

    DurabilityMode requested() {
        return switch (mode) {
            case null -> DurabilityMode.DURABILITY_MODE_UNSPECIFIED;
            case lossless -> DurabilityMode.DURABILITY_MODE_LOSSLESS;
            case async -> DurabilityMode.DURABILITY_MODE_ASYNC;
        };
    }
}
