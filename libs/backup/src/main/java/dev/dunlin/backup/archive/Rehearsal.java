// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import dev.dunlin.backup.ClusterTag;
import dev.dunlin.backup.StoredBackup;
import dev.dunlin.backup.load.staging.Staging;
import dev.dunlin.backup.run.BackupException;
import java.io.IOException;
import java.time.Instant;
import java.util.List;

/// The result of restoring a time of an archive into a temporary node.
///
/// @param base the address of the base backup
/// @param bytes the size of the base backup and of the log
public record Rehearsal(Instant time, String base, long bytes, Staging.Replayed replayed) {
    /// Throws if a restore of this time would fail for a reason that lies in the archive.
    ///
    /// @param cluster the cluster whose archive it must be; [ClusterTag#NONE] for any
    public static Rehearsal run(PointInTime point, ClusterTag cluster, Staging staging)
            throws IOException {
        StoredBackup base = point.backup();
        ClusterTag source = base.cluster();
        if (cluster.isKnown() && source.isKnown() && !source.id().equals(cluster.id())) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "the archive is of the cluster "
                            + source.label()
                            + ", not of "
                            + cluster.label(),
                    "name this cluster's archive, or leave out --seed and --dir");
        }
        // This compares the checksum. The replay does that for the other files.
        var _ = base.configuration();
        return new Rehearsal(
                point.time(),
                base.address(),
                base.bytes() + point.bytes(),
                staging.replay(base.inputs(), List.of(point)));
    }
}
