// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.scenario;

import dev.dunlin.chaos.checker.StaleReads;
import dev.dunlin.chaos.cluster.ServerKind;
import dev.dunlin.chaos.history.History;
import dev.dunlin.chaos.history.Operation;
import dev.dunlin.chaos.run.Claim;
import dev.dunlin.chaos.run.Evidence;
import dev.dunlin.chaos.run.Measure;
import java.util.HashSet;
import java.util.List;
import java.util.Map;

/// What clients saw around the one fault of a scenario.
///
/// @param stale bad reads of the witness key
/// @param zombieAcks writes that the old primary acknowledged after the new one had acknowledged one
/// @param ackedAfterFault writes that were sent after the fault was in place, and that the old primary acknowledged before the new one served
public record Failover(
        Evidence evidence,
        FaultWindow window,
        List<StaleReads.BadRead> stale,
        List<Operation> zombieAcks,
        List<Operation> ackedAfterFault) {
    /// Finds them, and adds the figures to `evidence`.
    static Failover of(
            Evidence evidence, FaultWindow window, String tag, long endNs, long settledNs) {
        History history = evidence.history();
        List<StaleReads.BadRead> stale =
                StaleReads.check(
                        history.operations().stream()
                                .filter(op -> op.key().startsWith(tag + Stage.WITNESS_KIND))
                                .toList());
        List<Operation> ofOldPrimary =
                history.operations().stream()
                        .filter(op ->
                                op.write()
                                        && op.ok()
                                        && op.node().equals(window.deposed())
                                        && op.completeNs() > window.doneNs())
                        .toList();
        List<Operation> zombieAcks =
                ofOldPrimary.stream().filter(op -> op.completeNs() > window.promotedNs()).toList();
        List<Operation> ackedAfterFault =
                ofOldPrimary.stream()
                        .filter(op ->
                                op.invokeNs() > window.doneNs()
                                        && op.completeNs()
                                                < Math.min(window.promotedNs(), window.healNs()))
                        .toList();
        Map<Measure, Double> measures = evidence.measures();
        if (window.promoted()) {
            measures.put(Measure.FAILOVER_MS, (window.promotedNs() - window.startNs()) / 1e6);
        }
        if (settledNs != FaultWindow.NEVER && window.healNs() != FaultWindow.NEVER) {
            measures.put(Measure.SETTLE_MS, (settledNs - window.healNs()) / 1e6);
        }
        measures.put(Measure.ACKED_AFTER_FAULT, (double) ackedAfterFault.size());
        measures.put(
                Measure.ACK_WINDOW_MS,
                ackedAfterFault.stream()
                        .mapToDouble(op -> (op.completeNs() - window.doneNs()) / 1e6)
                        .max()
                        .orElse(0));
        measures.put(Measure.ZOMBIE_ACKS, (double) zombieAcks.size());
        measures.put(Measure.STALE_READS, (double) stale.size());
        measures.put(
                Measure.OTHER_SHARDS_GAP_MS,
                Gaps.longestMs(history, other -> !other.equals(tag), window.startNs(), endNs));
        measures.put(
                Measure.WRITE_GAP_MS,
                Gaps.longestMs(history, tag::equals, window.startNs(), endNs));
        return new Failover(evidence, window, stale, zombieAcks, ackedAfterFault);
    }

    ServerKind kind() {
        return evidence.kind();
    }

    long nodeTimeoutMs() {
        return evidence.settings().nodeTimeoutMs();
    }

    double measure(Measure measure) {
        return evidence.measure(measure);
    }

    /// {@return how many of these writes were lost}
    long lostOf(List<Operation> writes) {
        return writes.stream().filter(new HashSet<>(evidence.lost())::contains).count();
    }

    /// {@return a promise about data that each of `found` breaks}
    ///
    /// @param what follows their number in the finding
    Claim none(String id, String promise, List<Operation> found, String what) {
        List<String> witness = found.stream().map(Operation::describe).toList();
        return Claim.safety(
                kind(), id, promise, found.isEmpty(), found.size() + " " + what, witness);
    }
}
