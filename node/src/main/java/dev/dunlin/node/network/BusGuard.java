// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.network;

import dev.dunlin.clusterbus.transport.BusSecrets;
import dev.dunlin.clusterbus.transport.LinkGuard;
import dev.dunlin.clusterbus.transport.RareWarning;
import dev.dunlin.clusterbus.transport.SecretHandshake;
import dev.dunlin.node.config.NetworkDirectives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.loop.Addresses;
import dev.dunlin.node.loop.NodeLoop;
import io.netty.channel.Channel;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.concurrent.Executor;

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

    private void load() throws IOException {
        String problem = NetworkDirectives.unprotectedBus(settings);
        if (problem != null) {
            throw new IOException(problem);
        }
        Path file = NetworkDirectives.path(settings, NetworkDirectives.CLUSTER_BUS_SECRET_FILE);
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
            channel.pipeline()
                    .addLast(new SecretHandshake(channel, inbound, now, random, refusals));
        }
    }
}
