// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import dev.dunlin.chaos.client.Login;
import dev.dunlin.chaos.client.Outcome;
import dev.dunlin.chaos.client.RawRespClient;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.NodeProbe;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/// Renews the secrets of one region in the steps of docs/operate/security.md and docs/operate/tls.md.
///
/// Each renewal checks that every node has given up the old secret. It then closes the followers' connections.
///
/// Thread: one owner.
final class Renewals {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /// Nodes and followers read a changed file within two seconds.
    private static final Duration REREAD_TIME = Duration.ofSeconds(3);

    private final Cluster cluster;
    private final RegionSecrets secrets;

    Renewals(Regions.Region region) {
        cluster = region.cluster();
        secrets = region.secrets().orElseThrow();
    }

    void password() {
        Login old = secrets.admin();
        String next = UUID.randomUUID().toString();
        secrets.accept(List.of(old.password(), next));
        tellNodes("ACL", "LOAD");
        secrets.use(next);
        Cluster.pass(REREAD_TIME);
        secrets.accept(List.of(next));
        tellNodes("ACL", "LOAD");
        for (RegionSecrets.User user : RegionSecrets.User.values()) {
            requireRefused(new Login(old.tls(), user.word(), old.password()), "WRONGPASS");
        }
        disconnectFollowers();
    }

    /// Nodes have no revocation lists, so the old certificate becomes invalid only with its CA.
    void certificate() {
        secrets.renewCertificate();
        reloadTls();
        cluster.nodes().forEach(this::requireNewCertificate);
        disconnectFollowers();
    }

    void authority() {
        KeyPairFiles old = secrets.certificate();
        secrets.addAuthority();
        reloadTls();
        secrets.renewCertificate();
        reloadTls();
        secrets.removeOldAuthority();
        reloadTls();
        cluster.nodes().forEach(this::requireNewCertificate);
        requireRefused(secrets.adminWith(old), "SSL\\w*Exception|SocketException");
        disconnectFollowers();
    }

    /// Any `tls-*` directive reloads the files.
    private void reloadTls() {
        tellNodes("CONFIG", "SET", "tls-auth-clients", "yes");
    }

    private void disconnectFollowers() {
        Stream.of(RegionSecrets.User.ARCHIVER, RegionSecrets.User.FOLLOWER, RegionSecrets.User.LINK)
                .forEach(user -> tellNodes("CLIENT", "KILL", "USER", user.word()));
    }

    private void tellNodes(String... command) {
        for (ChaosNode node : cluster.nodes()) {
            try (NodeProbe probe = cluster.probe(node, TIMEOUT)) {
                Outcome outcome = probe.invoke(command);
                if (!outcome.isOk()) {
                    throw new HarnessException(
                            node + " refuses " + String.join(" ", command) + ": " + outcome);
                }
            }
        }
    }

    private void requireRefused(Login old, String errorPattern) {
        for (ChaosNode node : cluster.nodes()) {
            try (var client = new RawRespClient(node.address(), null, TIMEOUT, old)) {
                Outcome outcome = client.invoke("PING");
                if (!(outcome instanceof Outcome.Fail(String reason)
                        && Pattern.compile(errorPattern).matcher(reason).find())) {
                    throw new HarnessException(
                            node
                                    + " does not refuse an old secret of "
                                    + old.user()
                                    + ": "
                                    + outcome);
                }
            }
        }
    }

    private void requireNewCertificate(ChaosNode node) {
        SSLSocketFactory fresh = secrets.adminWith(secrets.certificate()).tls();
        try (var socket =
                (SSLSocket)
                        fresh.createSocket(node.address().getAddress(), node.address().getPort())) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            if (!socket.getSession()
                    .getPeerCertificates()[0]
                    .equals(secrets.certificate().parsed())) {
                throw new HarnessException(node + " still presents an old certificate");
            }
        } catch (IOException | GeneralSecurityException e) {
            throw new HarnessException(node + " presents no valid certificate: " + e, e);
        }
    }
}
