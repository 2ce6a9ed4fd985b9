// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.network;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;

import dev.dunlin.base.secrets.CertificateFacts;
import dev.dunlin.base.secrets.TlsMaterial;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.OpenSslServerSessionContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/// Creates the TLS engines of new connections from one version of the certificate files.
/// Connections keep their engine when the files are renewed.
///
/// The engine is BoringSSL, unless only the JDK's engine supports the configuration (ADR 22).
///
/// Thread: any.
final class TlsContexts {
    private final TlsOptions options;
    private final TlsMaterial asServer;
    private final TlsMaterial asClient;

    /// Why the JDK's engine is used; empty if it is not.
    private final String whyJdk;

    /// Each has sessions of its own, so a session without a certificate cannot be resumed where one is required.
    private final Map<ClientAuth, SslContext> servers = new EnumMap<>(ClientAuth.class);

    private final SslContext client;
    private final X509ExtendedTrustManager trust;
    private final long madeNs = System.nanoTime();

    private TlsContexts(TlsOptions options, TlsMaterial asServer, TlsMaterial asClient)
            throws SSLException {
        this.options = options;
        this.asServer = asServer;
        this.asClient = asClient;
        whyJdk = whyJdk();
        var jdk = (X509ExtendedTrustManager) asServer.trustManagers().getTrustManagers()[0];
        trust = whyJdk.isEmpty() ? new AcceptedChains(jdk) : jdk;
        for (ClientAuth auth : ClientAuth.values()) {
            servers.put(auth, server(auth));
        }
        // As in Redis, a certificate from the CA is accepted whatever name it has: nodes connect to
        // each other at addresses that change.
        client =
                build(
                        SslContextBuilder.forClient()
                                .keyManager(keys(asClient))
                                .endpointIdentificationAlgorithm(null));
    }

    /// Reads the files.
    ///
    /// @return `before` itself if nothing has changed
    static TlsContexts load(TlsOptions options, @Nullable TlsContexts before) throws IOException {
        TlsMaterial inMemory = options.inMemory();
        TlsMaterial asServer = inMemory != null ? inMemory : options.server().load();
        TlsMaterial asClient =
                options.client().equals(options.server()) ? asServer : options.client().load();
        if (before != null
                && before.options.equals(options)
                && before.asServer.equals(asServer)
                && before.asClient.equals(asClient)) {
            return before;
        }
        return new TlsContexts(options, asServer, asClient);
    }

    private String whyJdk() {
        if (!options.suites().containsAll(CipherRules.SUITES_13)) {
            return "BoringSSL cannot restrict tls-ciphersuites";
        }
        if (certificates().stream()
                .anyMatch(own -> own.getPublicKey().getAlgorithm().startsWith("Ed"))) {
            return "the key is of type Ed25519";
        }
        return OpenSsl.isAvailable()
                ? ""
                : "BoringSSL cannot be loaded: " + OpenSsl.unavailabilityCause().getMessage();
    }

    private SslContext server(ClientAuth auth) throws SSLException {
        boolean resumes = options.sessionsMax() > 0;
        // The JDK's cache cannot be turned off, only made useless.
        SslContext context =
                build(
                        SslContextBuilder.forServer(keys(asServer))
                                .clientAuth(auth)
                                .sessionCacheSize(resumes ? options.sessionsMax() : 1)
                                .sessionTimeout(resumes ? options.sessionSeconds() : 1));
        if (context.sessionContext() instanceof OpenSslServerSessionContext sessions) {
            sessions.setSessionCacheEnabled(resumes);
        }
        return context;
    }

    private KeyManagerFactory keys(TlsMaterial material) {
        return whyJdk.isEmpty()
                ? new OpenSslCachingX509KeyManagerFactory(material.keyManagers())
                : material.keyManagers();
    }

    private SslContext build(SslContextBuilder builder) throws SSLException {
        return builder.sslProvider(whyJdk.isEmpty() ? SslProvider.OPENSSL : SslProvider.JDK)
                .option(OpenSslContextOption.USE_TASKS, false)
                .trustManager(trust)
                .protocols(options.protocols())
                .ciphers(options.suites())
                .build();
    }

    SSLEngine accepting(ByteBufAllocator allocator, ClientAuth auth) {
        SslContext context = requireNonNull(servers.get(auth));
        if (context.sessionContext() instanceof OpenSslServerSessionContext sessions) {
            sessions.setSessionIdContext(sessionPeriod());
        }
        SSLEngine engine = context.newEngine(allocator);
        // Asking the engine for its parameters would translate all names of ciphers. New ones keep
        // the context's ciphers and protocols, but not its client authentication.
        var parameters = new SSLParameters();
        parameters.setUseCipherSuitesOrder(options.ownOrder());
        switch (auth) {
            case REQUIRE -> parameters.setNeedClientAuth(true);
            case OPTIONAL -> parameters.setWantClientAuth(true);
            case NONE -> {}
        }
        engine.setSSLParameters(parameters);
        return engine;
    }

    /// BoringSSL accepts its tickets for two days, whatever the timeout, but only under the name with which they were issued. So the name changes after each timeout.
    private byte[] sessionPeriod() {
        long periodNs =
                options.sessionsMax() == 0 ? 0 : TimeUnit.SECONDS.toNanos(options.sessionSeconds());
        return Long.toString((System.nanoTime() - madeNs) / Math.max(1, periodNs))
                .getBytes(US_ASCII);
    }

    SSLEngine connecting(ByteBufAllocator allocator) {
        return client.newEngine(allocator);
    }

    /// {@return the certificate that the node presents as a server, then the one that it presents
    /// as a client if it differs}
    List<X509Certificate> certificates() {
        return Stream.of(asServer, asClient)
                .map(material -> material.chain().getFirst())
                .distinct()
                .toList();
    }

    CertificateFacts serverFacts() {
        return new CertificateFacts(asServer);
    }

    CertificateFacts clientFacts() {
        return new CertificateFacts(asClient);
    }

    long expirySeconds() {
        return Math.min(serverFacts().expirySeconds(), clientFacts().expirySeconds());
    }

    /// {@return why every node would refuse these certificates on the cluster bus, whatever CAs it trusts}
    Optional<String> unfitForBus() {
        if (!serverFacts().allowsServer()) {
            return Optional.of(
                    "the certificate in "
                            + options.server().certificate()
                            + " does not allow server authentication, which the cluster bus needs; add serverAuth to its extendedKeyUsage");
        }
        if (!clientFacts().allowsClient()) {
            return Optional.of(
                    "the certificate in "
                            + options.client().certificate()
                            + " does not allow client authentication, which the cluster bus needs; add clientAuth to its extendedKeyUsage, or set tls-client-cert-file");
        }
        return Optional.empty();
    }

    /// {@return why a node with the same CAs would refuse the server's certificate, if that is not the client's too}
    Optional<String> untrustedServer() {
        try {
            if (!asServer.equals(asClient)) {
                // TLS 1.3 has this name for every key exchange.
                trust.checkServerTrusted(
                        asServer.chain().toArray(X509Certificate[]::new), "UNKNOWN");
            }
            return Optional.empty();
        } catch (CertificateException e) {
            return Optional.of(
                    "its own CAs do not accept the certificate in "
                            + options.server().certificate()
                            + ": "
                            + e.getMessage());
        }
    }

    @Override
    public String toString() {
        return asServer
                + " protocols="
                + String.join(",", options.protocols())
                + (whyJdk.isEmpty()
                        ? " engine=boringssl"
                        : " engine=jdk reason=\"" + whyJdk + "\"");
    }
}
