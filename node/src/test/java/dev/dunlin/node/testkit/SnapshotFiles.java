// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.formats.rdb.LoadBatch;
import dev.dunlin.formats.rdb.LoadBatches;
import dev.dunlin.formats.rdb.RdbLimits;
import dev.dunlin.formats.rdb.RdbReader;
import dev.dunlin.formats.rdb.RdbSource;
import dev.dunlin.formats.rdb.RdbWriter;
import dev.dunlin.node.persistence.snapshot.KeyspaceLoader;
import dev.dunlin.node.persistence.snapshot.SnapshotForm;
import dev.dunlin.node.replication.sync.DataFormat;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;

/// Snapshots that a test writes into memory and loads again.
public final class SnapshotFiles {
    private SnapshotFiles() {}

    /// {@return the form of a compressed file that ends with its checksum}
    public static SnapshotForm form(DataFormat format) {
        return new SnapshotForm(null, true, format, false, RdbWriter.Trailer.CHECKSUM, List.of());
    }

    /// Loads a file in batches of this size, and fails if one is refused.
    public static void load(
            byte[] file, KeyspaceLoader loader, RdbLimits limits, int batchBytes, int batchKeys)
            throws IOException {
        try (var reader = new RdbReader(RdbSource.of(new ByteArrayInputStream(file)), limits)) {
            var batches = new LoadBatches(reader, batchBytes, batchKeys);
            LoadBatch batch;
            do {
                batch = batches.next();
                assertThat(loader.apply(batch)).isNull();
            } while (!batch.last());
        }
    }
}
