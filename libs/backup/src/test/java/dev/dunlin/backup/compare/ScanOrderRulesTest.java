// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.compare;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.backup.server.Shard;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.SlotSet;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ScanOrderRulesTest {
    private static final Shard SOURCE = shard(1, "a", "0-16383");

    private final ScanOrderRules rules = new ScanOrderRules();

    private static Shard shard(int port, String runId, String slots) {
        return new Shard(new HostPort("127.0.0.1", port), runId, SlotSet.parse(slots));
    }

    private static List<CopyPair> copy(Shard... shards) {
        return List.of(new CopyPair("", SlotSet.ALL, List.of(SOURCE), List.of(shards), "absent"));
    }

    /// {@return the port and the slots of each remaining scan}
    private List<String> scans(List<CopyPair> pairs, SlotSet redirected) {
        List<String> scans = new ArrayList<>();
        for (var task = rules.next(pairs); task.isPresent(); task = rules.next(pairs)) {
            scans.add(task.get().node().address().port() + ": " + task.get().slots());
            rules.finished(task.get(), redirected, pairs);
        }
        return scans;
    }

    @Test
    void givenSlotsThatMoveAndANodeThatRestarts_whenAScanEnds_thenOnlyTheirSlotsAreRepeated() {
        var before =
                copy(shard(2, "b", "0-99"), shard(3, "c", "100-199"), shard(4, "d", "200-16383"));
        var after =
                copy(shard(2, "b", "0-149"), shard(3, "c", "150-199"), shard(4, "e", "200-16383"));

        rules.finished(rules.next(before).orElseThrow(), SlotSet.of(7), after);

        assertThat(scans(after, SlotSet.EMPTY))
                .containsExactly(
                        "1: 7 100-149 200-16383", "2: 0-149", "3: 150-199", "4: 200-16383");
        assertThat(rules.gaps(after)).isEmpty();
    }

    @Test
    void givenASlotThatNeverRestsAndOthersWithoutANode_whenItEnds_thenBothAreGaps() {
        var pairs = copy(shard(2, "b", "0-99"));

        assertThat(scans(pairs, SlotSet.of(7))).hasSize(2 * ScanOrderRules.SCANS_OF_A_NODE_MAX);
        assertThat(rules.gaps(pairs))
                .containsExactly(
                        new Report.Gap("100-16383", "absent"),
                        new Report.Gap("7", "they kept moving to other nodes"));
    }

    @Test
    void givenAFailoverDuringAScan_whenTheRolesHaveChanged_thenTheNewReplicaIsCompared() {
        Shard other = shard(2, "b", "0-16383");
        var before = List.of(new CopyPair("2", SlotSet.ALL, List.of(SOURCE), List.of(other), ""));
        var after = List.of(new CopyPair("1", SlotSet.ALL, List.of(other), List.of(SOURCE), ""));

        assertThat(rules.finished(rules.next(before).orElseThrow(), SlotSet.EMPTY, after))
                .isEqualTo(SlotSet.EMPTY);
        assertThat(scans(after, SlotSet.EMPTY)).containsExactly("2: 0-16383", "1: 0-16383");
    }
}
