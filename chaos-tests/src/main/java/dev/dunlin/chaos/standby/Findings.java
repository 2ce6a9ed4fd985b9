// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import dev.dunlin.chaos.report.ConsoleReport;
import dev.dunlin.chaos.run.Claim;
import dev.dunlin.chaos.run.Verdict;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/// Collects the claims of a long run, and prints each at once.
///
/// Thread: any.
public final class Findings {
    private static final int VIOLATIONS_MAX = 10;

    private final Consumer<String> out;
    private final List<Claim> claims = new ArrayList<>();

    public Findings(Consumer<String> out) {
        this.out = out;
    }

    public synchronized Verdict verdict() {
        return claims.stream().map(Claim::verdict).reduce(Verdict.PASS, Verdict::worse);
    }

    boolean isSound() {
        return verdict() == Verdict.PASS;
    }

    synchronized List<Claim> claims() {
        return List.copyOf(claims);
    }

    /// Prints progress.
    void note(String line) {
        out.accept(Instant.now().truncatedTo(ChronoUnit.SECONDS) + " " + line);
    }

    /// Says that a promise was checked. It has held unless a violation is known.
    synchronized void checked(Promise promise, String figures) {
        if (violations(promise) == 0) {
            add(promise, Claim.Status.HELD, figures);
        }
    }

    synchronized void violated(Promise promise, String what) {
        if (violations(promise) < VIOLATIONS_MAX) {
            add(
                    promise,
                    promise.violated,
                    what + " (" + Instant.now().truncatedTo(ChronoUnit.MILLIS) + ")");
        }
    }

    void judge(Promise promise, boolean held, String figures) {
        if (held) {
            checked(promise, figures);
        } else {
            violated(promise, figures);
        }
    }

    private long violations(Promise promise) {
        return claims.stream()
                .filter(claim ->
                        claim.promise().equals(promise.text) && claim.status() == promise.violated)
                .count();
    }

    private void add(Promise promise, Claim.Status status, String finding) {
        claims.add(
                new Claim(
                        promise.name().toLowerCase(Locale.ROOT),
                        promise.text,
                        status,
                        finding,
                        List.of()));
        ConsoleReport.lines(claims.getLast()).forEach(out);
    }
}
