// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

import dev.dunlin.chaos.client.Login;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/// The certificate and the ACL users of a cluster with TLS. The user `default` is off. Thread: any.
public final class ClusterSecurity implements ClusterAccess {
    /// The user of probes and tools.
    private static final String ADMIN = "admin";

    /// The user of workloads. It lacks some rights, so the nodes check each of its commands.
    private static final String CLIENT = "app";

    private static final String NODE = "node";
    private static final String KEY_ALIAS = "cluster";

    private final Path dir;
    private final String password = UUID.randomUUID().toString();
    private final SSLSocketFactory sockets;

    /// Writes the files into `dir`.
    ClusterSecurity(Path dir) {
        this.dir = dir;
        try {
            Files.createDirectories(dir);
            sockets = trusting(writeCertificate());
            Files.writeString(dir.resolve("password"), password + "\n");
            Files.write(
                    dir.resolve("users.acl"),
                    List.of(
                            "user default off",
                            user(ADMIN, "+@all"),
                            user(NODE, "+@all"),
                            user(CLIENT, "+@all -@admin +config|get")));
        } catch (IOException | GeneralSecurityException e) {
            throw new HarnessException("cannot create a certificate and users in " + dir, e);
        }
    }

    @Override
    public List<String> toolOptions() {
        return List.of(
                "--user",
                ADMIN,
                "--password-file",
                file("password"),
                "--node-tls-ca",
                file("tls.crt"));
    }

    @Override
    public Map<String, String> directives() {
        return Map.of(
                "tls-cert-file", file("tls.crt"),
                "tls-key-file", file("tls.key"),
                "tls-ca-cert-file", file("tls.crt"),
                "tls-auth-clients", "no",
                "tls-cluster", "yes",
                "tls-replication", "yes",
                "aclfile", file("users.acl"),
                "masteruser", NODE,
                "masterauth-file", file("password"));
    }

    @Override
    public Login admin() {
        return new Login(sockets, ADMIN, password);
    }

    @Override
    public Login client() {
        return new Login(sockets, CLIENT, password);
    }

    private String user(String name, String commands) {
        return "user %s on >%s ~* &* %s".formatted(name, password, commands);
    }

    private String file(String name) {
        return dir.resolve(name).toString();
    }

    /// The certificate is its own CA. It is valid since yesterday, because faults set clocks back.
    private KeyStore writeCertificate() throws IOException, GeneralSecurityException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.addAll(List.of("-genkeypair", "-keyalg", "EC", "-groupname", "secp256r1"));
        command.addAll(List.of("-alias", KEY_ALIAS, "-dname", "CN=chaos", "-ext", "bc=ca:true"));
        command.addAll(List.of("-startdate", "-1d", "-validity", "30"));
        command.addAll(List.of("-keystore", file("tls.p12"), "-storepass", password));
        Shell.run(Duration.ofMinutes(2), Map.of(), command);
        var store = KeyStore.getInstance(dir.resolve("tls.p12").toFile(), password.toCharArray());
        writePem("tls.crt", "CERTIFICATE", store.getCertificate(KEY_ALIAS).getEncoded());
        writePem(
                "tls.key",
                "PRIVATE KEY",
                store.getKey(KEY_ALIAS, password.toCharArray()).getEncoded());
        return store;
    }

    private void writePem(String name, String label, byte[] der) throws IOException {
        Files.write(
                dir.resolve(name),
                List.of(
                        "-----BEGIN " + label + "-----",
                        Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der),
                        "-----END " + label + "-----"));
    }

    /// Clients reconnect after every refusal. TLS 1.2 resumes a session without a key exchange, which leaves the CPU to the nodes.
    private static SSLSocketFactory trusting(KeyStore store) throws GeneralSecurityException {
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        var context = SSLContext.getInstance("TLSv1.2");
        context.init(null, trust.getTrustManagers(), null);
        return context.getSocketFactory();
    }
}
