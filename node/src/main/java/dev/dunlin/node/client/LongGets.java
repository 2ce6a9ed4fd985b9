// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.node.durability.ReplyBarrier;
import dev.dunlin.node.durability.ReplyBarrier.Decision;
import dev.dunlin.node.loop.TurnLoop;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;

/// Sends the long value of a GET from the keyspace to the socket, without a copy in between.
///
/// That happens while the command runs, so only if the reply would not have to wait at the end of the turn either. What the socket does not take at
/// once is queued as usual.
///
/// Thread: owned by the node's loop.
final class LongGets {
    private static final int PIECES = 3;
    private static final int PIECE_BYTES = 2 * Long.BYTES;

    private final TurnLoop loop;
    private final ReplyBarrier barrier;
    private final BooleanSupplier logIsPublished;
    private final ByteBuf pieces =
            Unpooled.wrappedBuffer(ByteBuffer.allocateDirect(PIECES * PIECE_BYTES));

    /// @param logIsPublished whether replicas and the file were given all writes so far
    LongGets(TurnLoop loop, ReplyBarrier barrier, BooleanSupplier logIsPublished) {
        this.loop = loop;
        this.barrier = barrier;
        this.logIsPublished = logIsPublished;
    }

    /// {@return whether a reply to this connection may leave now}
    ///
    /// @param dependence see [ReplyBarrier#dependence]
    boolean maySend(ClientConnection connection, boolean underLease, long dependence) {
        if (connection.client().wantsNoReply()
                || !connection.output().maySendAhead()
                || !logIsPublished.getAsBoolean()) {
            return false;
        }
        if (underLease) {
            // The loop may have been frozen since the batch began; this call notices it.
            loop.turn();
        }
        return barrier.checkLease(underLease) == Decision.SEND
                && barrier.checkWrites(dependence) == Decision.SEND;
    }

    /// Sends a header, a value and a line end, and returns how many bytes the socket took.
    long send(
            ClientConnection connection, long header, int headerBytes, long value, int valueBytes) {
        piece(0, header, headerBytes);
        piece(1, value, valueBytes);
        piece(2, header + headerBytes - 2, 2);
        return connection.output().sendAhead(pieces.memoryAddress(), PIECES);
    }

    private void piece(int index, long address, long bytes) {
        pieces.setLongLE(index * PIECE_BYTES, address)
                .setLongLE(index * PIECE_BYTES + Long.BYTES, bytes);
    }
}
