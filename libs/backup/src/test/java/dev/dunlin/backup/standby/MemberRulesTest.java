// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.backup.feed.Cursor;
import dev.dunlin.backup.feed.NodeReport;
import dev.dunlin.backup.feed.PrimaryReports;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.ClusterRole;
import dev.dunlin.base.feed.FeedReport;
import dev.dunlin.base.feed.FeedState;
import dev.dunlin.base.feed.FollowerNote;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.feed.Partner;
import dev.dunlin.base.feed.PartnerAnswer;
import dev.dunlin.base.feed.StandbyPosition;
import dev.dunlin.base.service.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A cluster is written as `e>w active,2,true keys`: its id, the partner that it names, its role, and further facts.
/// The id is empty until the cluster has drawn it. A slash separates the roles of shards.
class MemberRulesTest {
    private static PrimaryReports cluster(String text) {
        List<String> words = List.of(text.split(" ", -1));
        String[] roles = words.get(1).split("/", -1);
        List<NodeReport> shards = new ArrayList<>();
        for (int i = 0; i < roles.length; i++) {
            int size = Slot.COUNT / roles.length;
            SlotSet slots = SlotSet.parse(i * size + "-" + ((i + 1) * size - 1));
            if (!roles[i].equals("down")) {
                shards.add(shard(words, slots, roles[i]));
            }
        }
        return PrimaryReports.of(shards, null);
    }

    private static NodeReport shard(List<String> words, SlotSet slots, String role) {
        String[] ids = words.getFirst().split(">", -1);
        Pairing pairing =
                switch (role) {
                    case "-" -> Pairing.NONE;
                    case "fenced" -> Pairing.FENCED;
                    default -> Pairing.parse("p," + role);
                };
        FeedState state =
                FeedState.of("f" + slots.next(0), "h").owning(slots, SlotSet.EMPTY).paired(pairing);
        if (ids.length > 1 && pairing.isInPair()) {
            state =
                    state.noting(
                            state.notes()
                                    .naming(new Partner(ids[1].repeat(40), 1, List.of("known:1"))));
        }
        for (String word : words) {
            state =
                    state.noting(
                            state.notes()
                                    .answered(
                                            PartnerAnswer.parse(word)
                                                    .orElse(PartnerAnswer.NOT_ASKED)));
        }
        if (number(words, "reported") > 0) {
            var note =
                    new FollowerNote(
                            words.contains("elsewhere") ? "there:1" : "here:1",
                            number(words, "reported"));
            state = state.noting(state.notes().withStandby(note));
        }
        String cursor = Cursor.ofSwitchover(pairing, number(words, "has")).encode();
        var part =
                new StandbyPosition.Part(
                        slots, words.contains("keys") ? 1 : 0, SlotSet.EMPTY, cursor);
        var member =
                new FeedReport.Member(
                        ids[0].repeat(40),
                        words.contains("asks"),
                        !words.contains("keys"),
                        !words.contains("local"),
                        ClusterRole.NONE);
        return new NodeReport(
                new HostPort("127.0.0.1", 1 + slots.next(0)),
                new FeedReport(
                        state,
                        new StandbyPosition("", List.of(part)),
                        true,
                        slots,
                        true,
                        0,
                        0,
                        0,
                        number(words, "now"),
                        new FeedReport.Shape(false, 1, true, false, 0, 0, false),
                        member),
                0);
    }

    /// {@return the time of a word such as `now=60`, which is in seconds}
    private static long number(List<String> words, String name) {
        return words.stream()
                .filter(word -> word.startsWith(name + "="))
                .mapToLong(word -> 1000 * Long.parseLong(word.substring(name.length() + 1)))
                .sum();
    }

    private static List<String> seeds(String text) {
        return List.of(text.contains("same-address") ? "known:1" : "new:1");
    }

    private static String decide(String own, String other) throws BackupException {
        return decide(new CloneRules(), own, other);
    }

