// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import picocli.CommandLine.Option;

/// Options of every change that moves slots.
final class MigrationOptions extends ChangeOptions {
    @Option(
            names = "--slots-per-second",
            paramLabel = "N",
            description =
                    "Migrate at most this many slots per second. Default: no limit. See clusterctl workflow limit.")
    int slotsPerSecond;

    @Override
    int slotsPerSecondMax() {
        return slotsPerSecond;
    }
}
