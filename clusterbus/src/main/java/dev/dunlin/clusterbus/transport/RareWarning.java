// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.transport;

import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A warning about something that unauthenticated peers can cause as often as they like. It is
/// logged at most once in ten seconds.
///
/// Thread: any.
public final class RareWarning {
    private static final Logger LOG = LoggerFactory.getLogger(RareWarning.class);
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(10);

    private final String what;
    private final AtomicLong total = new AtomicLong();
    private final AtomicLong nextNs = new AtomicLong(System.nanoTime());

    public RareWarning(String what) {
        this.what = what;
    }

    /// {@return how often it has happened, logged or not}
    public long total() {
        return total.get();
    }

    public void about(@Nullable SocketAddress peer, String reason) {
        about(
                peer instanceof InetSocketAddress inet
                        ? NetUtil.toSocketAddressString(inet)
                        : "?:0",
                reason);
    }

    public void about(String peer, String reason) {
        long count = total.incrementAndGet();
        long nowNs = System.nanoTime();
        long dueNs = nextNs.get();
        if (nowNs - dueNs >= 0 && nextNs.compareAndSet(dueNs, nowNs + PAUSE_NS)) {
            LOG.warn("{} peer={} reason=\"{}\" total={}", what, peer, reason, count);
        }
    }
}
