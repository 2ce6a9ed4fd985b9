// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.vector;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.rdb.VectorSetFormat;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.offheap.DebugAllocator;
import dev.dunlin.store.offheap.SlabAllocator;
import dev.dunlin.store.value.Values;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Elements come, change and go; the graph stays connected and finds nearly all that a full comparison finds.
class VectorSetValueTest {
    private static final int DIMENSION = 16;
    private static final int ELEMENTS = 1500;

    private final Random random = new Random(7);
    private final Keyspace keyspace =
            new Keyspace(new DebugAllocator(SlabAllocator.create()), 1, 1, 42);
    private final VectorSetValue set = new Values(keyspace).vectorSets();
    private final long name = keyspace.allocateScratch(16);

    private float[] vector() {
        float[] vector = new float[DIMENSION];
        for (int i = 0; i < DIMENSION; i++) {
            vector[i] = (float) random.nextGaussian();
        }
        return vector;
    }

    private int nameOf(int element) {
        byte[] text = ("e" + element).getBytes(StandardCharsets.US_ASCII);
        Memory.copyIn(text, 0, name, text.length);
        return text.length;
    }

    private Set<Integer> nearest(float[] vector, boolean all) {
        VectorSearch search = set.search(vector.clone(), 100, all, null, 0);
        assertThat(search.advance(Long.MAX_VALUE)).isTrue();
        Set<Integer> found = new HashSet<>();
        for (int i = 0; i < 10; i++) {
            found.add(search.element(i));
        }
        return found;
    }

    private double recall() {
        int found = 0;
        for (int i = 0; i < 50; i++) {
            float[] vector = vector();
            Set<Integer> exact = nearest(vector, true);
            exact.retainAll(nearest(vector, false));
            found += exact.size();
        }
        return found / 500.0;
    }

    private void assertLinksGoBothWays() {
        set.forEach(element -> {
            for (int layer = 0; layer <= set.top(element); layer++) {
                int[] links = set.links(element, layer);
                assertThat(links).doesNotHaveDuplicates();
                for (int linked : links) {
                    assertThat(Arrays.stream(set.links(linked, layer))).contains(element);
                }
            }
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {VectorSetFormat.PLAIN, VectorSetFormat.BYTES})
    void givenManyChanges_whenSearched_thenNearlyAllNeighboursAreFound(int quantization) {
        try (keyspace) {
            int keyBytes = nameOf(0);
            set.create(
                    keyspace.database(0),
                    0,
                    name,
                    keyBytes,
                    keyspace.hash(name, keyBytes),
                    Database.NO_EXPIRY);
            set.shape(DIMENSION, 0, 8, quantization);
            for (int i = 0; i < ELEMENTS; i++) {
                assertThat(set.put(name, nameOf(i), vector(), 0, 0, 100)).isTrue();
            }
            assertThat(recall()).isGreaterThan(0.95);
            for (int i = 0; i < ELEMENTS; i++) {
                int bytes = nameOf(random.nextInt(ELEMENTS));
                int element = set.find(name, bytes);
                if (element == 0 || random.nextBoolean()) {
                    set.put(name, bytes, vector(), 0, 0, 100);
                } else if (random.nextBoolean()) {
                    set.attribute(element, name, random.nextInt(16));
                } else {
                    set.remove(element);
                }
            }
            assertLinksGoBothWays();
            assertThat(recall()).isGreaterThan(0.95);
        }
    }
}
