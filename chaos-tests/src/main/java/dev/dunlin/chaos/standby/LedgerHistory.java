// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import static java.util.Objects.requireNonNull;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

    /// By amount, which no two steps share.
    private final Map<Long, Step> sent = new HashMap<>();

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

    /// {@return why a state is not that of a time} Only in lossless mode must it have all that was acknowledged before.
    synchronized Optional<String> flawAt(long timeMs, SlotLedger.State state) {
        long due =
                acknowledged.values().stream()
                        .filter(step -> step.answeredMs() <= timeMs - TOLERANCE_MS)
                        .mapToLong(Step::step)
                        .max()
                        .orElse(0);
        if (lossless && state.steps() < due) {
            return Optional.of(
                    "it lacks step "
                            + due
                            + ", which was acknowledged "
                            + (timeMs - requireNonNull(acknowledged.get(due)).answeredMs())
                            + " ms before");
        }
        return state.entries().stream()
                .map(entry -> sent.get(entry.amount()))
                .filter(step -> step != null && step.sentMs() >= timeMs + TOLERANCE_MS)
                .findAny()
                .map(step ->
                        "it has a step that was sent " + (step.sentMs() - timeMs) + " ms later");
    }
}
