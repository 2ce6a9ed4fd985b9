// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.feed;

import dev.dunlin.base.cluster.SlotSet;
import java.util.List;
import java.util.stream.Stream;

/// What `clusterctl` has stored with a feed about other copies of its data. Earlier releases drop it.
///
/// @param recovered what a recovery has loaded into slots of this shard from an archive, the newest first
public record FeedNotes(FollowerNote standby, List<SlotOrigin> recovered) {
    static final FeedNotes NONE = new FeedNotes(FollowerNote.NONE, List.of());

    /// Without its entry, a standby asks before it copies the slots.
    public static final int RECOVERED_MAX = 16;

    public FeedNotes withStandby(FollowerNote next) {
        return new FeedNotes(next, recovered);
    }

    /// {@return the notes after a recovery has loaded these copies}
    public FeedNotes recovering(List<SlotOrigin> origins) {
        SlotSet slots =
                origins.stream().map(SlotOrigin::slots).reduce(SlotSet.EMPTY, SlotSet::union);
        return new FeedNotes(
                standby,
                Stream.concat(
                                origins.stream(),
                                recovered.stream().map(old -> old.within(slots.complement())))
                        .filter(origin -> !origin.slots().isEmpty())
                        .limit(RECOVERED_MAX)
                        .toList());
    }

    static FeedNotes of(Fields fields) {
        return new FeedNotes(
                fields.all("standby", FeedNotes::parseStandby).stream()
                        .findAny()
                        .orElse(FollowerNote.NONE),
                fields.all("recovered", SlotOrigin::parse));
    }

    private static FollowerNote parseStandby(String text) {
        String[] parts = Fields.split(text, ",", 2);
        return new FollowerNote(FollowerNote.decode(parts[1]), Long.parseLong(parts[0]));
    }

    Fields addTo(Fields fields) {
        if (!standby.equals(FollowerNote.NONE)) {
            fields.add("standby", standby.untilMs() + "," + FollowerNote.encode(standby.place()));
        }
        return fields.addAll("recovered", recovered, SlotOrigin::encode);
    }
}
