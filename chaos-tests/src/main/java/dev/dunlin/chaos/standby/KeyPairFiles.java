// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.Shell;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/// A certificate and its key, which `openssl` has made. The files never change.
record KeyPairFiles(Path dir, String name) {
    private static final String NEW_KEY =
            "openssl req -x509 -days 2 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256";

    /// {@return a new CA}
    static KeyPairFiles authority(Path dir) {
        return create(dir, List.of());
    }

    /// {@return a new certificate of this CA, for servers and clients on loopback}
    KeyPairFiles issue() {
        return create(
                dir,
                List.of(
                        "-CA",
                        certificateFile().toString(),
                        "-CAkey",
                        keyFile().toString(),
                        "-addext",
                        "basicConstraints=CA:FALSE",
                        "-addext",
                        "subjectAltName=IP:127.0.0.1"));
    }

    private static KeyPairFiles create(Path dir, List<String> options) {
        var made = new KeyPairFiles(dir, UUID.randomUUID().toString());
        List<String> command = new ArrayList<>(List.of(NEW_KEY.split(" ", -1)));
        command.addAll(List.of("-subj", "/CN=" + made.name));
        command.addAll(List.of("-keyout", made.keyFile().toString()));
        command.addAll(List.of("-out", made.certificateFile().toString()));
        command.addAll(options);
        Shell.run(Duration.ofMinutes(2), Map.of(), command);
        return made;
    }

    private Path certificateFile() {
        return dir.resolve(name + ".crt");
    }

    private Path keyFile() {
        return dir.resolve(name + ".key");
    }

    String certificatePem() {
        return SecretFiles.read(certificateFile());
    }

    String keyPem() {
        return SecretFiles.read(keyFile());
    }

    Certificate parsed() throws IOException, GeneralSecurityException {
        try (InputStream in = Files.newInputStream(certificateFile())) {
            return CertificateFactory.getInstance("X.509").generateCertificate(in);
        }
    }

    /// {@return sockets that present this certificate} TLS 1.2 resumes a session without a key exchange.
    SSLSocketFactory sockets(List<KeyPairFiles> authorities) {
        try {
            byte[] key = Base64.getMimeDecoder().decode(keyPem().replaceAll("-----.*-----", ""));
            var own = KeyStore.getInstance("JKS");
            own.load(null, null);
            own.setKeyEntry(
                    name,
                    KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(key)),
                    new char[0],
                    new Certificate[] {parsed()});
            var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(own, new char[0]);
            var trusted = KeyStore.getInstance("JKS");
            trusted.load(null, null);
            for (KeyPairFiles authority : authorities) {
                trusted.setCertificateEntry(authority.name, authority.parsed());
            }
            var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(trusted);
            var context = SSLContext.getInstance("TLSv1.2");
            context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
            return context.getSocketFactory();
        } catch (IOException | GeneralSecurityException e) {
            throw new HarnessException("cannot load " + certificateFile(), e);
        }
    }
}
