// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.network;

import static java.util.Objects.requireNonNull;

import dev.dunlin.clusterbus.transport.RareWarning;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.NetworkDirectives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.loop.NodeLoop;
import io.netty.channel.Channel;
import io.netty.handler.ssl.ClientAuth;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The certificates that a node uses now. CONFIG SET and `tls-auto-reload-interval` renew them.
///
/// Thread: owned by the node's loop; the bus loop may call [#acceptOnBus] and [#connect] too.
final class NodeTls {
    private static final Logger LOG = LoggerFactory.getLogger(NodeTls.class);

    private final Settings settings;
    private final Watched<TlsContexts> contexts;
    private final HandshakeQueue handshakes;
    private final RareWarning failures = new RareWarning("TLS connection failed");

    /// Whether the node is in a cluster whose bus uses TLS. That is decided at the start.
    private final boolean onBus;

    NodeTls(NodeLoop loop, Settings settings, Executor background) throws IOException {
        this.settings = settings;
        this.contexts = new Watched<>("certificates", loop, background);
        this.handshakes = new HandshakeQueue(loop, System::nanoTime);
        this.onBus = isWantedOnBus();
        try {
            load();
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
        settings.onChange(this::change, NetworkDirectives.ofTls());
    }

    private boolean isWantedOnBus() {
        return settings.get(Directives.CLUSTER_ENABLED)
                && settings.get(NetworkDirectives.TLS_CLUSTER);
    }

    boolean isOnBus() {
        return onBus;
    }

    private void load() throws IOException {
        if (NetworkDirectives.usesTls(settings)) {
            var options = TlsOptions.read(settings);
            contexts.watch(() -> read(options));
            LOG.info("TLS configured {}", contexts.current());
            requireNonNull(contexts.current())
                    .unfitForBus()
                    .filter(_ -> onBus)
                    .ifPresent(fault ->
                            LOG.warn("other nodes will refuse this node reason=\"{}\"", fault));
        } else {
            contexts.clear();
        }
    }

    /// Certificates that work on the bus are not replaced by some that cannot. A start takes any, because it has no others.
    private TlsContexts read(TlsOptions options) throws IOException {
        TlsContexts before = contexts.current();
        TlsContexts found = TlsContexts.load(options, before);
        Optional<String> fault = found.unfitForBus();
        if (onBus && fault.isPresent() && before != null && before.unfitForBus().isEmpty()) {
            throw new IOException(fault.get());
        }
        return found;
    }

    private void change() {
        if (onBus != isWantedOnBus()) {
            throw new IllegalArgumentException(
                    "a node of a cluster needs a restart to change tls-cluster");
        }
        try {
            load();
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn(
                    "cannot reload TLS, keeping the previous configuration reason=\"{}\"",
                    e.getMessage());
            throw new IllegalArgumentException(
                    "Unable to update TLS configuration. Check server logs.", e);
        }
    }

    void tick() {
        contexts.tick(settings.get(NetworkDirectives.TLS_AUTO_RELOAD_INTERVAL) * 1000L);
    }

    TlsHandler acceptClient(Channel channel, ClientAuth auth) {
        return TlsHandler.addTo(channel, accepting(channel, auth), failures, handshakes);
    }

    void acceptOnBus(Channel channel) {
        TlsHandler.addTo(channel, accepting(channel, ClientAuth.REQUIRE), failures);
    }

    private SSLEngine accepting(Channel channel, ClientAuth auth) {
        return requireNonNull(contexts.current()).accepting(channel.alloc(), auth);
    }

    void connect(Channel channel) {
        TlsHandler.addTo(
                channel, requireNonNull(contexts.current()).connecting(channel.alloc()), failures);
    }

    @Nullable TlsContexts current() {
        return contexts.current();
    }

    Map<String, String> infoFields() {
        TlsContexts now = contexts.current();
        var fields = new LinkedHashMap<String, String>();
        if (now != null) {
            fields.put("tls_connections_failed", Long.toString(failures.total()));
            fields.put("tls_certificate_expiry_time", Long.toString(now.expirySeconds()));
            fields.put("tls_certificate_server_auth", now.serverFacts().allowsServer() ? "1" : "0");
            fields.put("tls_certificate_client_auth", now.clientFacts().allowsClient() ? "1" : "0");
            fields.put("tls_reload_failed", contexts.hasFailed() ? "1" : "0");
        }
        return fields;
    }

    List<X509Certificate> certificates() {
        TlsContexts now = contexts.current();
        return now == null ? List.of() : now.certificates();
    }
}
