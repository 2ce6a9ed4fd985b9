// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli;

import dev.dunlin.cli.base.Environment;
import dev.dunlin.cli.base.Terminal;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.Reader;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/// Runs clusterctl inside the test and keeps what it printed.
public final class Cli {
    private final Path directory;
    private final Map<String, String> variables = new HashMap<>();

    /// A clusterctl whose working directory is `directory`.
    public Cli(Path directory) {
        this.directory = directory;
    }

    /// Sets an environment variable.
    public Cli with(String variable, String value) {
        variables.put(variable, value);
        return this;
    }

    /// {@return a terminal without colors and without anybody at it, which prints everything to `output`}
    public static Terminal unattended(OutputStream output) {
        var sink = new PrintStream(output, true, StandardCharsets.UTF_8);
        var nobody = new BufferedReader(new StringReader(""));
        return new Terminal(nobody, sink, sink, false, false, false, false, 0);
    }

    /// What a run printed.
    public record Result(int status, String out, String err) {}

    /// Runs a command without anybody at the terminal.
    public Result run(String... args) {
        return run(Reader.nullReader(), false, args);
    }

    /// Runs a command at a terminal where somebody types `input`.
    public Result runInteractive(String input, String... args) {
        return runInteractive(new StringReader(input), args);
    }

    /// Same, for a test that acts while the user is asked.
    public Result runInteractive(Reader input, String... args) {
        return run(input, true, args);
    }

    private Result run(Reader input, boolean interactive, String... args) {
        var out = new ByteArrayOutputStream();
        var err = new ByteArrayOutputStream();
        var terminal =
                new Terminal(
                        new BufferedReader(input),
                        new PrintStream(out, true, StandardCharsets.UTF_8),
                        new PrintStream(err, true, StandardCharsets.UTF_8),
                        interactive,
                        false,
                        false,
                        false,
                        0);
        int status =
                ClusterCtl.run(terminal, new Environment(directory, directory, variables), args);
        return new Result(
                status, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }
}
