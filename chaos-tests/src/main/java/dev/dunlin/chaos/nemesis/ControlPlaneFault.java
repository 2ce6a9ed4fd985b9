// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.Tool;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Kills the control plane while it runs a reshard. The heal starts it with the same journal and waits until the workflow ends.
/// Other faults may make the workflow give up; the heal then retries it, as its failure message tells an operator to.
///
/// The fault had an effect if the last slot had not moved at the kill. Thread: the fault's own.
final class ControlPlaneFault {
    private static final String LAUNCHER = "dunlin-controlplane";
    private static final Pattern READY =
            Pattern.compile("control plane ready host=\\S+ port=(\\d+) ");
    private static final Pattern WORKFLOW = Pattern.compile("(wf-\\d+)");
    private static final Duration START = Duration.ofSeconds(60);
    private static final int MARGIN_SLOTS = 8;
    private static final int SLOTS_PER_SECOND = 4;

    /// The exit codes of clusterctl for a workflow that is done, has failed, or was cancelled.
    private static final Set<Integer> ENDED = Set.of(0, 1, 8);

    private static final int FAILED = 1;
    private static final int TIMED_OUT = -1;
    private static final int RETRIES_MAX = 2;

    private final FaultContext context;
    private final Path home;
    private final Path dir;
    private final SlotMigration migration;
    private int logs;
    private String server = "";
    private String workflow = "";
    private boolean interrupted;

    private ControlPlaneFault(FaultContext context, Path home) {
        this.context = context;
        this.home = home;
        this.migration = SlotMigration.ofBusySlot(context, MARGIN_SLOTS);
        try {
            this.dir =
                    Files.createTempDirectory(
                            context.cluster.target().scratchDir(), "control-plane-");
        } catch (IOException e) {
            throw new HarnessException("cannot create a directory for the control plane", e);
        }
    }

    static Fault prepare(FaultContext context) {
        Path home =
                Stream.of(
                                context.cluster.server().executable().resolveSibling(LAUNCHER),
                                Path.of(System.getProperty("dunlin.home", "."), LAUNCHER))
                        .filter(Files::isExecutable)
                        .findFirst()
                        .map(launcher -> launcher.toAbsolutePath().getParent())
                        .orElseThrow(() ->
                                new NotInjectedException(
                                        LAUNCHER + " was not found; set the property dunlin.home"));
        context.reserve(Reservations.ALL_OPERATIONS);
        var fault = new ControlPlaneFault(context, home);
        return new Fault(
                "kill-control-plane",
                fault.migration.subject(),
                fault.migration.detail(),
                fault::inject,
                fault::heal);
    }

    private void inject() {
        String target = context.admin.require(migration.target()).id();
        try (Tool controlPlane = startControlPlane()) {
            Path log = nextLog();
            clusterctl(
                    log,
                    START,
                    "reshard",
                    "--to",
                    target,
                    "--slots",
                    migration.first() + "-" + migration.last(),
                    "--slots-per-second",
                    Integer.toString(SLOTS_PER_SECOND),
                    "--yes",
                    "--detach");
            workflow =
                    find(WORKFLOW, log)
                            .orElseThrow(() ->
                                    new NotInjectedException(
                                            "the reshard did not start: " + summary(log)));
            Deadline.sleep(context.random.nextLong(1500));
            controlPlane.signal("KILL");
            interrupted = !migration.hasMoved(context.admin);
        }
    }

    private boolean heal() {
        try (Tool _ = startControlPlane()) {
            int exitCode = follow("watch");
            for (int retry = 0; exitCode == FAILED && retry < RETRIES_MAX; retry++) {
                exitCode = follow("retry");
            }
        }
        return interrupted;
    }

    /// Runs `clusterctl workflow VERB` until the workflow ends. {@return its exit code}
    private int follow(String verb) {
        Path log = nextLog();
        long seconds = Math.max(10, context.admin.deadline.remainingMs() / 1000);
        int exitCode =
                clusterctl(
                        log,
                        START.plusSeconds(seconds),
                        "workflow",
                        verb,
                        workflow,
                        "--timeout",
                        Long.toString(seconds));
        if (!ENDED.contains(exitCode)) {
            throw new NotHealedException("the workflow does not end: " + summary(log));
        }
        return exitCode;
    }

    private Tool startControlPlane() {
        Path log = nextLog();
        String seeds =
                context.cluster.nodes().stream()
                        .map(node ->
                                node.address().getHostString() + ":" + node.address().getPort())
                        .collect(Collectors.joining(","));
        Tool tool =
                start(
                        log,
                        LAUNCHER,
                        "--data-dir",
                        dir.resolve("data").toString(),
                        "--listen",
                        "127.0.0.1:0",
                        "--seeds",
                        seeds);
        Deadline.in(START.toMillis()).retry(() -> !tool.isAlive() || find(READY, log).isPresent());
        Optional<String> port = find(READY, log);
        if (port.isEmpty()) {
            tool.close();
            String problem = "the control plane does not start: " + summary(log);
            throw workflow.isEmpty()
                    ? new NotInjectedException(problem)
                    : new NotHealedException(problem);
        }
        server = "127.0.0.1:" + port.get();
        return tool;
    }

    private int clusterctl(Path log, Duration limit, String... arguments) {
        try (Tool tool =
                start(
                        log,
                        "clusterctl",
                        Stream.concat(Stream.of(arguments), Stream.of("--server", server))
                                .toArray(String[]::new))) {
            return Cluster.await(limit, () -> !tool.isAlive()) ? tool.await(limit) : TIMED_OUT;
        }
    }

    private Tool start(Path log, String program, String... arguments) {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "env",
                                "DUNLIN_JAVA_OPTS=-XX:TieredStopAtLevel=1",
                                home.resolve(program).toString()));
        command.addAll(List.of(arguments));
        return context.cluster.target().startTool(log, command);
    }

    private Path nextLog() {
        logs++;
        return dir.resolve(logs + ".log");
    }

    private static Optional<String> find(Pattern pattern, Path log) {
        return pattern.matcher(read(log)).results().map(match -> match.group(1)).findFirst();
    }

    /// {@return the last lines of a log, on one line}
    private static String summary(Path log) {
        List<String> lines =
                read(log).lines().map(String::strip).filter(line -> !line.isEmpty()).toList();
        return String.join(" ", lines.subList(Math.max(0, lines.size() - 3), lines.size()));
    }

    private static String read(Path log) {
        try {
            return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new HarnessException("cannot read " + log, e);
        }
    }
}
