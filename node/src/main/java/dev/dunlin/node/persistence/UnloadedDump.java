// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence;

import dev.dunlin.base.UserData;
import dev.dunlin.node.persistence.aof.FileKeeper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a dump that was not loaded, beside an append-only file whose keys were all deleted. An operator may have put it there.
///
/// Thread: one that may wait for the disk.
final class UnloadedDump {
    private static final Logger LOG = LoggerFactory.getLogger(UnloadedDump.class);

    private UnloadedDump() {}

    /// Sets the dump aside if it has keys, so that the next save does not delete it.
    static void keep(Path dump, FileKeeper keeper) throws IOException {
        if (mayHaveKeys(dump)) {
            LOG.warn("the append-only file is empty but the dump file is not file={}", dump);
            keeper.link(FileKeeper.NOT_LOADED, List.of(dump), null);
        }
    }

    private static boolean mayHaveKeys(Path dump) {
        try {
            return DataSetCheck.hasKeys(dump, 1);
        } catch (IOException e) {
            LOG.warn(
                    "cannot read the dump file that was not loaded reason=\"{}\"",
                    UserData.withoutKey(e.toString()));
            return Files.isReadable(dump);
        }
    }
}
