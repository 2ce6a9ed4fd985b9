// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.records;

import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.config.TextFiles;
import dev.dunlin.node.observe.Flushes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the last flush of keys in `nodes.conf.last-flush`, so that the next backup learns of it even if the node restarts before that.
///
/// Thread: owned by the node's loop.
final class LastFlush {
    private static final Logger LOG = LoggerFactory.getLogger(LastFlush.class);

    private final StateFiles files;
    private final Flushes flushes;
    private final Path file;
    private final boolean clustered;
    private String stored = "";

    LastFlush(Settings settings, StateFiles files, Flushes flushes) {
        this.files = files;
        this.flushes = flushes;
        file = Path.of(settings.path(Directives.CLUSTER_CONFIG_FILE) + ".last-flush");
        clustered = settings.get(Directives.CLUSTER_ENABLED);
        if (clustered && Files.exists(file)) {
            try {
                stored = TextFiles.read(file).lines().findFirst().orElse("");
                flushes.lastOfKeys(stored);
            } catch (IOException e) {
                LOG.warn("the last flush is unknown file={} reason=\"{}\"", file, e.getMessage());
            }
        }
    }

    void forget() {
        flushes.lastOfKeys("");
    }

    void tick() {
        if (!clustered || flushes.lastOfKeys().equals(stored)) {
            return;
        }
        stored = flushes.lastOfKeys();
        if (stored.isEmpty()) {
            files.delete(file);
        } else {
            files.replace(file, List.of(stored));
        }
    }
}
