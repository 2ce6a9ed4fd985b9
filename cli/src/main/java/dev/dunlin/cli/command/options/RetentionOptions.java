// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.options;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.retention.Retention;
import dev.dunlin.cli.base.CliException;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.IntStream;
import picocli.CommandLine.Option;

/// Which backups stay after a new one.
public final class RetentionOptions {
    @Option(
            names = "--keep",
            paramLabel = "N",
            description =
                    "Then delete all but the newest N backups, and those that the next options keep. Default: delete none.")
    int keep;

    @Option(
            names = "--keep-days",
            paramLabel = "N",
            description = "Keep the backups that are younger than N days.")
    int days;

    @Option(
            names = "--keep-daily",
            paramLabel = "N",
            description =
                    "Keep the last backup of each of the latest N days that have one, in UTC.")
    int daily;

    @Option(
            names = "--keep-weekly",
            paramLabel = "N",
            description = "The same for weeks, from Monday to Sunday.")
    int weekly;

    @Option(names = "--keep-monthly", paramLabel = "N", description = "The same for months.")
    int monthly;

    @Option(
            names = "--hold-days",
            paramLabel = "N",
            description =
                    "Also keep the last backup from before a loss, a flush or a sharp drop in data, for N days. 0 holds none, as for a cache. Default: "
                            + Retention.HOLD_DAYS_DEFAULT
                            + ".")
    int holdDays = Retention.HOLD_DAYS_DEFAULT;

    /// {@return empty if no backup is to be deleted}
    public Optional<Retention> retention() {
        if (IntStream.of(keep, days, daily, weekly, monthly, holdDays)
                .anyMatch(value -> value < 0)) {
            throw CliException.usage(
                    "--hold-days and the --keep options cannot be negative",
                    clusterctl("backup PLACE --keep 7"));
        }
        if (IntStream.of(keep, days, daily, weekly, monthly).allMatch(value -> value == 0)) {
            return Optional.empty();
        }
        return Optional.of(
                new Retention(
                        keep,
                        Duration.ofDays(days),
                        daily,
                        weekly,
                        monthly,
                        Duration.ofDays(holdDays)));
    }
}
