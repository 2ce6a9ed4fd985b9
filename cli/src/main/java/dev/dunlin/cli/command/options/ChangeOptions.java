// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.options;

import dev.dunlin.controlplane.v1.BackoffLimits;
import picocli.CommandLine.Option;

/// Options of every command that changes a cluster.
public class ChangeOptions {
    @Option(names = "--dry-run", description = "Print the plan and change nothing.")
    public boolean dryRun;

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation. Required without a terminal.")
    public boolean yes;

    @Option(
            names = "--detach",
            description =
                    "Start the workflow, print its id and return; see clusterctl workflow watch.")
    public boolean detach;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description =
                    "Stop waiting after this time (exit 6). Only with a control plane does the workflow continue.")
    public int timeoutSeconds;

    @Option(
            names = "--reason",
            paramLabel = "TEXT",
            defaultValue = "",
            description = "Reason for the change; stored with the workflow.")
    public String reason = "";

    /// {@return how fast slots may move, 0 for no limit}
    public int slotsPerSecondMax() {
        return 0;
    }

    /// {@return when a slot migration slows down}
    public BackoffLimits backoff() {
        return BackoffLimits.getDefaultInstance();
    }

    /// {@return the options of a request that only asks for the plan}
    public static dev.dunlin.controlplane.v1.ChangeOptions planOnly() {
        return dev.dunlin.controlplane.v1.ChangeOptions.newBuilder().setDryRun(true).build();
    }
}
