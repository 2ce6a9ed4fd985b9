// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.warmup;

import dev.dunlin.base.HeapBudget;
import dev.dunlin.node.config.ConfigException;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.NetworkDirectives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.memory.MemoryBudget;
import dev.dunlin.node.observe.ProcessStats;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Exercises scratch nodes when the process starts, so that the real ones find their code compiled.
///
/// Thread: the caller's.
public final class WarmUp {
    private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);
    private static final String VARIABLE = "DUNLIN_WARM_UP_MS";
    private static final long BEFORE_START_MS = 1400;
    private static final long MS_MAX = 60_000;

    /// With fewer file descriptors, the scratch nodes would take a large part of those for clients.
    private static final long FILES_MIN = 512;

    /// What further scratch nodes and the compilers may take before the next check.
    private static final long GROWTH_BYTES = 32L << 20;

    /// The scratch replica starts only then. So a short warm-up stays cheap, and so does that of a restarted
    /// primary, whose clients return after 2 s.
    private static final long REPLICA_AFTER_MS = 2500;

    /// The rules are asked again after so many rounds, or on a busy machine after so much time.
    private static final int STEP_ROUNDS = 10;

    private static final long STEP_MS_MAX = 250;

    /// The quick compiler takes a recorded method after 128 calls.
    private static final int ROUNDS_PER_TICK = 4;

    /// Between two rounds, this leaves CPU time to replication.
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(3);

    private static final long WAIT_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /// The real nodes of the process. Any thread.
    public interface RealNodes {
        Activity activity();

        boolean anyLossless();
    }

    /// Empty if [WarmUpRules] decide.
    private final OptionalLong lengthMs;

    private final Path temporary;
    private final List<String> options;
    private final boolean clustered;
    private final boolean awaited;
    private final boolean tls;

    /// A new node becomes lossless only when its cluster is created, but it has this setting from the start.
    private final boolean syncsAlways;

    /// @throws ConfigException when the environment names no valid length
    public WarmUp(Settings settings, Map<String, String> environment) throws ConfigException {
        String length = environment.getOrDefault(VARIABLE, "");
        if (!length.isEmpty()
                && (!length.matches("[0-9]{1,5}") || Long.parseLong(length) > MS_MAX)) {
            throw new ConfigException(
                    VARIABLE + " must be a number of milliseconds from 0 to " + MS_MAX);
        }

        temporary = ScratchNodes.temporaryDirectory(environment);
        // Code that was compiled for other settings would be discarded at the first request.
        options =
                List.of(
                        "--io-transport",
                        settings.get(Directives.IO_TRANSPORT),
                        "--appendonly",
                        settings.text(Directives.APPEND_ONLY));
        clustered = settings.get(Directives.CLUSTER_ENABLED);
        awaited = clustered || !settings.get(Directives.REPLICA_OF).isEmpty();
        tls = NetworkDirectives.usesTls(settings);
        syncsAlways =
                settings.get(Directives.APPEND_ONLY)
                        && settings.get(Directives.APPEND_FSYNC).equals("always");
        if (!length.isEmpty()) {
            lengthMs = OptionalLong.of(Long.parseLong(length));
        } else {
            lengthMs = awaited ? OptionalLong.empty() : OptionalLong.of(BEFORE_START_MS);
        }
    }

    /// {@return whether it comes before the node starts} Otherwise it runs while the node loads and joins: other nodes are waiting for a member of a
    /// cluster or a replica, and its clients come later.
    public boolean comesFirst() {
        return !awaited;
    }

    public boolean isOff() {
        return lengthMs.equals(OptionalLong.of(0));
    }

    /// Runs to its end, or until `stopped`. A failure is logged, because the node works without this too.
    public void run(BooleanSupplier stopped, RealNodes real) {
        if (isOff()) {
            return;
        }
        if (!comesFirst() && ProcessStats.fileDescriptorsMax() < FILES_MIN) {
            LOG.warn(
                    "not warmed up, so the first seconds are slow reason=\"ulimit -n is below {}\"",
                    FILES_MIN);
            return;
        }
        if (lacksMemory()) {
            LOG.warn(
                    "not warmed up, so the first seconds are slow reason=\"too little memory is free\"");
            return;
        }
        long calledNs = System.nanoTime();
        try {
            String result;
            try (var nodes = new ScratchNodes(temporary, options);
                    var exercise =
                            new Exercise(
                                    clustered
                                            ? nodes.startCluster(ScratchNodes.OWNER)
                                            : nodes.startAlone())) {
                var run =
                        new Run(
                                nodes,
                                exercise,
                                real,
                                stopped,
                                comesFirst() ? System.nanoTime() : calledNs);
                String end =
                        lengthMs.isPresent() ? run.until(lengthMs.getAsLong()) : run.untilDone();
                result = "rounds=" + exercise.rounds() + " ms=" + run.elapsedMs() + " end=" + end;
            }
            LOG.info("warmed up {}", result);
        } catch (IOException e) {
            LOG.warn("not warmed up, so the first seconds are slow reason=\"{}\"", e.toString());
        } catch (RuntimeException | Error e) {
            LOG.warn("not warmed up, so the first seconds are slow reason=\"{}\"", e.toString(), e);
        }
        // Otherwise the first clients wait while the objects that survive from startup are copied.
        // If they have come already, they would wait for this.
        if (real.activity() != Activity.SERVING) {
            HeapBudget.collectGarbage();
        }
    }

    private static boolean lacksMemory() {
        return !MemoryBudget.ofProcess().canGrowBy(GROWTH_BYTES);
    }

    /// The rounds of a warm-up. Each way to run them returns why they have ended, for the log.
    private final class Run {
        private static final String STOPPED = "shutdown";
        private static final String NO_MEMORY = "memory";

        private final ScratchNodes nodes;
        private final Exercise exercise;
        private final RealNodes real;
        private final BooleanSupplier stopped;
        private final long fromNs;

        Run(
                ScratchNodes nodes,
                Exercise exercise,
                RealNodes real,
                BooleanSupplier stopped,
                long fromNs) {
            this.nodes = nodes;
            this.exercise = exercise;
            this.real = real;
            this.stopped = stopped;
            this.fromNs = fromNs;
        }

        long elapsedMs() {
            return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - fromNs);
        }

        String until(long endMs) throws IOException {
            while (elapsedMs() < endMs) {
                if (stopped.getAsBoolean()) {
                    return STOPPED;
                }
                if (exercise.rounds() % STEP_ROUNDS == 0 && lacksMemory()) {
                    return NO_MEMORY;
                }
                if (elapsedMs() >= REPLICA_AFTER_MS && exercise.rounds() % STEP_ROUNDS == 0) {
                    boolean _ = complete();
                }
                round();
            }
            return "fixed-time";
        }

        String untilDone() throws IOException {
            var rules = new WarmUpRules();
            var compilers = new CompilerWork();
            while (!stopped.getAsBoolean()) {
                if (lacksMemory()) {
                    return NO_MEMORY;
                }
                Activity activity = real.activity();
                boolean grows =
                        activity != Activity.SERVING
                                && activity != Activity.LOADING
                                && elapsedMs() >= REPLICA_AFTER_MS;
                boolean complete = grows && complete();
                var facts =
                        new WarmUpRules.Facts(
                                elapsedMs(),
                                activity,
                                complete,
                                exercise.rounds(),
                                compilers.compiling(),
                                compilers.codeBytes());
                switch (rules.next(facts)) {
                    case ROUNDS -> step(0);
                    case ROUNDS_WITH_PAUSES -> step(PAUSE_NS);
                    case WAIT -> LockSupport.parkNanos(WAIT_NS);
                    case END_COMPILED -> {
                        return "compiled";
                    }
                    case END_CLIENTS -> {
                        return "clients";
                    }
                    case END_TIME_LIMIT -> {
                        return "time-limit";
                    }
                }
            }
            return STOPPED;
        }

        private void step(long pauseNs) throws IOException {
            long endMs = elapsedMs() + STEP_MS_MAX;
            for (int i = 0;
                    i < STEP_ROUNDS
                            && elapsedMs() < endMs
                            && !stopped.getAsBoolean()
                            && real.activity() != Activity.SERVING;
                    i++) {
                round();
                LockSupport.parkNanos(pauseNs);
            }
        }

        private void round() throws IOException {
            if (tls) {
                nodes.get(ScratchNodes.OWNER).offerTls();
            }
            exercise.round();
            if (awaited && exercise.rounds() % ROUNDS_PER_TICK == 0) {
                nodes.tick();
            }
        }

        /// {@return whether the scratch nodes have a replica, and the real ones' durability}
        private boolean complete() throws IOException {
            return nodes.complete(clustered && (syncsAlways || real.anyLossless()));
        }
    }
}
