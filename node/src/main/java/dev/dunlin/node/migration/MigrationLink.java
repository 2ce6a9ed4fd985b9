// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import io.netty.buffer.ByteBuf;

/// The way from the source of a slot migration to its target. A [TargetLink.Listener] hears the answers.
///
/// Thread: the node's loop.
interface MigrationLink {
    /// Sends a request, and releases it. The last one must have been answered.
    ///
    /// @param replies how many of its commands are complete
    void send(ByteBuf request, int replies);

    void close();
}
