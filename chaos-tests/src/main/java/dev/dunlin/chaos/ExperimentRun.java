// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import dev.dunlin.chaos.report.Report;
import dev.dunlin.chaos.run.Measure;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// What the subcommands that start servers and write a report have in common.
@Command(
        mixinStandardHelpOptions = true,
        sortOptions = false,
        usageHelpAutoWidth = true,
        footerHeading = "%nExamples:%n")
abstract class ExperimentRun implements Callable<Integer> {
    @Mixin final ServerOptions options = new ServerOptions();

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "Directory for the report and the logs. Default: ${DEFAULT-VALUE}.")
    Path out = Path.of("target", getClass().getAnnotation(Command.class).name());

    final Report newReport(long seed, Measure... columns) {
        return new Report(options.out(), out, seed, List.of(columns));
    }
}
