// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.traffic;

import dev.dunlin.benchmarks.load.ReplyReader;
import dev.dunlin.benchmarks.load.WrongReply;
import dev.dunlin.benchmarks.os.Poller;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The connections to the primary of one shard. Each carries one step at a time, and further steps wait here.
///
/// After MOVED the pool connects to the new primary, as a cluster client does. Any other error ends the run.
///
/// Thread: the generator's.
final class ShardPool implements AutoCloseable {
    private static final Pattern MOVED = Pattern.compile("-MOVED \\d+ \\S*:(\\d+)$");
    private static final int STEP_BYTES_MAX = 16 << 10;

    private static final class Link {
        int fd = -1;
        int port;
        int pendingReplies;
        ReplyReader replies = ReplyReader.ofAnyType();

        /// Null while the link is idle or greets the server.
        @Nullable Call call;
    }

    private final Poller poller;
    private final StepEncoder encoder;
    private final Call greeting;
    private final int firstToken;
    private final Link[] links;
    private final MemorySegment output;
    private final ByteBuffer outputBytes;
    private final ArrayDeque<Link> idle = new ArrayDeque<>();
    private final ArrayDeque<Call> waiting = new ArrayDeque<>();
    private int port;

    /// @param greeting the first commands of each connection
    /// @param firstToken the connections have this name in the poller, and the following ones
    ShardPool(Poller poller, StepEncoder encoder, Step greeting, int firstToken, int connections) {
        this.poller = poller;
        this.encoder = encoder;
        this.greeting = new Call(List.of(greeting), 0, 0, 0);
        this.firstToken = firstToken;
        links = new Link[connections];
        for (int i = 0; i < connections; i++) {
            links[i] = new Link();
        }
        output = poller.allocate(STEP_BYTES_MAX);
        outputBytes = output.asByteBuffer();
    }

    /// Replaces the connections that carry no step. The others follow when their reply has come.
    void connect(int primaryPort) throws IOException {
        port = primaryPort;
        idle.clear();
        for (int i = 0; i < links.length; i++) {
            if (links[i].call == null) {
                reconnect(i);
            }
        }
    }

    private void reconnect(int index) throws IOException {
        Link link = links[index];
        disconnect(link);
        link.fd = poller.connect(port, firstToken + index);
        link.port = port;
        link.replies = ReplyReader.ofAnyType();
        send(link, greeting);
    }

    boolean isIdle() {
        return idle.size() == links.length;
    }

    /// Sends the call's current step as soon as a connection is idle.
    void submit(Call call) throws IOException {
        waiting.add(call);
        sendWaiting();
    }

    private void sendWaiting() throws IOException {
        while (!idle.isEmpty() && !waiting.isEmpty()) {
            Link link = idle.remove();
            Call call = waiting.remove();
            link.call = call;
            send(link, call);
        }
    }

    private void send(Link link, Call call) throws IOException {
        link.pendingReplies = encoder.encode(call, outputBytes.clear());
        if (poller.send(link.fd, output, 0, outputBytes.position()) != outputBytes.position()) {
            throw new IOException(
                    "an idle connection does not take " + outputBytes.position() + " bytes");
        }
    }

    /// Reads from the connection with this name.
    ///
    /// @return the call whose step is now answered, or null
    @Nullable Call receive(int token, MemorySegment input) throws IOException {
        int index = token - firstToken;
        Link link = links[index];
        int bytes = poller.receive(link.fd, input);
        if (bytes == Poller.WOULD_BLOCK) {
            return null;
        }
        Call call = link.call;
        try {
            link.pendingReplies -= link.replies.read(input, bytes);
        } catch (WrongReply error) {
            Matcher moved = MOVED.matcher(String.valueOf(error.getMessage()));
            if (call == null || !moved.find()) {
                throw error;
            }
            redirect(index, call, Integer.parseInt(moved.group(1)));
            return null;
        }
        if (link.pendingReplies > 0) {
            return null;
        }
        link.call = null;
        if (link.port == port) {
            idle.add(link);
            sendWaiting();
        } else {
            reconnect(index);
        }
        return call;
    }

    private void redirect(int index, Call call, int newPort) throws IOException {
        links[index].call = null;
        waiting.addFirst(call);
        if (newPort == port) {
            reconnect(index);
        } else {
            connect(newPort);
        }
    }

    private void disconnect(Link link) {
        if (link.fd >= 0) {
            poller.disconnect(link.fd);
            link.fd = -1;
        }
    }

    @Override
    public void close() {
        for (Link link : links) {
            disconnect(link);
        }
    }
}
