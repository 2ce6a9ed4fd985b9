// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.RestartLoss;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.model.KeptRecordText;
import dev.dunlin.clusterbus.model.ShardRecord;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CommitMarkRulesTest {
    private CommitMarkRules rules = new CommitMarkRules(List.of());

    private static ShardRecord record(int lossesAccepted) {
        String text =
                "shard=ID promised=1 written=1 term=1 version=1 lossless=1 primary=ID members=ID:1 min-copies=1 keepers=ID next-keepers= slots=0-9 transfers= losses=";
        return Objects.requireNonNull(
                KeptRecordText.parse(text.replace("ID", "a".repeat(40)) + lossesAccepted).record());
    }

    private Optional<RestartLoss> lost() {
        return rules.lost(SlotSet.ALL, 0, List.of());
    }

    @Test
    void givenCommits_whenTheyGoOn_thenTheMarkIsStoredOnceASecondAndNeverFalls() {
        assertThat(rules.tick(record(0), 100, 1, 5_000)).isTrue();
        assertThat(rules.tick(record(0), 200, 2, 5_999)).isFalse();
        assertThat(rules.tick(record(0), -1, 2, 6_000)).isTrue();
        assertThat(rules.tick(record(0), 50, 2, 9_000)).isFalse();

        assertThat(new CommitMarkRules(rules.lines()).offset()).isEqualTo(200);
    }

    @Test
    void givenAMark_whenItsWritesAreLost_thenThatIsReportedOnceAlsoAcrossRestarts() {
        rules.tick(record(0), 100, 7, 5_000);

        RestartLoss loss = lost().orElseThrow();
        rules = new CommitMarkRules(rules.lines());

        assertThat(RestartLoss.parse(loss.encode())).contains(loss);
        assertThat(loss.text()).contains("their primary lacks", "7 keys");
        assertThat(lost()).isEmpty();
    }

    @Test
    void givenAMark_whenAnOperatorHasAcceptedALossSince_thenNothingIsReported() {
        rules.tick(record(0), 100, 7, 5_000);

        rules.tick(record(1), -1, 7, 9_000);

        assertThat(rules.offset()).as("its writes are still set aside").isEqualTo(100);
        assertThat(lost()).isEmpty();
    }

    @Test
    void givenAMark_whenTheShardBecomesAsync_thenItIsDeleted() {
        rules.tick(record(0), 100, 7, 5_000);

        assertThat(rules.tick(null, -1, 7, 5_001)).isTrue();

        assertThat(rules.lines()).isEmpty();
    }
}
