// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocketFactory;

/// A certificate for servers, made with `openssl`.
public final class SelfSigned {
    private static final String CERTIFICATE = "tls.crt";
    private static final String KEY = "tls.key";

    private final Path directory;

    /// Makes the certificate and its key in `directory`.
    public SelfSigned(Path directory) throws IOException {
        this.directory = directory;
        String command =
                "openssl req -x509 -nodes -subj /CN=bench -newkey ec -pkeyopt ec_paramgen_curve:P-256 -keyout "
                        + KEY
                        + " -out "
                        + CERTIFICATE;
        Process openssl =
                new ProcessBuilder(command.split(" ", -1))
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(openssl.getInputStream().readAllBytes(), UTF_8);
        if (openssl.onExit().join().exitValue() != 0) {
            throw new IOException("openssl has made no certificate: " + output);
        }
    }

    /// Has a running server open a TLS port.
    public void serve(ControlClient server, int port) throws IOException {
        server.ask(
                "CONFIG",
                "SET",
                "tls-cert-file",
                directory.resolve(CERTIFICATE).toString(),
                "tls-key-file",
                directory.resolve(KEY).toString(),
                "tls-auth-clients",
                "no",
                "tls-port",
                Integer.toString(port));
    }

    /// {@return blocking sockets that trust the certificate}
    public SSLSocketFactory clientSockets() throws IOException {
        SslContext context =
                SslContextBuilder.forClient()
                        .sslProvider(SslProvider.JDK)
                        .trustManager(directory.resolve(CERTIFICATE).toFile())
                        .build();
        return ((JdkSslContext) context).context().getSocketFactory();
    }

    /// {@return engines for clients that trust the certificate} They use BoringSSL, so that the generator keeps up with the server.
    Supplier<SSLEngine> clientEngines() throws IOException {
        SslContext context =
                SslContextBuilder.forClient()
                        .trustManager(directory.resolve(CERTIFICATE).toFile())
                        .endpointIdentificationAlgorithm(null)
                        .build();
        return () -> context.newEngine(ByteBufAllocator.DEFAULT);
    }
}
