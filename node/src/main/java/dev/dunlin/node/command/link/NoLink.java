// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.link;

import dev.dunlin.base.Invariant;
import dev.dunlin.node.replication.primary.ReplicaSession;
import dev.dunlin.node.resp.ReplyWriter;
import io.netty.buffer.ByteBuf;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The link of a client that gets no replies.
///
/// Thread: called on the node's loop.
public class NoLink implements ClientLink {
    @Override
    public String peerAddress() {
        return "";
    }

    @Override
    public String localAddress() {
        return "";
    }

    @Override
    public boolean usesTls() {
        return false;
    }

    @Override
    public boolean usesUnixSocket() {
        return false;
    }

    @Override
    public int descriptor() {
        return -1;
    }

    @Override
    public void send(Consumer<ReplyWriter> reply) {}

    @Override
    public void endWait(Consumer<ReplyWriter> reply) {}

    @Override
    public void flushReplies() {}

    @Override
    public void stream(ByteBuf bytes, Runnable onSent) {
        bytes.release();
    }

    @Override
    public ClientRoom room() {
        return ClientRoom.UNLIMITED;
    }

    @Override
    public void resume() {}

    @Override
    public void close(CloseReason reason) {}

    @Override
    public void closeForMemory() {
        close(CloseReason.OUT_OF_MEMORY);
    }

    @Override
    public void limitOutput() {}

    @Override
    public ReplicaSession replicaSession() {
        throw Invariant.broken("the node itself is nobody's replica");
    }

    @Override
    public long queryBufferBytes() {
        return 0;
    }

    @Override
    public long queryBufferFreeBytes() {
        return 0;
    }

    @Override
    public long outputMemoryBytes() {
        return 0;
    }

    @Override
    public long outputBufferBytes() {
        return 0;
    }

    @Override
    public long receivedBytes() {
        return 0;
    }

    @Override
    public long sentBytes() {
        return 0;
    }

    @Override
    public @Nullable Delay delay() {
        return null;
    }

    @Override
    public boolean retriesHeldCommand() {
        return false;
    }

    @Override
    public long takesNothingMs() {
        return 0;
    }
}
