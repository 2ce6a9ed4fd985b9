// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.run.Verdict;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/// Prints what a run finds, and keeps its verdict.
///
/// Thread: any.
public final class Findings {
    private static final int SHOWN_MAX = 10;

    private final PrintWriter out;
    private Verdict verdict = Verdict.PASS;
    private int count;

    public Findings(PrintWriter out) {
        this.out = out;
    }

    public synchronized Verdict verdict() {
        return verdict;
    }

    synchronized void note(String line) {
        out.println(line);
        out.flush();
    }

    void broken(String what) {
        add(Verdict.SAFETY, "BROKEN", what);
    }

    void late(String what) {
        add(Verdict.LIVENESS, "LATE", what);
    }

    void unproven(String what) {
        add(Verdict.HARNESS, "UNPROVEN", what);
    }

    private synchronized void add(Verdict kind, String word, String what) {
        verdict = verdict.worse(kind);
        if (++count <= SHOWN_MAX) {
            note("  " + word + " " + Instant.now().truncatedTo(ChronoUnit.MILLIS) + " " + what);
        }
    }

    /// Waits for a thread of the harness, and throws what it has thrown.
    static void resultOf(Future<?> task) {
        try {
            task.get();
        } catch (ExecutionException e) {
            throw new HarnessException(String.valueOf(e.getCause()), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new HarnessException("interrupted", e);
        }
    }
}
