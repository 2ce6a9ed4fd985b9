// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.receipt.Receipt;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.log.ReceiptLog;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.Receipts;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;

/// Changes this node's receipts when slots come and go. [ReceiptCopy] sends them. Each change needs a primary whose log may grow.
///
/// Thread: owned by the node's loop.
final class MigratedReceipts {
    private final CommandContext context;
    private final Receipts receipts;
    private final LongSupplier unixMs;

    MigratedReceipts(CommandContext context, LongSupplier unixMs) {
        this.context = context;
        this.receipts = context.keyspace().receipts();
        this.unixMs = unixMs;
    }

    private ReceiptLog log() {
        return context.runner().receiptLog();
    }

    /// An import begins. What an earlier one has left may belong to writes that were undone.
    void drop(SlotSet slots) {
        log().dropSlots(slots);
    }

    /// Frees the receipts of those slots that are only copies.
    void dropCopies(SlotSet slots, IntPredicate isCopy) {
        var copies = SlotSet.builder();
        slots.forEach(slot -> {
            if (receipts.hasSlot(slot) && isCopy.test(slot)) {
                copies.add(slot);
            }
        });
        drop(copies.build());
    }

    boolean changeAnything(long horizonMs, List<Receipt> added) {
        return !added.isEmpty() || horizonMs > receipts.horizonMs();
    }

    /// @throws CommandException if they would evict keys
    void add(long horizonMs, List<Receipt> added) {
        long bytes =
                added.stream()
                        .mapToLong(each ->
                                each.name().length() + Receipt.HEAD_BYTES + each.reply().length)
                        .sum();
        CommandException.check(
                added.isEmpty() || context.services().hasRoomForMigratedKey(bytes), RespError.OOM);
        log().raiseHorizon(horizonMs);
        added.forEach(log()::put);
    }

    /// Another node may have run requests in these slots, and has not sent their receipts.
    void cameWithout(SlotSet slots) {
        log().gap(slots, unixMs.getAsLong());
    }
}
