// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.warmup;

import dev.dunlin.base.secrets.TlsFiles;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.math.BigInteger;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.cert.jcajce.JcaX509v1CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/// A new certificate for a [ScratchNode] and its clients. Nothing else trusts it.
///
/// Thread: one owner.
final class ScratchTls {
    private static final int KEY_BITS = 256;
    private static final String CA = "CN=warm-up";
    private static final Instant NEVER = Instant.parse("9999-01-01T00:00:00Z");

    private final Path key;
    private final Path certificate;
    private final Path authority;
    private final SslContext clients;

    /// Writes its files into `directory`. BoringSSL must be available.
    ScratchTls(Path directory) throws IOException {
        try {
            var generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(KEY_BITS);
            KeyPair pair = generator.generateKeyPair();
            key =
                    write(
                            directory.resolve("tls.key"),
                            "PRIVATE KEY",
                            pair.getPrivate().getEncoded());
            certificate =
                    write(directory.resolve("tls.crt"), "CERTIFICATE", issue("CN=node", pair));
            authority = write(directory.resolve("ca.crt"), "CERTIFICATE", issue(CA, pair));
        } catch (GeneralSecurityException | OperatorCreationException e) {
            throw new IOException("cannot create a certificate: " + e.getMessage(), e);
        }
        // The clients send only generated data to their own process, so they check no certificate.
        var keys = new TlsFiles(certificate, key, "", null, null).load().keyManagers();
        clients =
                SslContextBuilder.forClient()
                        .sslProvider(SslProvider.OPENSSL)
                        .option(OpenSslContextOption.USE_TASKS, false)
                        .keyManager(new OpenSslCachingX509KeyManagerFactory(keys))
                        .trustManager(InsecureTrustManagerFactory.INSTANCE)
                        .endpointIdentificationAlgorithm(null)
                        .build();
    }

    private static byte[] issue(String name, KeyPair pair)
            throws IOException, OperatorCreationException {
        return new JcaX509v1CertificateBuilder(
                        new X500Name(CA),
                        BigInteger.ONE,
                        Date.from(Instant.EPOCH),
                        Date.from(NEVER),
                        new X500Name(name),
                        pair.getPublic())
                .build(new JcaContentSignerBuilder("SHA256withECDSA").build(pair.getPrivate()))
                .getEncoded();
    }

    private static Path write(Path file, String label, byte[] content) throws IOException {
        String text = Base64.getMimeEncoder().encodeToString(content);
        return Files.writeString(
                file, "-----BEGIN " + label + "-----\n" + text + "\n-----END " + label + "-----\n");
    }

    /// {@return the node's options, as on the command line}
    List<String> options(int port) {
        return List.of(
                "--tls-port",
                Integer.toString(port),
                "--tls-key-file",
                key.toString(),
                "--tls-cert-file",
                certificate.toString(),
                "--tls-ca-cert-file",
                authority.toString());
    }

    ScratchTlsSocket connect(Socket socket) throws IOException {
        return new ScratchTlsSocket(socket, clients.newEngine(PooledByteBufAllocator.DEFAULT));
    }
}
