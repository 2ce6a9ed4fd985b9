// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocketFactory;

/// A certificate for servers, made with `openssl`.
public final class SelfSigned {
    private static final String CERTIFICATE = "tls.crt";
    private static final String KEY = "tls.key";
    private static final String CLIENT_CERTIFICATE = "client.crt";
    private static final String CLIENT_KEY = "client.key";

    /// With a choice, the servers would agree on key exchanges of different costs.
    private static final String GROUP = "P-256";

    /// The type of the keys, and whether clients have a certificate.
    public enum Kind {
        RSA("RSA 2048"),
        EC("EC P-256"),
        /// All clients present one certificate, which the server's has signed.
        MUTUAL("EC P-256, mutual");

        private final String label;

        Kind(String label) {
            this.label = label;
        }

        public String label() {
            return label;
        }
    }

    private final Path directory;
    private final Kind kind;

    /// Makes the certificate and its key in `directory`.
    public SelfSigned(Path directory) throws IOException {
        this(directory, Kind.EC);
    }

    public SelfSigned(Path directory, Kind kind) throws IOException {
        this.directory = directory;
        this.kind = kind;
        create(CERTIFICATE, KEY, "-subj /CN=bench");
        if (kind == Kind.MUTUAL) {
            create(
                    CLIENT_CERTIFICATE,
                    CLIENT_KEY,
                    "-subj /CN=client -CA " + CERTIFICATE + " -CAkey " + KEY);
        }
    }

    private void create(String certificate, String key, String options) throws IOException {
        String type = kind == Kind.RSA ? "rsa:2048" : "ec -pkeyopt ec_paramgen_curve:P-256";
        String command =
                "openssl req -x509 -nodes -newkey %s -keyout %s -out %s %s"
                        .formatted(type, key, certificate, options);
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
        List<String> words = new ArrayList<>(List.of("CONFIG", "SET"));
        directives(port).forEach((name, value) -> words.addAll(List.of(name, value)));
        server.ask(words.toArray(String[]::new));
    }

    /// {@return the directives for a TLS port} Those of the files come first, as CONFIG SET needs them.
    Map<String, String> directives(int port) {
        Map<String, String> directives = new LinkedHashMap<>();
        directives.put("tls-cert-file", file(CERTIFICATE).toString());
        directives.put("tls-key-file", file(KEY).toString());
        directives.put("tls-ca-cert-file", file(CERTIFICATE).toString());
        directives.put("tls-auth-clients", kind == Kind.MUTUAL ? "yes" : "no");
        directives.put("tls-port", Integer.toString(port));
        return directives;
    }

    /// {@return blocking sockets that trust the certificate}
    public SSLSocketFactory clientSockets() throws IOException {
        SslContext context = client().sslProvider(SslProvider.JDK).build();

        return ((JdkSslContext) context).context().getSocketFactory();
    }

    /// {@return engines for clients that trust the certificate} They use BoringSSL, so that the generator keeps up with the server.
    Supplier<SSLEngine> clientEngines() throws IOException {
        SslContext context =
                client().option(OpenSslContextOption.GROUPS, new String[] {GROUP})
                        .endpointIdentificationAlgorithm(null)
                        .build();

        return () -> context.newEngine(ByteBufAllocator.DEFAULT);
    }

    private SslContextBuilder client() {
        var builder = SslContextBuilder.forClient().trustManager(file(CERTIFICATE));
        return kind == Kind.MUTUAL
                ? builder.keyManager(file(CLIENT_CERTIFICATE), file(CLIENT_KEY))
                : builder;
    }

    private File file(String name) {
        return directory.resolve(name).toFile();
    }
}
