// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.feed;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import dev.dunlin.backup.log.CommandText;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.receipt.Receipt;
import dev.dunlin.base.receipt.ReceiptMark;
import dev.dunlin.base.receipt.ReceiptRules;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Turns the receipts of a source into writes, for a sink that [takes them][Sink#takesReceipts]. So they follow the same rules as the
/// keys of their slots, and stay in one [Change] with them (ADR 63). Pure.
public final class ReceiptWrites {
    private ReceiptWrites() {}

    /// {@return a command of the log as a write, or null if it is not about receipts}
    static @Nullable Write of(List<byte[]> words) {
        return switch (isMark(words) ? ReceiptMark.parse(words.getLast()) : null) {
            case null -> null;
            case ReceiptMark.Put(Receipt receipt) -> new Write.OnKeys(0, receipt.slot(), words);
            case ReceiptMark.Horizon _ -> new Write.OnSlots(0, SlotSet.ALL, words);
            case ReceiptMark.Drop(SlotSet slots) -> new Write.OnSlots(0, slots, words);
            case ReceiptMark.Flush(long _, SlotSet slots) -> new Write.OnSlots(0, slots, words);
        };
    }

    /// {@return whether a command is a mark} The only marks among writes are those about receipts.
    public static boolean isMark(List<byte[]> words) {
        return words.size() == 3
                && words.getFirst().length == "REPLCONF".length()
                && CommandText.name(words).equals("REPLCONF");
    }

    /// {@return the command of such a write for a shard that has only these of its slots}
    public static List<byte[]> within(Write.OnSlots write, SlotSet slots) {
        return switch (requireNonNull(ReceiptMark.parse(write.words().getLast()))) {
            case ReceiptMark.Put _, ReceiptMark.Horizon _ -> write.words();
            case ReceiptMark.Drop _ -> new ReceiptMark.Drop(slots).command();
            case ReceiptMark.Flush(long horizonMsMax, SlotSet _) ->
                    new ReceiptMark.Flush(horizonMsMax, slots).command();
        };
    }

    /// {@return what begins a copy} The sink's receipts may belong to writes that the source has lost.
    static List<Write> beginCopy(SlotSet slots, long horizonMs) {
        return List.of(
                new Write.OnSlots(0, slots, new ReceiptMark.Drop(slots).command()),
                new Write.OnSlots(0, slots, new ReceiptMark.Horizon(horizonMs).command()));
    }

    /// {@return what a copy of these slots needs of a receipt in a snapshot}
    ///
    /// A session's earlier requests may be in any slot, so the shards of all copied slots must know that those are over.
    static List<Write> copy(String field, SlotSet slots) {
        Receipt receipt = Receipt.decode(field.getBytes(ISO_8859_1));
        List<Write> writes = new ArrayList<>(2);
        if (receipt.kind() == Receipt.Kind.SESSION) {
            var passed = new ReceiptMark.Put(ReceiptRules.withoutLastRequest(receipt));
            writes.add(new Write.OnSlots(0, slots, passed.command()));
        }
        if (slots.contains(receipt.slot())) {
            writes.add(new Write.OnKeys(0, receipt.slot(), new ReceiptMark.Put(receipt).command()));
        }
        return writes;
    }
}
