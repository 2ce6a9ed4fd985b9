// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.ClusterNodesParser;
import dev.dunlin.base.cluster.DataLineage;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.KnownCopy;
import dev.dunlin.base.cluster.LogPosition;
import dev.dunlin.base.cluster.SetAsideCopy;
import dev.dunlin.base.cluster.SlotHold;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.inventory.Inventory;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.FormerMember;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What `check` says of a copy with 1,000 keys, whose last write is at offset 50,000 of the history `old`.
class CopyAdviceTest {
    private static final HostPort PRIMARY = new HostPort("192.0.2.1", 6379);
    private static final HostPort LOST = new HostPort("192.0.2.2", 6379);
    private static final LogPosition LAST_WRITE = new LogPosition("old", 50_000);

    private final Map<String, String> info = new HashMap<>();

    private Finding finding(Map<HostPort, FormerMember> formerMembers) {
        return findings(formerMembers).getFirst();
    }

    private List<Finding> findings(Map<HostPort, FormerMember> formerMembers) {
        return CopyChecks.run(new Inventory(snapshot(), formerMembers));
    }

    private ClusterSnapshot snapshot() {
        var view =
                ClusterNodesParser.parse(
                        "1".repeat(40)
                                + " 192.0.2.1:6379@16379 myself,master - 0 0 1 connected 0-16383");
        return new ClusterSnapshot(
                new Topology(view),
                Map.of(PRIMARY, new ClusterSnapshot.Report.Answered(view, info, Map.of())));
    }

    @ParameterizedTest
    @CsvSource({"false, 0, 192.0.2.2:6379", "false, 1, HOST:PORT", "true, 0, HOST:PORT"})
    void givenANodeAtALostAddress_whenItsShardLacksAReplica_thenItIsAdvisedIfItIsEmpty(
            boolean declaredLost, int keys, String advised) {
        declareLost(1, 1000);
        var there = new FormerMember(declaredLost, Map.of("db0", "keys=" + keys));
        var findings = new Findings();

        HealthChecks.run(
                snapshot(),
                Optional.of(new Inventory(snapshot(), Map.of(LOST, there))),
                false,
                findings);

        assertThat(findings.list())
                .filteredOn(finding -> finding.check() == Finding.Check.SHARD_WITHOUT_REPLICA)
                .map(finding -> finding.remedy().line())
                .containsExactly(
                        "clusterctl add-node --replica --primary " + PRIMARY + " " + advised);
    }

    private void setAside(String reason) {
        info.put(
                "set_aside_0",
                new SetAsideCopy("c", reason, 2, 1, 1000, 1, SlotSet.ALL, LAST_WRITE).toString());
    }

    private void declareLost(long timeMs, long keys) {
        declareLost(timeMs, keys, SlotSet.ALL);
    }

