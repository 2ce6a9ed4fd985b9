// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.config;

import org.jspecify.annotations.Nullable;

/// Names a version of the [StoredConfiguration] on the bus (ADR 38).
///
/// @param checksum tells two versions with the same number apart
public record ConfigurationStamp(long version, int checksum) {
    /// That of a node that has stored nothing.
    public static final ConfigurationStamp EMPTY = new ConfigurationStamp(0, 0);

    /// {@return whether a node with this stamp lacks a change that a node with `other` has}
    public boolean lacks(ConfigurationStamp other) {
        return other.version > version || (other.version == version && other.checksum != checksum);
    }

    /// Written by hand, because periodic work calls it (ADR 6).
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ConfigurationStamp that
                && version == that.version
                && checksum == that.checksum;
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(version) + checksum;
    }
}
