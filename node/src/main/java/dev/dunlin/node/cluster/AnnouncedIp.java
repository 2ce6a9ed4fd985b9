// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.cluster;

import dev.dunlin.base.cluster.Hosts;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Resolves `cluster-announce-ip` at the start, if it is a host name; [AnnouncedIpRules] follows it later. Peers and clients are told the address,
/// because the cluster bus accepts no name in its place, and because they then do not have to wait
/// for DNS.
///
/// The name may not exist yet when the node starts, such as that of a Kubernetes Service that was created together with the node,
/// so the lookup is repeated for a while.
///
/// Thread: any except an event loop, because [#find] blocks.
public final class AnnouncedIp {
    static final long PATIENCE_MS = 60_000;
    static final long RETRY_MS = 1000;
    private static final int TRIES_PER_LOG_LINE = 10;

    private static final Logger LOG = LoggerFactory.getLogger(AnnouncedIp.class);

    /// Resolves a name, normally with the system's resolver.
    @FunctionalInterface
    public interface Lookup {
        InetAddress find(String name) throws UnknownHostException;
    }

    @FunctionalInterface
    public interface Pause {
        void forMs(long ms) throws InterruptedException;
    }

    private final Lookup lookup;
    private final LongSupplier steadyMs;
    private final Pause pause;

    /// @param steadyMs a monotonic clock, in milliseconds
    public AnnouncedIp(Lookup lookup, LongSupplier steadyMs, Pause pause) {
        this.lookup = lookup;
        this.steadyMs = steadyMs;
        this.pause = pause;
    }

    public static AnnouncedIp ofSystem() {
        return new AnnouncedIp(
                InetAddress::getByName, () -> System.nanoTime() / 1_000_000, Thread::sleep);
    }

    /// {@return whether the value can be announced as it is: an address, or an empty text, which stands for
    /// the address that peers see}
    public static boolean isPlain(String announced) {
        return announced.isEmpty()
                || NetUtil.isValidIpV4Address(announced)
                || NetUtil.isValidIpV6Address(announced);
    }

    /// {@return the address to announce}
    ///
    /// @throws IOException when the name still has no address after [#PATIENCE_MS]
    public String find(String announced) throws IOException {
        if (isPlain(announced)) {
            return Hosts.canonical(announced);
        }
        long deadlineMs = steadyMs.getAsLong() + PATIENCE_MS;
        for (int tries = 0; ; tries++) {
            try {
                String ip = Hosts.text(lookup.find(announced));
                LOG.info("announcing ip={} of name={}", ip, announced);
                return ip;
            } catch (UnknownHostException e) {
                if (steadyMs.getAsLong() >= deadlineMs) {
                    throw new IOException(
                            "cluster-announce-ip "
                                    + announced
                                    + " has no address after "
                                    + PATIENCE_MS / 1000
                                    + " s of looking it up",
                            e);
                }
                if (tries % TRIES_PER_LOG_LINE == 0) {
                    LOG.warn(
                            "cluster-announce-ip has no address yet, retrying the DNS lookup name={}",
                            announced);
                }
            }
            sleep(announced);
        }
    }

    private void sleep(String announced) throws IOException {
        try {
            pause.forMs(RETRY_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted during the DNS lookup of " + announced, e);
        }
    }
}
