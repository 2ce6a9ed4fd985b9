// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.checker;

import java.util.Map;

/// What was read from one node.
///
/// @param values the items that it has; of a key, a digest
/// @param expiryUnixMs the expiry time of each key that has a TTL
/// @param readUnixMs when the read ended
public record NodeContent(
        Map<Item, String> values, Map<String, Long> expiryUnixMs, long readUnixMs) {
    /// The value of an item that a node does not have.
    public static final String ABSENT = "absent";

    String value(Item item) {
        return values.getOrDefault(item, ABSENT);
    }
}
