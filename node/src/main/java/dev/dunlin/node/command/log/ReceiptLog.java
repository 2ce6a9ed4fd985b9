// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.log;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.receipt.Receipt;
import dev.dunlin.base.receipt.ReceiptRules;
import dev.dunlin.store.keyspace.Receipts;
import java.util.Arrays;
import java.util.function.Consumer;

/// Changes the receipts of a primary, and logs each change as `REPLCONF capa NAME:VALUE`, which Redis and Valkey ignore.
///
/// Thread: owned by the node's loop.
public final class ReceiptLog {
    private static final byte[] REPLCONF = "REPLCONF".getBytes(ISO_8859_1);
    private static final byte[] CAPA = "capa".getBytes(ISO_8859_1);
    private static final byte[] PUT = prefix(Receipt.FIELD);
    private static final byte[] HORIZON = prefix(Receipt.HORIZON_FIELD);
    private static final byte[] DROP = prefix(Receipt.DROP_MARK);
    private static final byte[] FLUSH = prefix("dunlin-receipt-flush");

    private final Receipts receipts;
    private final Consumer<byte[][]> log;

    /// @param log gets each mark
    public ReceiptLog(Receipts receipts, Consumer<byte[][]> log) {
        this.receipts = receipts;
        this.log = log;
    }

    private static byte[] prefix(String name) {
        return (name + ":").getBytes(ISO_8859_1);
    }

    public void put(Receipt receipt) {
        receipts.put(receipt);
        mark(PUT, receipt.encode());
    }

    public void raiseHorizon(long unixMs) {
        if (unixMs > receipts.horizonMs()) {
            receipts.raiseHorizon(unixMs);
            mark(HORIZON, unixMs);
        }
    }

    /// These slots have come without their receipts.
    public void gap(SlotSet slots, long unixMs) {
        slots.forEach(slot -> put(ReceiptRules.gap(slot, unixMs)));
    }

    /// See [Receipts#dropSlots].
    public void dropSlots(SlotSet slots) {
        if (receipts.size() > 0 && !slots.isEmpty()) {
            receipts.dropSlots(slots);
            mark(DROP, slots);
        }
    }

    /// Forgets the ids of applications. It also repairs a horizon that a wrong clock has left in the future.
    public void flush(long unixMs) {
        long horizonMsMax = ReceiptRules.horizonWithoutReceipts(unixMs);
        receipts.flush(horizonMsMax);
        mark(FLUSH, horizonMsMax);
    }

    private void mark(byte[] prefix, Object text) {
        mark(prefix, text.toString().getBytes(ISO_8859_1));
    }

    private void mark(byte[] prefix, byte[] value) {
        byte[] word = Arrays.copyOf(prefix, prefix.length + value.length);
        System.arraycopy(value, 0, word, prefix.length, value.length);
        log.accept(new byte[][] {REPLCONF, CAPA, word});
    }

    /// Applies a mark of a primary or of an append-only file.
    ///
    /// @return false if it is not about receipts
    /// @throws IllegalArgumentException if it is damaged
    public static boolean apply(Receipts receipts, byte[] mark) {
        if (begins(mark, PUT)) {
            receipts.put(Receipt.decode(Arrays.copyOfRange(mark, PUT.length, mark.length)));
        } else if (begins(mark, HORIZON)) {
            receipts.raiseHorizon(Long.parseLong(text(mark, HORIZON)));
        } else if (begins(mark, DROP)) {
            receipts.dropSlots(SlotSet.parse(text(mark, DROP)));
        } else if (begins(mark, FLUSH)) {
            receipts.flush(Long.parseLong(text(mark, FLUSH)));
        } else {
            return false;
        }
        return true;
    }

    private static boolean begins(byte[] mark, byte[] prefix) {
        return mark.length >= prefix.length
                && Arrays.equals(mark, 0, prefix.length, prefix, 0, prefix.length);
    }

    private static String text(byte[] mark, byte[] prefix) {
        return new String(mark, prefix.length, mark.length - prefix.length, ISO_8859_1);
    }
}
