// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.commands;

import dev.dunlin.benchmarks.load.WrongReply;
import dev.dunlin.benchmarks.os.WorkClock;
import java.io.Closeable;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// One case on one server: its connection, its encoded requests, and windows of batches.
///
/// A batch goes through the steps in phases. Steps that are not measured have phases of their own, and the server's
/// clock is read between them.
///
/// Thread: one.
final class CaseRun implements Closeable {
    /// Small enough for the CPU's caches, so that a batch does not measure the server's buffers.
    private static final int BATCH_BYTES_MAX = 256 * 1024;

    /// From here on, the system calls of a batch are about a percent of its time.
    private static final long BATCH_NANOS_ENOUGH = 1_500_000;

    private static final int PHASED_BATCH_DIVISOR = 4;
    private static final int PREPARED_BYTES_MAX = 2 << 20;
    private static final int PREPARED_OPERATIONS_MAX = 5000;
    private static final int CHECKED_OPERATIONS = 5;

    /// The optimising compiler takes a method after some 16,000 calls.
    private static final int WARM_OPERATIONS = 40_000;

    private static final int WARM_UP_SLICES = 4;
    private static final int WARM_UPS_MAX = 4;
    private static final long COMPILER_QUIET_NANOS = 2_000_000;

    private final Subject subject;
    private final CaseEffort effort;
    private final CaseClient client;
    private final List<Requests> phases = new ArrayList<>();
    private final Map<List<String>, String> answers = new HashMap<>();
    private int prepared;
    private int next;
    private int batchMax;
    private int batch = 1;
    private long operations;
    private long measuredBytes;
    private long measuredNanos;
    private boolean changesData;

    /// @param port where the requests go; the subject's data must be loaded
    CaseRun(Subject subject, int port, CaseEffort effort) throws IOException {
        this.subject = subject;
        this.effort = effort;
        client = new CaseClient(port);
    }

    /// Encodes the requests of as many different operations as a batch can have, or as there are keys.
    void prepare(Case what, long seed) throws IOException {
        List<Step> steps = what.steps();
        for (int from = 0, to = 1; from < steps.size(); from = to++) {
            while (to < steps.size() && !steps.get(from).aside() && !steps.get(to).aside()) {
                to++;
            }
            phases.add(new Requests(steps.subList(from, to), this::answer));
        }
        int keys = what.data().keyCount();
        batchMax = effort.batchMax();
        if (phases.size() > 1) {
            // Between a step and the one that undoes it, a small value gets one change, and a large
            // one not too many.
            batchMax =
                    Math.min(
                            Math.ceilDiv(batchMax, PHASED_BATCH_DIVISOR),
                            keys > 1 ? keys : batchMax);
        }
        int wanted = Math.clamp(keys, batchMax, PREPARED_OPERATIONS_MAX);
        while (prepared < wanted
                && phases.stream().mapToInt(Requests::size).sum() < PREPARED_BYTES_MAX) {
            for (Requests phase : phases) {
                phase.add(new Inputs(seed, what.data(), prepared));
            }
            prepared++;
        }
    }

    private String answer(List<String> request) throws IOException {
        String known = answers.get(request);
        if (known == null) {
            known = client.answer(request);
            answers.put(request, known);
        }
        return known;
    }

    /// Runs a few operations, and reads their replies in full.
    ///
    /// @throws WrongReply when the server refuses them, or they do nothing
    void check() throws IOException {
        // One reply can be empty by chance, such as the rank 0.
        if (idleStep(Math.min(batch, CHECKED_OPERATIONS)).isPresent()) {
            Optional<Step> idle = idleStep(CHECKED_OPERATIONS);
            if (idle.isPresent()) {
                throw new WrongReply(
                        idle.get().text() + " measures nothing: most replies are nil, 0 or empty");
            }
        }
    }

