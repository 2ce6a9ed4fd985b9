// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.replication.log.ReplicationId;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class OlderPrimaryCheckTest {
    private static final ReplicationId A = new ReplicationId("a".repeat(40));
    private static final ReplicationId B = new ReplicationId("b".repeat(40));
    private static final OptionalLong UNKNOWN = OptionalLong.empty();

    private final OlderPrimaryCheck check = new OlderPrimaryCheck();

    @Test
    void givenAReplicaWithWrites_whenAFullSyncIsOffered_thenOnlyItsOwnHistoryCounts() {
        check.loaded(A, 0);
        check.written(100);

        assertThat(check.lacksWrites(A, 100, UNKNOWN)).isFalse();
        assertThat(check.lacksWrites(A, 99, UNKNOWN)).isTrue();
        assertThat(check.lacksWrites(B, 9000, OptionalLong.of(100))).isFalse();
        assertThat(check.lacksWrites(B, 9000, OptionalLong.of(99))).isTrue();
        assertThat(check.lacksWrites(B, 9000, UNKNOWN)).isTrue();
        assertThat(check.lacksWrites(null, -1, UNKNOWN)).isTrue();
    }

    @Test
    void givenOnlyTheFirstDataSet_whenAnotherHistoryIsOffered_thenItLacksWrites() {
        check.loaded(A, 0);

        assertThat(check.lacksWrites(B, 0, UNKNOWN)).isTrue();
    }

    @Test
    void givenOnlyPingsAfterTheLastWrite_whenThePrimaryLacksThem_thenNothingIsLost() {
        check.loaded(A, 100);
        check.continued(A, 170);

        assertThat(check.lacksWrites(B, 100, OptionalLong.of(100))).isFalse();
    }
}
