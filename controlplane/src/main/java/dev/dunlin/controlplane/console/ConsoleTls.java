// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.console;

import dev.dunlin.base.secrets.TlsMaterial;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/// The server's end of TLS, with the current certificates. If they include CAs, callers must present a certificate.
///
/// gRPC's context cannot be used, because it offers only HTTP/2. A renewal replaces the whole context, so that old sessions cannot be resumed.
///
/// Thread: the loop that accepts connections.
final class ConsoleTls {
    private final Supplier<TlsMaterial> newest;
    private TlsMaterial material;
    private SSLContext context;

    ConsoleTls(Supplier<TlsMaterial> newest) {
        this.newest = newest;
        material = newest.get();
        context = material.context();
    }

    SSLEngine newEngine() {
        TlsMaterial now = newest.get();
        if (!now.equals(material)) {
            context = now.context();
            material = now;
        }
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(false);
        engine.setNeedClientAuth(!material.authorities().isEmpty());
        return engine;
    }
}
