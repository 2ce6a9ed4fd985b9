// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.primary;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.replication.log.LogReaderLimit;
import dev.dunlin.node.replication.sync.ReplicationConfig;
import org.junit.jupiter.api.Test;

class LagRulesTest {
    private static final long MB = 1 << 20;

    private final ReplicaProgress replica =
            new ReplicaProgress("10.0.0.1", 6379, true, ReplicaState.WAIT_SNAPSHOT, 0);

    private boolean isStalled(long lagBytes, boolean delaysOthers, long nowMs) {
        return LagRules.isStalled(
                ReplicationConfig.defaults(0), replica, lagBytes, delaysOthers, nowMs);
    }

    @Test
    void givenALag_whenTheBacklogOrALittleMemoryHoldsIt_thenNothingGoesToDisk() {
        assertThat(LagRules.batchBytes(LogReaderLimit.REPLICA, 20 * MB, MB)).isZero();
        assertThat(LagRules.batchBytes(LogReaderLimit.REPLICA, 21 * MB, MB)).isEqualTo(5 * MB);
        assertThat(LagRules.batchBytes(LogReaderLimit.REPLICA, 1000 * MB, 1024 * MB)).isZero();
    }

    @Test
    void givenAReplicaOverTheSoftLimit_whenTimePasses_thenOnlyAStretchWithoutReadingCounts() {
        replica.enter(ReplicaState.ONLINE, 0);
        replica.onTook(100_000);

        assertThat(isStalled(65 * MB, false, 160_000)).isFalse();
        assertThat(isStalled(64 * MB, false, 160_001)).isFalse();
        assertThat(isStalled(65 * MB, false, 160_001)).isTrue();
    }

    @Test
    void givenALongFullSync_whenTheReplicaWaitsOrLoads_thenItIsNotStalled() {
        assertThat(isStalled(0, true, 1_000_000)).isFalse();
        replica.enter(ReplicaState.SEND_SNAPSHOT, 1_000_000);
        assertThat(isStalled(0, true, 1_000_000)).isFalse();
        replica.enter(ReplicaState.ONLINE, 2_000_000);
        assertThat(isStalled(1000 * MB, true, 3_000_000)).isFalse();
        replica.onAck(0, 3_000_000);
        assertThat(isStalled(1000 * MB, true, 3_000_000)).isFalse();
        assertThat(isStalled(1000 * MB, true, 3_060_001)).isTrue();
    }

    @Test
    void givenASharedSnapshot_whenOneReplicaReadsNothing_thenItGoesBeforeTheOthersTimeOut() {
        replica.enter(ReplicaState.SEND_SNAPSHOT, 0);

        assertThat(isStalled(0, true, 30_000)).isFalse();
        assertThat(isStalled(0, false, 30_001)).isFalse();
        assertThat(isStalled(0, true, 30_001)).isTrue();
    }
}
