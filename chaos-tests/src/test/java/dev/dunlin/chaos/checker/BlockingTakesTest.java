// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.checker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.history.Operation;
import org.junit.jupiter.api.Test;

class BlockingTakesTest {
    @Test
    void givenATimeout_whenItsNodeStillServesTheSlot_thenItCountsAtTheEndOfTheWait() {
        assertThat(BlockingTakes.narrowed(timeout(1)).invokeNs()).isEqualTo(180_000_000);
    }

    @Test
    void givenATimeout_whenTheSlotHasLeftItsNode_thenItMayCountAtTheStart() {
        assertThat(BlockingTakes.narrowed(timeout(Event.ENTRY_REFUSED)).invokeNs()).isZero();
    }

    private static Operation timeout(int position) {
        return new Operation(
                0,
                0,
                "blocking-queue",
                Event.BLOCKING_TAKE,
                "{a}k",
                "0 200",
                null,
                "n1",
                0,
                201_000_000,
                Event.Kind.OK,
                position);
    }
}
