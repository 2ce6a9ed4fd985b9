// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.options;

import picocli.CommandLine.Option;

/// How long a former primary keeps redirecting its clients before it is stopped.
public final class SettleOptions {
    @Option(
            names = "--settle",
            paramLabel = "SECONDS",
            defaultValue = "10",
            description =
                    "Wait until a former primary has redirected no client for this long. Default: ${DEFAULT-VALUE}.")
    double seconds = 10;

    /// The API takes 0 for its default, so the shortest time is one millisecond.
    public int millis() {
        return seconds == 0 ? 1 : (int) Math.ceil(seconds * 1000);
    }
}
