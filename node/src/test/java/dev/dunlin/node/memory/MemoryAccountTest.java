// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/// The numbers are those of the chart's default pod, in MiB.
class MemoryAccountTest {
    private static final long MIB = 1 << 20;
    private static final BudgetRules POD = new BudgetRules(2048 * MIB, 256 * MIB);

    private final AtomicLong pool = new AtomicLong();
    private final AtomicLong trims = new AtomicLong();
    private final AtomicLong data = new AtomicLong();
    private final MemoryBudget budget = new MemoryBudget(POD, pool::get, trims::incrementAndGet);
    private final MemoryAccount node = new MemoryAccount(budget, 108 * MIB, data::get);

    private long room(long takenMib) {
        return node.clientRoomBytes(takenMib * MIB) / MIB;
    }

    @Test
    void givenDataAndALog_whenTheyGrow_thenClientsLoseThatRoomBeforeAnyTick() {
        var log = new AtomicLong();
        node.count(log::get);
        assertThat(room(0)).isEqualTo(1600);

        data.set(1228 * MIB);
        log.set(100 * MIB);

        assertThat(room(0)).isEqualTo(272);
        assertThat(node.clientRoomBytesMax() / MIB).isEqualTo(372);
        assertThat(node.isExhausted()).isFalse();
    }

    @Test
    void givenNothingFree_whenAsked_thenClientsKeepAMinimum() {
        data.set(1700 * MIB);

        assertThat(node.isExhausted()).isTrue();
        assertThat(room(0)).isEqualTo(64);
    }

    @Test
    void givenTwoNodes_whenOneTakesMemory_thenTheOtherHasLessUntilItCloses() {
        try (var other = new MemoryAccount(budget, 108 * MIB, () -> 500 * MIB)) {
            other.clientsTake(300 * MIB);
            assertThat(other.isExhausted()).isFalse();

            assertThat(room(0)).isEqualTo(800);
        }
        assertThat(room(0)).isEqualTo(1600);
    }

    @Test
    void givenBuffersThatWereFreed_whenTheSystemHasNotGotThemBack_thenTheyStillCount() {
        pool.set(1000 * MIB);
        assertThat(room(900)).isEqualTo(1500);

        pool.set(0);
        assertThat(room(0)).isEqualTo(600);

        node.tick();
        assertThat(trims).hasValue(1);
        assertThat(room(0)).isEqualTo(1600);
    }

    @Test
    void givenNoKnownLimit_whenDataGrows_thenClientsHaveTheirShare() {
        var unknown = new MemoryBudget(new BudgetRules(0, 256 * MIB), pool::get, () -> {});
        var fixed = new MemoryAccount(unknown, 108 * MIB, () -> 9000 * MIB);

        assertThat(fixed.clientRoomBytes(0)).isEqualTo(108 * MIB);
        assertThat(fixed.clientExcessBytesMax()).isZero();
        assertThat(fixed.isExhausted()).isFalse();
    }

    @Test
    void givenTheChartsMaxmemory_whenTheLargestRequestIsDerived_thenAJsonDocumentFits() {
        assertThat(POD.requestBytes(1288490188) / MIB).isEqualTo(145);
        assertThat(POD.requestBytes(Long.MAX_VALUE) / MIB).isEqualTo(16);
    }
}
