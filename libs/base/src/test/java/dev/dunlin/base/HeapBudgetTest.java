// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HeapBudgetTest {
    private static final long MIB = 1 << 20;

    @AfterEach
    void liftTheLimit() {
        HeapBudget.limitUse(() -> Long.MAX_VALUE);
    }

    @Test
    void givenNoMemoryForTheHeapToGrow_whenCommandsAskForRoom_thenOnlyAReplicatedOneGetsIt() {
        HeapBudget.limitUse(() -> MIB);

        assertThat(HeapBudget.hasRoom(2 * MIB)).isFalse();
        assertThat(HeapBudget.hasRoom(2 * MIB, HeapBudget.replicaReserveBytes())).isTrue();
    }
}
