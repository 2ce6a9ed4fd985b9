// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.pressure;

/// A client, as the [MemoryQueue] sees it.
public interface Holder {
    /// {@return the memory of its requests, queued commands and replies}
    long bufferBytes();

    /// {@return the part of that which waits to be sent}
    long unreadBytes();

    /// {@return the part of the unread bytes that it has not asked for, such as published messages}
    long messageBytes();

    /// {@return for how long it has neither sent nor read anything; 0 while it can do neither because of the node}
    long stuckMs();

    /// {@return whether its unread replies include that of a write, which may be the only copy of a job}
    boolean hasUnreadWriteReply();
}
