// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.sketch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.sketch.TopKLayout;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.offheap.DebugAllocator;
import dev.dunlin.store.offheap.SlabAllocator;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Replicas run the same commands, so every release must store the same bytes. The digests are those of release 1.3.0.
class StoredTopKTest {
    private static final int WIDTH = 40;
    private static final int DEPTH = 3;
    private static final int ITEM_BYTES_MAX = 64;

    /// @param wrongLength what a file has as the length of the third leader's name, or 0
    @ParameterizedTest
    @CsvSource({
        "1, 0, 2751122850344401158",
        "7, 0, -1728499720791456214",
        "50, 0, -1904572800579121929",
        "50, 100000, 4260830144838027362"
    })
    void givenTheSameItems_whenAdded_thenBytesAndRepliesAreThoseOfEarlierReleases(
            int k, int wrongLength, long expected) {
        assertThat(digest(k, wrongLength)).isEqualTo(expected);
    }

    static long digest(int k, int wrongLength) {
        try (var keyspace = new Keyspace(new DebugAllocator(SlabAllocator.create()), 1, 1, 42)) {
            long item = keyspace.allocateScratch(ITEM_BYTES_MAX);
            Memory.fill(item, ITEM_BYTES_MAX, (byte) 'x');
            var list = new TopK(keyspace);
            int bytes = (int) TopKLayout.bytesFor(k, WIDTH, DEPTH);
            list.create(keyspace.database(0), 0, item, 1, keyspace.hash(item, 1), bytes);
            list.initialize(k, WIDTH, DEPTH, 0.9);
            var random = new Random(k);
            long digest = 0;
            for (int i = 0; i < 3000; i++) {
                int number = random.nextInt(1 + random.nextInt(200));
                int itemBytes = number % 3 == 0 ? number % ITEM_BYTES_MAX : 8;
                Memory.putByte(item, (byte) number);
                if (wrongLength > 0 && i % 100 == 0) {
                    long leaders =
                            list.value()
                                    + TopKLayout.CELLS
                                    + WIDTH * DEPTH * TopKLayout.CELL_BYTES
                                    + 8;
                    Memory.putInt(
                            leaders + 2 * TopKLayout.LEADER_BYTES + TopKLayout.NAME_BYTES,
                            wrongLength);
                }
                digest = digest * 31 + list.count(item, itemBytes);
                digest =
                        digest * 31
                                + Arrays.hashCode(list.add(item, itemBytes, 1 + random.nextInt(3)));
                byte[] stored = new byte[list.bytes()];
                Memory.copyOut(list.value(), stored, 0, stored.length);
                digest = digest * 31 + Arrays.hashCode(stored);
            }
            return digest;
        }
    }
}
