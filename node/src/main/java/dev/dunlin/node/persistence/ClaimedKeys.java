// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence;

import dev.dunlin.base.cluster.SetAsideCopy;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.node.persistence.api.AppendOnly.Done;
import dev.dunlin.node.persistence.api.SetAsideCopies;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sets the keys of claimed slots aside, and retries until there is room for them (ADR 68).
///
/// Thread: owned by the node's loop.
public final class ClaimedKeys implements SetAsideCopies.Claimed {
    private static final Logger LOG = LoggerFactory.getLogger(ClaimedKeys.class);

    /// The pause after a copy has failed. It lacks room until an operator acts, and INFO reports that meanwhile.
    private static final long RETRY_MS = 3000;

    private final SetAside setAside;
    private final LongSupplier steadyMs;
    private SlotSet slots = SlotSet.EMPTY;

    /// Those of `slots` that the copy under way covers.
    private SlotSet covered = SlotSet.EMPTY;

    private boolean saving;
    private long retryMs = Long.MIN_VALUE;

    ClaimedKeys(SetAside setAside, LongSupplier steadyMs) {
        this.setAside = setAside;
        this.steadyMs = steadyMs;
    }

    @Override
    public SlotSet slots() {
        return slots;
    }

    @Override
    public void add(SlotSet claimed) {
        if (!claimed.isEmpty()) {
            LOG.warn(
                    "another shard has claimed slots without a migration, so their keys are set aside slots={}",
                    claimed.count());
            slots = slots.union(claimed);
            covered = covered.minus(claimed);
            tick();
        }
    }

    @Override
    public void remove(SlotSet kept) {
        slots = slots.minus(kept);
    }

    void tick() {
        if (!slots.isEmpty() && !saving && steadyMs.getAsLong() >= retryMs) {
            save(_ -> {});
        }
    }

    /// Makes one attempt, or waits for the one under way. Slots that are added meanwhile need another.
    ///
    /// @param onDone may be called at once
    void save(Done onDone) {
        if (saving) {
            setAside.awaitCopy(onDone);
            return;
        }
        saving = true;
        covered = slots;
        setAside.saveSlots(
                SetAsideCopy.CLAIMED,
                slots,
                problem -> {
                    saving = false;
                    if (problem == null) {
                        slots = slots.minus(covered);
                    } else {
                        retryMs = steadyMs.getAsLong() + RETRY_MS;
                    }
                    onDone.accept(problem);
                });
    }
}
