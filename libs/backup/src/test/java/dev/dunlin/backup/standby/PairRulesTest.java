// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.backup.feed.NodeReport;
import dev.dunlin.backup.feed.PrimaryReports;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.ClusterRole;
import dev.dunlin.base.feed.FeedReport;
import dev.dunlin.base.feed.FeedState;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.feed.StandbyPosition;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PairRulesTest {
    /// @param pairings those of the shards, such as `p,active,1,false`, or `-` for none
    private static PrimaryReports cluster(int port, String pairings) {
        String[] words = pairings.split(" ", -1);
        return PrimaryReports.of(
                IntStream.range(0, words.length)
                        .mapToObj(shard ->
                                shard(
                                        port + shard,
                                        SlotSet.parse(
                                                shard * Slot.COUNT / words.length
                                                        + "-"
                                                        + ((shard + 1) * Slot.COUNT / words.length
                                                                - 1)),
                                        words[shard].equals("-")
                                                ? Pairing.NONE
                                                : Pairing.parse(words[shard])))
                        .toList(),
                null);
    }

    private static NodeReport shard(int port, SlotSet slots, Pairing pairing) {
        var position =
                new StandbyPosition(
                        "",
                        pairing.role() == Pairing.Role.STANDBY
                                ? List.of(new StandbyPosition.Part(slots, 1, SlotSet.EMPTY, ""))
                                : List.of());
        return new NodeReport(
                new HostPort("127.0.0.1", port),
                new FeedReport(
                        FeedState.of("f" + port, "h").owning(slots, SlotSet.EMPTY).paired(pairing),
                        position,
                        true,
                        slots,
                        true,
                        0,
                        0,
                        0,
                        1,
                        new FeedReport.Shape(false, 1, true, false, 0, 0, false),
                        new FeedReport.Member("", false, false, true, ClusterRole.NONE)),
                0);
    }

    private static String text(List<PairRules.RoleChange> changes) {
        return changes.stream()
                .map(change -> " " + change.side() + " " + change.next())
                .collect(Collectors.joining());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "- | - | enroll new,standby,1,false",
                "p,standby,1,false | p,active,1,false - | follow OWN OTHER p,active,1,false",
                "p,standby,1,false - | p,active,1,false | change OWN p,standby,1,false",
                "p,active,2,false | p,standby,2,false | follow OTHER",
                "p,active,2,true | p,active,1,false | change OTHER p,demoted,2,true",
                "p,active,1,false | p,active,2,true | change OWN p,demoted,2,true",
                "p,active,2,false | p,demoted,1,false | change OTHER p,standby,2,false",
                "p,active,2,false p,standby,1,false | p,demoted,1,false | wait a switchover has not ended",
                "p,active,2,true | p,demoted,1,false | wait the other cluster has stepped down",
                "p,active,2,true | q,active,1,false | wait this cluster is active, and the other one does not answer or is not its partner",
                "p,standby,1,false | - | wait the source is not the cluster that this standby has followed",
                "p,standby,1,false | q,active,1,false | wait the source is not the cluster that this standby has followed",
                "- | p,standby,1,false | wait the cluster of --from is not active",
            })
    void givenTheRolesOfBothClusters_whenDecided_thenAtMostOneStaysActiveAndNoDataIsReplacedUnasked(
            String own, String other, String expected) {
        String decision =
                switch (PairRules.decide(
                        cluster(7000, own),
                        cluster(8000, other),
                        new PairRules.Options(true, false, "new"))) {
                    case PairRules.Decision.Follow follow ->
                            "follow " + follow.standby() + text(follow.changes());
                    case PairRules.Decision.Change change -> "change" + text(change.changes());
                    case PairRules.Decision.Enroll enroll -> "enroll " + enroll.pairing();
                    case PairRules.Decision.AdoptSource _ -> "adopt";
                    case PairRules.Decision.Wait wait -> "wait " + wait.reason();
                };

        assertThat(decision)
                .matches(Pattern.quote(expected) + (expected.startsWith("wait") ? ".*" : ""));
    }

    @ParameterizedTest
    @CsvSource({
        "0, 1, false, true",
        "0, 1, true, false",
        "0, 0, false, false",
        "100, 201, true, true",
        "500, 1000, false, false",
        "10, 110, false, false"
    })
    void givenASnapshot_whenComparedWithTheStandby_thenOnlyALargeLossIsRefused(
            long ofSnapshot, long ofStandby, boolean released, boolean refused) {
        assertThat(PairRules.looksEmptied(ofSnapshot, ofStandby, released)).isEqualTo(refused);
    }
}
