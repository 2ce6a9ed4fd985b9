// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.options;

import dev.dunlin.cli.output.OutputFormat;
import picocli.CommandLine.Option;

/// The option of every command that prints a result.
public class OutputOptions {
    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            defaultValue = "table",
            description = "table, json or yaml. Default: ${DEFAULT-VALUE}.")
    public OutputFormat output = OutputFormat.TABLE;
}
