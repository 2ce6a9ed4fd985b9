// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.feed;

import dev.dunlin.base.cluster.Fields;
import dev.dunlin.base.cluster.SlotSet;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// How much of the source's writes a shard of a standby has. It is part of the data set, and changes in one transaction with the data.
///
/// @param version differs after each change, so that a batch applies only to the data that its follower expects
/// @param parts one, unless slots have migrated here since the last batch
public record StandbyPosition(String version, List<Part> parts) {
    public static final StandbyPosition NONE = new StandbyPosition("", List.of());

    /// A follower ends a version with this if it passes on receipts, and the shard takes them.
    public static final String WITH_RECEIPTS = "-r";

    /// The position of some slots.
    ///
    /// @param timeMs the complete slots have every write of the source up to this Unix time
    /// @param incomplete the slots that are being copied, or wait for that
    /// @param cursor from which a follower continues; nodes do not read it
    public record Part(SlotSet slots, long timeMs, SlotSet incomplete, String cursor) {
        public Part {
            if (cursor.indexOf('|') >= 0 || cursor.indexOf('\n') >= 0) {
                throw new IllegalArgumentException("not a cursor");
            }
        }

        Part within(SlotSet wanted) {
            return new Part(slots.intersect(wanted), timeMs, incomplete.intersect(wanted), cursor);
        }

        public static Part parse(String text) {
            String[] values = Fields.split(text, ",", 4);
            return new Part(
                    SlotSet.parse(values[0]),
                    Long.parseLong(values[1]),
                    SlotSet.parse(values[2]),
                    values[3]);
        }

        /// {@return the text that is stored and sent}
        public String encode() {
            return slots + "," + timeMs + "," + incomplete + "," + cursor;
        }

        @Override
        public String toString() {
            return encode();
        }
    }

    public StandbyPosition {
        if (!version.matches("[0-9a-z-]{0,100}")) {
            throw new IllegalArgumentException("not a version");
        }
    }

    /// {@return whether the batch that has stored it came without the receipts of its writes} The versions that nodes make have no dash.
    public boolean lacksReceipts() {
        return version.contains("-") && !version.endsWith(WITH_RECEIPTS);
    }

    /// {@return the position of these slots alone}
    public StandbyPosition within(SlotSet slots) {
        return new StandbyPosition(
                version,
                parts.stream()
                        .map(part -> part.within(slots))
                        .filter(part -> !part.slots().isEmpty())
                        .toList());
    }

    /// {@return this position, in which `other` replaces the version and what is known about `slots`}
    public StandbyPosition replacing(SlotSet slots, StandbyPosition other) {
        return new StandbyPosition(
                other.version,
                Stream.concat(
                                within(slots.complement()).parts.stream(),
                                other.within(slots).parts.stream())
                        .toList());
    }

    /// {@return those of these slots that lack keys}
    public SlotSet incomplete(SlotSet slots) {
        return parts.stream()
                .map(part -> part.slots().minus(part.incomplete()))
                .reduce(slots, SlotSet::minus);
    }

    /// {@return up to which Unix time the complete ones of these slots have every write; 0 if none is complete}
    public long timeMs(SlotSet slots) {
        return parts.stream()
                .filter(part -> part.slots().minus(part.incomplete()).intersects(slots))
                .mapToLong(Part::timeMs)
                .min()
                .orElse(0);
    }

    /// @throws IllegalArgumentException if it is not a text of [#encode]
    public static StandbyPosition parse(String text) {
        List<String> values = List.of(text.split("\\|", -1));
        return new StandbyPosition(
                values.getFirst(), values.stream().skip(1).map(Part::parse).toList());
    }

    /// {@return the text that is stored and sent}
    public String encode() {
        return version
                + parts.stream().map(part -> "|" + part.encode()).collect(Collectors.joining());
    }

    @Override
    public String toString() {
        return encode();
    }
}
