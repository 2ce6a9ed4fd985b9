// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.formats.rdb.LoadBatch;
import dev.dunlin.formats.rdb.LoadBatches;
import dev.dunlin.formats.rdb.RdbFiles;
import dev.dunlin.formats.rdb.RdbFormatException;
import dev.dunlin.formats.rdb.RdbLimits;
import dev.dunlin.formats.rdb.RdbReader;
import dev.dunlin.formats.rdb.RdbSource;
import dev.dunlin.node.replication.DataFormat;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.offheap.DebugAllocator;
import dev.dunlin.store.offheap.SlabAllocator;
import dev.dunlin.store.value.Values;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import java.io.ByteArrayInputStream;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Loads damaged files into a keyspace whose memory is checked. A file that is refused must leave nothing in memory, and one that
/// is accepted must be valid enough to be saved again.
class LoadFuzzTest {
    private static final int MUTATIONS = Repetition.of("rdb.mutations", 1000, 3000);
    private static final RdbLimits LIMITS = new RdbLimits(1 << 20, 16, true);

    /// How much memory a file may take at most. Tables get their size from a hint, which the size of the file limits.
    private static final long USED_PER_BYTE_MAX = 400;

    private static final long USED_ANYWAY = 1 << 20;

    @Test
    void givenMutatedFiles_whenLoaded_thenTheyAreRefusedOrSound() throws Exception {
        List<byte[]> files = RdbFiles.all();
        int[] loaded = {0};
        Seeds.forEach(
                MUTATIONS,
                random -> {
                    byte[] file = RdbFiles.mutate(files.get(random.nextInt(files.size())), random);
                    // Without a checksum, which would catch every change before the parser does.
                    Arrays.fill(file, Math.max(0, file.length - 8), file.length, (byte) 0);
                    // Closing checks that no memory is lost.
                    try (var keyspace =
                            new Keyspace(
                                    new DebugAllocator(SlabAllocator.create(1L << 30)),
                                    16,
                                    1,
                                    random.nextLong())) {
                        if (load(file, keyspace)) {
                            loaded[0]++;
                            write(keyspace);
                        }
                        assertThat(keyspace.usedBytes())
                                .isLessThan(USED_ANYWAY + USED_PER_BYTE_MAX * file.length);
                    }
                });
        assertThat(loaded[0]).isPositive();
    }

    private static boolean load(byte[] file, Keyspace keyspace) throws Exception {
        var loader = new KeyspaceLoader(keyspace, new Values(keyspace));
        var batches =
                new LoadBatches(
                        new RdbReader(
                                RdbSource.of(new ByteArrayInputStream(file), file.length), LIMITS),
                        1 << 16,
                        100);
        try {
            LoadBatch batch;
            do {
                batch = batches.next();
                if (loader.apply(batch) != null) {
                    return false;
                }
            } while (!batch.last());
            return true;
        } catch (RdbFormatException refused) {
            return false;
        }
    }

    private static void write(Keyspace keyspace) {
        boolean[] released = {false};
        try (var snapshot =
                KeyspaceSnapshot.begin(
                        keyspace,
                        SnapshotForm.forFile(null, true, DataFormat.REDIS, List.of()),
                        0,
                        () -> released[0] = true)) {
            while (!snapshot.ended()) {
                var slice = snapshot.next(1 << 16);
                assertThat(snapshot.failure()).isNull();
                if (slice != null) {
                    slice.release();
                }
            }
        }
        assertThat(released[0]).isTrue();
    }
}
