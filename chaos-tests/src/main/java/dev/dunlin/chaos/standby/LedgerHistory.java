// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;

/// What the writer of one [SlotLedger] has sent and was told, and the rules that compare a state with that.
///
/// Pure. Thread: any.
final class LedgerHistory {
    /// How far the times of a restore may be off.
    static final long TOLERANCE_MS = 50;

    /// A step that was not refused. Times are Unix times.
    ///
    /// @param step its number in the reply; 0 if no reply has come
    record Step(long amount, long step, long sentMs, long answeredMs) {}

    private final boolean lossless;

    /// By amount, which no two steps share; in the order of sending.
    private final SequencedMap<Long, Step> sent = new LinkedHashMap<>();

    private final Map<Long, Step> acknowledged = new HashMap<>();

    /// The amount of each step that a standby or a restore has shown.
    private final Set<List<Long>> seen = new HashSet<>();

    LedgerHistory(boolean lossless) {
        this.lossless = lossless;
    }

    synchronized void add(Step step) {
        sent.put(step.amount(), step);
        if (step.step() > 0) {
            acknowledged.put(step.step(), step);
        }
    }

    synchronized void saw(SlotLedger.State state) {
        state.entries().forEach(entry -> seen.add(List.of(entry.step(), entry.amount())));
    }

    synchronized long acknowledgedCount() {
        return sent.values().stream().filter(step -> step.step() > 0).count();
    }

    /// {@return a step that was seen although no primary has run it, or in lossless mode although none has committed it} Call it after the writer has ended.
    synchronized Optional<String> foreignStep() {
        for (List<Long> entry : seen) {
            Step own = sent.get(entry.getLast());
            Step committed = acknowledged.get(entry.getFirst());
            if (own == null || (own.step() > 0 && own.step() != entry.getFirst())) {
                return Optional.of(
                        "step "
                                + entry.getFirst()
                                + " with the amount "
                                + entry.getLast()
                                + " was never run by a primary");
            }
            if (lossless && committed != null && committed.amount() != entry.getLast()) {
                return Optional.of(
                        "step "
                                + entry.getFirst()
                                + " with the amount "
                                + entry.getLast()
                                + " was never committed");
            }
        }
        return Optional.empty();
    }

    /// {@return the newest step that was acknowledged by a time, and that no failover in async mode can have lost}
    private Optional<Step> dueAt(long timeMs) {
        // The later steps build on so many of the earlier ones, even if all without a reply ran.
        long kept = Long.MAX_VALUE;
        long keptByNext = Long.MAX_VALUE;
        for (Step step : sent.sequencedValues().reversed()) {
            if (step.step() > 0
                    && step.answeredMs() <= timeMs
                    && (lossless || step.step() <= kept)) {
                return Optional.of(step);
            }
            keptByNext = (step.step() > 0 ? step.step() : keptByNext) - 1;
            kept = Math.min(kept, keptByNext);
        }
        return Optional.empty();
    }

    /// {@return why a state is not that of a time}
    synchronized Optional<String> flawAt(long timeMs, SlotLedger.State state) {
        Optional<Step> lacking =
                dueAt(timeMs - TOLERANCE_MS).filter(due -> state.steps() < due.step());
        if (lacking.isPresent()) {
            return lacking.map(due ->
                    "it lacks step %d, which was acknowledged %d ms before"
                            .formatted(due.step(), timeMs - due.answeredMs()));
        }
        return state.entries().stream()
                .map(entry -> sent.get(entry.amount()))
                .filter(step -> step != null && step.sentMs() >= timeMs + TOLERANCE_MS)
                .findAny()
                .map(step ->
                        "it has a step that was sent " + (step.sentMs() - timeMs) + " ms later");
    }
}
