// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.backup.run.BackupException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// The names of one shard's keys that can change without an announcement ([FollowRules#changesSilently]). Each is listed once.
///
/// Thread: one at a time.
final class SilentKeys implements Closeable {
    private final KeyQueue names;
    private final KeySet listed;

    SilentKeys(Path scratch) throws IOException {
        names = new KeyQueue(scratch, KeyQueue.FILE_BYTES_MAX);
        listed = new KeySet(scratch);
    }

    long size() {
        return names.size();
    }

    void add(byte[] key) throws IOException {
        if (listed.add(0, key) && !names.add(new String(key, ISO_8859_1))) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "the names of one shard's streams and sketches take more than 1 GiB",
                    "stop the writers, and import with --scan --flush");
        }
    }

    /// Removes names, and returns them. They cannot be added again.
    List<byte[]> take(int countMax) throws IOException {
        return names.take(countMax);
    }

    @Override
    public void close() throws IOException {
        try (listed) {
            names.close();
        }
    }
}
