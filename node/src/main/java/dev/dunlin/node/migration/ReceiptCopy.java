// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.receipt.Receipt;
import dev.dunlin.base.receipt.ReceiptRules;
import dev.dunlin.base.text.Phrase;
import dev.dunlin.node.command.args.KeyName;
import dev.dunlin.node.command.services.KeyPayload;
import dev.dunlin.store.keyspace.Receipts;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Sends the receipts of leaving slots after their keys, and then those that change (ADR 140).
///
/// The target also gets this node's horizon and all its sessions, because a session's last request may be in a slot that stays. A
/// target that does not take receipts raises the slots' horizon when it is upgraded or gives them back. That cannot protect an
/// application's own ids, so the migration fails if the slots have any.
///
/// Thread: owned by the node's loop.
final class ReceiptCopy {
    private static final String OWN_IDS =
            "The slots have receipts of ONCE ID, which the target cannot keep; upgrade it, wait for receipt-ttl, or run RECEIPTS FLUSH on the source";

    private enum Target {
        UNKNOWN,
        ASKED,
        TAKES_RECEIPTS,
        LACKS_RECEIPTS
    }

    private final Receipts receipts;
    private final SlotSet slots;
    private final MigrationSourceRules rules;

    /// The names of changed receipts, with the slot in place of the database.
    private final ChangedKeys changed;

    /// The encoded receipts of the next command, and their size.
    private final List<byte[]> collected = new ArrayList<>();

    private long collectedBytes;
    private Target target;
    private boolean begun;

    /// The slot that is being visited; negative for the sessions, which come last.
    private int slot;

    private long cursor;

    /// @param nameBytesMax how much memory the names of changed receipts may take
    ReceiptCopy(
            Receipts receipts,
            SlotSet slots,
            MigrationSourceRules rules,
            long nameBytesMax,
            boolean toRedis) {
        this.receipts = receipts;
        this.slots = slots;
        this.rules = rules;
        this.changed = new ChangedKeys(nameBytesMax);
        this.target = toRedis ? Target.LACKS_RECEIPTS : Target.UNKNOWN;
        this.slot = slots.next(0);
    }

    /// Asks whether the target takes receipts, unless that is known.
    ///
    /// @return whether it has asked; the batch must have no other commands then
    boolean ask(KeyBatch batch) {
        if (target != Target.UNKNOWN) {
            return false;
        }
        target = Target.ASKED;
        send(batch);
        return true;
    }

    boolean isAsking() {
        return target == Target.ASKED;
    }

    /// @param number the target's answer to the last batch; 0 if it has refused the question
    void answered(long number) {
        if (isAsking()) {
            target = number == 1 ? Target.TAKES_RECEIPTS : Target.LACKS_RECEIPTS;
        }
    }

    /// Adds the next receipts.
    ///
    /// @return whether all have been visited
    boolean copy(KeyBatch batch) {
        begun = true;
        if (target == Target.LACKS_RECEIPTS) {
            slots.forEach(each -> {
                if (receipts.hasOwnIds(each)) {
                    rules.fail(OWN_IDS);
                }
            });
            return true;
        }
        boolean done = false;
        while (!done && collectedBytes < KeyBatch.BYTES) {
            if (slot >= 0) {
                cursor = receipts.scan(slot, cursor, this::collect);
                slot = cursor == 0 ? slots.next(slot + 1) : slot;
            } else {
                cursor = receipts.scanSessions(cursor, this::collect);
                done = cursor == 0;
            }
        }
        send(batch);
        return done;
    }

    /// A receipt has been stored on this node.
    void changed(Receipt receipt) {
        if (!begun || !slots.contains(receipt.slot())) {
            return;
        }
        if (target == Target.LACKS_RECEIPTS) {
            if (receipt.kind() == Receipt.Kind.OWN) {
                rules.fail(OWN_IDS);
            }
            return;
        }
        int table = receipt.kind() == Receipt.Kind.SESSION ? 0 : receipt.slot();
        if (!changed.add(new KeyName(table, receipt.name().getBytes(ISO_8859_1)))) {
            rules.fail(Phrase.TOO_MANY_CHANGES + " have changed during the migration");
        }
    }

    int changedCount() {
        return changed.size();
    }

    /// Adds receipts that have changed.
    void resend(KeyBatch batch) {
        if (changed.size() == 0) {
            return;
        }
        for (KeyName name = changed.poll();
                name != null;
                name = collectedBytes < KeyBatch.BYTES ? changed.poll() : null) {
            rules.resent(1);
            Receipt receipt =
                    receipts.find(new String(name.name(), ISO_8859_1), name.database(), true);
            if (receipt != null) {
                collect(receipt);
            }
        }
        send(batch);
    }

    private void collect(Receipt receipt) {
        byte[] encoded =
                (slots.contains(receipt.slot())
                                ? receipt
                                : ReceiptRules.withoutLastRequest(receipt))
                        .encode();
        collected.add(encoded);
        collectedBytes += encoded.length;
    }

    /// Each command has the horizon, because a receipt may have been forgotten before its turn.
    private void send(KeyBatch batch) {
        Stream<byte[]> head =
                Stream.of("CLUSTER", "SYNCSLOTS", "RECEIPTS", Long.toString(receipts.horizonMs()))
                        .map(KeyPayload::word);
        batch.command(Stream.concat(head, collected.stream()).toList());
        collected.clear();
        collectedBytes = 0;
    }
}
