// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.feed;

import dev.dunlin.backup.run.DiskReserve;
import dev.dunlin.backup.run.ReserveRules;
import dev.dunlin.backup.run.ScratchFile;
import dev.dunlin.backup.server.NodeDisks;
import dev.dunlin.backup.server.Servers;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The temporary files of a follower. They leave a reserve free, because a node may use the same disk, and keeps its log anyway.
///
/// Thread: any.
final class ScratchSpace implements Closeable {
    private final Path directory;
    private final Servers servers;
    private final DiskReserve reserve;

    /// Null until a file has become large.
    private @Nullable NodeDisks disks;

    ScratchSpace(Path directory, Servers servers) {
        this.directory = directory;
        this.servers = servers;
        reserve = new DiskReserve(directory);
    }

    ScratchFile newFile() throws IOException {
        return new ScratchFile(directory, this::require);
    }

    private synchronized void require(long bytes) throws IOException {
        if (disks == null) {
            disks = new NodeDisks(servers);
            reserve.protectNodes(disks::dataBytesOn);
        }
        var _ =
                reserve.require(
                        ReserveRules.Use.LOG,
                        bytes,
                        "set TMPDIR to a directory with more free space");
    }

    @Override
    public synchronized void close() {
        if (disks != null) {
            disks.close();
        }
    }
}
