// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.untidy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.chaos.cluster.Durability;
import dev.dunlin.chaos.drill.Advice;
import dev.dunlin.chaos.untidy.UntidyPlan.Fate;
import dev.dunlin.chaos.untidy.UntidyPlan.Harm;
import dev.dunlin.chaos.untidy.UntidyPlan.Return;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// One shard: the primary never returns and keeps its files, one replica is stale, and the other is empty.
class UntidyRulesTest {
    private static List<String> judge(
            int backupBatches, boolean recovered, int served, int merged, String... named) {
        var plan =
                new UntidyPlan(
                        1,
                        1,
                        Durability.ASYNC,
                        true,
                        List.of(
                                new Fate(Harm.CUT_OFF, Return.NEVER),
                                new Fate(Harm.STALE, Return.BEFORE),
                                new Fate(Harm.EMPTY, Return.AFTER)),
                        backupBatches,
                        false,
                        false,
                        0);
        return UntidyRules.judge(
                plan,
                List.of("a:1", "b:1", "c:1"),
                new UntidyRules.Outcome(0, recovered, served, merged, Set.of(named)));
    }

    @ParameterizedTest
    @CsvSource({
        "3, false, false, -1, ''",
        "2, true, true, 3, ''",
        "2, false, true, -1, does not report",
        "2, true, false, -1, retention has deleted",
        "2, true, true, 2, has not brought them back"
    })
    void givenABackupOfThreeBatches_whenFewerAreServed_thenThatMustBeReportedKeptAndRestored(
            int served, boolean reported, boolean kept, int restored, String broken) {
        var outcome = new UntidyRules.Outcome(0, false, served, served, Set.of());

        assertThat(UntidyRules.judgeBackedUp(outcome, 3, reported, kept, restored))
                .hasSize(broken.isEmpty() ? 0 : 1)
                .allMatch(text -> text.contains(broken));
    }

    @Test
    void givenAllWritesAreMergedOrNamed_whenJudged_thenNothingIsBroken() {
        assertThat(judge(0, true, 2, 4)).isEmpty();
        assertThat(judge(3, true, 3, 3, "lost-node a:1")).isEmpty();
    }

    @Test
    void givenTheOnlyCopyOfSomeWritesIsNotNamed_whenJudged_thenItIsALoss() {
        assertThat(judge(3, true, 3, 3, "backup /b", "node b:1", "lost-node c:1", "set-aside b:1"))
                .singleElement()
                .asString()
                .contains("a copy had 4 batches, but only 3");
    }

    @Test
    void givenASurvivorThatIsOlderThanTheBackup_whenARecoveryChoseIt_thenThatIsWrong() {
        assertThat(judge(3, true, 2, 2, "lost-node a:1"))
                .singleElement()
                .asString()
                .contains("has chosen 2 batches");
        assertThat(judge(3, false, 2, 2, "lost-node a:1")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "lost, 4, 1, false, true, ''",
        "deleted, 4, 1, true, false, ''",
        "lost, 4, 0, true, false, .*added 1 keys.*",
        "lost, 2, 1, true, false, .*changed 1.*",
        "deleted, 4, 1, false, false, .*without a warning.*",
        "deleted, 4, 1, true, true, .*only deleted keys.*",
    })
    void givenAMerge_whenJudged_thenItMustMatchItsPreview(
            String added,
            String latest,
            int announced,
            boolean warns,
            boolean comparable,
            String expected) {
        var before = new UntidyRules.Contents(Map.of("latest", "4"), Set.of("deleted"));
        var after = new UntidyRules.Contents(Map.of("latest", latest, added, "value"), Set.of());
        var preview = new UntidyRules.Preview(announced, 0, warns);

        assertThat(String.join("\n", UntidyRules.judgeMerge(before, preview, after, comparable)))
                .matches(expected);
    }

    @Test
    void givenALoss_whenJudged_thenThePlanAndAnEventMustNameIt() {
        var outcome = new UntidyRules.Outcome(0, true, 2, 2, Set.of());

        assertThat(UntidyRules.judgeLoss(outcome, true, List.of(true, false))).isEmpty();
        assertThat(UntidyRules.judgeLoss(outcome, false, List.of(false))).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"memory, unknown, 1", "memory, exact, 0", "lost-1, unknown, 0"})
    void givenADryRun_whenJudged_thenOnlyUnreadMemoryIsCountedByTheMerge(
            String copy, String accuracy, int added) {
        String dryRun =
                """
                {"spec": {"copy": {"metadata": {"name": "%s"}}}, "preview": {"added": {"accuracy": "%s"}}}
                """
                        .formatted(copy, accuracy);
        String merge =
                """
                Add: 1 key: "{s0}pending:2"
                {"preview": {"added": {"count": 1}, "warnings": ["deleted"]}}
                """;

        assertThat(UntidyRules.Preview.of(Advice.document(dryRun), Advice.document(merge)))
                .isEqualTo(new UntidyRules.Preview(added, 0, false));
    }
}
