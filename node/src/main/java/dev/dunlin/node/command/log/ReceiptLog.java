// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.log;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.receipt.Receipt;
import dev.dunlin.base.receipt.ReceiptMark;
import dev.dunlin.base.receipt.ReceiptRules;
import dev.dunlin.store.keyspace.Receipts;
import java.util.function.Consumer;

/// Changes the receipts of a primary, and logs each change as a [ReceiptMark].
///
/// Thread: owned by the node's loop.
public final class ReceiptLog {
    private final Receipts receipts;
    private final Consumer<byte[][]> log;

    /// @param log gets each mark
    public ReceiptLog(Receipts receipts, Consumer<byte[][]> log) {
        this.receipts = receipts;
        this.log = log;
    }

    public void put(Receipt receipt) {
        change(new ReceiptMark.Put(receipt));
    }

    public void raiseHorizon(long unixMs) {
        if (unixMs > receipts.horizonMs()) {
            change(new ReceiptMark.Horizon(unixMs));
        }
    }

    /// These slots have come without their receipts.
    public void gap(SlotSet slots, long unixMs) {
        slots.forEach(slot -> put(ReceiptRules.gap(slot, unixMs)));
    }

    /// See [Receipts#dropSlots].
    public void dropSlots(SlotSet slots) {
        if (receipts.size() > 0 && !slots.isEmpty()) {
            change(new ReceiptMark.Drop(slots));
        }
    }

    /// Forgets the ids of applications. It also repairs a horizon that a wrong clock has left in the future.
    public void flush(SlotSet slots, long unixMs) {
        change(new ReceiptMark.Flush(ReceiptRules.horizonWithoutReceipts(unixMs), slots));
    }

    private void change(ReceiptMark mark) {
        apply(receipts, mark);
        log.accept(mark.command().toArray(byte[][]::new));
    }

    /// Applies a mark of a primary or of an append-only file.
    ///
    /// @return false if it is not about receipts
    /// @throws IllegalArgumentException if it is damaged
    public static boolean apply(Receipts receipts, byte[] word) {
        ReceiptMark mark = ReceiptMark.parse(word);
        if (mark != null) {
            apply(receipts, mark);
        }
        return mark != null;
    }

    private static void apply(Receipts receipts, ReceiptMark mark) {
        switch (mark) {
            case ReceiptMark.Put(Receipt receipt) -> receipts.put(receipt);
            case ReceiptMark.Horizon(long unixMs) -> receipts.raiseHorizon(unixMs);
            case ReceiptMark.Drop(SlotSet slots) -> receipts.dropSlots(slots);
            case ReceiptMark.Flush(long horizonMsMax, SlotSet slots) ->
                    receipts.flush(slots, horizonMsMax);
        }
    }
}
