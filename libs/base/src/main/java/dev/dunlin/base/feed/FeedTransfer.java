// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.feed;

import dev.dunlin.base.cluster.Fields;
import dev.dunlin.base.cluster.SlotSet;

/// Says that two logs have the same data for some slots: one where it stops owning them, and one where it begins to.
///
/// @param feed the feed that releases the slots; empty for a switchover, where that has happened in another cluster
/// @param offset where the mark that releases them begins in that feed
/// @param token the same in both logs, and in no other handover
public record FeedTransfer(SlotSet slots, String feed, long offset, String token) {
    /// {@return the handover from the demoted cluster to the one that has this pairing now}
    public static FeedTransfer ofSwitchover(SlotSet slots, Pairing promoted) {
        return new FeedTransfer(slots, "", 0, promoted.id() + "-" + promoted.generation());
    }

    public static FeedTransfer parse(String text) {
        String[] parts = Fields.split(text, ",", 4);
        if (!(parts[1] + parts[3]).matches("[0-9a-z-]{1,200}")) {
            throw new IllegalArgumentException("not a handover");
        }
        return new FeedTransfer(
                SlotSet.parse(parts[0]), parts[1], Long.parseLong(parts[2]), parts[3]);
    }

    /// {@return the text that is stored and sent}
    public String encode() {
        return slots + "," + feed + "," + offset + "," + token;
    }

    @Override
    public String toString() {
        return encode();
    }
}
