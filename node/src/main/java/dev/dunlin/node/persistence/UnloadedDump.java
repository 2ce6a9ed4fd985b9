// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence;

import dev.dunlin.formats.rdb.RdbLimits;
import dev.dunlin.formats.rdb.RdbReader;
import dev.dunlin.formats.rdb.RdbRecord;
import dev.dunlin.formats.rdb.RdbSource;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a dump that was not loaded because an append-only file without keys counted. Redis leaves such files behind when
/// `appendonly` is turned on for the first time, and then replaces the dump, which has all the data, with an empty one.
///
/// Thread: one that may wait for the disk.
final class UnloadedDump {
    private static final Logger LOG = LoggerFactory.getLogger(UnloadedDump.class);

    private UnloadedDump() {}

    /// Gives the dump a second name if it has keys, so that the next save does not delete it.
    static void keep(Path dump) {
        Path kept = dump.resolveSibling(dump.getFileName() + ".old");
        try {
            if (!hasKeys(dump) || (Files.exists(kept) && Files.isSameFile(dump, kept))) {
                return;
            }
            Files.deleteIfExists(kept);
            Files.createLink(kept, dump);
            LOG.warn(
                    "the append-only file is empty but the dump file is not; dump kept"
                            + " file={}",
                    kept);
        } catch (IOException | UnsupportedOperationException e) {
            LOG.warn(
                    "cannot keep a copy of the dump file that was not loaded reason=\"{}\"",
                    e.toString());
        }
    }

    private static boolean hasKeys(Path dump) throws IOException {
        var limits = new RdbLimits(RdbLimits.STRING_BYTES_MAX, Integer.MAX_VALUE, false, true);
        try (InputStream in = Files.newInputStream(dump);
                var reader = new RdbReader(RdbSource.of(in, Files.size(dump)), limits)) {
            RdbRecord record;
            do {
                record = reader.next();
            } while (!(record instanceof RdbRecord.Entry || record instanceof RdbRecord.End));
            return record instanceof RdbRecord.Entry;
        }
    }
}