    private static String decide(CloneRules clones, String own, String other)
            throws BackupException {
        var options =
                new PairRules.Options(
                        !own.contains("--active"),
                        own.contains("--accept"),
                        "new",
                        seeds(own),
                        seeds(other));
        PairRules.Decision decision = PairRules.decide(cluster(own), cluster(other), options);
        return switch (clones.review(decision, cluster(own), cluster(other), "here:1")) {
            case PairRules.Decision.Follow _ -> "follow";
            case PairRules.Decision.Enroll _ -> "enroll";
            case PairRules.Decision.AdoptSource _ -> "adopt";
            case PairRules.Decision.Wait wait -> "wait " + wait.need();
            case PairRules.Decision.Change change ->
                    change.changes().stream()
                            .map(each ->
                                    each.side()
                                            + " "
                                            + (each.next().isInPair()
                                                    ? each.next().role().word()
                                                    : "fenced"))
                            .collect(Collectors.joining(", "));
        };
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # A third cluster, a replaced standby, or one with copied data files
                    t -                           | e>w active,1,false      | OWN fenced
                    t fenced                      | e>w active,1,false      | wait NOTHING
                    t - keys                      | e>w active,1,false      | wait REPAIR
                    t - keys                      | >w active,1,false       | wait REPAIR
                    t>e standby,1,false --accept  | e>w active,1,false      | wait REPAIR
                    t>e active,2,true             | e>w active,1,false      | wait REPAIR
                    >e active,2,true              | e>w active,1,false      | wait REPAIR
                    t>e active,2,true             | e>w active,2,false      | OWN demoted
                    e>w active,1,false            | t>e active,2,true       | wait REPAIR
                    t>w active,1,false            | w>e standby,1,false     | wait REPAIR
                    w>e standby,1,false keys      | t>w active,1,false      | wait ACCEPTANCE
                    w>e standby,1,false --accept  | t>w active,1,false      | adopt
                    # A rebuilt region, also with a restored backup
                    n -/- --active                | w>e active,2,true/down  | OWN fenced, OWN fenced
                    n - keys --active             | w>e active,2,true       | OWN fenced
                    n - keys asks                 | w>e active,2,true       | OWN fenced
                    n fenced/- keys               | w>e active,2,true       | OWN fenced
                    w>e active,2,true             | n -                     | OTHER fenced
                    w>e active,2,true             | n - keys same-address   | OTHER fenced
                    w>e active,2,true             | t - keys asks           | wait REPAIR
                    n -/down --active             | w>e active,2,true       | wait REPAIR
                    # The lost region returns after the rebuilt one has taken its place
                    e>w active,1,false            | w>n active,2,true       | OWN demoted
                    e>w active,1,false            | w>n standby,3,false     | OWN demoted
                    # Emptied shards
                    w>e active,2,true             | e - keys                | OTHER fenced
                    w fenced                      | e>w active,1,false      | enroll
                    w fenced --active             | e>w active,1,false      | wait NOTHING
                    w>e active,2,true             | e>w demoted,2,true/-    | OTHER demoted
                    w>e standby,1,false/-         | e down                  | OWN standby
                    e>w active,1,false/- asks     | w down                  | OWN active
                    e>w active,1,false/- asks     | w>e active,2,true       | OWN demoted
                    e>w active,1,false/- asks ended | w down                | wait REPAIR
                    # An emptied source that waits for a role gets none, until an operator frees it
                    w>e standby,1,false keys --accept | e - asks            | wait PROMOTION
                    w>e standby,1,false keys --accept | e -/- asks has-data | wait PROMOTION
                    w>e standby,1,false keys          | n - asks unreached  | wait PROMOTION
                    w>e standby,1,false keys --accept | e - asks ended      | follow
                    w>e standby,1,false keys --accept | e - asks clear      | follow
                    w>e standby,1,false keys --accept | e - asks keys has-data | follow
                    w standby,1,false                 | e - asks            | follow
                    # A clone of the standby
                    w>e active,2,true has=60      | e>w active,1,false reported=58 now=61 | OTHER demoted
                    w>e active,2,true has=30      | e>w active,1,false reported=58 now=99 | wait REPAIR
                    w>e active,2,true has=60      | e>w active,1,false local              | wait REPAIR
                    e>w active,1,false local reported=58 | w>e active,2,true has=30       | OWN demoted
                    # standby end, also by an earlier release
                    w>e active,2,true             | e -/- ended             | wait REPAIR
                    e - ended keys --active       | w>e active,2,true       | wait REPAIR
                    e - keys --active             | w active,2,true         | wait REPAIR
                    # Both were promoted
                    w>e active,3,true             | e>w active,3,false      | OTHER demoted
                    e>w active,3,true             | w>e active,3,true/demoted,3,true | OTHER demoted
                    e>w active,3,true             | e>w active,3,true       | wait REPAIR
                    # Neither has named the other yet
                    w standby,1,false             | e active,1,false        | follow
                    w active,2,true               | e active,1,false        | OTHER demoted
                    """)
    void givenTwoClusters_whenAFollowerDecides_thenOnlyAMemberStopsOrFollowsAnother(
            String own, String other, String expected) throws BackupException {
        assertThat(decide(own, other)).isEqualTo(expected);
    }

    @Test
    void givenTwoActiveMembers_whenBothFollowersDecide_thenTheyDemoteTheSameOne()
            throws BackupException {
        List<String> generations = List.of("2,false", "2,true", "3,false", "3,true");
        for (String ofEast : generations) {
            for (String ofWest : generations) {
                String east = "e>w active," + ofEast;
                String west = "w>e active," + ofWest;

                assertThat(List.of(decide(east, west), decide(west, east)))
                        .containsExactlyInAnyOrder("OWN demoted", "OTHER demoted");
            }
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "e - asks | w down | false | ''",
                "e - asks | w down | true | unreached",
                "e - | w down | true | ''",
                "e - asks unreached | w - | true | clear",
                "e - asks | w>e standby,1,false | false | clear",
                "n - asks clear | w>e standby,1,false keys | false | has-data",
                "n - asks has-data | w down | true | ''",
                "e - asks ended | w>e active,2,true | true | ''",
            })
    void givenAClusterWithoutARole_whenItsPartnerIsAsked_thenItIsToldWhatIsNew(
            String own, String other, boolean overdue, String expected) {
        assertThat(
                        MemberRules.answers(cluster(own), cluster(other), false, overdue).stream()
                                .map(MemberRules.Note::text)
                                .collect(Collectors.joining()))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "e active,1,false | w standby,1,false | 1",
                "e>w active,1,false | w standby,1,false | 0",
                "e active,1,false/down | w standby,1,false | 0",
                "e active,1,false | >e standby,1,false | 0",
                "e active,1,false | e standby,1,false | 0",
            })
    void givenAPair_whenBothCanSayWhoTheyAre_thenEachShardLearnsItsPartnerOnce(
            String own, String other, int notes) {
        assertThat(MemberRules.naming(cluster(own), cluster(other), List.of("known:1")))
                .hasSize(notes);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "e>w active,1,false | w>e active,2,true | p,demoted,2,true | false",
                "e demoted,2,true | w active,2,true | p,demoted,2,true | false",
                "e>w active,1,false | w>n active,2,true | p,demoted,2,true | true",
                "e fenced | w>e active,2,true | 0,demoted,0,false | false",
                "n - | w active,2,true | 0,demoted,0,false | true",
                "t>w standby,2,true | w>e active,2,true | 0,demoted,0,false | true",
            })
    void givenAClusterThatRejoins_whenPlanned_thenOnlyAnUnknownClusterReplacesAMember(
            String own, String active, String role, boolean replaces) throws BackupException {
        assertThat(RejoinRules.stoppedRole(cluster(own), cluster(active)).encode()).isEqualTo(role);
        assertThat(RejoinRules.replacesMember(cluster(own), cluster(active))).isEqualTo(replaces);
    }

    @ParameterizedTest
    @CsvSource({"has=30, reported=50", "has=50, reported=50 elsewhere"})
    void givenAReportOfAnotherStandby_whenPromoted_thenItDemotesOnlyAfterTheReportsHaveEnded(
            String has, String reported) throws BackupException {
        var clones = new CloneRules();
        String east = "e>w active,1,false ";
        String promoted = "w>e active,2,true has=60";
        assertThat(decide(clones, "w>e standby,1,false " + has, east + reported + " now=51"))
                .isEqualTo("follow");

        assertThat(decide(clones, promoted, east + "reported=59 now=61")).isEqualTo("wait REPAIR");
        assertThat(decide(clones, promoted, east + "reported=59 now=80"))
                .isEqualTo("OTHER demoted");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    t - keys                 | e>w active,1,false   | BOTH_ACTIVE
                    w>e active,2,true        | e - ended keys       | BOTH_ACTIVE
                    e>w active,3,true        | e>w active,3,true    | BOTH_ACTIVE
                    w>e standby,1,false keys | e -                  | SOURCE_LACKS_WRITES
                    w>e standby,1,false keys | e - asks             | SOURCE_LACKS_WRITES
                    w>e standby,1,false      | t>n active,1,false   | NONE
                    w>e standby,1,false keys | e>w active,1,false   | NONE
                    w>e active,2,true        | e>w active,1,false   | NONE
                    w>e active,2,true        | e>w demoted,2,true   | NONE
                    w>e active,2,true        | e -/down keys        | NONE
                    w - keys                 | e - keys             | NONE
                    """)
    void givenTwoClusters_whenOnlyAnOperatorCanSaveTheirData_thenThatHasACode(
            String own, String other, Problem.Code code) throws BackupException {
        PairRules.Decision decision =
                PairRules.decide(
                        cluster(own), cluster(other), new PairRules.Options(true, false, "n"));

        assertThat(
                        HazardRules.of(decision, cluster(own), cluster(other))
                                .map(Problem::code)
                                .orElse(Problem.Code.NONE))
                .isEqualTo(code);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    e - asks                 | w>e standby,1,false keys | promote --seed OTHER, rejoin
                    w>e standby,1,false keys | e - asks                 | promote, rejoin --seed OTHER
                    e fenced                 | w>e standby,1,false keys | promote --seed OTHER, rejoin
                    e - asks has-data keys   | w>e demoted,1,false      | promote --seed OTHER, rejoin --save before-rejoin
                    e - asks has-data        | ?                        | promote --seed OTHER, rejoin
                    e - asks                 | ?                        | status
                    e - asks                 | w>e standby,1,false      | activate
                    w>e standby,1,false keys | e -                      | ''
                    w>e standby,1,false keys | e - asks ended           | ''
                    w>e standby,1,false keys | e -/down asks            | ''
                    """)
    void givenAClusterThatWaitsForARole_whenAdvised_thenTheOneWithTheDataIsPromotedFirst(
            String own, String other, String expected) {
        String advice =
                RebuildAdvice.of(
                                PairStatus.of(cluster(own)),
                                Optional.of(other)
                                        .filter(text -> !text.equals("?"))
                                        .map(text -> PairStatus.of(cluster(text))))
                        .map(Advice::text)
                        .orElse("");

        assertThat(
                        advice.lines()
                                .filter(line -> line.contains("clusterctl standby "))
                                .map(line ->
                                        line.replaceAll(
                                                ".*clusterctl standby | --from HOST:PORT", ""))
                                .collect(Collectors.joining(", ")))
                .isEqualTo(expected);
    }
}
