// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.commands;

import dev.dunlin.benchmarks.server.ServerSpec;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options of `bench --commands`.
public final class CommandsOptions {
    /// What a run consists of.
    enum Part {
        CASES,
        GROWTH,
        REPLICA,
        JOBS
    }

    @Option(
            names = "--commands",
            description =
                    "Measure every command: the server's CPU time beside the better peer, worst first; how it grows with the data; and whole jobs.")
    private boolean wanted;

    @Option(
            names = "--part",
            paramLabel = "NAME",
            split = ",",
            description =
                    "With --commands: cases, growth (at ten times the size), replica (the same on a replica), jobs (a start from a dump, a full sync, new"
                            + " connections). Default: all; with --quick or --only, just cases.")
    private @Nullable List<Part> parts;

    @Option(
            names = "--only",
            paramLabel = "REGEX",
            description =
                    "With --commands: the cases whose name contains a match, such as ^hashes/ or 'ZADD|ZREM'.")
    private @Nullable Pattern only;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "With --commands: chooses members, values and scores. Default: 1.")
    private @Nullable Long seed;

    @Option(
            names = "--modules",
            paramLabel = "FILE",
            split = ",",
            description =
                    "With --commands: modules for the first peer. Without RedisJSON and RedisBloom, their commands have no ratio.")
    private List<Path> modules = List.of();

    @Option(
            names = "--picture",
            paramLabel = "FILE",
            description = "With --commands: draw the ratios of all cases as SVG.")
    private @Nullable Path picture;

    public boolean isWanted() {
        return wanted;
    }

    /// @param others whether the command line asks for another kind of test
    /// @throws IllegalArgumentException when the options do not fit together
    public void check(boolean others) {
        if (wanted && others) {
            throw new IllegalArgumentException(
                    "--commands cannot be combined with --test, --application, --deployed, --path or --tls");
        }
        if (!wanted
                && (parts != null
                        || only != null
                        || seed != null
                        || !modules.isEmpty()
                        || picture != null)) {
            throw new IllegalArgumentException(
                    "--part, --only, --seed, --modules and --picture need --commands");
        }
        if (only != null && cases().isEmpty()) {
            throw new IllegalArgumentException(
                    "no case matches "
                            + only
                            + "; a name is like "
                            + Tables.cases().getFirst().name());
        }
        if (picture != null && parts != null && !parts.contains(Part.CASES)) {
            throw new IllegalArgumentException("--picture needs the part cases");
        }
    }

    List<Part> parts(boolean quick) {
        if (parts != null) {
            return parts;
        }
        return quick || only != null ? List.of(Part.CASES) : List.of(Part.values());
    }

    List<Case> cases() {
        return Tables.cases().stream()
                .filter(each -> only == null || only.matcher(each.name()).find())
                .toList();
    }

    long seed() {
        return seed == null ? 1 : seed;
    }

    Optional<Path> picture() {
        return Optional.ofNullable(picture);
    }

    /// {@return the servers, with the modules in the first peer}
    List<ServerSpec> withModules(List<ServerSpec> specs) {
        if (specs.size() == 1) {
            return specs;
        }
        List<String> command = new ArrayList<>(specs.getFirst().command());
        modules.forEach(
                file -> command.addAll(List.of("--loadmodule", file.toAbsolutePath().toString())));
        List<ServerSpec> all = new ArrayList<>(specs);
        all.set(0, new ServerSpec(specs.getFirst().name(), command));
        return all;
    }
}
