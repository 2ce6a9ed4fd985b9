// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.dunlin.base.cluster.LogPosition;
import dev.dunlin.base.cluster.SlotOrigin;
import dev.dunlin.base.cluster.SlotSet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The texts that files and other releases depend on. A golden file may get further fields, and must keep all it has.
///
/// The files in `3d15536b` are what that release has written after it had parsed the present ones.
class FeedFormatsTest {
    private static final FeedState STATE =
            new FeedState(
                    "f",
                    SlotSet.parse("0-5 9"),
                    List.of(new FeedTransfer(SlotSet.parse("7-8"), "g", 12, "t-1")),
                    new LogPosition("h", 3),
                    "i",
                    List.of(new LogPosition("h", 20)),
                    List.of("h"),
                    new Pairing("p", Pairing.Role.ACTIVE, 2, true),
                    1000,
                    FeedNotes.NONE
                            .withStandby(new FollowerNote("[::1]:1,w\u00e9st:2", 900))
                            .naming(new Partner("b".repeat(40), 2, List.of("west:1", "[::1]:2")))
                            .recovering(
                                    List.of(
                                            new SlotOrigin(
                                                    SlotSet.parse("9"),
                                                    "g",
                                                    new LogPosition("j", 4)))));
    private static final StandbyPosition POSITION =
            new StandbyPosition(
                    "v-1",
                    List.of(
                            new StandbyPosition.Part(
                                    SlotSet.parse("0-5"), 800, SlotSet.parse("4-5"), "a=1,2;b=3"),
                            new StandbyPosition.Part(SlotSet.parse("9"), 0, SlotSet.EMPTY, "")));

    private static String golden(String name) throws IOException {
        return Files.readString(Path.of("src/test/resources/golden/feed", name + ".txt")).strip();
    }

    private static void assertStoredAs(String name, FeedState state) throws IOException {
        assertThat(state.encode()).isEqualTo(golden(name));
        assertThat(FeedState.parse(golden(name))).isEqualTo(state);
    }

    @Test
    void givenEachKindOfState_whenEncoded_thenItIsTheGoldenText() throws IOException {
        assertStoredAs("state", STATE);
        assertStoredAs("state-ended", STATE.paired(Pairing.NONE).switchedOff());
        assertStoredAs("state-fenced", FeedState.of("f", "h").paired(Pairing.FENCED));
        assertThat(FeedState.of("f", "h").switchedOff().encode()).isEmpty();
    }

    @Test
    void givenAReportAndAPosition_whenEncoded_thenTheyAreTheGoldenTexts() throws IOException {
        var report =
                new FeedReport(
                        STATE,
                        POSITION,
                        true,
                        STATE.owned(),
                        false,
                        30,
                        1,
                        2,
                        1100,
                        new FeedReport.Shape(false, 16, true, false, 2, 1, true),
                        new FeedReport.Member("a".repeat(40), true, false, true, ClusterRole.NONE));

        assertThat(POSITION.encode()).isEqualTo(golden("position"));
        assertThat(report.encode()).isEqualTo(golden("report"));
        assertThat(FeedReport.parse(golden("report"))).isEqualTo(report);
    }

    @Test
    void givenTheFieldsOfInfoAndAllWords_whenListed_thenTheyAreTheGoldenTexts() throws IOException {
        assertThat(FeedStatus.of(STATE, POSITION, 1100, true).fields().entrySet())
                .map(field -> field.getKey() + ":" + field.getValue())
                .containsExactlyElementsOf(golden("info").lines().toList());
        assertThat(golden("words").lines())
                .containsExactly(
                        Stream.of(Pairing.Role.values())
                                .map(Pairing.Role::word)
                                .collect(Collectors.joining(" ")),
                        Stream.of(PartnerAnswer.values())
                                .map(PartnerAnswer::encode)
                                .collect(Collectors.joining(" ")),
                        String.join(
                                " ",
                                FeedMarks.STATE,
                                FeedMarks.POSITION,
                                FeedMarks.TIME,
                                FeedMarks.IDLE,
                                FeedMarks.FOLLOWER));
    }

    @Test
    void givenAStateAndAPositionThat3d15536bHasStored_whenRead_thenNothingIsLost()
            throws IOException {
        for (String name : List.of("3d15536b/state", "3d15536b/state-fenced")) {
            FeedState state = FeedState.parse(golden(name));
            assertThat(state.encode()).isEqualTo(golden(name));
            assertThat(state.notes()).isEqualTo(FeedNotes.NONE);
        }
        assertThat(StandbyPosition.parse(golden("3d15536b/position")).encode())
                .isEqualTo(golden("3d15536b/position"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "short,1,",
                "ID,0,",
                "ID,x,",
                ",1,",
                "ID,1,a;b",
                "ID,1,a,b,c,d,e,f,g,h,i"
            })
    void givenADamagedPartner_whenParsed_thenItIsRefused(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Partner.parse(text.replace("ID", "a".repeat(40))));
    }
}
