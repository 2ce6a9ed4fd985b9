// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.log;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.ScratchFile;
import java.io.IOException;

/// The writes of a source that wait for the target, in a ring on disk. If they waited at the
/// source, they would take its memory, and it would soon drop the connection.
///
/// Thread: one that adds and one that takes.
final class Spool {
    private final ScratchFile file;
    private final long capacity;
    private long start;
    private long waiting;

    Spool(ScratchFile file, long capacity) {
        this.file = file;
        this.capacity = capacity;
    }

    synchronized void add(byte[] bytes, int index, int count) throws IOException {
        if (waiting + count > capacity) {
            throw new BackupException(
                    BackupException.Kind.FAILED,
                    "the target has fallen "
                            + (capacity >> 20)
                            + " MB behind the writes of the source",
                    "use a faster target, or a machine closer to it");
        }
        long end = (start + waiting) % capacity;
        int first = (int) Math.min(count, capacity - end);
        file.write(end, bytes, index, first);
        file.write(0, bytes, index + first, count - first);
        waiting += count;
        notifyAll();
    }

    synchronized boolean isEmpty() {
        return waiting == 0;
    }

    /// Waits for bytes. {@return how many were put into `target`}
    synchronized int take(byte[] target) throws IOException {
        try {
            while (waiting == 0) {
                wait();
            }
        } catch (InterruptedException _) {
            throw Parallel.interrupted();
        }
        int count = file.read(start, Math.min(capacity, start + waiting)).read(target);
        waiting -= count;
        // Beginning at the front again keeps the file as short as the longest delay.
        start = waiting == 0 ? 0 : (start + count) % capacity;
        return count;
    }
}
