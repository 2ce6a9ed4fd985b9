// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.feed;

import dev.dunlin.base.cluster.Fields;
import dev.dunlin.base.cluster.SlotOrigin;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.FeedReport;
import dev.dunlin.base.feed.FeedState;
import dev.dunlin.base.feed.FeedTransfer;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.feed.StandbyPosition;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Everything that a follower must know to continue with some slots. It is stored with their data.
///
/// A slot that neither follows a feed nor is stopped has never been copied.
///
/// @param positions by feed. They cover all feeds, because any of them may take one of the slots over
/// @param following by feed, the slots that have all of its writes up to its position
/// @param origins where the stopped slots have stopped. Older stored cursors have none
/// @param kept the stopped slots that are not copied, because they may have writes that the source lacks
/// @param incomplete the slots that lack keys in the source itself. Older stored cursors have none
/// @param known where the trace of a slot that migrates unseen ends. Older stored cursors have none
public record Cursor(
        SlotSet slots,
        SortedMap<String, FeedPosition> positions,
        SortedMap<String, SlotSet> following,
        List<StoppedSlots> stopped,
        List<SlotOrigin> origins,
        SlotSet kept,
        List<IncompleteSlots> incomplete,
        List<KnownArrivals> known) {
    /// A cursor that does not say where its stopped slots have stopped.
    public Cursor(
            SlotSet slots,
            SortedMap<String, FeedPosition> positions,
            SortedMap<String, SlotSet> following,
            List<StoppedSlots> stopped) {
        this(slots, positions, following, stopped, List.of(), SlotSet.EMPTY, List.of(), List.of());
    }

    /// {@return the cursor of a demoted cluster, whose data equals that of the other at its promotion}
    public static Cursor ofSwitchover(Pairing promoted, long timeMs) {
        String token = FeedTransfer.ofSwitchover(SlotSet.ALL, promoted).token();
        return new Cursor(
                SlotSet.ALL,
                new TreeMap<>(),
                new TreeMap<>(),
                List.of(new StoppedSlots(SlotSet.ALL, timeMs, token, true)));
    }

    /// {@return the cursors that a shard of a standby has stored for these slots}
    ///
    /// @throws IllegalArgumentException if one cannot be read
    public static List<Cursor> of(StandbyPosition position, SlotSet slots) {
        return position.within(slots).parts().stream()
                .flatMap(part ->
                        parse(part.cursor()).stream().map(cursor -> cursor.within(part.slots())))
                .filter(cursor -> !cursor.slots.isEmpty())
                .toList();
    }

    Cursor within(SlotSet wanted) {
        var narrowed = new TreeMap<String, SlotSet>();
        following.forEach((feed, its) -> narrowed.put(feed, its.intersect(wanted)));
        narrowed.values().removeIf(SlotSet::isEmpty);
        return new Cursor(
                slots.intersect(wanted),
                positions,
                narrowed,
                stopped.stream()
                        .map(stop -> stop.within(wanted))
                        .filter(stop -> !stop.slots().isEmpty())
                        .toList(),
                origins.stream()
                        .map(origin -> origin.within(wanted))
                        .filter(origin -> !origin.slots().isEmpty())
                        .toList(),
                kept.intersect(wanted),
                IncompleteSlots.within(incomplete, wanted),
                KnownArrivals.within(known, wanted));
    }

    /// {@return whether its slots have all writes of a log that gets no more}
    public boolean hasAllOf(FeedReport log) {
        FeedState state = log.state();
        SlotSet concerned = slots.intersect(state.owned());
        FeedPosition position = positions.get(state.id());
        return concerned.isEmpty()
                || (position != null
                        && position.history().equals(state.history())
                        && position.offset() >= log.offset()
                        && following
                                .getOrDefault(state.id(), SlotSet.EMPTY)
                                .containsAll(concerned));
    }

    /// @throws IllegalArgumentException if it is not a text of [#text]
    public static List<Cursor> parse(String text) {
        return Stream.of(text.split("&", -1)).map(Fields::parse).map(Cursor::of).toList();
    }

    private static Cursor of(Fields fields) {
        var positions = new TreeMap<String, FeedPosition>();
        var following = new TreeMap<String, SlotSet>();
        for (String[] feed : fields.all("feed", value -> Fields.split(value, "/", 3))) {
            positions.put(feed[0], FeedPosition.parse(feed[1]));
            following.put(feed[0], SlotSet.parse(feed[2]));
        }
        following.values().removeIf(SlotSet::isEmpty);
        return new Cursor(
                fields.slots("slots"),
                positions,
                following,
                fields.all("stopped", StoppedSlots::parse),
                fields.all("origin", SlotOrigin::parse),
                fields.all("kept", SlotSet::parse).stream().reduce(SlotSet.EMPTY, SlotSet::union),
                fields.all("incomplete", IncompleteSlots::parse),
                fields.all("known", KnownArrivals::parse));
    }

    /// {@return the stored form of several cursors}
    public static String text(List<Cursor> cursors) {
        return cursors.stream().map(Cursor::encode).collect(Collectors.joining("&"));
    }

    /// {@return the form that archives and standbys store} Release 1.3.0 skips a field that it does not know.
    public String encode() {
        var fields = new Fields().add("slots", slots);
        positions.forEach((feed, position) ->
                fields.add(
                        "feed",
                        feed
                                + "/"
                                + position.encode()
                                + "/"
                                + following.getOrDefault(feed, SlotSet.EMPTY)));
        stopped.forEach(stop -> fields.add("stopped", stop.encode()));
        origins.forEach(origin -> fields.add("origin", origin.encode()));
        incomplete.forEach(each -> fields.add("incomplete", each.encode()));
        known.forEach(each -> fields.add("known", each.encode()));
        return (kept.isEmpty() ? fields : fields.add("kept", kept)).encode();
    }
}
