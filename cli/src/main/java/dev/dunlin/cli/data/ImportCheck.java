// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.backup.configuration.SourceConfiguration;
import dev.dunlin.backup.load.live.Survey;
import dev.dunlin.backup.load.replay.Input;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.text.Phrase;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `clusterctl import --check`. The node program judges the configuration and the commands, so the result is that of the installed release.
///
/// Thread: the command's.
public final class ImportCheck {
    /// CONFIG GET shows directives that are at their default too, and those are in no file.
    private static final String UNKNOWN = ": " + Phrase.BAD_DIRECTIVE;

    private final List<String> program;
    private final Path workingDirectory;
    private final Path scratch;
    private final boolean newerVersions;
    private final DataRun run;
    private final Set<String> obstacles = new LinkedHashSet<>();
    private final Set<String> warnings = new LinkedHashSet<>();
    private Survey.@Nullable Facts facts;
    private boolean sharded;

    /// @param program the command that starts `dunlin-node`
    /// @param scratch the folder for temporary files
    public ImportCheck(
            List<String> program,
            Path workingDirectory,
            Path scratch,
            boolean newerVersions,
            DataRun run) {
        this.program = program;
        this.workingDirectory = workingDirectory;
        this.scratch = scratch;
        this.newerVersions = newerVersions;
        this.run = run;
    }

    public void configurationFile(Path file) throws IOException {
        if (!Files.exists(file)) {
            throw new BackupException(
                    BackupException.Kind.NOT_FOUND,
                    "there is no file " + file,
                    "INFO server shows the config_file of a running server");
        }
        for (String line : checkConfig(file.toString(), "")) {
            add(line);
        }
    }

    public void files(List<? extends Input> inputs) throws IOException {
        Survey survey = survey();
        survey.read(inputs);
        sharded = inputs.size() > 1;
        finish(survey);
    }

    /// @param follows whether the user wants to follow the source's writes
    public void server(Servers source, boolean scan, boolean follows) throws IOException {
        var configuration =
                source.withRetries(run.progress(), () -> SourceConfiguration.of(source));
        sharded = configuration.cluster();
        if (!configuration.refusals().isEmpty()) {
            warnings.add(
                    "the source refuses "
                            + String.join(", ", configuration.refusals())
                            + ", so that was not checked; add --config with its redis.conf");
        }
        Set<String> ofModules = new HashSet<>();
        for (String line : checkConfig("-", configuration.text())) {
            // A module shows dozens of directives, which all have the reason of its `loadmodule`
            // line.
            String reason = line.substring(line.lastIndexOf(": "));
            if (line.startsWith("warning: loadmodule ")) {
                ofModules.add(reason);
            } else if (ofModules.contains(reason)) {
                continue;
            }
            add(
                    line.endsWith(UNKNOWN)
                            ? line.replaceFirst("error", "warning")
                                    .replace(
                                            UNKNOWN,
                                            " is unknown to Dunlin; remove it from redis.conf if it is there")
                            : line);
        }
        Survey survey = survey();
        survey.read(source, scratch, scan);
        warnings.addAll(survey.warnings());
        survey.noTracking().ifPresent((follows ? obstacles : warnings)::add);
        finish(survey);
    }

    private Survey survey() throws IOException {
        run.progress().begin("starting an empty node", 0);
        ScratchNode node = run.open().add(new ScratchNode(program, scratch, 0));
        return new Survey(node.await(), newerVersions, run.progress());
    }

    private void finish(Survey survey) {
        obstacles.addAll(survey.obstacles());
        facts = survey.facts();
    }

    private void add(String line) {
        String[] parts = line.split(": ", 2);
        (parts[0].equals("error") ? obstacles : warnings).add(parts[1]);
    }

    /// {@return the errors and warnings of `dunlin-node check-config`}
    private List<String> checkConfig(String file, String input) throws IOException {
        run.progress().begin("checking the configuration", 0);
        Process process =
                new ProcessBuilder(
                                Stream.concat(program.stream(), Stream.of("check-config", file))
                                        .toList())
                        .directory(workingDirectory.toFile())
                        .redirectErrorStream(true)
                        .start();
        run.open().add(process::destroy);
        try (OutputStream in = process.getOutputStream()) {
            in.write(input.getBytes(ISO_8859_1));
        }
        List<String> lines =
                new String(process.getInputStream().readAllBytes(), UTF_8).lines().toList();
        List<String> findings =
                lines.stream().filter(line -> line.matches("(error|warning): .*")).toList();
        if (process.onExit().join().exitValue() != 0
                && findings.stream().noneMatch(line -> line.startsWith("error"))) {
            throw new BackupException(
                    BackupException.Kind.FAILED,
                    program.getLast()
                            + " cannot check a configuration: "
                            + (lines.isEmpty() ? "no output" : lines.getLast()),
                    "name the dunlin-node of this release with --node-binary FILE");
        }
        return findings;
    }

    public CheckReport report(List<String> sources) {
        return new CheckReport(
                sources, new ArrayList<>(obstacles), new ArrayList<>(warnings), facts, sharded);
    }
}
