// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.application;

import dev.dunlin.benchmarks.traffic.Mix;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options of `bench --application`.
public final class ApplicationOptions {
    private static final int RATE = 3000;
    private static final int RATE_IN_TURNS = 1000;
    private static final int RATE_MAX = 100_000;

    @Option(
            names = "--application",
            description =
                    "Measure new clusters under an application's traffic: mixed commands at a fixed rate, no pipeline, from when the nodes are ready. Reports CPU time for a"
                            + " request and latency over time, and draws them. --quick runs ten times as fast, which only tests the setup.")
    private boolean wanted;

    @Option(
            names = "--setup",
            paramLabel = "NAME",
            split = ",",
            description =
                    "With --application: cluster (3+3 on two cores; the default), cold (the same without waiting for the warm-up), own_core (a primary with a core of its own), promotion (a replica after a"
                            + " planned failover), restart (rolling), tls (with an ACL user), lossless (the peers use WAITAOF), idle,"
                            + " warm (one shard after 300,000 requests; the servers take turns), warm_tls.")
    private @Nullable List<Setup> setups;

    @Option(
            names = "--mix",
            paramLabel = "NAME",
            split = ",",
            description =
                    "With --application: ${COMPLETION-CANDIDATES}. Each round takes the next one. Default: all.")
    private @Nullable List<Mix> mixes;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description =
                    "With --application: requests a second. Default: "
                            + RATE
                            + ", and "
                            + RATE_IN_TURNS
                            + " in the warm setups.")
    private @Nullable Integer rate;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "With --application: end each run after this time, rounded up to 5 s.")
    private @Nullable Integer seconds;

    public boolean isWanted() {
        return wanted;
    }

    /// @param others whether the command line asks for another kind of test
    /// @throws IllegalArgumentException when the options do not fit together
    public void check(boolean others) {
        if (wanted && others) {
            throw new IllegalArgumentException(
                    "--application cannot be combined with --test, --deployed or --tls; see --setup");
        }
        if (!wanted && (setups != null || mixes != null || rate != null || seconds != null)) {
            throw new IllegalArgumentException(
                    "--setup, --mix, --rate and --seconds need --application");
        }
        if ((rate != null && (rate < 1 || rate > RATE_MAX)) || secondsMax() < 1) {
            throw new IllegalArgumentException(
                    "--rate must be 1 to " + RATE_MAX + ", and --seconds at least 1");
        }
    }

    List<Setup> setups() {
        return setups == null ? List.of(Setup.CLUSTER) : setups;
    }

    List<Mix> mixes() {
        return mixes == null ? List.of(Mix.values()) : mixes;
    }

    int rate(Setup setup) {
        if (setup == Setup.IDLE) {
            return 0;
        }
        int usual = setup.hasTurns() ? RATE_IN_TURNS : RATE;
        return rate == null ? usual : rate;
    }

    int secondsMax() {
        return seconds == null ? Integer.MAX_VALUE : seconds;
    }
}
