// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import dev.dunlin.backup.run.DiskReserve;
import dev.dunlin.backup.run.Notices;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.ReserveRules;
import dev.dunlin.backup.run.Task;
import dev.dunlin.backup.server.NodeDisks;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.store.Store;
import dev.dunlin.base.service.Problem;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Reports an archive in a directory that is short of space, or that is on the disk of a node.
///
/// Thread: its own, so it goes on while the archiver waits for space.
final class SpaceCheck implements Closeable {
    private static final Duration PERIOD = Duration.ofSeconds(2);
    private static final String SPACE = "space";
    private static final String SHARED = "shared disk";

    private final Store store;
    private final DiskReserve reserve;
    private final Supplier<Optional<ArchiveIndex>> stored;
    private final Notices notices;
    private final NodeDisks disks;
    private final Task<Boolean> task;

    /// The size of the newest base backup.
    private long baseBytes;

    SpaceCheck(
            Servers servers,
            Store store,
            DiskReserve reserve,
            Supplier<Optional<ArchiveIndex>> stored,
            Notices notices) {
        this.store = store;
        this.reserve = reserve;
        this.stored = stored;
        this.notices = notices;
        disks = new NodeDisks(servers);
        reserve.protectNodes(disks::dataBytesOn);
        task = new Task<>(this::run);
    }

    private boolean run() throws IOException {
        while (true) {
            Parallel.pause(PERIOD);
            reportNodes();
            try {
                reportSpace();
            } catch (IOException e) {
                Parallel.giveWay();
                notices.warn(e);
            }
        }
    }

    private void reportNodes() {
        List<String> nodes = disks.nodesOn(reserve.diskId());
        if (nodes.isEmpty()) {
            notices.withdraw(SHARED);
        } else {
            notices.note(
                    SHARED,
                    new Problem(
                            Problem.Kind.SHARED_DISK,
                            "the archive is on the same file system as the node "
                                    + nodes.getFirst()
                                    + ", so it takes that node's space and is lost with its disk",
                            "for production, move "
                                    + store.address("")
                                    + " to another machine's storage, or use S3"));
        }
    }

    private void reportSpace() throws IOException {
        List<ArchiveIndex.Base> bases = stored.get().map(ArchiveIndex::bases).orElse(List.of());
        if (!bases.isEmpty()) {
            baseBytes =
                    store.list(bases.getLast().name() + "/").values().stream()
                            .mapToLong(Long::longValue)
                            .sum();
        }
        if (reserve.roomBytes(ReserveRules.Use.BACKUP) > baseBytes) {
            notices.clear(SPACE);
        } else {
            notices.raise(
                    SPACE,
                    Problem.Kind.SPACE,
                    store.address("")
                            + " has no space for another base backup. The log goes on until it reaches the reserve,"
                            + " and no restore point is deleted to make room",
                    "enlarge that file system, or move the archive to a larger one");
        }
    }

    @Override
    public void close() {
        task.close();
        disks.close();
    }
}
