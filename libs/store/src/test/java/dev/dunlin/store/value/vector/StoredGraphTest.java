// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.vector;

import static dev.dunlin.formats.rdb.VectorSetFormat.BITS;
import static dev.dunlin.formats.rdb.VectorSetFormat.BYTES;
import static dev.dunlin.formats.rdb.VectorSetFormat.PLAIN;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.DebugAllocator;
import dev.dunlin.store.offheap.SlabAllocator;
import dev.dunlin.store.value.Values;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/// Replicas build a graph from the commands, so every release must store and find the same. The digests are those of release 1.3.0.
class StoredGraphTest {
    private static final int ELEMENTS = 150;

    /// @param spread how far the vectors are from a common one; a low number makes their distances nearly equal
    /// @param extreme a component that some vectors get, or 0
    record Case(int quantization, int dimension, double spread, float extreme, long digest) {}

    static final List<Case> CASES =
            List.of(
                    new Case(PLAIN, 13, 100, 0, 8102733007029059693L),
                    new Case(PLAIN, 37, 100, 0, 3558678055117271600L),
                    new Case(PLAIN, 103, 100, 0, 4272368287093061733L),
                    new Case(PLAIN, 103, 0.02, 0, 5105383282104464293L),
                    new Case(PLAIN, 128, 0.002, 0, -5280683448385362552L),
                    new Case(PLAIN, 96, 100, Float.POSITIVE_INFINITY, -6977888364832315864L),
                    new Case(BYTES, 37, 100, 0, 7575772271548186079L),
                    new Case(BYTES, 131, 100, 0, -4456541970362347769L),
                    new Case(BITS, 300, 100, 0, 6455047083699649281L));

    private final Random random = new Random(11);
    private final Keyspace keyspace =
            new Keyspace(new DebugAllocator(SlabAllocator.create()), 1, 1, 42);
    private final VectorSetValue set = new Values(keyspace).vectorSets();
    private final long name = keyspace.allocateScratch(Integer.BYTES);
    private long digest;

    @ParameterizedTest
    @FieldSource("CASES")
    void givenTheSameCommands_whenRun_thenVectorsLinksAndScoresAreThoseOfEarlierReleases(Case of) {
        try (keyspace) {
            Memory.putInt(name, 0);
            long hash = keyspace.hash(name, Integer.BYTES);
            set.create(keyspace.database(0), 0, name, Integer.BYTES, hash, Database.NO_EXPIRY);
            set.shape(of.dimension, 0, 4, of.quantization);
            for (int i = 0; i < 2 * ELEMENTS; i++) {
                int element = find(i < ELEMENTS ? i : random.nextInt(ELEMENTS));
                if (element != Allocator.NULL && random.nextBoolean()) {
                    set.remove(element);
                } else {
                    set.put(name, Integer.BYTES, vector(of), 0, 0, 20);
                }
            }
            for (int i = 0; i < ELEMENTS; i++) {
                addElement(find(i));
            }
            for (int i = 0; i < 20; i++) {
                addFound(set.search(vector(of), 10, i % 2 == 0, null, 0));
            }
            assertThat(digest).isEqualTo(of.digest);
        }
    }

    private float[] vector(Case of) {
        float[] vector = new float[of.dimension];
        for (int i = 0; i < vector.length; i++) {
            vector[i] = (float) (1 + of.spread * (random.nextDouble() - 0.5));
        }
        if (of.extreme != 0 && random.nextInt(40) == 0) {
            vector[0] = of.extreme;
        }
        return vector;
    }

    private int find(int number) {
        Memory.putInt(name, number);
        return set.find(name, Integer.BYTES);
    }

    private void addElement(int element) {
        if (element == Allocator.NULL) {
            return;
        }
        // The bits of a NaN depend on the CPU.
        for (int i = 0; i < set.vectorBytes(); i += set.quantization() == PLAIN ? Float.BYTES : 1) {
            long at = set.vectorAddress(element) + i;
            add(
                    set.quantization() == PLAIN
                            ? Float.floatToIntBits(Float.intBitsToFloat(Memory.getInt(at)))
                            : Memory.getByte(at));
        }
        add(Float.floatToIntBits(set.length(element)));
        add(Float.floatToIntBits(set.range(element)));
        for (int layer = 0; layer <= set.top(element); layer++) {
            for (int linked : set.links(element, layer)) {
                add(Memory.getInt(set.nameAddress(linked)));
            }
            add(-1);
        }
    }

    private void addFound(VectorSearch search) {
        search.advance(Long.MAX_VALUE);
        for (int i = 0; i < search.count(); i++) {
            add(Memory.getInt(set.nameAddress(search.element(i))));
            add(Float.floatToIntBits(search.distance(i)));
        }
    }

    private void add(int number) {
        digest = digest * 1_000_003 + number;
    }
}
