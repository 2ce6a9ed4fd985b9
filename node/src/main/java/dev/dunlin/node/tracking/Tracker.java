// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.tracking;

import dev.dunlin.clusterbus.model.Bytes;
import dev.dunlin.node.heap.HeapAccount;
import dev.dunlin.node.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What one client that uses CLIENT TRACKING wants to know, and the messages of this turn that it has not been sent yet.
///
/// Thread: owned by the node's loop.
public final class Tracker {
    private static final String CHANNEL = "__redis__:invalidate";

    /// Who gets the messages.
    public interface Outlet {
        long id();

        void send(Consumer<ReplyWriter> message);

        /// {@return whether it listens to channels} In RESP2 only such a client can take messages.
        boolean isSubscribed();

        boolean isGone();
    }

    /// Decides which keys a broadcast may name to the client. The name of a key can be a secret.
    @FunctionalInterface
    public interface Access {
        boolean mayRead(int database, byte[] key);
    }

    /// What the client has asked for.
    ///
    /// @param redirect another client that gets the messages, null for the client itself
    /// @param prefixes with `broadcast`: the beginnings of keys that it wants to know of
    /// @param optIn whether only reads after CLIENT CACHING YES are remembered
    /// @param optOut whether reads after CLIENT CACHING NO are not remembered
    /// @param noLoop whether its own changes are left out
    public record Options(
            @Nullable Outlet redirect,
            boolean broadcast,
            List<Bytes> prefixes,
            boolean optIn,
            boolean optOut,
            boolean noLoop) {}

    /// Stands for a tracker in the table of keys. The table may outlive the client, and must not keep its connection in memory.
    static final class Reader implements KeyReaders.Reader {
        private @Nullable Tracker tracker;
        private long number;

        @Override
        public long number() {
            return number;
        }

        @Override
        public boolean hasStopped() {
            return tracker == null;
        }

        /// {@return null when it has stopped}
        @Nullable Tracker tracker() {
            return tracker;
        }
    }

    /// About what a prefix, and a key that waits to be sent, take of the Java heap besides their bytes.
    public static final int PREFIX_BYTES = 400;

    private static final int KEY_BYTES = 64;

    private final Reader reader = new Reader();
    private final HeapAccount heap;
    private final Outlet client;
    private final Options options;
    private final Access access;

    /// Whether CLIENT CACHING was sent for the next command.
    private boolean chosen;

    private boolean redirectIsGone;

    /// Keys that have changed in this turn; an empty list stands for all keys.
    private List<List<Bytes>> waiting = new ArrayList<>(1);

    /// What is charged for them.
    private long waitingBytes;

    /// Whether there was no room for them, so that the client is told to drop all keys.
    private boolean overflowed;

    /// @param heap the client's account, to which its prefixes and waiting messages are charged
    public Tracker(Outlet client, Options options, Access access, HeapAccount heap) {
        this.access = access;
        this.heap = heap;
        this.client = client;
        this.options = options;
    }

    public Options options() {
        return options;
    }

    public boolean redirectIsGone() {
        return redirectIsGone;
    }

    /// CLIENT CACHING: the next command is an exception.
    public void choose() {
        chosen = true;
    }

    public boolean isChosen() {
        return chosen;
    }

    /// Called when a command other than CLIENT has ended.
    public void commandEnded() {
        chosen = false;
    }

    /// {@return whether the keys of the running command are to be remembered}
    public boolean remembers() {
        return !options.broadcast && !(options.optIn && !chosen) && !(options.optOut && chosen);
    }

    /// {@return whether the client may read the key in any of these databases}
    boolean mayRead(Set<Integer> databases, Bytes key) {
        for (int database : databases) {
            if (access.mayRead(database, key.array())) {
                return true;
            }
        }
        return false;
    }

    Reader reader() {
        return reader;
    }

    /// @param number one that no other tracker has had
    void start(long number) {
        // The table of keys may know it by an earlier one.
        reader.number = reader.number == 0 ? number : reader.number;
        reader.tracker = this;
        heap.charge(heapBytes(options.prefixes, PREFIX_BYTES));
    }

    void stop() {
        reader.tracker = null;
        heap.release(heapBytes(options.prefixes, PREFIX_BYTES));
        var _ = takeWaiting();
    }

    private static long heapBytes(List<Bytes> names, int bytesOfEach) {
        long bytes = 0;
        for (Bytes name : names) {
            bytes += bytesOfEach + name.length();
        }
        return bytes;
    }

    /// {@return whether it is the first message that waits}
    ///
    /// @param keys an empty list for all keys
    boolean add(List<Bytes> keys) {
        if (overflowed) {
            return false;
        }
        boolean first = waiting.isEmpty();
        long bytes = KEY_BYTES + heapBytes(keys, KEY_BYTES);
        if (heap.hasRoom(bytes)) {
            heap.charge(bytes);
            waitingBytes += bytes;
            waiting.add(keys);
        } else {
            var _ = takeWaiting();
            waiting.add(List.of());
            overflowed = true;
        }
        return first;
    }

    private List<List<Bytes>> takeWaiting() {
        List<List<Bytes>> messages = waiting;
        waiting = new ArrayList<>(1);
        heap.release(waitingBytes);
        waitingBytes = 0;
        overflowed = false;
        return messages;
    }

    /// Writes what the client's own command has changed right after the reply to that command.
    ///
    /// @return whether there was anything
    public boolean writeWaiting(ReplyWriter reply) {
        if (waiting.isEmpty() || options.redirect != null) {
            return false;
        }
        takeWaiting().forEach(keys -> write(reply, keys, false));
        return true;
    }

    void sendWaiting() {
        List<List<Bytes>> messages = takeWaiting();
        Outlet redirect = options.redirect;
        if (redirect != null && redirect.isGone()) {
            redirectIsGone = true;
            client.send(reply -> writeBrokenRedirect(reply, redirect.id()));
            return;
        }
        Outlet target = redirect == null ? client : redirect;
        boolean asMessage = redirect != null && redirect.isSubscribed();
        if (!messages.isEmpty()) {
            target.send(reply -> messages.forEach(keys -> write(reply, keys, asMessage)));
        }
    }

    private static void writeBrokenRedirect(ReplyWriter reply, long id) {
        if (reply.resp3()) {
            reply.push(2);
            reply.bulk("tracking-redir-broken");
            reply.integer(id);
        }
    }

    private static void write(ReplyWriter reply, List<Bytes> keys, boolean asMessage) {
        if (reply.resp3()) {
            reply.push(2);
            reply.bulk("invalidate");
        } else if (asMessage) {
            reply.array(3);
            reply.bulk("message");
            reply.bulk(CHANNEL);
        } else {
            return;
        }
        if (keys.isEmpty()) {
            reply.nil();
            return;
        }
        reply.array(keys.size());
        keys.forEach(key -> reply.bulk(key.array()));
    }
}
