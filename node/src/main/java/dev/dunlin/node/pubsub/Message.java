// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.pubsub;

import dev.dunlin.node.pubsub.Bodies.Body;
import dev.dunlin.node.resp.ReplyWriter;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/// A published message, as the members of one [Audience] get it. It equals only itself.
final class Message {
    /// A longer body is not copied for each subscriber: all their sockets send from the same memory.
    static final int COPIED_BYTES_MAX = 16 * 1024;

    /// About what comes before the pattern and the body.
    private static final int HEADER_BYTES = 24;

    private final byte @Nullable [] word;
    private final byte @Nullable [] pattern;
    private final Body body;

    /// @param word the first element, encoded; null if `body` is all that is sent
    /// @param pattern the second element if the audience has subscribed to a pattern, else null
    /// @param body the channel and the content, encoded
    Message(byte @Nullable [] word, byte @Nullable [] pattern, Body body) {
        this.word = word;
        this.pattern = pattern;
        this.body = body;
    }

    /// {@return about how many bytes a subscriber is sent}
    long bytes() {
        return HEADER_BYTES + (pattern == null ? 0L : pattern.length) + body.bytes();
    }

    /// @param copiedBytesMax a longer body is shared
    void writeTo(ReplyWriter reply, int copiedBytesMax) {
        if (word != null) {
            reply.push(pattern == null ? 3 : 4);
            reply.raw(word);
        }
        if (pattern != null) {
            reply.bulk(pattern);
        }
        ByteBuf buffer = body.buffer();
        if (buffer == null || body.bytes() <= copiedBytesMax) {
            reply.raw(body.address(), body.bytes());
        } else {
            reply.shared(buffer);
        }
    }
}
