// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.cluster;

import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.link.UnfinishedWork;
import dev.dunlin.node.command.support.KeyMemory;
import dev.dunlin.node.heap.HeapAccount;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Estimates the memory of many slots for one command. It does so in slices, so that monitoring does not delay the clients.
///
/// Thread: the node's loop.
final class SlotMemory implements UnfinishedWork {
    /// How many keys one command measures. They are divided among the slots.
    private static final int MEASURED_KEYS = 65_536;

    private static final int SLICE_KEYS = 1024;

    /// A slice is longer if the last one was long ago. Otherwise a node that runs slow commands would never finish.
    private static final int KEYS_FOR_EACH_MS = 50;

    private static final int HEAP_BYTES = Slot.COUNT * Long.BYTES;

    private final HeapAccount heap;
    private final long[] bytes = new long[Slot.COUNT];
    private final int slotKeysMax;
    private int nextSlot;
    private long lastSliceMs;

    private SlotMemory(CommandContext ctx, SlotSet slots) {
        long used =
                IntStream.range(0, Slot.COUNT)
                        .filter(slot -> slots.contains(slot) && ctx.keyspace().slotSize(slot) > 0)
                        .count();
        // A slot is measured within one slice.
        slotKeysMax = (int) Math.min(SLICE_KEYS, MEASURED_KEYS / Math.max(1, used));
        lastSliceMs = ctx.steadyMs();
        heap = ctx.client().heap();
    }

    /// {@return the estimates, or null if the running command must return without a reply and will run again}
    static @Nullable SlotMemory measure(CommandContext ctx, SlotSet slots) {
        SlotMemory work =
                ctx.client().unfinished() instanceof SlotMemory begun
                        ? begun
                        : new SlotMemory(ctx, slots);
        if (work.advance(ctx, slots)) {
            return work;
        }
        if (ctx.client().unfinished() == null) {
            work.heap.charge(HEAP_BYTES);
        }
        ctx.runner().runAgain(work);
        ctx.services().migrator().retryHeldSoon();
        return null;
    }

    /// {@return whether all slots are measured}
    private boolean advance(CommandContext ctx, SlotSet slots) {
        long keysLeft =
                ctx.mayBlock()
                        ? SLICE_KEYS + KEYS_FOR_EACH_MS * (ctx.steadyMs() - lastSliceMs)
                        : Long.MAX_VALUE;
        lastSliceMs = ctx.steadyMs();
        for (; nextSlot < Slot.COUNT && keysLeft > 0; nextSlot++) {
            if (slots.contains(nextSlot)) {
                bytes[nextSlot] = KeyMemory.ofSlot(ctx, nextSlot, slotKeysMax);
                keysLeft -= Math.min(slotKeysMax, ctx.keyspace().slotSize(nextSlot));
            }
        }
        return nextSlot == Slot.COUNT;
    }

    long bytes(int slot) {
        return bytes[slot];
    }

    @Override
    public void close() {
        heap.release(HEAP_BYTES);
    }
}
