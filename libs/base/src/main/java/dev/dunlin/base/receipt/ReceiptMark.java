// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.receipt;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.base.cluster.SlotSet;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A change of a node's receipts. It is logged as `REPLCONF capa NAME:VALUE`, which Redis and Valkey ignore.
public sealed interface ReceiptMark {
    String FLUSH_MARK = "dunlin-receipt-flush";

    /// Stores a receipt.
    record Put(Receipt receipt) implements ReceiptMark {}

    /// Raises the horizon.
    record Horizon(long unixMs) implements ReceiptMark {}

    /// Forgets the requests in these slots, because their data is replaced or has left.
    record Drop(SlotSet slots) implements ReceiptMark {}

    /// Forgets the applications' own ids in these slots, and lowers the horizon if it is above `horizonMsMax`.
    record Flush(long horizonMsMax, SlotSet slots) implements ReceiptMark {}

    /// {@return the command that logs it}
    default List<byte[]> command() {
        byte[] word =
                switch (this) {
                    case Put(Receipt receipt) -> word(Receipt.FIELD, receipt.encode());
                    case Horizon(long unixMs) -> word(Receipt.HORIZON_FIELD, bytes(unixMs));
                    case Drop(SlotSet slots) -> word(Receipt.DROP_MARK, bytes(slots));
                    case Flush(long horizonMsMax, SlotSet slots) ->
                            word(FLUSH_MARK, bytes(horizonMsMax + "," + slots));
                };
        return List.of(bytes("REPLCONF"), bytes("capa"), word);
    }

    /// {@return the mark in the last word of such a command, or null if that is not about receipts}
    ///
    /// @throws IllegalArgumentException if it is damaged
    static @Nullable ReceiptMark parse(byte[] word) {
        int colon = 0;
        while (colon < word.length && word[colon] != ':') {
            colon++;
        }
        int start = Math.min(colon + 1, word.length);
        return switch (new String(word, 0, colon, ISO_8859_1)) {
            case Receipt.FIELD ->
                    new Put(Receipt.decode(Arrays.copyOfRange(word, start, word.length)));
            case Receipt.HORIZON_FIELD -> new Horizon(Long.parseLong(text(word, start)));
            case Receipt.DROP_MARK -> new Drop(SlotSet.parse(text(word, start)));
            case FLUSH_MARK -> flush(text(word, start).split(",", 2));
            default -> null;
        };
    }

    private static Flush flush(String[] parts) {
        if (parts.length < 2) {
            throw new IllegalArgumentException("a flush of receipts has no slots");
        }
        return new Flush(Long.parseLong(parts[0]), SlotSet.parse(parts[1]));
    }

    private static byte[] word(String name, byte[] value) {
        byte[] word = Arrays.copyOf(bytes(name), name.length() + 1 + value.length);
        word[name.length()] = ':';
        System.arraycopy(value, 0, word, name.length() + 1, value.length);
        return word;
    }

    private static byte[] bytes(Object text) {
        return text.toString().getBytes(ISO_8859_1);
    }

    private static String text(byte[] word, int start) {
        return new String(word, start, word.length - start, ISO_8859_1);
    }
}
