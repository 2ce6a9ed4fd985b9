// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus;

import dev.dunlin.base.cluster.NodeId;
import org.jspecify.annotations.Nullable;

/// One connection of the bus at one instant: an element of `CLUSTER LINKS`.
///
/// @param inbound whether the other node opened it
/// @param node the node at the other end, null until it has sent a message on an inbound link
/// @param createdMs when it was opened, or when we began to open it
/// @param sendBufferBytes bytes that are waiting to be sent
public record LinkView(
        boolean inbound, @Nullable NodeId node, long createdMs, long sendBufferBytes) {}
