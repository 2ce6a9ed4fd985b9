// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.network;

import dev.dunlin.base.cluster.LinkRefusal;
import dev.dunlin.base.cluster.ProbeResult;
import dev.dunlin.base.cluster.ProbeResult.Kind;
import dev.dunlin.clusterbus.transport.BusSecrets;
import dev.dunlin.clusterbus.transport.RareWarning;
import dev.dunlin.clusterbus.transport.SecretHandshake;
import dev.dunlin.node.config.NetworkDirectives;
import dev.dunlin.node.config.Setting;
import dev.dunlin.node.config.Settings;
import io.netty.channel.Channel;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The certificates and bus secrets that some settings name, read afresh for probes. Live links never use them.
///
/// Thread: created in the background, then used on the node's loop.
public final class LinkSecurity {
    private final Network network;
    private final Settings settings;
    private final @Nullable TlsContexts tls;
    private final @Nullable BusSecrets secrets;
    private final @Nullable InetAddress source;
    private final SecureRandom random = new SecureRandom();
    private final RareWarning failures = new RareWarning("TLS connection of a probe failed");

    /// Throws [IOException] or [IllegalArgumentException] if a node would not start with these settings.
    public LinkSecurity(Network network, Settings settings) throws IOException {
        this.network = network;
        this.settings = settings;
        tls =
                NetworkDirectives.usesTls(settings)
                        ? TlsContexts.load(TlsOptions.read(settings), network.tlsInUse())
                        : null;
        Path file = BusGuard.secretFile(settings);
        secrets = file == null ? null : BusSecrets.read(file);
        source = Network.sourceOf(settings);
    }

    /// {@return a socket for the bus port of another node}
    public Channel toBus(Consumer<LinkRefusal.Reason> onRefused) {
        Channel channel = socket(NetworkDirectives.TLS_CLUSTER);
        if (secrets != null) {
            channel.pipeline().addLast(new SecretHandshake(false, secrets, random));
        }
        channel.pipeline()
                .addLast(new LinkOutcome(_ -> {}, (_, reason) -> onRefused.accept(reason)));
        return channel;
    }

    public Channel toPrimary() {
        return socket(NetworkDirectives.TLS_REPLICATION);
    }

    private Channel socket(Setting<Boolean> encrypted) {
        Channel channel = network.socketFrom(source);
        if (tls != null && settings.get(encrypted)) {
            TlsHandler.addTo(channel, tls.connecting(channel.alloc()), failures);
        }
        return channel;
    }

    /// {@return the faults and the expiry of these certificates, and of those in use}
    ///
    /// @param hosts what the node announces to clients
    public List<ProbeResult> certificates(List<String> hosts) {
        var results = new ArrayList<ProbeResult>();
        for (TlsContexts each :
                Stream.of(tls, network.tlsInUse()).filter(Objects::nonNull).distinct().toList()) {
            results.add(
                    new ProbeResult(
                            Kind.CERTIFICATE_EXPIRY, Long.toString(each.expirySeconds()), ""));
            if (settings.get(NetworkDirectives.TLS_CLUSTER)) {
                each.unfitForBus()
                        .or(each::untrustedServer)
                        .ifPresent(fault ->
                                results.add(new ProbeResult(Kind.CERTIFICATE_UNFIT, "", fault)));
            }
            hosts.stream()
                    .filter(host -> !each.serverFacts().names(host))
                    .forEach(host -> results.add(new ProbeResult(Kind.ADDRESS_UNNAMED, host, "")));
        }
        hosts.stream()
                .filter(this::losesName)
                .map(host ->
                        "the certificate in use names "
                                + host
                                + ", but the one in the files does not")
                .forEach(fault -> results.add(new ProbeResult(Kind.CERTIFICATE_UNFIT, "", fault)));
        return results.stream().distinct().toList();
    }

    private boolean losesName(String host) {
        TlsContexts inUse = network.tlsInUse();
        return tls != null
                && inUse != null
                && inUse.serverFacts().names(host)
                && !tls.serverFacts().names(host);
    }
}
