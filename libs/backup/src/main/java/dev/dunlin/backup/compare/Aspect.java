// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.compare;

/// In what two copies of a key can differ.
public enum Aspect {
    /// The copy lacks the key.
    MISSING,
    /// Only the copy has the key.
    EXTRA,
    TYPE,
    VALUE,
    TTL,
    FIELD_TTLS,
    /// The names of a stream's groups, and their last delivered ids.
    GROUPS,
    /// The ids of pending entries, and their consumers.
    PENDING_ENTRIES,
    DELIVERY_COUNTS,
    /// The names of all consumers, also of those without pending entries.
    CONSUMERS,
    TOP_K_COUNTS,
    /// The numbers in a vector set.
    VECTORS
}
