// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

/// Says that a copy of some slots has all writes of a feed up to a position, and none after it.
public record SlotOrigin(SlotSet slots, String feed, LogPosition position) {
    /// The feed of a backup, which no follower has.
    public static final String NO_FEED = "0";

    public SlotOrigin {
        if (!feed.matches("[0-9a-z]{1,40}") || !position.history().matches("[0-9a-z]{1,40}")) {
            throw new IllegalArgumentException("not an origin");
        }
    }

    public SlotOrigin within(SlotSet wanted) {
        return new SlotOrigin(slots.intersect(wanted), feed, position);
    }

    /// {@return the slots in which this copy is known to have every write of the other}
    public SlotSet covering(SlotOrigin other) {
        return feed.equals(other.feed)
                        && position.history().equals(other.position.history())
                        && position.offset() >= other.position.offset()
                ? slots.intersect(other.slots)
                : SlotSet.EMPTY;
    }

    public static SlotOrigin parse(String text) {
        String[] parts = Fields.split(text, ",", 3);
        return new SlotOrigin(SlotSet.parse(parts[0]), parts[1], LogPosition.parse(parts[2]));
    }

    /// {@return the text that is stored and sent}
    public String encode() {
        return slots + "," + feed + "," + position.encode();
    }

    @Override
    public String toString() {
        return encode();
    }
}
