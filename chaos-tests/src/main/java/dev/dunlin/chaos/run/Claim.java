// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.run;

import dev.dunlin.chaos.checker.Violation;
import dev.dunlin.chaos.cluster.ServerKind;
import dev.dunlin.chaos.history.Operation;
import java.util.Comparator;
import java.util.List;

/// One judged promise of one run.
///
/// @param id short id: `C2`, `C3`, ..., a workload's name, `guard` or `control`
/// @param promise what should hold, in words
/// @param finding the figures
/// @param witness the first lines that show it; can be empty
/// @param atNs a time of the history by which the cause of a violation had happened; [Operation#OPEN] if unknown
public record Claim(
        String id, String promise, Status status, String finding, List<String> witness, long atNs) {
    private static final int WITNESS_LINES_MAX = 8;

    /// The result of a claim.
    public enum Status {
        /// The promise was kept.
        HELD,
        /// A promise about data was broken.
        BROKEN,
        /// The cluster did not come back in time.
        LATE,
        /// The run proves nothing, or the harness is blind.
        BLIND,
        /// A server of the control group does not keep a promise that only Dunlin makes.
        CONTROL
    }

    public Claim(String id, String promise, Status status, String finding, List<String> witness) {
        this(
                id,
                promise,
                status,
                finding,
                witness.stream().limit(WITNESS_LINES_MAX).toList(),
                Operation.OPEN);
    }

    /// A promise about data. The control group does not make this promise, so there a violation is only noted.
    public static Claim safety(
            ServerKind kind,
            String id,
            String promise,
            boolean held,
            String finding,
            List<String> witness) {
        Status broken =
                kind == ServerKind.REDIS || kind == ServerKind.CONTROL
                        ? Status.CONTROL
                        : Status.BROKEN;
        return new Claim(id, promise, held ? Status.HELD : broken, finding, witness);
    }

    /// A promise about data that a checker has judged.
    public static Claim of(
            ServerKind kind,
            String id,
            String promise,
            String figures,
            List<Violation> violations) {
        List<Violation> first =
                violations.stream()
                        .sorted(Comparator.comparingLong(Violation::atNs))
                        .limit(WITNESS_LINES_MAX)
                        .toList();
        String count = violations.size() + " violations";
        String finding =
                figures.isEmpty() ? count : violations.isEmpty() ? figures : count + "; " + figures;
        Claim claim =
                safety(
                        kind,
                        id,
                        promise,
                        violations.isEmpty(),
                        finding,
                        first.stream().map(Violation::text).toList());
        return new Claim(
                id,
                promise,
                claim.status,
                finding,
                claim.witness,
                first.isEmpty() ? Operation.OPEN : first.getFirst().atNs());
    }

    /// A promise that the cluster comes back in time.
    public static Claim liveness(String id, String promise, boolean held, String finding) {
        return new Claim(id, promise, held ? Status.HELD : Status.LATE, finding, List.of());
    }

    /// A condition without which the run proves nothing.
    public static Claim guard(String promise, boolean held, String finding, List<String> witness) {
        return new Claim("guard", promise, held ? Status.HELD : Status.BLIND, finding, witness);
    }

    /// The same without a witness.
    public static Claim guard(String promise, boolean held, String finding) {
        return guard(promise, held, finding, List.of());
    }

    /// A loss that stock Redis is known to show; not finding it means that the harness is blind.
    public static Claim control(String expectation, boolean found, String finding) {
        return new Claim(
                "control", expectation, found ? Status.CONTROL : Status.BLIND, finding, List.of());
    }

    /// {@return the verdict of this claim alone}
    public Verdict verdict() {
        return switch (status) {
            case HELD, CONTROL -> Verdict.PASS;
            case LATE -> Verdict.LIVENESS;
            case BLIND -> Verdict.HARNESS;
            case BROKEN -> Verdict.SAFETY;
        };
    }
}
