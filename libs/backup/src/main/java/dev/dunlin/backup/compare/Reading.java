// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.compare;

import java.util.Map;

/// What one node has answered about one key.
sealed interface Reading {
    /// The expiry time of a key without a TTL.
    long NEVER = Long.MAX_VALUE;

    /// There is no value to compare.
    enum None implements Reading {
        ABSENT,
        /// The key got another type, or lost a group, while it was read.
        CHANGED,
        /// The node has redirected the read.
        MOVED
    }

    /// When a key expires.
    ///
    /// @param timeMs Unix time without the shift of an import, or [#NEVER]
    /// @param exact false if it was calculated from PTTL
    record Expiry(long timeMs, boolean exact) {}

    /// A key that exists.
    ///
    /// @param type as TYPE names it
    /// @param sums empty if the value was not read
    /// @param doubt why a difference of the values proves nothing; empty if it does
    /// @param large whether it is costly to read again
    /// @param shifted whether an import has shifted one of its TTLs
    record Value(
            String type,
            Expiry expiry,
            Map<Aspect, Fingerprint.Sum> sums,
            String doubt,
            boolean large,
            boolean shifted)
            implements Reading {}
}
