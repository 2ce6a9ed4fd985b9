// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.transport;

import io.netty.channel.EventLoop;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Looks names up on separate threads, because a resolver can take any amount of time.
///
/// A few look-ups run at a time and a few more wait. A look-up that finds the queue full, or gets
/// no reply in time, yields no address. A thread that hangs in the resolver is not replaced, so
/// there are never more than [#THREADS_MAX].
///
/// Thread: the bus loop calls [#lookUp] and gets the answers.
public final class NameLookups implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NameLookups.class);

    private static final int THREADS_MAX = 4;
    private static final int WAITING_MAX = 64;
    private static final long IDLE_SECONDS = 30;

    /// Leaves time for an answer from the resolver's second server, which it asks after five
    /// seconds.
    private static final long TIMEOUT_MS = 8_000;

    /// Where addresses come from; may block.
    @FunctionalInterface
    public interface Source {
        List<InetAddress> lookUp(String name) throws UnknownHostException;
    }

    private final EventLoop loop;
    private final Source source;
    private final long timeoutMs;
    private final ThreadPoolExecutor threads;

    public NameLookups(EventLoop loop, Source source) {
        this(loop, source, TIMEOUT_MS);
    }

    NameLookups(EventLoop loop, Source source, long timeoutMs) {
        this.loop = loop;
        this.source = source;
        this.timeoutMs = timeoutMs;
        this.threads =
                new ThreadPoolExecutor(
                        THREADS_MAX,
                        THREADS_MAX,
                        IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        new ArrayBlockingQueue<>(WAITING_MAX),
                        new DefaultThreadFactory("cluster-names", true));
        threads.allowCoreThreadTimeOut(true);
    }

    /// {@return a source that asks this machine's resolver every time}
    public static Source system() {
        return SystemNames::lookUp;
    }

    /// Calls `answer` on the loop, once, with the numeric addresses of `name`; the list is empty
    /// when the name is unknown or time is up.
    public void lookUp(String name, Consumer<List<String>> answer) {
        var answered = new AtomicBoolean();
        Consumer<List<String>> once =
                ips -> {
                    if (answered.compareAndSet(false, true)) {
                        answer.accept(ips);
                    }
                };
        var timeout =
                loop.schedule(
                        () -> {
                            LOG.info("name was not resolved in time name={}", name);
                            once.accept(List.of());
                        },
                        timeoutMs,
                        TimeUnit.MILLISECONDS);
        try {
            threads.execute(() -> {
                List<String> ips = answered.get() ? List.of() : resolve(name);
                runOnLoop(() -> {
                    timeout.cancel(false);
                    once.accept(ips);
                });
            });
        } catch (RejectedExecutionException full) {
            LOG.debug("too many DNS lookups in progress name={}", name, full);
            timeout.cancel(false);
            // Answer later: the caller does not expect it before this method returns.
            runOnLoop(() -> once.accept(List.of()));
        }
    }

    private List<String> resolve(String name) {
        try {
            return source.lookUp(name).stream().map(NetUtil::toAddressString).distinct().toList();
        } catch (UnknownHostException unknown) {
            LOG.debug("name is unknown name={}", name, unknown);
            return List.of();
        } catch (RuntimeException broken) {
            LOG.warn("DNS lookup failed name={}", name, broken);
            return List.of();
        }
    }

    private void runOnLoop(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException ended) {
            LOG.debug("DNS result dropped because the bus has stopped", ended);
        }
    }

    /// Drops the look-ups that are waiting. A thread that is in the resolver ends when the resolver
    /// returns.
    @Override
    public void close() {
        threads.shutdownNow();
    }
}
