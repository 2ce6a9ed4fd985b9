// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.node.replication.primary.ReplicaSession;
import io.netty.buffer.ByteBuf;

/// What a [ClientConnection] needs of its socket. The socket reports back through the connection's methods that begin with `on`.
///
/// Thread: called on the node's loop.
interface ClientSocket {
    /// A read that is under way may still arrive after reading was turned off.
    void reading(boolean on);

    boolean isReading();

    boolean isInHandshake();

    /// {@return the memory for what was received but cannot be decrypted yet}
    long encryptedBytes();

    /// Sends and releases a buffer, if the socket takes all of it at once.
    ///
    /// @return false if the caller must [#write] the rest and [#flush]
    boolean trySend(ByteBuf bytes);

    /// Takes over a buffer, which is sent after the next [#flush].
    void write(ByteBuf bytes);

    void flush();

    /// {@return whether [#sendPieces] is possible}
    boolean takesPieces();

    /// Sends what the socket takes at once of an array of `struct iovec`. {@return how many bytes that was}
    long sendPieces(long pieces, int count);

    /// {@return the written bytes that the kernel has not taken yet} It visits each buffer.
    long unsentBytes();

    /// {@return the same, with an overhead for each buffer} Cheap.
    long pendingBytes();

    /// {@return their memory, with only this client's part of what it shares with others}
    long memoryBytes();

    /// See [ClientLink#stream].
    void stream(ByteBuf bytes, Runnable onSent);

    ReplicaSession newReplicaSession();

    /// Closes the socket when it has taken all that was written. {@return whether it has taken it already}
    boolean closeWhenSent();

    void close();
}
