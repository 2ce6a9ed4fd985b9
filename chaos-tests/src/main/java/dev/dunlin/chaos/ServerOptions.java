// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import dev.dunlin.chaos.cluster.ServerKind;
import dev.dunlin.chaos.cluster.ServerUnderTest;
import java.io.PrintWriter;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The options that choose the servers to test, shared by the subcommands that start servers themselves.
final class ServerOptions {
    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    @Option(
            names = "--server",
            paramLabel = "redis|dunlin|PATH",
            description =
                    "Server under test: 'redis' is the control group, 'dunlin' the launcher of this build (-D"
                            + ServerUnderTest.DUNLIN_PROPERTY
                            + " or ./dunlin-node), or any executable with redis-server's command line. Default: dunlin with --target or for a mix, else redis.")
    private @Nullable String server;

    @Option(
            names = "--side-by-side",
            description =
                    "Everything alternately against redis and the server (dunlin unless --server names another), and compare.")
    private boolean sideBySide;

    /// {@return the servers, in the order in which they take their turns}
    List<ServerUnderTest> servers() {
        return servers("redis");
    }

    /// @param fallback the server if `--server` is not given
    List<ServerUnderTest> servers(String fallback) {
        String name = Objects.requireNonNullElse(server, fallback);
        if (!sideBySide) {
            return List.of(server(name));
        }
        return List.of(server("redis"), server(name.equals("redis") ? "dunlin" : name));
    }

    /// {@return the option that selects a server in a command with `--target`}
    static String optionFor(ServerUnderTest server) {
        return switch (server.kind()) {
            case DUNLIN -> "";
            case REDIS -> " --server redis";
            case OTHER, CONTROL -> " --server " + quoted(server.executable().toString());
        };
    }

    /// {@return the start of the command that repeats a run of a subcommand}
    static String replayOf(String subcommand, ServerUnderTest server) {
        return "bin/dev chaos "
                + subcommand
                + (server.kind() == ServerKind.DUNLIN ? " --server dunlin" : optionFor(server));
    }

    /// {@return the text as one word of a shell command}
    static String quoted(String text) {
        return text.matches("[\\w./=:,+-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }

    /// {@return what the names stand for, each once; a name that stands for nothing is a usage error that lists the known ones}
    <T> List<T> named(
            String what, List<String> names, Function<String, List<T>> find, Stream<String> known) {
        for (String name : names) {
            if (find.apply(name).isEmpty()) {
                throw usage(
                        "unknown %s '%s'; known: %s"
                                .formatted(
                                        what,
                                        name,
                                        known.distinct().collect(Collectors.joining(", "))));
            }
        }
        return names.stream().map(find).flatMap(List::stream).distinct().toList();
    }

    /// {@return the choices that have these names; see [#named]}
    <T> List<T> chosen(
            String what, List<String> names, List<T> choices, Function<T, String> nameOf) {
        return named(
                what,
                names,
                name -> choices.stream().filter(each -> nameOf.apply(each).equals(name)).toList(),
                choices.stream().map(nameOf));
    }

    void requireBetween(String option, long value, long min, long max) {
        if (value < min || value > max) {
            throw usage(option + " must be between " + min + " and " + max);
        }
    }

    ServerUnderTest server(String text) {
        return ServerUnderTest.parse(text)
                .orElseThrow(() -> usage("there is no executable server '" + text + "'"));
    }

    /// {@return an exception that makes picocli report a usage error}
    ParameterException usage(String message) {
        return new ParameterException(commandLine(), message);
    }

    /// {@return the writer that the command prints to}
    PrintWriter out() {
        return commandLine().getOut();
    }

    private CommandLine commandLine() {
        return Objects.requireNonNull(command, "not started by picocli").commandLine();
    }
}
