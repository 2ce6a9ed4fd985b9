// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.link;

import dev.dunlin.node.pubsub.Subscriber;
import dev.dunlin.node.replication.primary.ReplicaSession;
import dev.dunlin.node.resp.ReplyWriter;
import io.netty.buffer.ByteBuf;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The connection of a `Client`, as commands see it.
///
/// Thread: called on the node's loop.
public interface ClientLink extends Subscriber.Outlet {
    /// The link of a client that represents the node itself: there is no socket.
    ClientLink NONE = new NoLink();

    /// {@return the peer's address as `ip:port`}
    String peerAddress();

    /// {@return our own address as `ip:port`}
    String localAddress();

    boolean usesTls();

    boolean usesUnixSocket();

    /// {@return the socket's file descriptor, or -1 when the transport does not expose it}
    int descriptor();

    /// Sends something that is not the reply to the running command, such as a line of MONITOR. It
    /// is sent together with the replies of this turn. While a batch of commands is running, it is
    /// written only after that batch.
    @Override
    void send(Consumer<ReplyWriter> reply);

    /// Ends a blocked command with this reply, and then calls [#resume]. While a batch of
    /// commands is running, this happens only after that batch.
    void endWait(Consumer<ReplyWriter> reply);

    /// Sends the replies that this client's batch has produced so far. To be called before sending
    /// anything that does not go through the reply writer, such as the stream to a replica. If the
    /// replies may not be sent yet, the connection is closed.
    void flushReplies();

    /// Sends bytes that are not replies, and releases them. A failed write closes the connection.
    ///
    /// @param onSent called when the socket has taken them
    void stream(ByteBuf bytes, Runnable onSent);

    /// {@return what gives the client memory}
    ClientRoom room();

    /// Makes the client ready after a wait. The commands that it has sent meanwhile run later, never in this call.
    void resume();

    /// Closes the connection, dropping what was not sent yet.
    void close(CloseReason reason);

    /// Closes the connection if more is waiting to be sent than
    /// `client-output-buffer-limit normal` allows. Does nothing for a replica.
    void limitOutput();

    /// {@return the connection in its role as a replica; created by the first call}
    ReplicaSession replicaSession();

    /// {@return bytes received that no command has consumed yet}
    long queryBufferBytes();

    /// {@return how many more bytes would fit into the memory that is set aside for them}
    long queryBufferFreeBytes();

    /// {@return bytes of replies that are waiting to be sent}
    long outputBufferBytes();

    /// {@return the memory of those replies} Of bytes that several clients share, it includes only this client's part.
    long outputMemoryBytes();

    /// {@return for how many milliseconds the client has read nothing although replies are waiting for it} This is only noticed
    /// by calling the method, so the time counts from the first call that found the client in this state.
    long takesNothingMs();

    /// {@return all bytes that the client has sent}
    long receivedBytes();

    /// {@return all bytes that were passed to its socket} The replication stream does not count.
    long sentBytes();

    /// {@return what the client is waiting for, or null} A reply that waits comes before a later command that waits.
    @Nullable Delay delay();

    /// {@return whether its held command is about to be tried again} That happens at each tick, and does not end its wait.
    boolean retriesHeldCommand();
}
