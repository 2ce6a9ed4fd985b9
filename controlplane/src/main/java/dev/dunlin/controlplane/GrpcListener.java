// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane;

import dev.dunlin.base.secrets.Renewal;
import dev.dunlin.base.secrets.SecretLines;
import dev.dunlin.base.secrets.TlsMaterial;
import dev.dunlin.controlplane.access.AccessRules;
import dev.dunlin.controlplane.access.Role;
import dev.dunlin.controlplane.access.Tokens;
import dev.dunlin.controlplane.grpc.AccessInterceptor;
import dev.dunlin.controlplane.grpc.PendingConnections;
import dev.dunlin.controlplane.grpc.RenewedSslContext;
import dev.dunlin.controlplane.secrets.OwnToken;
import dev.dunlin.controlplane.secrets.Renewals;
import io.grpc.ServerBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The gRPC listener, with its TLS and authentication.
///
/// @param tls null without TLS
/// @param pendingConnections empty in-process; to be closed after the server
record GrpcListener(
        ServerBuilder<?> builder,
        AccessInterceptor access,
        @Nullable Supplier<TlsMaterial> tls,
        Optional<PendingConnections> pendingConnections) {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcListener.class);
    private static final long KEEP_ALIVE_SECONDS = 20;
    private static final long HANDSHAKE_SECONDS = 20;
    private static final long IDLE_MINUTES = 5;
    private static final int CALLS_PER_CONNECTION_MAX = 256;

    /// {@return a listener that only this process can reach, under `name`}
    static GrpcListener inProcess(String name) {
        return new GrpcListener(
                InProcessServerBuilder.forName(name),
                new AccessInterceptor(AccessRules.OPEN, _ -> {}),
                null,
                Optional.empty());
    }

    /// {@return the listener that `options` describe}
    ///
    /// Throws [IOException] when the files of tokens or certificates are unusable.
    static GrpcListener of(Options options, Renewals renewals) throws IOException {
        if (options.listen().isUnresolved()) {
            throw new IOException("the host of --listen cannot be resolved");
        }
        var builder =
                NettyServerBuilder.forAddress(options.listen())
                        // A watch whose connection was dropped silently has to end on both sides.
                        .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                        .permitKeepAliveTime(KEEP_ALIVE_SECONDS / 2, TimeUnit.SECONDS)
                        .handshakeTimeout(HANDSHAKE_SECONDS, TimeUnit.SECONDS)
                        .maxConnectionIdle(IDLE_MINUTES, TimeUnit.MINUTES)
                        .maxConcurrentCallsPerConnection(CALLS_PER_CONNECTION_MAX);
        Supplier<TlsMaterial> tls = null;
        if (options.tls() != null) {
            tls = renewals.watch("certificates for callers", options.tls()::load);
            builder.sslContext(new RenewedSslContext(tls));
        }
        AccessRules rules = rules(options, renewals);
        if (options.console() != null && options.console().listen().isUnresolved()) {
            throw new IOException("the host of --console-listen cannot be resolved");
        }
        if (!options.listen().getAddress().isLoopbackAddress()
                || (options.console() != null
                        && !options.console().listen().getAddress().isLoopbackAddress())) {
            warn(options, rules);
        }
        var pendingConnections = new PendingConnections(builder);
        return new GrpcListener(
                builder,
                new AccessInterceptor(rules, pendingConnections::admitted),
                tls,
                Optional.of(pendingConnections));
    }

    /// Without a token file, the control plane makes one, unless everybody is an admin anyway.
    private static AccessRules rules(Options options, Renewals renewals) throws IOException {
        Path given = options.tokenFile();
        Role anonymous =
                Objects.requireNonNullElse(
                        options.anonymousRole(),
                        AccessRules.defaultRole(
                                given != null,
                                options.wantsCertificates(),
                                options.login().givesAccess()));
        if (given == null && anonymous == Role.ADMIN) {
            return AccessRules.OPEN;
        }
        Path file = given == null ? OwnToken.ensure(options.dataDirectory()) : given;
        return new AccessRules(
                renewals.watch(
                        "tokens", Renewal.Source.of(() -> tokens(file), _ -> validTokens(file))),
                given == null ? file.toString() : "",
                anonymous);
    }

    private static Tokens tokens(Path file) throws IOException {
        try {
            return Tokens.parse(SecretLines.read(file));
        } catch (IllegalArgumentException e) {
            throw new IOException(file + ": " + e.getMessage());
        }
    }

    /// Only a line that is in the file now gives access, so an unreadable file gives none.
    private static Tokens validTokens(Path file) {
        try {
            return Tokens.valid(SecretLines.read(file));
        } catch (IOException _) {
            return Tokens.NONE;
        }
    }

    private static void warn(Options options, AccessRules rules) {
        if (rules.anonymous().includes(Role.OPERATOR) && !options.wantsCertificates()) {
            LOG.warn(
                    "anyone who can reach the port can change the cluster; require authentication with --token-file or --tls-client-ca");
        } else if (rules.tokens() != null && options.tls() == null) {
            LOG.warn("tokens cross the network unencrypted; --tls-cert and --tls-key protect them");
        }
    }
}
