// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aside;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.node.persistence.aof.AofDirectory;
import dev.dunlin.node.persistence.aof.FileKeeper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Moves the files that releases before 1.1.0 have kept as `.damaged` and `.old` into the [SetAsideStore].
///
/// A file loses its old name only after the copy is durable, so the next start finishes a move that was interrupted.
///
/// Thread: any that may wait for the disk.
public final class Leftovers {
    private Leftovers() {}

    /// The files take their space already, so no limit applies. They keep their date, and nobody knows their slots.
    private record FormerOwner(long nowMs) implements SetAsideStore.Owner {
        @Override
        public SetAsideRules rules() {
            return new SetAsideRules(Long.MAX_VALUE);
        }

        @Override
        public SlotSet slots() {
            return SlotSet.ALL;
        }

        @Override
        public void filesKept(@Nullable String problem) {}
    }

    /// @param appendOnly where the node has its append-only file
    /// @param dump its dump file
    public static void adopt(SetAsideStore store, AofDirectory appendOnly, Path dump)
            throws IOException {
        adoptLog(store, appendOnly, ".damaged", FileKeeper.DAMAGED);
        adoptLog(store, appendOnly, ".old", FileKeeper.NOT_LOADED);
        Path kept = Path.of(dump + ".old");
        if (Files.isRegularFile(kept)) {
            dated(store, List.of(kept)).link(FileKeeper.NOT_LOADED, List.of(kept), null);
            store.disk().delete(kept);
        }
    }

    /// The directory may also contain the files of other nodes, which each of them adopts at its own start.
    private static void adoptLog(
            SetAsideStore store, AofDirectory appendOnly, String suffix, String reason)
            throws IOException {
        var kept =
                new AofDirectory(
                        store.disk(), Path.of(appendOnly.path() + suffix), appendOnly.prefix());
        List<Path> files = kept.ownFiles();
        if (!files.isEmpty()) {
            kept.adoptMarks();
            kept.moveAside(dated(store, files), reason);
        }
    }

    private static SetAsideStore dated(SetAsideStore store, List<Path> files) throws IOException {
        return new SetAsideStore(
                store.disk(), store.root(), new FormerOwner(StoredCopy.changedMs(files)));
    }
}
