// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.feed;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.feed.StandbyPosition;
import dev.dunlin.base.receipt.ReceiptRules;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.store.keyspace.FeedData;

/// Keeps a request from running again on a primary that gets another cluster's writes without their receipts (ADR 140). They come
/// from a backup, or from the source of a standby by way of release 2.0.0.
///
/// The hold and the position are stored before or with those writes, so a new primary comes to the same result.
///
/// Thread: owned by the node's loop.
final class MissingReceipts {
    private final FeedData data;
    private final Settings settings;
    private final ChangeFeed.Host host;

    private SlotSet notedHold = SlotSet.EMPTY;
    private String notedVersion = "";

    MissingReceipts(FeedData data, Settings settings, ChangeFeed.Host host) {
        this.data = data;
        this.settings = settings;
        this.host = host;
    }

    /// Logs what is new, unless the log must not grow now. Call it before a hold, the position or the role changes.
    ///
    /// @param own the slots of this node
    /// @return whether it has logged anything
    boolean note(SlotSet own) {
        SlotSet held = host.heldSlots().isEmpty() ? SlotSet.EMPTY : host.heldSlots().intersect(own);
        notedHold = notedHold.isEmpty() ? notedHold : notedHold.intersect(held);
        boolean loads = !held.equals(notedHold);
        StandbyPosition position = data.position();
        boolean follows =
                data.state().pairing().role() == Pairing.Role.STANDBY
                        && position.lacksReceipts()
                        && !position.version().equals(notedVersion);
        if (!(loads || follows) || !host.mayChange()) {
            return false;
        }
        long unixMs = host.unixMs();
        // One horizon takes no memory, unlike a gap for each slot.
        if (follows || held.equals(own)) {
            host.receiptLog().raiseHorizon(ReceiptRules.horizonWithoutReceipts(unixMs));
        } else {
            host.receiptLog().gap(held.minus(notedHold), unixMs);
        }
        if (follows) {
            long ownMs = 1000L * settings.get(Directives.RECEIPT_TTL);
            host.receiptLog().put(ReceiptRules.missingOwnIds(unixMs, ownMs));
            notedVersion = position.version();
        }
        notedHold = held;
        return true;
    }
}