    private void declareLost(long timeMs, long keys, SlotSet slots) {
        info.put(
                KnownCopy.FIELD_PREFIX + info.size(),
                new KnownCopy(
                                KnownCopy.Kind.LOST_NODE,
                                LOST.toString(),
                                timeMs,
                                List.of(new KnownCopy.Part(slots, keys)))
                        .toString());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                                recovery | recovered=0-16383,f,old@50000                   | 0    | applied all its writes | delete
                                recovery | recovered=0-16000,f,old@50000                   | 0    | not known              | merge --dry-run
                                recovery | recovered=0-16383,f,other@90000                 | 0    | not known              | merge --dry-run
                                recovery | history=new@90000;history=old@50000             | 0    | not known              | merge --dry-run
                                lost     | history=old@50000;recovered=0-16383,f,old@10000 | 0    | last 40000 bytes       | merge --dry-run
                                replaced | history=new@90000;history=old@50000             | 0    | applied all its writes | delete
                                replaced | history=new@90000;history=old@49940             | 1000 | last 60 bytes          | merge --dry-run
                                replaced | history=new@90000;history=old@49940             | 10   | at least 985 were      | merge --match PATTERN --dry-run
                                replaced | history=new@90000                               | 0    | not known              | merge --dry-run
                                replaced | history=odd                                     | 0    | not known              | merge --dry-run
                                lost     | history=old@50000;recovered=0-99,f,other@10000  | 0    | not known              | merge --dry-run
                    by-hand  | history=old@90000                               | 0    | not known              | merge --dry-run
                    """)
    void givenACopy_whenChecked_thenOnlyOffsetsDecideTheAdvice(
            String reason, String lineage, int keys, String verdict, String command) {
        setAside(reason);
        info.put(DataLineage.FIELD, lineage);
        info.put("db0", "keys=" + keys);

        Finding finding = finding(Map.of());

        assertThat(finding.evidence()).contains(verdict, "keys that were deleted since");
        assertThat(finding.remedy().line().replace(" " + PRIMARY + " c", ""))
                .isEqualTo("clusterctl set-aside " + command);
    }

    @Test
    void givenALoadThatIsNotFinished_whenChecked_thenTheCopyIsNotGivenUp() {
        setAside(SetAsideCopy.LOST);
        info.putAll(
                Map.of(
                        DataLineage.FIELD,
                        "history=old@50000",
                        SlotHold.SERIAL_FIELD,
                        "1",
                        SlotHold.SLOTS_FIELD,
                        "0-10"));

        assertThat(finding(Map.of()).evidence()).contains("not known");
    }

    @Test
    void givenALostNodeWithoutWritesOfItsOwn_whenItReturns_thenNoMergeIsAdvised() {
        declareLost(1000, -1);
        info.put(DataLineage.FIELD, "history=new@90000;history=old@50000");
        var own =
                Map.of(
                        "db0",
                        "keys=1000",
                        DataLineage.FIELD,
                        "history=alone@50000;history=old@50000");

        Finding finding = finding(Map.of(LOST, new FormerMember(true, own)));

        assertThat(finding.evidence()).contains("applied all its writes");
        assertThat(finding.remedy().arguments()).isEmpty();
    }

    @Test
    void givenALostNode_whenChecked_thenItHasATimeOnlyIfItWasHeardServing() {
        declareLost(30_000, -1);
        assertThat(finding(Map.of()).evidence()).doesNotContain("writes up to");

        declareLost(1000, 5);
        declareLost(2000, 7);
        assertThat(finding(Map.of()).evidence())
                .contains("7 keys, writes up to 1970-01-01T00:00:02Z");
    }

    @Test
    void givenASpareThatKnowsNoSlotsOfALostNode_whenChecked_thenThatNodeIsNotCalledEmpty() {
        declareLost(30_000, -1, SlotSet.EMPTY);
        assertThat(finding(Map.of()).evidence()).startsWith(LOST + " was declared lost");

        declareLost(1000, -1);
        assertThat(finding(Map.of()).evidence()).contains("of the slots 0-16383");

        declareLost(2000, 7);
        assertThat(finding(Map.of()).evidence()).contains("7 keys");
    }

    @ParameterizedTest
    @ValueSource(strings = {"damaged-20260301-101500", "appendonlydir.damaged"})
    void givenADamagedCopy_whenChecked_thenItIsRepairedBeforeAMerge(String name) {
        info.put(
                "set_aside_0",
                new SetAsideCopy(name, SetAsideCopy.DAMAGED, 2, 1, -1, 1, SlotSet.ALL).toString());

        Remedy remedy = finding(Map.of()).remedy();

        assertThat(remedy.arguments()).endsWith(name, "--to", "DIRECTORY");
        assertThat(remedy.note()).contains("check-aof --fix", "--file DIRECTORY --dry-run");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void givenALostNodeThatWasMerged_whenItHasSetTheSameDataAsideAgain_thenNoMergeIsAdvised(
            boolean intoThisCluster) {
        declareLost(1000, -1);
        info.put(DataLineage.FIELD, "history=new@90000;history=old@40000");
        var merge = new SetAsideCopy.Merge(3000, true, intoThisCluster ? "" : "b".repeat(40));
        var first = new SetAsideCopy("a", "lost", 2, 1, 1000, 1, SlotSet.ALL, LAST_WRITE, merge);
        var second = new SetAsideCopy("b", "lost", 4, 1, 1000, 1, SlotSet.ALL, LAST_WRITE);
        var own =
                Map.of(
                        "db0",
                        "keys=1000",
                        DataLineage.FIELD,
                        "history=old@50000",
                        "set_aside_0",
                        first.toString(),
                        "set_aside_1",
                        second.toString());

        assertThat(findings(Map.of(LOST, new FormerMember(true, own))))
                .map(finding -> finding.remedy().arguments().contains("merge"))
                .hasSize(3)
                .containsOnly(!intoThisCluster);
    }
}
