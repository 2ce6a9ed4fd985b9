// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.feed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.LogPosition;
import dev.dunlin.base.cluster.SlotOrigin;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.Pairing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Archives and standbys have stored the texts of the golden files. So add a file, and never change one.
class CursorTest {
    private static final SlotSet FOLLOWING = SlotSet.parse("0-99");
    private static final FeedPosition POSITION =
            new FeedPosition("h1", 120, 100, 2, 5000, FOLLOWING.union(SlotSet.of(400)));

    private static void assertStoredAs(String file, Cursor... cursors) throws IOException {
        String golden = Files.readString(Path.of("src/test/resources/golden", file)).strip();
        assertThat(Cursor.text(List.of(cursors))).isEqualTo(golden);
        assertThat(Cursor.parse(golden)).containsExactly(cursors);
        assertThat(Cursor.parse(golden + ";later=1"))
                .as("with a field of a later release")
                .containsExactly(cursors);
    }

    @Test
    void givenCursorsOfAStandby_whenEncodedAndParsed_thenTheyMatchTheStoredText()
            throws IOException {
        SlotSet kept = SlotSet.parse("100-199");
        assertStoredAs(
                "cursors.txt",
                new Cursor(
                        SlotSet.parse("0-299"),
                        new TreeMap<>(
                                Map.of(
                                        "a",
                                        POSITION,
                                        "b",
                                        new FeedPosition("h2", 7, 7, 0, 0, SlotSet.EMPTY))),
                        new TreeMap<>(Map.of("a", FOLLOWING)),
                        List.of(
                                new StoppedSlots(kept, 4000, StoppedSlots.INTERRUPTED, true),
                                new StoppedSlots(
                                        SlotSet.parse("200-299"),
                                        0,
                                        StoppedSlots.NO_HANDOVER,
                                        false)),
                        List.of(new SlotOrigin(kept, "b", new LogPosition("h0", 90))),
                        kept,
                        List.of(),
                        List.of()),
                Cursor.ofSwitchover(Pairing.parse("p,active,2,false"), 6000));
    }

    @Test
    void givenAnIncompleteSource_whenItsCursorIsEncodedAndParsed_thenItMatchesTheStoredText()
            throws IOException {
        assertStoredAs(
                "cursor-of-incomplete-source.txt",
                new Cursor(
                        FOLLOWING,
                        new TreeMap<>(Map.of("a", POSITION)),
                        new TreeMap<>(Map.of("a", FOLLOWING)),
                        List.of(),
                        List.of(),
                        SlotSet.EMPTY,
                        List.of(new IncompleteSlots(SlotSet.parse("0-9"), 4500)),
                        List.of()));
    }
}
