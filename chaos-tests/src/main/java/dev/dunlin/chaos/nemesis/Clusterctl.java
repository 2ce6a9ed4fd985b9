// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.Tool;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs the real clusterctl, and the control plane that it talks to. That starts with the first command that needs it.
///
/// Thread: one fault at a time, which holds [Operator#TURN]; or the schedule of a drill.
/// Commands that need no control plane may run on any thread.
public final class Clusterctl implements AutoCloseable {
    private static final String CONTROL_PLANE = "dunlin-controlplane";
    private static final Pattern READY =
            Pattern.compile("control plane ready host=\\S+ port=(\\d+) ");
    private static final Pattern WORKFLOW = Pattern.compile("(?:started|workflow) (wf-\\d+)");
    private static final long START_MS = 60_000;

    /// Far above every `--timeout` that faults give.
    private static final long COMMAND_MS = 180_000;

    private final Cluster cluster;
    private final Path reportDir;
    private final AtomicInteger commands = new AtomicInteger();
    private @Nullable Path dir;
    private @Nullable Tool controlPlane;
    private String server = "";
    private int starts;
    private int disks;
    private boolean hasLog;

    /// How a command has ended.
    public record Result(int exitCode, String output) {
        static final int FAILED = 1;
        static final int TIMED_OUT = 6;
        static final int CANCELLED = 8;

        public boolean isDone() {
            return exitCode == 0;
        }

        /// {@return whether it has changed nothing: the request was invalid, or the cluster was not ready for it}
        boolean isRefused() {
            return exitCode >= 2 && exitCode <= 4;
        }

        /// {@return the workflow that it has detached from, or that has not succeeded}
        Optional<String> workflow() {
            return isRefused()
                    ? Optional.empty()
                    : WORKFLOW.matcher(output).results().map(match -> match.group(1)).findFirst();
        }

        /// {@return the last lines of the output, on one line}
        public String summary() {
            return lastLines(output);
        }
    }

    /// A command that has been started. Closing it kills it, and adds it to `clusterctl.log`.
    public final class Running implements AutoCloseable {
        private final Instant began = Instant.now();
        private final Path log = file(commands.incrementAndGet() + ".log");
        private final List<String> words;
        private final Tool tool;

        private Running(List<String> variables, List<String> words) {
            this.words = words;
            tool = start(log, variables, "clusterctl", words);
        }

        public boolean isAlive() {
            return tool.isAlive();
        }

        public void kill() {
            tool.close();
        }

        /// {@return how it has ended} Throws [NotHealedException] if it still runs after `limit`.
        public Result await(Duration limit) {
            if (!Deadline.in(limit.toMillis()).retry(() -> !tool.isAlive())) {
                throw new NotHealedException(
                        "clusterctl "
                                + String.join(" ", words)
                                + " does not end: "
                                + lastLines(read(log)));
            }
            return new Result(tool.await(Duration.ZERO), read(log));
        }

        @Override
        public void close() {
            Result result =
                    tool.isAlive()
                            ? new Result(Result.CANCELLED, read(log) + "(interrupted)\n")
                            : await(Duration.ZERO);
            kill();
            record(began, words, result);
        }
    }

    /// @param reportDir gets the logs
    public Clusterctl(Cluster cluster, Path reportDir) {
        this.cluster = cluster;
        this.reportDir = reportDir;
    }

    /// {@return the directory of the launchers}
    Path home() {
        return Stream.of(
                        cluster.server().executable().resolveSibling(CONTROL_PLANE),
                        Path.of(System.getProperty("dunlin.home", "."), CONTROL_PLANE))
                .filter(Files::isExecutable)
                .findFirst()
                .map(launcher -> launcher.toAbsolutePath().getParent())
                .orElseThrow(() ->
                        new NotInjectedException(
                                CONTROL_PLANE + " was not found; set the property dunlin.home"));
    }

