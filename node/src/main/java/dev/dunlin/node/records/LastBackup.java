// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.records;

import dev.dunlin.base.cluster.BackupStatus;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.config.TextFiles;
import dev.dunlin.node.observe.InfoText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This node's [BackupStatus]. It is kept in `nodes.conf.last-backup`.
///
/// No reply waits for the file. Every node has one, so the loss of one node's last change does no harm.
///
/// Thread: owned by the node's loop.
public final class LastBackup {
    private static final Logger LOG = LoggerFactory.getLogger(LastBackup.class);
    private static final Pattern LINE = Pattern.compile("(\\d{1,18}) (\\d{1,18}) (.*)\n");

    private final StateFiles files;
    private final Path file;
    private BackupStatus status = BackupStatus.NONE;

    LastBackup(Settings settings, StateFiles files) {
        this.files = files;
        file = Path.of(settings.path(Directives.CLUSTER_CONFIG_FILE) + ".last-backup");
        if (settings.get(Directives.CLUSTER_ENABLED) && Files.exists(file)) {
            try {
                status = parse(TextFiles.read(file));
            } catch (IOException e) {
                LOG.warn("the last backup is unknown file={} reason=\"{}\"", file, e.getMessage());
            }
        }
    }

    private static BackupStatus parse(String text) throws IOException {
        Matcher line = LINE.matcher(text);
        if (!line.matches()) {
            throw new IOException("the file is damaged");
        }
        return new BackupStatus(
                Long.parseLong(line.group(1)), Long.parseLong(line.group(2)), line.group(3));
    }

    public void writeInfo(InfoText text, Settings settings) {
        text.field(BackupStatus.MADE_FIELD, status.madeSeconds())
                .field(BackupStatus.FAILED_FIELD, status.failedSeconds())
                .field(BackupStatus.PLACE_FIELD, status.place())
                .field(BackupStatus.AGE_MAX_FIELD, settings.get(Directives.CLUSTER_BACKUP_MAX_AGE));
    }

    /// A success ends an earlier failure.
    public void made(long unixSeconds, String place) {
        replace(new BackupStatus(unixSeconds, 0, place));
    }

    public void failed(long unixSeconds) {
        replace(new BackupStatus(status.madeSeconds(), unixSeconds, status.place()));
    }

    /// Forgets the backups of a cluster that this node has left.
    void forget() {
        replace(BackupStatus.NONE);
    }

    private void replace(BackupStatus next) {
        if (next.equals(status)) {
            return;
        }
        status = next;
        files.replace(
                file,
                List.of(next.madeSeconds() + " " + next.failedSeconds() + " " + next.place()));
    }
}
