// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.snapshot;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.formats.rdb.RdbWriter;
import dev.dunlin.node.replication.log.SnapshotCut;
import dev.dunlin.node.replication.sync.DataFormat;
import dev.dunlin.store.keyspace.Keyspace;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How a snapshot is written to its file.
///
/// @param cut position in the log that the data corresponds to; null when there is no history from which a node could continue
/// @param compress whether long strings are compressed (`rdbcompression`)
/// @param format for which servers it is written
/// @param aofBase whether the file is the base of an append-only file
/// @param trailer what follows the end record
/// @param functions source texts of the function libraries
/// @param dataMs the Unix time up to which the data has its shard's writes; negative to store none
/// @param slots those whose keys are written; null for all
public record SnapshotForm(
        @Nullable SnapshotCut cut,
        boolean compress,
        DataFormat format,
        boolean aofBase,
        RdbWriter.Trailer trailer,
        List<byte[]> functions,
        long dataMs,
        @Nullable SlotSet slots) {
    public SnapshotForm(
            @Nullable SnapshotCut cut,
            boolean compress,
            DataFormat format,
            boolean aofBase,
            RdbWriter.Trailer trailer,
            List<byte[]> functions) {
        this(cut, compress, format, aofBase, trailer, functions, -1, null);
    }

    public SnapshotForm withDataMs(long timeMs) {
        return new SnapshotForm(cut, compress, format, aofBase, trailer, functions, timeMs, slots);
    }

    /// Only for a node of a cluster.
    public SnapshotForm withSlots(@Nullable SlotSet only) {
        return new SnapshotForm(cut, compress, format, aofBase, trailer, functions, dataMs, only);
    }

    /// The form for a replica.
    public static SnapshotForm forReplica(
            SnapshotCut cut, DataFormat format, List<byte[]> functions) {
        return new SnapshotForm(cut, true, format, false, RdbWriter.Trailer.CHECKSUM, functions);
    }

    /// The form for a file that `SnapshotJob` writes, which computes the checksum on its own thread.
    public static SnapshotForm forFile(
            @Nullable SnapshotCut cut,
            boolean compress,
            DataFormat format,
            List<byte[]> functions) {
        return new SnapshotForm(
                cut, compress, format, false, RdbWriter.Trailer.LEFT_TO_CONSUMER, functions);
    }

    /// {@return the format of a file with this data} It is that of Redis 8.8 if no other can hold all of it.
    DataFormat formatFor(Keyspace keyspace) {
        return keyspace.redis88Data().exists() ? DataFormat.REDIS_8_8 : format;
    }
}
