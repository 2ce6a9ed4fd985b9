// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.records;

import dev.dunlin.base.cluster.CopyAge;
import dev.dunlin.clusterbus.engine.HostStatus;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.observe.InfoText;
import dev.dunlin.node.replication.log.StoredTime;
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
/// After a start, the data is as old as its files say. That can be too new for files of earlier releases, and for a node that has logged marks
/// while it did not serve. So while the data ages, its time is also kept in `nodes.conf.data-time`.
///
/// Thread: owned by the node's loop.
public final class DataTime {
    private static final Logger LOG = LoggerFactory.getLogger(DataTime.class);

    private final StateFiles files;
    private final Path file;
    private long timeMs;
    private boolean fromFiles = true;

    /// Whether the loaded files give no earliest time, as those of Redis.
    private boolean undated;

    private boolean storedInFiles;

    /// The replication offset at the last tick, and when it last changed.
    private long offset;

    private long changedMs;

    /// How old the data was at the last tick if it follows the shard's writes; otherwise -1.
    private long lagMs = -1;

    /// What the file said at the start.
    private long limitMs = Long.MAX_VALUE;

    /// What the file says, or will say; 0 without one.
    private long storedMs;

    /// Call it before the node changes its data files.
    DataTime(Settings settings, StateFiles files) {
        this.files = files;
        file = Path.of(settings.path(Directives.CLUSTER_CONFIG_FILE) + ".data-time");
        if (!settings.get(Directives.CLUSTER_ENABLED)) {
            return;
        }
        try {
            timeMs = filesMs(settings);
            if (Files.exists(file)) {
                storedMs = -1;
                limitMs = Long.parseLong(Files.readString(file).strip());
                timeMs = Math.min(timeMs, limitMs);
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

    /// The files were loaded at the start.
    public void loaded(StoredTime stored, long loadedOffset) {
        if (timeMs > 0) {
            timeMs = Math.min(stored.timeMs(timeMs), limitMs);
            undated = stored.fromMs() == 0;
        }
        offset = loadedOffset;
        storedInFiles = stored.fromMs() > 0;
    }

    /// {@return whether the loaded files have named the time of their data} Those of Redis do not.
    public boolean isStoredInFiles() {
        return storedInFiles;
    }

    /// The files are damaged, so the node has no data.
    public void notLoaded() {
        timeMs = 0;
    }

    /// {@return the time for a file with the present data} That is never before its last change, even if the cluster was down then.
    public long toStore(long presentOffset, long unixMs) {
        if (presentOffset != offset || timeMs == 0) {
            return unixMs;
        }
        return Math.max(changedMs, lagMs < 0 ? timeMs : unixMs - lagMs);
    }

    /// {@return whether the node served, or followed a primary, at the last tick}
    public boolean isCurrent() {
        return lagMs >= 0;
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
        if (status.offset() != offset) {
            offset = status.offset();
            changedMs = unixMs;
        }
        lagMs = current ? Math.max(0, unixMs - timeMs) : -1;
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

    public void writeInfo(InfoText text) {
        text.field(CopyAge.TIME_FIELD, timeMs).field(CopyAge.FROM_FILES_FIELD, fromFiles);
        if (undated && fromFiles) {
            text.field(CopyAge.ESTIMATED_FIELD, true);
        }
    }
}
