// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence;

import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executor;

/// Notices a dump file that the next start would load, although the node has no persistence that keeps it up to date.
///
/// Thread: owned by the node's loop. The file is looked for in the background.
public final class LeftoverDump {
    private static final long PERIOD_MS = 1000;

    private volatile boolean exists;
    private volatile boolean checking;
    private long nextMs = Long.MIN_VALUE;

    /// Called at each tick. {@return whether the last check has found such a file}
    public boolean tick(long steadyMs, Settings settings, Executor background) {
        if (settings.get(Directives.APPEND_ONLY) || !settings.get(Directives.SAVE).isEmpty()) {
            return false;
        }
        if (!checking && steadyMs >= nextMs) {
            nextMs = steadyMs + PERIOD_MS;
            checking = true;
            Path file = DumpSaver.dumpFile(settings);
            background.execute(() -> {
                exists = Files.exists(file);
                checking = false;
            });
        }
        return exists;
    }
}
