// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence;

import dev.dunlin.formats.rdb.LoadBatch;
import dev.dunlin.formats.rdb.LoadBatches;
import dev.dunlin.formats.rdb.RdbLimits;
import dev.dunlin.formats.rdb.RdbReader;
import dev.dunlin.formats.rdb.RdbSource;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.persistence.snapshot.KeyspaceLoader;
import dev.dunlin.node.persistence.snapshot.KeyspaceSnapshot;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.value.Values;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// DEBUG RELOAD: saves the data set to its file and loads it again, in one go.
///
/// Thread: the node's loop, which it blocks. The command is meant for tests, which need it to work that way.
final class DataSetReload {
    private static final int SLICE_BYTES = 64 << 10;
    private static final int BATCH_STEPS = 1024;

    private final Keyspace keyspace;
    private final Values values;
    private final Settings settings;

    DataSetReload(Keyspace keyspace, Values values, Settings settings) {
        this.keyspace = keyspace;
        this.values = values;
        this.settings = settings;
    }

    /// Writes a whole snapshot, and closes it.
    static void write(KeyspaceSnapshot snapshot, SnapshotTarget target) throws IOException {
        try (snapshot;
                var output = new SnapshotOutput(target)) {
            while (!snapshot.ended()) {
                ByteBuf slice = snapshot.next(SLICE_BYTES);
                if (slice == null) {
                    throw new IOException(String.valueOf(snapshot.failure()));
                }
                try {
                    output.write(slice);
                } finally {
                    slice.release();
                }
            }
            output.finish();
        }
    }

    /// {@return why the file could not be loaded completely, or null}
    ///
    /// @param flush whether the keyspace is emptied first
    /// @param merge whether keys that already exist are replaced; otherwise they are an error
    @Nullable String load(Path file, boolean flush, boolean merge) {
        if (flush) {
            keyspace.clear();
            keyspace.libraries().clear();
        }
        var loader =
                new KeyspaceLoader(
                        keyspace,
                        values,
                        KeyspaceLoader.KEEP_EXPIRED,
                        merge
                                ? KeyspaceLoader.Duplicates.REPLACE
                                : KeyspaceLoader.Duplicates.REFUSE);
        var limits =
                new RdbLimits(
                        RdbLimits.STRING_BYTES_MAX,
                        keyspace.databases(),
                        settings.get(Directives.RDB_CHECKSUM),
                        settings.get(Directives.RDB_NEWER_VERSIONS));
        try (InputStream in = Files.newInputStream(file);
                var reader = new RdbReader(RdbSource.of(in, Files.size(file)), limits)) {
            var batches = new LoadBatches(reader, SLICE_BYTES, BATCH_STEPS);
            LoadBatch batch;
            do {
                batch = batches.next();
                String problem = loader.apply(batch);
                batch.release();
                if (problem != null) {
                    return problem;
                }
            } while (!batch.last());
            return null;
        } catch (IOException e) {
            return e.toString();
        }
    }
}