    private Optional<Step> idleStep(int operationsWanted) throws IOException {
        Optional<Step> idle = Optional.empty();
        int first = begin(operationsWanted);
        for (Requests phase : phases) {
            boolean watched = subject.isReplica() && phase.isMeasured();
            long changes = watched ? subject.data().changes() : 0;
            int count = phase.isOncePerBatch() ? 1 : next - first;
            Optional<Step> found =
                    ReplyRules.idleStep(phase.origins(), client.ask(phase, first, count));
            idle = idle.or(() -> found);
            changesData |= watched && subject.data().changes() != changes;
        }
        return idle;
    }

    /// {@return whether [#check] has seen a measured step change the data of a replica's primary}
    boolean changesData() {
        return changesData;
    }

    /// Finds the size of a batch, and lets a JVM compile the case.
    void warmUp() throws IOException {
        // The first batches are small and cold, so one slow batch does not end the search.
        window(effort.window());
        for (int before = 0; before < batch; ) {
            before = batch;
            window(Duration.ZERO);
        }
        WorkClock clock = subject.clock();
        long start = spentNanos();
        boolean warm = !clock.compiles();
        while (!warm) {
            long compiledBefore = clock.compilerNanos();
            window(effort.warmUp().dividedBy(WARM_UP_SLICES));
            clock.awaitCompilers();
            long spent = spentNanos() - start;
            long usual = effort.warmUp().toNanos();
            boolean quiet = clock.compilerNanos() - compiledBefore < COMPILER_QUIET_NANOS;
            warm =
                    quiet
                            ? operations >= WARM_OPERATIONS || spent >= usual
                            : spent >= WARM_UPS_MAX * usual;
        }
    }

    /// Runs batches, at least one, until the server and this thread have used `length` of CPU time.
    ///
    /// @return the server's CPU time for one operation, in microseconds
    double window(Duration length) throws IOException {
        long operationsBefore = operations;
        measuredNanos = 0;
        boolean allMeasured = phases.size() == 1;
        long start = allMeasured ? serverNanos() : 0;
        long end = spentNanos() + length.toNanos();
        do {
            if (runBatch(allMeasured) < BATCH_NANOS_ENOUGH * phases.size()) {
                long fitting = BATCH_BYTES_MAX * operations / measuredBytes;
                batch = Math.clamp(fitting, 1, Math.min(4 * batch, Math.min(batchMax, prepared)));
            }
            subject.data().drainClients();
        } while (spentNanos() < end);
        if (allMeasured) {
            measuredNanos = serverNanos() - start;
        }
        return Math.max(measuredNanos, 1) / 1e3 / (operations - operationsBefore);
    }

    /// {@return bytes of the measured requests and replies of one operation}
    double bytesPerOperation() {
        return (double) measuredBytes / operations;
    }

    /// {@return the CPU time spent on its requests, without the waits between the phases}
    private long runBatch(boolean allMeasured) throws IOException {
        long spent = 0;
        int first = begin(batch);
        for (Requests phase : phases) {
            boolean timed = phase.isMeasured() && !allMeasured;
            long start = timed ? serverNanos() : 0;
            long before = spentNanos();
            long bytes = client.run(phase, first, phase.isOncePerBatch() ? 1 : next - first);
            spent += spentNanos() - before;
            measuredNanos += timed ? serverNanos() - start : 0;
            measuredBytes += phase.isMeasured() ? bytes : 0;
        }
        operations += next - first;
        return spent;
    }

    /// Takes the next operations, up to `count`.
    ///
    /// @return the first of them; [#next] is then behind the last
    private int begin(int count) {
        int first = next + count > prepared ? 0 : next;
        next = Math.min(first + count, prepared);
        return first;
    }

    private long serverNanos() throws IOException {
        if (changesData) {
            subject.awaitReplica();
        }
        return subject.clock().nanos();
    }

    /// Unlike the time of day, this does not depend on what else the machine does.
    private long spentNanos() throws IOException {
        return subject.roughNanos() + ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    @Override
    public void close() throws IOException {
        client.close();
    }
}
