// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.model;

import dev.dunlin.base.cluster.NodeId;

/// A member of an in-sync set: a node together with one copy of its data.
///
/// @param incarnation a random positive number. The node takes a new one whenever it may have lost a write that it has
///     acknowledged, and is then no longer a member
public record Member(NodeId node, long incarnation) {
    /// {@return the member in a text like that of [#toString]}
    ///
    /// @throws IllegalArgumentException when the text is not a member
    public static Member parse(String text) {
        String[] parts = text.split(":", -1);
        if (parts.length != 2) {
            throw new IllegalArgumentException("not a member: " + text);
        }
        return new Member(new NodeId(parts[0]), Long.parseLong(parts[1]));
    }

    @Override
    public String toString() {
        return node + ":" + incarnation;
    }
}
