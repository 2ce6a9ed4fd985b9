// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.sketch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.sketch.CountMinSketchLayout;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.offheap.DebugAllocator;
import dev.dunlin.store.offheap.SlabAllocator;
import dev.dunlin.testkit.Seeds;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Merges of sketches of several blocks, with sums on both sides of the limit.
class CountMinSketchTest {
    @AutoClose
    private final Keyspace keyspace =
            new Keyspace(new DebugAllocator(SlabAllocator.create()), 1, 1, 42);

    private final long key = keyspace.allocateScratch(Integer.BYTES);
    private int keys;

    private CountMinSketch filled(Random random, int width) {
        var sketch = new CountMinSketch(keyspace);
        Memory.putInt(key, keys++);
        int bytes = (int) CountMinSketchLayout.bytesFor(width, 1);
        sketch.create(
                keyspace.database(0),
                0,
                key,
                Integer.BYTES,
                keyspace.hash(key, Integer.BYTES),
                bytes);
        sketch.initialize(width, 1);
        int shift = random.nextInt(8);
        for (int i = 0; i < width; i++) {
            Memory.putInt(counter(sketch, i), (random.nextInt() | 1 << 31) >>> shift);
        }
        return sketch;
    }

    private static long counter(CountMinSketch sketch, int column) {
        return sketch.address() + CountMinSketchLayout.COUNTERS + 4L * column;
    }

    private static long[] counters(CountMinSketch sketch) {
        return IntStream.range(0, (int) sketch.width())
                .mapToLong(i -> Integer.toUnsignedLong(Memory.getInt(counter(sketch, i))))
                .toArray();
    }

    @Test
    void givenAnyWeights_whenMergedIntoASource_thenAllSumsAreStoredOrNone() {
        Seeds.forEach(
                100,
                random -> {
                    int width = 1 + random.nextInt(2500);
                    CountMinSketch target = filled(random, width);
                    CountMinSketch other = filled(random, width);
                    long[] weights = {random.nextInt(-1, 5), random.nextInt(-1, 5)};
                    long[] before = counters(target);
                    long[] sums = counters(other);
                    Arrays.setAll(sums, i -> before[i] * weights[0] + sums[i] * weights[1]);
                    boolean fits = Arrays.stream(sums).allMatch(sum -> sum >>> 32 == 0);

                    assertThat(
                                    target.merge(
                                            new long[] {target.address(), other.address()},
                                            weights))
                            .isEqualTo(fits);
                    assertThat(counters(target)).isEqualTo(fits ? sums : before);
                });
    }
}
