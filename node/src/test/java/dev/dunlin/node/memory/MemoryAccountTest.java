// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The numbers are those of the chart's default pod, in MiB.
class MemoryAccountTest {
    private static final long MIB = 1 << 20;
    private static final BudgetRules POD = new BudgetRules(2048 * MIB, 256 * MIB);

    private final AtomicLong pool = new AtomicLong();
    private final AtomicLong cached = new AtomicLong();
    private final AtomicLong trims = new AtomicLong();
    private final AtomicLong data = new AtomicLong();
    private final AtomicLong heap = new AtomicLong(32 * MIB);
    private final AtomicLong resident = new AtomicLong();
    private final MemoryBudget budget = budget(POD, true);
    private final MemoryAccount node = new MemoryAccount(budget, 108 * MIB, data::get);

    private final class Pool implements BufferPool {
        @Override
        public long allocatedBytes() {
            return pool.get() + cached.get();
        }

        @Override
        public void releaseCached() {
            cached.set(0);
        }

        @Override
        public void returnFreed() {
            trims.incrementAndGet();
        }
    }

    private MemoryBudget budget(BudgetRules rules, boolean lends) {
        return new MemoryBudget(rules, lends, new Pool(), heap::get, resident::get);
    }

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
    void givenFewFreedBuffersThatATickLeaves_whenAllAreReturned_thenTheRoomIsWhole() {
        pool.set(10 * MIB);
        assertThat(room(10)).isEqualTo(1600);
        pool.set(0);
        node.tick();
        assertThat(room(0)).isEqualTo(1590);

        node.returnFreed();
        node.returnFreed();

        assertThat(room(0)).isEqualTo(1600);
        assertThat(trims).hasValue(1);
    }

    @Test
    void givenChunksThatOnlyCachedBuffersKeep_whenATickPasses_thenTheyAreRoomAgain() {
        data.set(1228 * MIB);
        cached.set(60 * MIB);
        assertThat(room(0)).isEqualTo(312);

        node.tick();

        assertThat(room(0)).isEqualTo(372);
    }

    @Test
    void givenASizeThatTheUserChose_whenDataGrows_thenClientsHaveTheirShareAsFarAsItIsFree() {
        var capped = new MemoryAccount(budget(POD, false), 500 * MIB, data::get);
        assertThat(capped.clientRoomBytes(0)).isEqualTo(500 * MIB);
        assertThat(capped.canLend()).isFalse();

        data.set(1228 * MIB);

        assertThat(capped.clientRoomBytes(0)).isEqualTo(372 * MIB);
    }

    @Test
    void givenNoKnownLimit_whenDataGrows_thenClientsHaveTheirShare() {
        var unknown = budget(new BudgetRules(0, 256 * MIB), false);
        var fixed = new MemoryAccount(unknown, 108 * MIB, () -> 9000 * MIB);

        assertThat(fixed.clientRoomBytes(0)).isEqualTo(108 * MIB);
        assertThat(fixed.clientExcessBytesMax()).isZero();
        assertThat(fixed.isExhausted()).isFalse();
    }

    @Test
    void givenSocketBuffersBeyondTheirReserve_whenATickPasses_thenClientsLoseThatRoom() {
        data.set(1228 * MIB);
        budget.socketsTake(81 * MIB);

        node.tick();

        assertThat(room(0)).isEqualTo(372 - (81 - 32));
        assertThat(node.clientRoomBytesMax() / MIB).isEqualTo(372 - (81 - 32));
    }

    @Test
    void givenClientsThatBorrowedFromTheHeap_whenItWantsToGrow_thenItGetsOnlyWhatIsFree() {
        MemoryBudget launched = budget(new BudgetRules(2048 * MIB, 512 * MIB), true);
        var full = new MemoryAccount(launched, 108 * MIB, () -> 1228 * MIB);
        full.tick();
        assertThat(launched.heapUseBytesMax()).isGreaterThanOrEqualTo(512 * MIB / 3 * 2);

        full.clientsTake(372 * MIB);
        heap.set(400 * MIB);
        full.tick();
        assertThat(launched.heapUseBytesMax() / MIB).isEqualTo(256 * 2 / 5);
        assertThat(full.clientRoomBytes(372 * MIB) / MIB).isEqualTo(372);

        full.clientsTake(0);
        full.tick();
        assertThat(full.clientRoomBytes(0) / MIB).isEqualTo(372 - (400 - 256));
    }

    @Test
    void givenMoreDataThanFits_whenClientsTakeTheRestOfTheMemory_thenItsCeilingStays() {
        var ceiling = new CeilingRules();
        resident.set(1800 * MIB);
        long before = node.dataCeilingBytes(ceiling, 1700 * MIB, 1);
        assertThat(before).isGreaterThan(1700 * MIB);

        pool.set(200 * MIB);
        resident.addAndGet(200 * MIB);
        budget.socketsTake(40 * MIB);

        assertThat(node.dataCeilingBytes(ceiling, 1700 * MIB, 1)).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource({
        "256, 64, 64",
        "512, 128, 220",
        "1024, 256, 616",
        "2048, 512, 1280",
        "2048, 256, 1365",
        "256, 256, 0"
    })
    void givenALimitAndAHeap_whenTheSumIsMade_thenMaxmemoryLeavesRoomForTheWholeHeap(
            long limitMib, long heapMib, long fittingMib) {
        assertThat(new BudgetRules(limitMib * MIB, heapMib * MIB).fittingBytes())
                .isEqualTo(fittingMib * MIB);
    }

    @Test
    void givenTheChartsMaxmemory_whenTheLargestRequestIsDerived_thenAJsonDocumentFits() {
        assertThat(POD.requestBytes(1288490188) / MIB).isEqualTo(145);
        assertThat(POD.requestBytes(Long.MAX_VALUE) / MIB).isEqualTo(16);
    }

    @Test
    void givenASmallLimit_whenTlsConnectionsAreCounted_thenTheyTakeASixteenthOfIt() {
        assertThat(new BudgetRules(256 * MIB, 64 * MIB).tlsConnectionsMax()).isEqualTo(963);
        assertThat(new BudgetRules(1024 * MIB, 256 * MIB).tlsConnectionsMax())
                .isGreaterThan(10_000);
    }
}
