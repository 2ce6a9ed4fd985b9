// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.server;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.formats.rdb.ValueCommands;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A connection on which a server announces the names of changed keys: CLIENT TRACKING in broadcast mode. It needs no CONFIG.
///
/// Thread: any. One of its own reads all the time, because the server closes a connection whose messages pile up.
public final class TrackingLink implements Closeable {
    /// The pings keep proxies from closing the connection, and make a silent server time out.
    private static final Duration PING_PERIOD = Duration.ofSeconds(1);

    /// After so many periods without a reply, the user is told.
    private static final int SILENT_PERIODS = 5;

    private static final String CHANNEL = "__redis__:invalidate";

    /// Gets the announcements, on the reader's thread.
    public interface Listener {
        /// @param key one char per byte. Its database is not announced
        void changed(String key) throws IOException;

        /// One database or all were emptied.
        void flushed();
    }

    private final Link link;
    private final Progress progress;
    private final Thread pinger = Thread.ofVirtual().unstarted(this::keepAlive);
    private long pings;
    private long pongs;
    private int silentPeriods;
    private @Nullable IOException failure;

    private TrackingLink(Link link, Progress progress) {
        this.link = link;
        this.progress = progress;
    }

    /// Makes the server announce all later changes on this connection.
    ///
    /// It prefers RESP3, because some services refuse REDIRECT, and a subscriber cannot log in again in RESP2. It subscribes in RESP3 too,
    /// because by default a server limits only the buffers of subscribers.
    public static void subscribe(Link link) throws IOException {
        TrackingRules.requireComplete(link.address().toString(), link.info());
        if (link.switchToResp3()) {
            // In this order, no announcement comes before a reply.
            require(link, "SUBSCRIBE", link.attempt("SUBSCRIBE", CHANNEL));
            require(link, "CLIENT TRACKING", link.attempt("CLIENT", "TRACKING", "ON", "BCAST"));
        } else {
            Object id = require(link, "CLIENT ID", link.attempt("CLIENT", "ID"));
            require(
                    link,
                    "CLIENT TRACKING",
                    link.attempt("CLIENT", "TRACKING", "ON", "REDIRECT", id, "BCAST"));
            require(link, "SUBSCRIBE", link.attempt("SUBSCRIBE", CHANNEL));
        }
    }

    private static Object require(Link link, String command, Object reply) throws BackupException {
        if (!(reply instanceof Link.Refusal refusal)) {
            return reply;
        }
        BackupException error = link.error(command, refusal);
        if (error.mayPass()) {
            throw error;
        }
        if (refusal.text().startsWith("OOM ")) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "the source is too full to announce changed keys: " + error.getMessage(),
                    "raise the source's maxmemory, or " + TrackingRules.WITHOUT_TRACKING);
        }
        boolean denied = error.kind() == BackupException.Kind.DENIED;
        throw new BackupException(
                denied ? error.kind() : BackupException.Kind.PRECONDITION,
                "the source does not announce changed keys: " + error.getMessage(),
                denied
                        ? "give the user the rights +client|id +client|tracking +subscribe &__redis__:invalidate"
                        : TrackingRules.WITHOUT_TRACKING);
    }

    /// {@return the subscription} It closes the link when it is closed.
    public static TrackingLink start(Link link, Listener listener, Progress progress)
            throws IOException {
        subscribe(link);
        var tracking = new TrackingLink(link, progress);
        // A virtual thread would have to wait for those that copy.
        Thread.ofPlatform().daemon().name("tracking").start(() -> tracking.read(listener));
        tracking.pinger.start();
        return tracking;
    }

    /// Returns when the listener has all changes from before this call.
    ///
    /// A server announces changes at the end of a turn of its event loop, so the first reply can overtake them.
    public synchronized void drain() throws IOException {
        for (int i = 0; i < 2; i++) {
            long goal = ping();
            while (pongs < goal && failure == null) {
                try {
                    wait();
                } catch (InterruptedException _) {
                    throw Parallel.interrupted();
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private synchronized long ping() throws IOException {
        if (failure != null) {
            throw failure;
        }
        link.send(ValueCommands.words("PING"));
        link.flush();
        return ++pings;
    }

    private void keepAlive() {
        try {
            while (true) {
                Parallel.pause(PING_PERIOD);
                if (hasFallenSilent()) {
                    String waiting = "waiting for " + link.address();
                    progress.detail(waiting);
                    progress.note(
                            waiting
                                    + ", which has not answered for "
                                    + PING_PERIOD.multipliedBy(SILENT_PERIODS).toSeconds()
                                    + " s; do not switch yet");
                }
                ping();
            }
        } catch (IOException e) {
            end(e);
        }
    }

    private synchronized boolean hasFallenSilent() {
        return pongs < pings && ++silentPeriods == SILENT_PERIODS;
    }

    private void read(Listener listener) {
        try {
            while (true) {
                accept(link.reply(), listener);
            }
        } catch (IOException e) {
            end(e);
        } finally {
            end(new IOException("the announcements of " + link.address() + " cannot be read"));
        }
    }

    private void accept(Object reply, Listener listener) throws IOException {
        switch (reply) {
            case Link.Refusal refusal -> throw link.error("PING", refusal);
            case List<?> push when begins(push, 2, "invalidate") || begins(push, 3, "message") ->
                    announce(push.getLast(), listener);
            case List<?> pong when begins(pong, 2, "pong") -> ponged();
            case String pong when pong.equals("PONG") -> ponged();
            default -> throw link.notRedis();
        }
    }

    private static boolean begins(List<?> reply, int size, String first) {
        return reply.size() == size && reply.getFirst().equals(first);
    }

    private static void announce(Object names, Listener listener) throws IOException {
        if (names instanceof List<?> keys && !keys.isEmpty()) {
            for (Object key : keys) {
                listener.changed(key.toString());
            }
        } else {
            listener.flushed();
        }
    }

    private synchronized void ponged() {
        pongs++;
        silentPeriods = 0;
        notifyAll();
    }

    private synchronized void end(IOException cause) {
        if (failure == null) {
            failure = cause;
        }
        link.close();
        notifyAll();
    }

    @Override
    public void close() {
        link.close();
        pinger.interrupt();
    }
}
