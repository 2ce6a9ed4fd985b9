// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.wire.ext;

import dev.dunlin.clusterbus.model.Lineage;
import org.jspecify.annotations.Nullable;

/// The histories that the log of a lossless primary continues. Only the Dunlin nodes of its shard get it.
public record LineageExt(Lineage lineage) implements PingExtension {
    /// Written by hand, because periodic work calls it (ADR 6).
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof LineageExt that && lineage.equals(that.lineage);
    }

    @Override
    public int hashCode() {
        return lineage.hashCode();
    }
}
