// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.transport;

import dev.dunlin.base.cluster.Hosts;
import dev.dunlin.base.names.HostNames;
import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives an event loop exactly one answer to each lookup, within a time limit. It has threads of its own, so names that clients send in
/// MIGRATE cannot delay the cluster's lookups.
///
/// Thread: the loop calls [#lookUp] and gets the answers.
public final class NameLookups {
    private static final Logger LOG = LoggerFactory.getLogger(NameLookups.class);

    private static final int THREADS_MAX = 4;

    /// Leaves time for an answer from the resolver's second server, which it asks after five
    /// seconds.
    private static final long TIMEOUT_MS = 8_000;

    private final EventLoop loop;
    private final HostNames names;
    private final long timeoutMs;

    public NameLookups(EventLoop loop) {
        this(loop, HostNames.Source.SYSTEM, TIMEOUT_MS);
    }

    NameLookups(EventLoop loop, HostNames.Source source, long timeoutMs) {
        this.loop = loop;
        this.names = new HostNames(source, THREADS_MAX);
        this.timeoutMs = timeoutMs;
    }

    /// Calls `answer` on the loop, after this method has returned, with the numeric addresses of `name`; the list is empty
    /// when the name is unknown or time is up.
    public void lookUp(String name, Consumer<List<String>> answer) {
        var _ =
                names.lookUp(name)
                        .orTimeout(timeoutMs, TimeUnit.MILLISECONDS)
                        .exceptionally(failure -> none(name, failure))
                        .thenApply(found -> found.stream().map(Hosts::text).distinct().toList())
                        .thenAccept(ips -> runOnLoop(() -> answer.accept(ips)));
    }

    private static List<InetAddress> none(String name, Throwable failure) {
        if (failure instanceof TimeoutException) {
            LOG.info("name was not resolved in time name={}", name);
        } else {
            LOG.debug("DNS lookup failed name={}", name, failure);
        }
        return List.of();
    }

    private void runOnLoop(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException ended) {
            LOG.debug("DNS result dropped because the loop has ended", ended);
        }
    }
}
