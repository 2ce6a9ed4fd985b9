// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.observe;

import java.io.File;
import java.util.concurrent.Executor;

/// The free space of a node's directory. It is measured in the background, because a disk may hang.
///
/// Thread: owned by the node's loop. One background task at a time measures.
public final class FreeDisk {
    private static final long PERIOD_MS = 2000;

    private volatile long bytes = -1;
    private volatile boolean measuring;
    private long nextMs = Long.MIN_VALUE;

    /// Called at each tick.
    public void tick(long steadyMs, String directory, Executor background) {
        if (measuring || steadyMs < nextMs) {
            return;
        }
        nextMs = steadyMs + PERIOD_MS;
        measuring = true;
        background.execute(() -> {
            var file = new File(directory);
            // Both are 0 if the file system cannot be asked.
            bytes = file.getTotalSpace() == 0 ? -1 : file.getUsableSpace();
            measuring = false;
        });
    }

    /// {@return what this process may still write there; -1 if that is not known}
    public long bytes() {
        return bytes;
    }
}
