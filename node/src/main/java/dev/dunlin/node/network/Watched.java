// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.network;

import dev.dunlin.base.secrets.Renewal;
import dev.dunlin.node.loop.NodeLoop;
import java.io.IOException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// What was read from some files, kept up to date without making the loop wait for a disk.
///
/// Thread: owned by the node's loop; any thread may call [#current].
final class Watched<T> {
    private final String what;
    private final NodeLoop loop;
    private final Executor background;
    private volatile @Nullable T current;
    private @Nullable Renewal<T> renewal;
    private boolean reading;
    private boolean failed;
    private long readAtMs;

    /// @param what names the files in the log
    Watched(String what, NodeLoop loop, Executor background) {
        this.what = what;
        this.loop = loop;
        this.background = background;
    }

    /// {@return what is in use; null if no files are watched}
    @Nullable T current() {
        return current;
    }

    /// Reads `source` now, and from now on. If that fails, nothing changes.
    void watch(Renewal.Source<T> source) throws IOException {
        T loaded = source.load();
        current = loaded;
        failed = false;
        renewal = new Renewal<>(what, source, loaded);
        readAtMs = loop.steadyMs();
    }

    /// {@return whether the files could not be used when they were last read again}
    boolean hasFailed() {
        return failed;
    }

    void clear() {
        failed = false;
        current = null;
        renewal = null;
    }

    /// Reads the files again if that is due.
    ///
    /// @param intervalMs 0 for never
    void tick(long intervalMs) {
        Renewal<T> asked = renewal;
        if (asked == null
                || reading
                || intervalMs == 0
                || loop.steadyMs() - readAtMs < intervalMs) {
            return;
        }
        reading = true;
        readAtMs = loop.steadyMs();
        background.execute(() -> {
            try {
                asked.check().ifPresent(found -> loop.offer(() -> take(asked, found)));
                boolean unusable = asked.problem().isPresent();
                loop.offer(() -> failed = unusable && asked.equals(renewal));
            } finally {
                loop.offer(() -> reading = false);
            }
        });
    }

    private void take(Renewal<T> asked, T found) {
        // CONFIG SET may have named other files meanwhile.
        if (asked.equals(renewal)) {
            current = found;
        }
    }
}
