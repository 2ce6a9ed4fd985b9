// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// One line of `CLUSTER NODES`.
///
/// @param address where its clients connect; null when the node that was asked does not know
/// @param hostname the name it announces, null when it announces none
/// @param busPort port of its cluster bus
/// @param primary the node it replicates, null for a primary
/// @param connected whether the node that was asked has a link to it
/// @param openSlots slots that are migrating or importing; known only for the node that was asked
public record ClusterNode(
        NodeId id,
        @Nullable HostPort address,
        @Nullable String hostname,
        int busPort,
        NodeFlags flags,
        @Nullable NodeId primary,
        long configEpoch,
        boolean connected,
        SlotSet slots,
        List<OpenSlot> openSlots) {
    /// In `CLUSTER INFO`, this and the id of a `noaddr` member name the address that it had.
    public static final String LOST_ADDRESS_PREFIX = "cluster_lost_address_";

    /// Copies the list.
    public ClusterNode {
        openSlots = List.copyOf(openSlots);
    }

    public boolean isPrimary() {
        return flags.isPrimary();
    }

    /// {@return whether the node is neither suspected nor failed, and has finished its handshake}
    public boolean isUsable() {
        return !flags.isFailed()
                && !flags.isHandshake()
                && !flags.hasNoAddress()
                && address != null;
    }

    /// {@return whether it is a primary and usable}
    public boolean isUsablePrimary() {
        return isPrimary() && isUsable();
    }

    /// {@return whether it announces this name, or one that begins with it and a dot}
    public boolean isCalled(String text) {
        return hostname != null && (hostname.equals(text) || hostname.startsWith(text + "."));
    }

    /// {@return its address, or its id when it has none}
    public String name() {
        return address == null ? id.value() : address.toString();
    }
}
