// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.drill;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.chaos.cluster.Durability;
import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.history.Operation;
import dev.dunlin.chaos.run.Verdict;
import dev.dunlin.chaos.workload.Workloads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/// Each test spoils one part of a good drill.
class DrillRulesTest {
    private static final long SECOND_NS = 1_000_000_000;
    private static final Drill SHARD = new Drill(Disaster.SHARD, 3, Durability.ASYNC, 0);

    private final DrillLog log = new DrillLog();
    private final List<Operation> lost = new ArrayList<>();

    DrillRulesTest() {
        log.healthyBefore = true;
        log.disasterNs = 5 * SECOND_NS;
        log.servedNs = OptionalLong.of(65 * SECOND_NS);
        log.checks.add(check(10, "unhealthy", "SHARD_LOST", "recover"));
        log.commands.addAll(Collections.nCopies(3, "clusterctl recover"));
        log.missingTags.add(Workloads.TAGS.getFirst());
        lost.add(write(4));
    }

    private static DrillLog.Check check(
            int failingSeconds, String health, String cause, String... command) {
        return new DrillLog.Check(
                Duration.ofSeconds(failingSeconds), new Advice(health, cause, List.of(command)));
    }

    private static Operation write(int second) {
        long atNs = second * SECOND_NS;
        return new Operation(
                1,
                1,
                "probe",
                Event.WRITE,
                "{a}k",
                "",
                "OK",
                "n1",
                atNs - 1,
                atNs,
                Event.Kind.OK,
                1);
    }

    private List<String> failures(Drill drill) {
        return DrillRules.judge(drill, log, lost).stream()
                .filter(claim -> claim.verdict() != Verdict.PASS)
                .map(claim -> claim.id() + " " + claim.verdict())
                .toList();
    }

    @Test
    void givenADrillAtEveryLimit_whenJudged_thenItPasses() {
        log.checks.add(check(9, "healthy", ""));

        assertThat(failures(SHARD)).isEmpty();
    }

    @Test
    void givenAFourthCommand_whenJudged_thenItFails() {
        log.commands.add("clusterctl recover");

        assertThat(failures(SHARD)).containsExactly("commands LIVENESS");
    }

    @Test
    void givenALostMachine_whenItNeedsOneCommand_thenItFails() {
        var machine = new Drill(Disaster.MACHINE, 3, Durability.LOSSLESS, 0);
        log.missingTags.clear();
        log.commands.clear();
        assertThat(failures(machine)).isEmpty();

        log.commands.add("clusterctl recover");

        assertThat(failures(machine)).containsExactly("commands LIVENESS");
    }

    @Test
    void givenALateRecoveryOrNone_whenJudged_thenItFails() {
        log.servedNs = OptionalLong.of(65 * SECOND_NS + 1);
        assertThat(failures(SHARD)).containsExactly("served LIVENESS");

        log.servedNs = OptionalLong.empty();
        assertThat(failures(SHARD)).containsExactly("served LIVENESS");
    }

    @Test
    void givenHealthyDuringAnOutage_whenJudged_thenItFails() {
        log.checks.addFirst(check(10, "healthy", ""));

        assertThat(failures(SHARD)).containsExactly("verdict LIVENESS");
    }

    @Test
    void givenASymptomAsTheFirstFinding_whenJudged_thenItFails() {
        log.checks.addFirst(check(10, "unhealthy", "NODE_UNREACHABLE", "remove-node", "a:1"));

        assertThat(failures(SHARD)).containsExactly("cause LIVENESS");
    }

    @Test
    void givenAKeyThatIsGoneAlthoughItsShardSurvived_whenJudged_thenItFails() {
        log.missingTags.add(Workloads.TAGS.getLast());

        assertThat(failures(SHARD)).containsExactly("copies SAFETY");
    }

    @Test
    void givenAReturnedNodeThatServesOldData_whenJudged_thenItFails() {
        log.oldReplies.add("n1: GET k -> old");

        assertThat(failures(SHARD)).containsExactly("old-data SAFETY");
    }

    @Test
    void givenAReturnedNodeThatNeverLearnsOfItsLoss_whenJudged_thenItFails() {
        log.undecidedNodes.add("n1");

        assertThat(failures(SHARD)).containsExactly("return LIVENESS");
    }

    @Test
    void givenALostWriteFromAfterTheRecovery_whenJudged_thenItFails() {
        lost.add(write(65));

        assertThat(failures(SHARD)).containsExactly("new-writes SAFETY");
    }

    @Test
    void givenAClusterThatWasNeverHealthy_whenJudged_thenTheDrillProvesNothing() {
        log.healthyBefore = false;

        assertThat(failures(SHARD)).containsExactly("guard HARNESS");
    }

    @Test
    void givenADisasterThatStoppedNothing_whenJudged_thenTheDrillProvesNothing() {
        log.checks.clear();
        log.commands.clear();

        assertThat(failures(SHARD)).containsExactly("guard HARNESS");
    }
}
