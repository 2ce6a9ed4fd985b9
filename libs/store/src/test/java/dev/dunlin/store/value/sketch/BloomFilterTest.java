// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.sketch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.offheap.SlabAllocator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// How often a Bloom filter errs, and how much memory it takes for that.
class BloomFilterTest {
    private static final int ITEMS = 1_000_000;

    @AutoClose private final Keyspace keyspace = new Keyspace(SlabAllocator.create(), 1, 1, 42);
    private final BloomFilter filter = new BloomFilter(keyspace);
    private final long item =
            keyspace.allocator().address(keyspace.allocator().allocate(Long.BYTES));

    private void create(long capacity, double errorRate, boolean scaling) {
        long bytes = BloomFilter.bytesFor(capacity, errorRate, scaling);
        long hash = keyspace.hash(item, 1);
        filter.create(keyspace.database(0), 0, item, 1, hash, (int) bytes);
        filter.initialize(capacity, errorRate, 2, scaling);
    }

    private long item(long number) {
        Memory.putLong(item, number);
        return item;
    }

    @ParameterizedTest
    @CsvSource({
        "1000000, 0.01, false",
        "1000000, 0.001, false",
        "1000000, 0.01, true",
        "100000, 0.01, true"
    })
    void givenAMillionItems_whenOthersAreLookedUp_thenTheErrorRateHolds(
            long capacity, double errorRate, boolean scaling) {
        create(capacity, errorRate, scaling);
        int seen = 0;
        for (int i = 0; i < ITEMS; i++) {
            seen += filter.add(item(i), Long.BYTES) == BloomFilter.THERE ? 1 : 0;
        }
        assertThat(filter.items()).isEqualTo(ITEMS - seen);

        int wrong = 0;
        for (int i = 0; i < ITEMS; i++) {
            assertThat(i % 1000 != 0 || filter.contains(item(i), Long.BYTES)).isTrue();
            wrong += filter.contains(item(-1L - i), Long.BYTES) ? 1 : 0;
        }

        assertThat(wrong / (double) ITEMS).isLessThan(errorRate * 1.1);
        if (!scaling) {
            double theory = ITEMS * -Math.log(errorRate) / Math.pow(Math.log(2), 2) / 8;
            assertThat(keyspace.allocator().usedBytes())
                    .isBetween((long) theory, (long) (theory * 1.1));
        }
        System.out.printf(
                "capacity %d, error rate %s, scaling %s: %.5f, %d bytes%n",
                capacity, errorRate, scaling, wrong / (double) ITEMS, filter.bytes());
    }
}
