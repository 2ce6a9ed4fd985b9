// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.options;

import dev.dunlin.controlplane.v1.BackoffLimits;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Options of every change that moves slots.
public final class MigrationOptions extends ChangeOptions {
    @Option(
            names = "--slots-per-second",
            paramLabel = "N",
            description =
                    "Migrate at most this many slots per second. Default: no limit. See clusterctl workflow limit.")
    int slotsPerSecond;

    @Option(
            names = "--max-latency-rise",
            paramLabel = "MS",
            description =
                    "Slow down while source or target answer this much slower than at their best; 0 for never. Default: 50.")
    @Nullable Integer latencyRiseMs;

    @Option(
            names = "--max-replica-lag",
            paramLabel = "MIB",
            description =
                    "Slow down while one of their replicas lags by this much; 0 for never. Default: 64.")
    @Nullable Integer replicaLagMib;

    @Override
    public BackoffLimits backoff() {
        var limits = BackoffLimits.newBuilder();
        Optional.ofNullable(latencyRiseMs).ifPresent(limits::setLatencyRiseMs);
        Optional.ofNullable(replicaLagMib)
                .ifPresent(mib -> limits.setReplicaLagBytes((long) mib << 20));
        return limits.build();
    }

    @Override
    public int slotsPerSecondMax() {
        return slotsPerSecond;
    }
}
