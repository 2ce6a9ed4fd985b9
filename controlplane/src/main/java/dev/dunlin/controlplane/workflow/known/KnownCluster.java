// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.known;

import dev.dunlin.base.cluster.ClusterIdentity;
import dev.dunlin.base.file.AtomicFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The identity of the cluster that the known addresses belong to, kept across restarts.
///
/// A recovery must not depend on this file, so a failure to read or write it is only logged.
///
/// Thread: any.
final class KnownCluster {
    private static final Logger LOG = LoggerFactory.getLogger(KnownCluster.class);

    private final @Nullable Path file;
    private @Nullable ClusterIdentity identity;

    /// Reads `file` when it exists; null keeps everything in memory only.
    KnownCluster(@Nullable Path file) {
        this.file = file;
        try {
            if (file != null && Files.exists(file)) {
                identity = JournalCodec.read(Files.readString(file), ClusterIdentity.class);
            }
        } catch (IOException e) {
            LOG.warn(
                    "cannot read the cluster's identity file={} reason=\"{}\"",
                    file,
                    e.getMessage());
        }
    }

    synchronized @Nullable ClusterIdentity identity() {
        return identity;
    }

    /// @param next null forgets the cluster
    synchronized void set(@Nullable ClusterIdentity next) {
        if (Objects.equals(identity, next)) {
            return;
        }
        identity = next;
        try {
            if (file != null && next == null) {
                Files.deleteIfExists(file);
            } else if (file != null && next != null) {
                AtomicFile.replace(file, JournalCodec.write(next).getBytes(StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            LOG.warn(
                    "cannot save the cluster's identity file={} reason=\"{}\"",
                    file,
                    e.getMessage());
        }
    }
}
