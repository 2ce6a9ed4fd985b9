// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.resp;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A reply, or a part of one, that depends only on the protocol. It is encoded once for each protocol, and copied after that.
///
/// Thread: owned by the node's loop.
public final class ConstantReply {
    /// A longer one is encoded each time, because nothing accounts for this memory.
    static final int KEPT_BYTES_MAX = 256 * 1024;

    private final Consumer<ReplyWriter> encoder;
    private byte @Nullable [] resp2;
    private byte @Nullable [] resp3;

    /// @param encoder must read only what never changes, and write no error and no value from native memory
    public ConstantReply(Consumer<ReplyWriter> encoder) {
        this.encoder = encoder;
    }

    public void write(ReplyWriter reply) {
        byte[] encoded = reply.resp3() ? resp3 : resp2;
        if (encoded != null) {
            reply.raw(encoded);
            return;
        }
        long mark = reply.mark();
        encoder.accept(reply);
        if (reply.isDropping() || reply.bytesSince(mark) > KEPT_BYTES_MAX) {
            return;
        }
        if (reply.resp3()) {
            resp3 = reply.copySince(mark);
        } else {
            resp2 = reply.copySince(mark);
        }
    }
}
