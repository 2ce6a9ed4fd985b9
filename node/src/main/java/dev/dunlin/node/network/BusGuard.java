// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.network;

import dev.dunlin.base.cluster.BusProtection;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.LinkRefusal;
import dev.dunlin.base.config.StoredBusSecret;
import dev.dunlin.base.file.AtomicFile;
import dev.dunlin.base.secrets.Renewal;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.transport.BusSecrets;
import dev.dunlin.clusterbus.transport.LinkGuard;
import dev.dunlin.clusterbus.transport.RareWarning;
import dev.dunlin.clusterbus.transport.SecretHandshake;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.NetworkDirectives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.loop.Addresses;
import dev.dunlin.node.loop.NodeLoop;
import io.netty.channel.Channel;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Keeps unknown nodes off the cluster bus: by their certificate, by the shared secret, or, with neither, by their address.
///
/// Thread: owned by the node's loop; the methods of [LinkGuard] run on the bus loop.
public final class BusGuard implements LinkGuard {
    private static final long READ_INTERVAL_MS = 1000;

    /// A control plane repeats its request for as long as a node has not joined.
    private static final long ALLOW_REMOTE_MS = 30_000;

    private static final String WHAT_TO_SET =
            "this node has a password, but its cluster bus has neither a secret nor TLS, so it has only loopback peers."
                    + " Use clusterctl create or add-node, or set cluster-bus-secret-file or tls-cluster on all nodes."
                    + " Beside Redis or Valkey, set cluster-bus-port-protected-mode no";

    private final NodeLoop loop;
    private final Settings settings;
    private final BooleanSupplier hasPassword;
    private final NodeTls tls;
    private final Watched<BusSecrets> secrets;
    private final SecureRandom random = new SecureRandom();
    private final RareWarning refusals = new RareWarning("cluster bus link refused");
    private volatile boolean protectedMode = true;
    private volatile boolean limitsPeers = true;
    private volatile Supplier<@Nullable ClusterView> view = () -> null;
    private long allowsRemoteUntilMs = Long.MIN_VALUE;

    /// Only the bus loop replaces it.
    private volatile RefusalRules refused = RefusalRules.NONE;

    BusGuard(
            NodeLoop loop,
            Settings settings,
            NodeTls tls,
            BooleanSupplier hasPassword,
            Executor background)
            throws IOException {
        this.loop = loop;
        this.hasPassword = hasPassword;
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
            secrets.watch(
                    Renewal.Source.of(() -> BusSecrets.read(file), inUse -> inUse.salvage(file)));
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
        updateLimit();
        secrets.tick(READ_INTERVAL_MS);
    }

    private void updateLimit() {
        limitsPeers =
                !settings.isExplicit(NetworkDirectives.CLUSTER_BUS_PROTECTED_MODE)
                        && loop.steadyMs() >= allowsRemoteUntilMs
                        && hasPassword.getAsBoolean();
    }

    /// Accepts peers on any address for a short time, in which the node can join a cluster that has no secret.
    public void allowRemote() {
        allowsRemoteUntilMs = loop.steadyMs() + ALLOW_REMOTE_MS;
        updateLimit();
    }

    /// {@return why this node must not meet one at this numeric address, or null}
    public @Nullable String refusalToMeet(String ip) {
        updateLimit();
        return isLoopbackOnly()
                        && NetUtil.createByteArrayFromIpAddressString(ip) != null
                        && !PeerRules.isLocal(ip)
                ? WHAT_TO_SET
                : null;
    }

    private boolean checksPeers() {
        return tls.isOnBus() || secrets.current() != null;
    }

    private boolean isLoopbackOnly() {
        ClusterView now = view.get();
        return limitsPeers && !checksPeers() && (now == null || !PeerRules.hasRemotePeers(now));
    }

    @Override
    public void attach(Supplier<@Nullable ClusterView> published) {
        view = published;
    }

    @Override
    public boolean admits(SocketAddress peer) {
        if (checksPeers() || Addresses.isLocal(peer) || (!protectedMode && !isLoopbackOnly())) {
            return true;
        }
        // Before its first view, the node cannot know that this is one of its peers, which will
        // retry.
        if (view.get() != null) {
            refusals.about(
                    peer,
                    protectedMode
                            ? "protected mode: set a password, or protected-mode no"
                            : WHAT_TO_SET);
            refused = refused.refusedInbound(LinkRefusal.Reason.CLOSED);
        }
        return false;
    }

    private BusProtection protection() {
        if (secrets.current() != null) {
            return usesStoredSecret() ? BusProtection.STORED_SECRET : BusProtection.OWN_SECRET;
        }
        if (tls.isOnBus()) {
            return BusProtection.TLS;
        }
        updateLimit();
        return protectedMode || isLoopbackOnly() ? BusProtection.LOOPBACK : BusProtection.NONE;
    }

    private boolean usesStoredSecret() {
        return StoredBusSecret.isFileName(settings.get(NetworkDirectives.CLUSTER_BUS_SECRET_FILE));
    }

    /// {@return the secrets in use, if they are from the file of this name} A file of the operator is never shown.
    public @Nullable BusSecrets storedSecrets(String fileName) {
        return usesStoredSecret()
                        && settings.get(NetworkDirectives.CLUSTER_BUS_SECRET_FILE).equals(fileName)
                ? secrets.current()
                : null;
    }

    /// Writes a file that the stored configuration names or will name. It waits for the disk, as CONFIG REWRITE does.
    public void store(String fileName, BusSecrets given) throws IOException {
        AtomicFile.replace(
                Path.of(settings.get(Directives.DIR), fileName),
                given.fileText().getBytes(StandardCharsets.UTF_8));
        if (storedSecrets(fileName) != null) {
            load();
        }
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
        var fields = new LinkedHashMap<>(refused.fields(steadyMs()));
        fields.put(BusProtection.FIELD, protection().text());
        return fields;
    }

    private static HostPort address(InetSocketAddress peer) {
        return new HostPort(NetUtil.toAddressString(peer.getAddress()), peer.getPort());
    }

    /// The clock of the node's loop is not for other threads.
    private static long steadyMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
