// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.base.file.AtomicFile;
import dev.dunlin.base.file.DataFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives a node in the image the persistence that the packages set in their redis.conf (ADR 122).
///
/// The image has no configuration file and no shell, and a new image often meets an old volume. So a marker file records that a
/// directory was new when it got its append-only file. The presence of that file would not do, because it may be a stale leftover.
///
/// Thread: the main thread, before the nodes start.
public final class ImageDefaults {
    /// The image's java.options set this system property.
    public static final String PROPERTY = "dunlin.imageDefaults";

    static final String MARKER = "appendonly-by-default";

    private static final Logger LOG = LoggerFactory.getLogger(ImageDefaults.class);
    private static final String EXPLANATION =
            "While this file exists, the Dunlin image starts here with appendonly yes, unless it is given appendonly no.\n";

    private ImageDefaults() {}

    /// Changes the settings of `line` that the user has not given.
    ///
    /// @param readsInput whether the user's configuration is on the standard input
    public static void apply(CommandLine line, boolean readsInput)
            throws ConfigException, IOException {
        Settings settings = line.settings();
        Path marker = Path.of(settings.get(Directives.DIR), MARKER);
        boolean hasConfiguration = readsInput || settings.file() != null;
        if (!hasConfiguration && !settings.isGiven(Directives.RDB_DEL_SYNC_FILES)) {
            settings.set(Directives.RDB_DEL_SYNC_FILES, true);
        }
        if (settings.isGiven(Directives.APPEND_ONLY)) {
            if (!settings.get(Directives.APPEND_ONLY) && Files.exists(marker)) {
                // The append-only file goes stale from now on, so a later start must not prefer it
                // to the dump.
                Files.delete(marker);
            }
            return;
        }
        // The directory of a cache with `save ""` looks new at every start.
        boolean isNew =
                !hasConfiguration
                        && !settings.get(Directives.SAVE).isEmpty()
                        && line.each().stream().noneMatch(ImageDefaults::hasFiles);
        if (Files.exists(marker) || (isNew && mark(marker))) {
            settings.set(Directives.APPEND_ONLY, true);
        }
    }

    private static boolean hasFiles(Settings node) {
        return List.of(
                        Directives.DUMP_FILE_NAME,
                        Directives.APPEND_DIR_NAME,
                        Directives.APPEND_FILE_NAME,
                        Directives.CLUSTER_CONFIG_FILE)
                .stream()
                .anyMatch(name -> Files.exists(node.path(name)));
    }

    /// {@return whether the directory can be written} A container with a read-only file system still starts.
    private static boolean mark(Path marker) {
        try {
            DataFiles.createDirectories(
                    Objects.requireNonNull(marker.toAbsolutePath().getParent()));
            AtomicFile.replace(marker, EXPLANATION.getBytes(UTF_8));
            return true;
        } catch (IOException e) {
            LOG.warn(
                    "cannot write to the data directory, so the node keeps no append-only file reason=\"{}\"",
                    e.toString());
            return false;
        }
    }
}
