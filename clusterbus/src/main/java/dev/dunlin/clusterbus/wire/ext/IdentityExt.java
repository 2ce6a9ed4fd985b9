// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.wire.ext;

import dev.dunlin.clusterbus.model.IdentityRecord;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The identity of the sender's cluster. Only nodes that can be keepers get it.
///
/// @param record null if the sender knows none yet; Redis sends no such extension at all
public record IdentityExt(@Nullable IdentityRecord record) implements PingExtension {
    /// Written by hand, because periodic work calls it (ADR 6).
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof IdentityExt that && Objects.equals(record, that.record);
    }

    @Override
    public int hashCode() {
        return Objects.hashCode(record);
    }
}
