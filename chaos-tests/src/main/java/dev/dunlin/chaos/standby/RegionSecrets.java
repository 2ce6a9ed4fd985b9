// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import dev.dunlin.chaos.client.Login;
import dev.dunlin.chaos.cluster.ClusterAccess;
import dev.dunlin.chaos.cluster.Target;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocketFactory;

/// The CA, the certificates and the ACL users of one region, in files that can be renewed.
/// Clients need a certificate too. All users share one password.
///
/// Thread: one owner changes the files. The logins are for any thread.
final class RegionSecrets implements ClusterAccess {
    private static final String ALL = "~* &* +@all";
    private static final String FOLLOW =
            "+ping +info +cluster|nodes +replconf +psync +changefeed|state +acl|list +storedconfig|get";

    /// The followers have exactly the rights that docs/protect/followers.md lists.
    enum User {
        ADMIN(ALL),
        NODE(ALL),
        APP(ALL + " -@admin"),
        ARCHIVER(FOLLOW + " +cluster|info +changefeed|on +changefeed|archived +config|get"),
        FOLLOWER(ALL),
        LINK(FOLLOW + " +standby|pair +standby|demote +wait +waitaof");

        private final String rules;

        User(String rules) {
            this.rules = rules;
        }

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final Path dir;
    private KeyPairFiles authority;
    private KeyPairFiles certificate;
    private List<KeyPairFiles> trusted;
    private volatile String password = UUID.randomUUID().toString();
    private volatile SSLSocketFactory sockets;

    RegionSecrets(Target target) {
        dir = target.scratchDir();
        authority = KeyPairFiles.authority(dir);
        certificate = authority.issue();
        trusted = List.of(authority);
        sockets = certificate.sockets(trusted);
        writeTlsFiles();
        accept(List.of(password));
        use(password);
    }

    /// Writes the ACL file.
    void accept(List<String> passwords) {
        write(
                "users.acl",
                Stream.of(User.values())
                        .map(user ->
                                "user %s on >%s %s\n"
                                        .formatted(
                                                user.word(),
                                                String.join(" >", passwords),
                                                user.rules))
                        .collect(Collectors.joining("", "user default off\n", "")));
    }

    /// Gives nodes, followers and clients a password.
    void use(String next) {
        write("password", next + "\n");
        password = next;
    }

    /// Trusts a second CA, which signs the next certificate.
    void addAuthority() {
        KeyPairFiles next = KeyPairFiles.authority(dir);
        trusted = List.of(authority, next);
        authority = next;
        writeTlsFiles();
    }

    void renewCertificate() {
        certificate = authority.issue();
        writeTlsFiles();
    }

    void removeOldAuthority() {
        trusted = List.of(authority);
        writeTlsFiles();
    }

    KeyPairFiles certificate() {
        return certificate;
    }

    /// {@return the admin's login with a certificate, and without a TLS session that it could resume}
    Login adminWith(KeyPairFiles own) {
        return new Login(own.sockets(trusted), User.ADMIN.word(), password);
    }

    private void writeTlsFiles() {
        write(
                "ca.crt",
                trusted.stream().map(KeyPairFiles::certificatePem).collect(Collectors.joining()));
        write("tls.key", certificate.keyPem());
        write("tls.crt", certificate.certificatePem());
        sockets = certificate.sockets(trusted);
    }

    private void write(String name, String text) {
        SecretFiles.replace(dir.resolve(name), text);
    }

    private String file(String name) {
        return dir.resolve(name).toString();
    }

    List<String> optionsOf(User user) {
        return List.of(
                "--user",
                user.word(),
                "--password-file",
                file("password"),
                "--node-tls-ca",
                file("ca.crt"),
                "--node-tls-cert",
                file("tls.crt"),
                "--node-tls-key",
                file("tls.key"));
    }

    @Override
    public List<String> toolOptions() {
        return optionsOf(User.ADMIN);
    }

    @Override
    public Map<String, String> directives() {
        return Map.of(
                "tls-cert-file", file("tls.crt"),
                "tls-key-file", file("tls.key"),
                "tls-ca-cert-file", file("ca.crt"),
                "tls-auth-clients", "yes",
                "tls-cluster", "yes",
                "tls-replication", "yes",
                "aclfile", file("users.acl"),
                "masteruser", User.NODE.word(),
                "masterauth-file", file("password"));
    }

    @Override
    public Login admin() {
        return new Login(sockets, User.ADMIN.word(), password);
    }

    @Override
    public Login client() {
        return new Login(sockets, User.APP.word(), password);
    }
}
