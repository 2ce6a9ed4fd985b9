// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.pubsub;

import dev.dunlin.node.resp.ReplyWriter;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/// A published message, as the members of one [Audience] get it.
///
/// @param word the first element, encoded; null if `body` is all that is sent
/// @param pattern the second element if the audience has subscribed to a pattern, else null
/// @param body the channel and the content, encoded; owned by [PubSub]
record Message(byte @Nullable [] word, byte @Nullable [] pattern, ByteBuf body) {
    /// A longer body is not copied for each subscriber: all their sockets send from the same memory.
    private static final int COPIED_BYTES_MAX = 16 * 1024;

    void writeTo(ReplyWriter reply) {
        if (word != null) {
            reply.push(pattern == null ? 3 : 4);
            reply.raw(word);
        }
        if (pattern != null) {
            reply.bulk(pattern);
        }
        if (body.readableBytes() <= COPIED_BYTES_MAX) {
            reply.raw(body.memoryAddress(), body.readableBytes());
        } else {
            reply.shared(body);
        }
    }
}
