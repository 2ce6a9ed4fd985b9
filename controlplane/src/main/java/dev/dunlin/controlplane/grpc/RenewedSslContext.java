// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import dev.dunlin.base.secrets.TlsMaterial;
import io.grpc.netty.GrpcSslContexts;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSessionContext;

/// The server's end of TLS, with the certificates of the moment at which a caller connects. If they
/// include CAs, callers must present a certificate.
///
/// A renewal replaces the whole context. With new keys in the old one, a caller whose CA was
/// removed could still resume a session.
///
/// Thread: any.
public final class RenewedSslContext extends SslContext {
    private final Supplier<TlsMaterial> newest;
    private TlsMaterial material;
    private SslContext context;

    public RenewedSslContext(Supplier<TlsMaterial> newest) {
        this.newest = newest;
        material = newest.get();
        context = build(material);
    }

    private synchronized SslContext current() {
        TlsMaterial now = newest.get();
        if (!now.equals(material)) {
            context = build(now);
            material = now;
        }
        return context;
    }

    private static SslContext build(TlsMaterial material) {
        var builder = SslContextBuilder.forServer(material.keyManagers());
        if (!material.authorities().isEmpty()) {
            builder.trustManager(material.trustManagers()).clientAuth(ClientAuth.REQUIRE);
        }
        try {
            return GrpcSslContexts.configure(builder, SslProvider.JDK).build();
        } catch (SSLException e) {
            throw new IllegalStateException("the JDK refuses certificates that it has read", e);
        }
    }

    @Override
    public boolean isClient() {
        return false;
    }

    @Override
    public List<String> cipherSuites() {
        return current().cipherSuites();
    }

    @Override
    @SuppressWarnings("deprecation") // Netty demands the method, and gRPC calls it.
    public io.netty.handler.ssl.ApplicationProtocolNegotiator applicationProtocolNegotiator() {
        return current().applicationProtocolNegotiator();
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator) {
        return current().newEngine(allocator);
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator, String peerHost, int peerPort) {
        return current().newEngine(allocator, peerHost, peerPort);
    }

    @Override
    public SSLSessionContext sessionContext() {
        return current().sessionContext();
    }
}
