// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.network;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.LinkRefusal;
import dev.dunlin.clusterbus.transport.BusSecrets;
import dev.dunlin.clusterbus.transport.LinkGuard;
import dev.dunlin.clusterbus.transport.RareWarning;
import dev.dunlin.clusterbus.transport.SecretHandshake;
import dev.dunlin.node.config.NetworkDirectives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.loop.Addresses;
import dev.dunlin.node.loop.NodeLoop;
import io.netty.channel.Channel;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Keeps unknown nodes off the cluster bus: by their certificate, by the shared secret, or, in protected mode and with neither, by their address.
///
/// Thread: owned by the node's loop; the methods of [LinkGuard] run on the bus loop.
final class BusGuard implements LinkGuard {
    private static final long READ_INTERVAL_MS = 1000;

    private final Settings settings;
    private final NodeTls tls;
    private final Watched<BusSecrets> secrets;
    private final SecureRandom random = new SecureRandom();
    private final RareWarning refusals = new RareWarning("cluster bus link refused");
    private volatile boolean protectedMode = true;

    /// Only the bus loop replaces it.
    private volatile RefusalRules refused = RefusalRules.NONE;

    BusGuard(NodeLoop loop, Settings settings, NodeTls tls, Executor background)
            throws IOException {
        this.settings = settings;
        this.tls = tls;
        this.secrets = new Watched<>("secrets of the cluster bus", loop, background);
        load();
        settings.onChange(
                this::change,
                NetworkDirectives.CLUSTER_BUS_SECRET_FILE,
                NetworkDirectives.CLUSTER_BUS_PROTECTED_MODE);
    }

    /// {@return null without a secret; throws if the bus must have one}
    static @Nullable Path secretFile(Settings settings) throws IOException {
        String problem = NetworkDirectives.unprotectedBus(settings);
        if (problem != null) {
            throw new IOException(problem);
        }
        return NetworkDirectives.path(settings, NetworkDirectives.CLUSTER_BUS_SECRET_FILE);
    }

    private void load() throws IOException {
        Path file = secretFile(settings);
        if (file == null) {
            secrets.clear();
        } else {
            secrets.watch(() -> BusSecrets.read(file));
        }
    }

    private void change() {
        try {
            load();
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    void tick(boolean isProtected) {
        protectedMode = isProtected;
        secrets.tick(READ_INTERVAL_MS);
    }

    @Override
    public boolean admits(SocketAddress peer) {
        if (!protectedMode
                || tls.isOnBus()
                || secrets.current() != null
                || Addresses.isLocal(peer)) {
            return true;
        }
        refusals.about(peer, "protected mode: set a password, or protected-mode no");
        refused = refused.refusedInbound(LinkRefusal.Reason.CLOSED);
        return false;
    }

    @Override
    public void protect(Channel channel, boolean inbound) {
        if (tls.isOnBus() && inbound) {
            tls.acceptOnBus(channel);
        } else if (tls.isOnBus()) {
            tls.connect(channel);
        }
        BusSecrets now = secrets.current();
        if (now != null) {
            channel.pipeline().addLast(new SecretHandshake(inbound, now, random));
        }
        channel.pipeline()
                .addLast(
                        inbound
                                ? new LinkOutcome(_ -> {}, this::onInboundRefused)
                                : new LinkOutcome(
                                        peer -> refused = refused.accepted(address(peer)),
                                        this::onRefused));
    }

    /// A health check that only connects is no refusal.
    private void onInboundRefused(InetSocketAddress peer, LinkRefusal.Reason reason) {
        if (reason != LinkRefusal.Reason.CLOSED) {
            refused = refused.refusedInbound(reason);
            warn(peer, reason);
        }
    }

    private void onRefused(InetSocketAddress peer, LinkRefusal.Reason reason) {
        refused = refused.refused(address(peer), reason, steadyMs());
        refused.lasting(address(peer)).ifPresent(known -> warn(peer, known));
    }

    private void warn(InetSocketAddress peer, LinkRefusal.Reason reason) {
        refusals.about(peer, reason.text() + "; " + reason.advice());
    }

    Map<String, String> infoFields() {
        return refused.fields(steadyMs());
    }

    private static HostPort address(InetSocketAddress peer) {
        return new HostPort(NetUtil.toAddressString(peer.getAddress()), peer.getPort());
    }

    /// The clock of the node's loop is not for other threads.
    private static long steadyMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