    /// {@return the place for a file that commands read or write; it is removed with the cluster}
    public synchronized Path file(String name) {
        try {
            if (dir == null) {
                dir = Files.createTempDirectory(cluster.target().scratchDir(), "clusterctl-");
            }
            return dir.resolve(name);
        } catch (IOException e) {
            throw new HarnessException("cannot create a directory for clusterctl", e);
        }
    }

    /// {@return the path of a new file with this text}
    String write(String name, String text) {
        try {
            return Files.writeString(file(name), text).toString();
        } catch (IOException e) {
            throw new HarnessException("cannot write " + file(name), e);
        }
    }

    /// Runs a command to its end, and adds it to `clusterctl.log`.
    ///
    /// @param meanwhile is called again and again while the command runs
    Result run(ClusterctlCommand command, List<String> arguments, Runnable meanwhile) {
        List<String> words = new ArrayList<>(List.of(command.words.split(" ", -1)));
        if (command.needsNoControlPlane()) {
            ChaosNode seed = cluster.ownerOf(0).orElse(cluster.nodes().getFirst());
            words.addAll(List.of("--seed", addressOf(seed)));
            words.addAll(cluster.toolOptions());
        } else {
            startControlPlane();
            words.addAll(List.of("--server", server));
        }
        words.addAll(arguments);
        return execute(words, meanwhile);
    }

    /// Runs any command through the control plane, and adds it to `clusterctl.log`.
    public Result run(List<String> arguments) {
        startControlPlane();
        List<String> words = new ArrayList<>(arguments);
        words.addAll(List.of("--server", server));
        return execute(words, () -> {});
    }

    /// Runs a command that talks to the nodes itself, and adds it to `clusterctl.log`.
    public Result runAt(List<ChaosNode> seeds, List<String> arguments) {
        return execute(withSeeds(seeds, arguments), () -> {});
    }

    /// Starts such a command, which runs until the caller ends it. Its output is in this file of the report.
    public Tool startAt(List<ChaosNode> seeds, List<String> arguments, String logName) {
        return startService(List.of(), withSeeds(seeds, arguments), logName);
    }

    /// The same with all its words given.
    ///
    /// @param variables arguments for `env`
    public Tool startService(List<String> variables, List<String> words, String logName) {
        return start(reportDir.resolve(logName), variables, "clusterctl", words);
    }

    /// Starts a command that ends by itself; see [#startService].
    public Running begin(List<String> variables, List<String> words) {
        return new Running(variables, words);
    }

    private List<String> withSeeds(List<ChaosNode> seeds, List<String> arguments) {
        List<String> words = new ArrayList<>(arguments);
        words.addAll(
                List.of(
                        "--seed",
                        seeds.stream()
                                .map(Clusterctl::addressOf)
                                .collect(Collectors.joining(","))));
        words.addAll(cluster.toolOptions());
        return words;
    }

    /// Runs an advised command, which has its own connection options, and adds it to `clusterctl.log`.
    public Result runAsPrinted(List<String> words) {
        return execute(words, () -> {});
    }

    /// Runs `dunlin-node check-aof --fix`, and agrees to its question.
    public Result fixAof(Path manifest) {
        Path log = reportDir.resolve("check-aof.log");
        List<String> command =
                List.of(
                        "sh",
                        "-c",
                        "echo y | \"$0\" check-aof --fix \"$1\"",
                        home().resolve("dunlin-node").toString(),
                        manifest.toString());
        try (Tool tool = cluster.target().startTool(log, command)) {
            return new Result(tool.await(Duration.ofMillis(COMMAND_MS)), read(log));
        }
    }

    /// Starts an advised command, and kills it and the control plane after this time.
    public void interrupt(List<String> words, Duration after) {
        try (Running command = begin(List.of(), words)) {
            Cluster.await(after, () -> !command.isAlive());
        }
        close();
    }

    /// Kills the control plane. The next command starts one with an empty data directory.
    public void loseDisk() {
        close();
        disks++;
    }

