// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.backup;

import dev.dunlin.base.cluster.CopyAge;
import dev.dunlin.clusterbus.engine.HostStatus;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps this node's [CopyAge].
///
/// After a start, the data is as old as its files. But a start or a save also changes the files of a node that gets no writes. So while the data
/// ages, its time is kept in `nodes.conf.data-time`.
///
/// Thread: owned by the node's loop.
public final class DataTime {
    private static final Logger LOG = LoggerFactory.getLogger(DataTime.class);

    private final StateFiles files;
    private final Path file;
    private long timeMs;
    private boolean fromFiles = true;

    /// What the file says, or will say; 0 without one.
    private long storedMs;

    /// Call it before the node changes its data files.
    public DataTime(Settings settings, StateFiles files) {
        this.files = files;
        file = Path.of(settings.path(Directives.CLUSTER_CONFIG_FILE) + ".data-time");
        if (!settings.get(Directives.CLUSTER_ENABLED)) {
            return;
        }
        try {
            timeMs = filesMs(settings);
            if (Files.exists(file)) {
                storedMs = -1;
                timeMs = Math.min(timeMs, Long.parseLong(Files.readString(file).strip()));
            }
        } catch (IOException | UncheckedIOException | NumberFormatException e) {
            LOG.warn(
                    "the age of the data is uncertain file={} reason=\"{}\"", file, e.getMessage());
        }
    }

    /// {@return when the files that the node will load were last written; 0 if there are none}
    private static long filesMs(Settings settings) throws IOException {
        Path directory = Path.of(settings.get(Directives.DIR));
        Path appendOnly = directory.resolve(settings.get(Directives.APPEND_DIR_NAME));
        long newestMs = 0;
        if (settings.get(Directives.APPEND_ONLY) && Files.isDirectory(appendOnly)) {
            String prefix = settings.get(Directives.APPEND_FILE_NAME) + ".";
            try (Stream<Path> files = Files.list(appendOnly)) {
                newestMs =
                        files.map(Path::toFile)
                                .filter(each -> each.getName().startsWith(prefix))
                                .mapToLong(File::lastModified)
                                .max()
                                .orElse(0);
            }
        }
        return newestMs > 0
                ? newestMs
                : directory
                        .resolve(settings.get(Directives.DUMP_FILE_NAME))
                        .toFile()
                        .lastModified();
    }

    public CopyAge age() {
        return new CopyAge(timeMs, fromFiles);
    }

    /// A replica of a primary that does not serve gets nothing new, however old that primary's data is. A primary that was frozen still
    /// finds the cluster ok for a moment, but has no lease.
    public void observe(ClusterView view, HostStatus status, long steadyMs, long unixMs) {
        boolean current =
                view.health().ok()
                        && (view.isPrimary()
                                ? status.primary() == null && view.lease().validAt(steadyMs)
                                : status.link() == HostStatus.Link.UP);
        if (current) {
            timeMs = view.isPrimary() ? unixMs : unixMs - (steadyMs - status.sinceMs());
            fromFiles = false;
        }
        long wantedMs = current ? 0 : timeMs;
        if (wantedMs == storedMs) {
            return;
        }
        storedMs = wantedMs;
        if (wantedMs == 0) {
            files.delete(file);
        } else {
            files.replace(file, List.of(Long.toString(wantedMs)));
        }
    }
}
