// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.names;

import dev.dunlin.base.cluster.Hosts;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Looks names up on threads of its own, because a resolver can take any amount of time. They are not virtual threads, because the
/// resolver would occupy their carriers.
///
/// Callers that ask for the same name share one lookup. So a name that hangs occupies only one thread, and a caller that has given up
/// gets the answer when it retries. Threads end when they are idle, so there is nothing to close.
///
/// Thread: any.
public final class HostNames {
    private static final int WAITING_MAX = 1024;
    private static final long IDLE_SECONDS = 1;

    /// This machine's resolver, for all connections of the process.
    public static final HostNames SYSTEM = new HostNames(Source.SYSTEM, 16);

    /// Where addresses come from; may block.
    @FunctionalInterface
    public interface Source {
        Source SYSTEM = name -> List.of(InetAddress.getAllByName(name));

        /// {@return at least one address}
        List<InetAddress> lookUp(String name) throws UnknownHostException;
    }

    private final Source source;
    private final ThreadPoolExecutor threads;
    private final Map<String, CompletableFuture<List<InetAddress>>> pending =
            new ConcurrentHashMap<>();

    public HostNames(Source source, int threadsMax) {
        this.source = source;
        threads =
                new ThreadPoolExecutor(
                        threadsMax,
                        threadsMax,
                        IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        new ArrayBlockingQueue<>(WAITING_MAX),
                        Thread.ofPlatform().name("host-names-", 0).daemon().factory());
        threads.allowCoreThreadTimeOut(true);
    }

    /// {@return the addresses of a name or of a numeric address} The future belongs to the caller, who may give it a timeout.
    public CompletableFuture<List<InetAddress>> lookUp(String host) {
        var started = new CompletableFuture<List<InetAddress>>();
        if (Hosts.isNumeric(host)) {
            resolve(host, started);
            return started;
        }
        var shared = pending.putIfAbsent(host, started);
        if (shared != null) {
            return shared.copy();
        }
        try {
            threads.execute(() -> resolve(host, started));
        } catch (RejectedExecutionException _) {
            pending.remove(host);
            started.completeExceptionally(
                    new UnknownHostException(host + ": too many DNS lookups are in progress"));
        }
        return started.copy();
    }

    /// The lookup stops being shared before it completes, so that whoever gets the answer and asks again starts a new one.
    private void resolve(String host, CompletableFuture<List<InetAddress>> answer) {
        try {
            List<InetAddress> addresses = source.lookUp(host);
            pending.remove(host);
            answer.complete(addresses);
        } catch (UnknownHostException | RuntimeException e) {
            pending.remove(host);
            answer.completeExceptionally(e);
        }
    }
}