    private Result execute(List<String> words, Runnable meanwhile) {
        try (Running command = begin(List.of(), words)) {
            Deadline.in(COMMAND_MS)
                    .retry(() -> {
                        meanwhile.run();
                        return !command.isAlive();
                    });
            return command.await(Duration.ZERO);
        }
    }

    public static String addressOf(ChaosNode node) {
        return node.address().getHostString() + ":" + node.address().getPort();
    }

    /// Starts the control plane with the journal that it had, unless it runs.
    private void startControlPlane() {
        if (controlPlane != null) {
            if (!controlPlane.isAlive()) {
                throw new NotHealedException(
                        "the control plane has ended: " + lastLines(read(controlPlaneLog())));
            }
            return;
        }
        starts++;
        Path log = controlPlaneLog();
        List<String> options = new ArrayList<>(cluster.toolOptions());
        options.addAll(
                List.of("--data-dir", file("data-" + disks).toString(), "--listen", "127.0.0.1:0"));
        options.add("--seeds");
        options.add(
                cluster.nodes().stream()
                        .map(Clusterctl::addressOf)
                        .collect(Collectors.joining(",")));
        // An earlier run with the same --out may have left this log.
        writeLog(log, "", StandardOpenOption.TRUNCATE_EXISTING);
        Tool started = start(log, List.of(), CONTROL_PLANE, options);
        controlPlane = started;
        Deadline.in(START_MS).retry(() -> !started.isAlive() || READY.matcher(read(log)).find());
        Matcher ready = READY.matcher(read(log));
        if (!ready.find()) {
            throw new NotHealedException(
                    "the control plane does not start: " + lastLines(read(log)));
        }
        server = "127.0.0.1:" + ready.group(1);
    }

    /// Kills the control plane. The next command starts it again.
    @Override
    public void close() {
        if (controlPlane != null) {
            controlPlane.close();
            controlPlane.await(Duration.ofMillis(START_MS));
            controlPlane = null;
        }
    }

    private Path controlPlaneLog() {
        return reportDir.resolve("control-plane-" + starts + ".log");
    }

    private Tool start(Path log, List<String> variables, String program, List<String> arguments) {
        List<String> command = new ArrayList<>();
        command.addAll(List.of("env", "DUNLIN_JAVA_OPTS=-XX:TieredStopAtLevel=1"));
        // clusterctl must not find a local cluster of the user, whose nodes it might stop.
        command.add("DUNLIN_DIR=" + file("no-local-cluster"));
        if (!variables.isEmpty()) {
            command.add("env");
            command.addAll(variables);
        }
        command.add(home().resolve(program).toString());
        command.addAll(arguments);
        return cluster.target().startTool(log, command);
    }

    private synchronized void record(Instant began, List<String> words, Result result) {
        writeLog(
                reportDir.resolve("clusterctl.log"),
                "%s clusterctl %s%n%sexit status %d after %d ms%n%n"
                        .formatted(
                                began,
                                String.join(" ", words),
                                result.output(),
                                result.exitCode(),
                                Duration.between(began, Instant.now()).toMillis()),
                hasLog ? StandardOpenOption.APPEND : StandardOpenOption.TRUNCATE_EXISTING);
        hasLog = true;
    }

    private static void writeLog(Path log, String text, StandardOpenOption mode) {
        try {
            Files.writeString(log, text, StandardOpenOption.CREATE, StandardOpenOption.WRITE, mode);
        } catch (IOException e) {
            throw new HarnessException("cannot write " + log, e);
        }
    }

    static String read(Path file) {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new HarnessException("cannot read " + file, e);
        }
    }

    private static String lastLines(String text) {
        List<String> lines =
                text.lines().map(String::strip).filter(line -> !line.isEmpty()).toList();
        return String.join(" ", lines.subList(Math.max(0, lines.size() - 3), lines.size()));
    }
}
