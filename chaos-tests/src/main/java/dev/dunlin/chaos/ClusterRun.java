// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import dev.dunlin.chaos.cluster.ServerKind;
import dev.dunlin.chaos.cluster.ServerUnderTest;
import java.util.SplittableRandom;
import picocli.CommandLine.Option;

/// A subcommand that injects random faults into clusters.
abstract class ClusterRun extends ExperimentRun {
    @Option(
            names = "--node-timeout",
            paramLabel = "MS",
            description = "cluster-node-timeout. Default: ${DEFAULT-VALUE}.")
    long nodeTimeoutMs;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Seed of the first run. Default: a new one.")
    long seed = new SplittableRandom().nextInt(Integer.MAX_VALUE);

    ClusterRun(long defaultNodeTimeoutMs) {
        nodeTimeoutMs = defaultNodeTimeoutMs;
    }

    final ServerUnderTest serverForDrills() {
        ServerUnderTest server = options.servers("dunlin").getFirst();
        if (server.kind() == ServerKind.REDIS) {
            throw options.usage(
                    "the drills need Dunlin nodes; leave out --server and --side-by-side");
        }
        return server;
    }
}
