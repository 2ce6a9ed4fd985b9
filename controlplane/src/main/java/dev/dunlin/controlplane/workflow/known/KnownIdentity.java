// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.known;

import dev.dunlin.base.cluster.ClusterIdentity;
import dev.dunlin.base.discovery.MemberFiles;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The identity of the cluster that the known addresses belong to, kept across restarts.
///
/// A recovery must not depend on this file, so a failure to read or write it is only logged.
///
/// Thread: any.
final class KnownIdentity {
    private static final Logger LOG = LoggerFactory.getLogger(KnownIdentity.class);

    private final @Nullable MemberFiles files;
    private @Nullable ClusterIdentity identity;

    /// Null keeps everything in memory only.
    KnownIdentity(@Nullable MemberFiles files) {
        this.files = files;
        try {
            identity = files == null ? null : files.identity().orElse(null);
        } catch (IOException e) {
            LOG.warn("cannot read the cluster's identity reason=\"{}\"", e.toString());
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
            if (files != null && next == null) {
                files.deleteIdentity();
            } else if (files != null && next != null) {
                files.saveIdentity(next);
            }
        } catch (IOException e) {
            LOG.warn("cannot save the cluster's identity reason=\"{}\"", e.toString());
        }
    }
}
