// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// What the disruption budgets let a drain or an autoscaler evict at once.
class ChartBudgetTest {
    private static HelmTemplate helm(int shards, int replicas) {
        return Chart.helm("default.yaml")
                .set("cluster.shards", shards)
                .set("cluster.replicas", replicas)
                .set("cluster.acceptNoReplica", true)
                .set("cluster.acceptNoFailover", true);
    }

    static Stream<Arguments> shapes() {
        return Stream.of(1, 3, 4, 7)
                .flatMap(shards ->
                        Stream.of(0, 1, 2, 5).map(replicas -> Arguments.of(shards, replicas)));
    }

    @ParameterizedTest
    @MethodSource("shapes")
    void givenAnyShape_whenAllMachinesAreDrained_thenAMajorityAndACopyOfEachShardStay(
            int shards, int replicas) {
        Chart chart = helm(shards, replicas).render();

        assertSafe(chart.all(PodDisruptionBudget.class), chart.shards());
    }

    @Test
    void givenAControlPlaneAndFollowers_whenRendered_thenEachOfTheirPodsIsUnderOneBudget() {
        Chart chart =
                helm(3, 1)
                        .set("backup.existingClaim", "backups")
                        .set("archive.enabled", true)
                        .set("archive.pods", 2)
                        .set("standby.from", "east:6379")
                        .render();

        assertThat(
                        Stream.concat(
                                chart.all(StatefulSet.class).stream()
                                        .map(set -> set.getSpec().getTemplate()),
                                chart.all(Deployment.class).stream()
                                        .map(follower -> follower.getSpec().getTemplate())))
                .hasSize(6)
                .allSatisfy(pod ->
                        assertThat(chart.all(PodDisruptionBudget.class))
                                .filteredOn(
                                        budget -> selects(budget, pod.getMetadata().getLabels()))
                                .map(ChartBudgetTest::released)
                                .containsExactly(1));
    }

    @ParameterizedTest
    @CsvSource({
        "restore.backup, newest",
        "restore.toTime, latest",
        "import.args[0], old:6379",
        "standby.rejoin, true"
    })
    void givenAJobThatIsNotRetried_whenRendered_thenOneBudgetKeepsItsPod(
            String name, String value) {
        var helm = helm(3, 1).set("backup.existingClaim", "backups");
        Chart chart =
                (name.startsWith("standby")
                                ? helm.set("standby.from", "east:6379").set(name, true)
                                : helm.set(name, value))
                        .render();

        assertThat(chart.all(Job.class))
                .singleElement()
                .satisfies(job ->
                        assertThat(chart.all(PodDisruptionBudget.class))
                                .filteredOn(budget ->
                                        selects(
                                                budget,
                                                job.getSpec()
                                                        .getTemplate()
                                                        .getMetadata()
                                                        .getLabels()))
                                .map(budget -> budget.getSpec().getMinAvailable().getIntVal())
                                .containsExactly(1));
    }

    @Test
    void givenArgoCd_whenRendered_thenOnlyTheNodesAndTheControlPlaneHaveABudget() {
        Chart chart = helm(3, 1).asArgoCd().render();

        assertThat(chart.all(PodDisruptionBudget.class))
                .map(budget -> budget.getMetadata().getName())
                .containsExactly("orders-db-dunlin-shard-0", "orders-db-dunlin-control");
    }

    private static void assertSafe(List<PodDisruptionBudget> budgets, List<StatefulSet> shards) {
        for (StatefulSet shard : shards) {
            assertThat(budgets)
                    .as("budgets of %s", shard.getMetadata().getName())
                    .filteredOn(budget -> selects(budget, shard))
                    .singleElement()
                    .satisfies(budget ->
                            assertThat(released(budget))
                                    .isBetween(1, Math.max(1, shard.getSpec().getReplicas() - 1)));
        }
        int released =
                budgets.stream()
                        .filter(budget -> shards.stream().anyMatch(set -> selects(budget, set)))
                        .mapToInt(ChartBudgetTest::released)
                        .sum();
        // The chart cannot know whether all pods vote, or only the primaries. A shard has three
        // keepers.
        int pods = shards.stream().mapToInt(set -> set.getSpec().getReplicas()).sum();
        for (int voters : List.of(pods, shards.size(), Math.min(3, pods))) {
            if (voters >= 3) {
                assertThat(2 * released).isLessThan(voters);
            }
        }
    }

    private static int released(PodDisruptionBudget budget) {
        assertThat(budget.getSpec().getMinAvailable()).isNull();
        return budget.getSpec().getMaxUnavailable().getIntVal();
    }

    private static boolean selects(PodDisruptionBudget budget, StatefulSet set) {
        return selects(budget, set.getSpec().getTemplate().getMetadata().getLabels());
    }

    private static boolean selects(PodDisruptionBudget budget, Map<String, String> labels) {
        assertThat(budget.getSpec().getSelector().getMatchExpressions()).isEmpty();
        return labels.entrySet()
                .containsAll(budget.getSpec().getSelector().getMatchLabels().entrySet());
    }
}
