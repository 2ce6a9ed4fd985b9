// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.dunlin.base.cluster.HistoryStamp;
import dev.dunlin.base.cluster.LogPosition;
import dev.dunlin.base.cluster.SlotSet;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FeedStateTest {
    private static final Pairing ACTIVE = Pairing.parse("p,active,1,false");

    private final SplittableRandom random = new SplittableRandom(1);

    private String history(long epoch) {
        return new HistoryStamp(1, epoch).newReplicationId(random);
    }

    private FeedState forked(FeedState state, long epoch, boolean automatically) {
        return FeedState.parse(
                state.continued(history(epoch), new LogPosition(state.history(), 5), automatically)
                        .toString());
    }

    @ParameterizedTest
    @CsvSource({
        "true, true, 3, true",
        "false, true, 5, true",
        "false, true, 4, false",
        "true, false, 5, false",
        "true, true, 2, false"
    })
    void givenAHistoryThatNoReplicaHasGot_whenAsked_thenEachForkSinceItsEpochMustBeAutomatic(
            boolean toEpoch4, boolean toEpoch6, long epoch, boolean automatic) {
        FeedState state = forked(forked(FeedState.of("f", history(2)), 4, toEpoch4), 6, toEpoch6);

        assertThat(state.hasLeftAutomatically(history(epoch))).isEqualTo(automatic);
    }

    @Test
    void givenTheStateOfAnEarlierRelease_whenRead_thenNoForkIsAutomatic() {
        FeedState state =
                FeedState.parse(
                        "id=f;owned=0-5;since=a@0;history=b;ancestor=a@9;pairing=p,active,1,false;archived=0");

        assertThat(state.hasLeftAutomatically("a")).isFalse();
        assertThat(FollowerNote.standbyOf(info(state))).contains(FollowerNote.NONE);
    }

    @Test
    void givenANoteOfTheStandby_whenStoredAndShown_thenItLastsUntilTheRoleChanges() {
        var note = new FollowerNote("[::1]:7000,w\u00e9st;x=\r\n:6379", 12);
        FeedState state = FeedState.of("f", "h").paired(ACTIVE);
        state = FeedState.parse(state.noting(state.notes().withStandby(note)).toString());

        assertThat(FollowerNote.standbyOf(info(state))).contains(note);
        assertThat(info(state).get("standby_address")).startsWith("[::1]:7000,w%");
        assertThat(info(state.paired(Pairing.NONE))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a;b", "a\nb", "%", "a b"})
    void givenAPlaceThatIsNotEncoded_whenDecoded_thenItIsRefused(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> FollowerNote.decode(text));
    }

    private static Map<String, String> info(FeedState state) {
        return FeedStatus.of(state, StandbyPosition.NONE, 0, false).fields();
    }

    @Test
    void
            givenMoreArrivalsThanAStateHolds_whenTheClockGoesBack_thenEachSlotKeepsItsSourceAndOrder() {
        FeedState state = FeedState.of("f", "h");
        for (int slot = 0; slot <= 40; slot++) {
            Map<String, SlotSet> byKey =
                    Map.of("other", SlotSet.parse("1-39"), "own", SlotSet.of(40));
            state =
                    state.owning(state.owned().union(SlotSet.of(slot)), SlotSet.EMPTY)
                            .notingArrivals(state, "own", byKey, 100 - slot);
        }

        Arrivals arrivals = FeedState.parse(state.encode()).notes().arrivals();
        assertThat(arrivals.entries())
                .hasSize(Arrivals.ENTRIES_MAX)
                .startsWith(new SlotArrival(SlotSet.of(39), 139, "@other", "h"))
                .endsWith(
                        new SlotArrival(SlotSet.parse("1-25"), 125, "@other", "h"),
                        new SlotArrival(SlotSet.of(0), 100, SlotArrival.NOWHERE, "h"));
    }

    @Test
    void givenMoreBreaksThanAStateHolds_whenStored_thenNoSlotGetsAnEarlierTime() {
        FeedState state = FeedState.of("f", "h");
        for (int slot = 1; slot <= 20; slot++) {
            state =
                    state.owning(SlotSet.of(slot), SlotSet.EMPTY)
                            .notingBreaks(state, SlotSet.of(20), slot);
        }

        assertThat(FeedState.parse(state.encode()).notes().breaks())
                .hasSize(SlotBreak.ENTRIES_MAX)
                .startsWith(new SlotBreak(SlotSet.of(19), 19, false))
                .endsWith(new SlotBreak(SlotSet.parse("1-12"), 12, false));
    }
}
