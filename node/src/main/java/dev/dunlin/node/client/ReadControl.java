// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import static dev.dunlin.node.pressure.RequestRoom.INCOMPLETE_BYTES_MIN;

import dev.dunlin.node.command.link.CloseReason;
import dev.dunlin.node.pressure.RequestRoom;
import dev.dunlin.node.resp.ReplyWriter;

/// Decides whether and how much a connection reads from its socket. What is read must be kept until it can run, so a client that has to
/// wait is slowed down by TCP.
///
/// The decision follows only from the present state. So no end of a wait has to remember to turn reading on again.
///
/// Thread: owned by the node's loop.
final class ReadControl {
    private final ClientConnection connection;
    private final ClientInput input;
    private final ClientSocket socket;
    private final ClientParts parts;

    /// When the client last sent something or was sent a reply, or the node went on reading.
    private long activeAtMs;

    /// When the client had last sent another [ReplyWriter#SHORT_BYTES_MAX], or the node went on reading.
    private long sentMuchAtMs;

    private long appendedBytes;

    ReadControl(
            ClientConnection connection,
            ClientInput input,
            ClientSocket socket,
            ClientParts parts) {
        this.connection = connection;
        this.input = input;
        this.socket = socket;
        this.parts = parts;
        this.activeAtMs = parts.loop.steadyMs();
    }

    /// Stops reading if more input would have no room, or could not run. Otherwise goes on. A little input is always read, which also
    /// shows when the client has disconnected.
    void update() {
        if (!connection.isOpen() || connection.client().closeAfterReply()) {
            return;
        }
        boolean isLittle = input.isEmpty() || input.waitingBytes() <= parts.memory.unaskedBytes();
        if (connection.isBesideScript()) {
            // Nothing can wait its turn for memory now.
            reading(isLittle);
        } else if (connection.client().unfinished() != null) {
            // What a client sends after a command that takes many turns would pile up behind it.
            reading(false);
        } else if (!input.isRunning()) {
            ConnectionRoom room = connection.room();
            room.keepsInput();
            if (isLittle || (connection.isPaused() && !room.readsAhead())) {
                room.needsNoRequests();
                reading(isLittle);
            } else {
                reading(makesRoom());
            }
        }
    }

    private boolean makesRoom() {
        long bytesNeeded = connection.isPaused() ? 0 : input.parser().bytesNeeded();
        if (closesAbove(bytesNeeded)) {
            return false;
        }
        int bytes =
                RequestRoom.bytes(input.capacity(), input.bytes(), bytesNeeded, inputBytesMax());
        if (!connection.room().mayKeepRequests(bytes)) {
            return false;
        }
        input.reserve(bytes);
        return true;
    }

    private void reading(boolean on) {
        if (on != socket.isReading() && connection.isOpen()) {
            restartClocks();
            socket.reading(on);
        }
    }

    /// {@return whether so much input is too much, so that the connection takes no more}
    boolean closesAbove(long bytes) {
        long bytesMax = inputBytesMax();
        if (bytes > bytesMax) {
            parts.accounting.inputOverrun(connection.client(), bytesMax);
            connection.endInput(CloseReason.QUERY_BUFFER_LIMIT);
        }
        return bytes > bytesMax;
    }

    /// A pipeline that the node holds back may be longer than one request.
    private long inputBytesMax() {
        long configured = parts.settings.queryBufferBytesMax();
        return connection.isPaused() ? configured : Math.min(configured, parts.requestBytesMax);
    }

    /// {@return how many bytes the next read may have}
    int bytesMax() {
        int bytesMax = parts.pressure.readBytesMax();
        if (bytesMax == Integer.MAX_VALUE || !ClientMemory.counts(connection.client())) {
            return Integer.MAX_VALUE;
        }
        int bytes = input.bytes();
        if (bytes <= bytesMax) {
            return Math.max(INCOMPLETE_BYTES_MIN, bytesMax - bytes);
        }
        long reservedBytes = Math.min(input.capacity(), input.parser().bytesNeeded()) - bytes;
        return (int) Math.max(bytesMax, reservedBytes);
    }

    // Progress

    void active() {
        activeAtMs = parts.loop.steadyMs();
    }

    void appended(int bytes) {
        appendedBytes += bytes;
        if (appendedBytes >= ReplyWriter.SHORT_BYTES_MAX) {
            appendedBytes = 0;
            sentMuchAtMs = parts.loop.steadyMs();
        }
    }

    /// The time for which the node has not read is no fault of the client.
    void waitEnded() {
        if (!socket.isReading()) {
            restartClocks();
        }
    }

    private void restartClocks() {
        active();
        sentMuchAtMs = activeAtMs;
    }

    /// {@return for how long the client has been silent; 0 while the node does not read}
    long silentMs() {
        return socket.isReading() ? parts.loop.steadyMs() - activeAtMs : 0;
    }

    /// {@return for how long the client has sent little}
    long sentLittleMs() {
        return parts.loop.steadyMs() - sentMuchAtMs;
    }
}
