// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.cluster;

import dev.dunlin.clusterbus.wire.PublishBody;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Limits what waits for the node's loop of messages that other nodes published. While a long command runs the bus goes on
/// reading, and much traffic would fill the heap. Messages beyond the limit are dropped and counted in the log; PUBLISH promises
/// no more than that.
///
/// Thread: [#admit] on the bus loop, [#taken] on the node's loop.
final class MessagesWaiting {
    private static final Logger LOG = LoggerFactory.getLogger(MessagesWaiting.class);

    /// What the objects of one message take besides its text.
    private static final int OVERHEAD_BYTES = 200;

    private final long bytesMax;
    private final AtomicLong bytes = new AtomicLong();
    private long dropped;

    MessagesWaiting(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /// {@return whether there is room for this message, as there always is when no other waits; then [#taken] has to follow}
    boolean admit(PublishBody message) {
        long size = bytesOf(message);
        long before = bytes.getAndAdd(size);
        if (before > 0 && before + size > bytesMax) {
            bytes.addAndGet(-size);
            if (dropped++ == 0) {
                LOG.warn(
                        "messages from other nodes are dropped: the queue is full limit_bytes={}",
                        bytesMax);
            }
            return false;
        }
        if (dropped > 0) {
            LOG.warn("messages from other nodes are delivered again, dropped={}", dropped);
            dropped = 0;
        }
        return true;
    }

    void taken(PublishBody message) {
        bytes.addAndGet(-bytesOf(message));
    }

    private static long bytesOf(PublishBody message) {
        return (long) OVERHEAD_BYTES + message.channel().length() + message.payload().length();
    }
}
