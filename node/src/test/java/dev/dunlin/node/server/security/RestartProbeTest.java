// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.TlsServers;
import dev.dunlin.node.server.TlsServers.Server;
import dev.dunlin.testkit.Authority;
import dev.dunlin.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// STOREDCONFIG PROBE, and what INFO says about refused links.
class RestartProbeTest {
    private static final String SECRET = "a secret that is long enough";
    private static final List<String> CLUSTER =
            List.of(
                    "--cluster-enabled",
                    "yes",
                    "--tls-cluster",
                    "yes",
                    "--tls-replication",
                    "yes",
                    "--cluster-node-timeout",
                    "120000");

    @TempDir Path temp;
    private TlsServers servers;

    @BeforeEach
    void createCertificates() throws IOException {
        servers = new TlsServers(temp);
    }

    @AfterEach
    void stop() {
        servers.close();
    }

    private Server node(String name) throws Exception {
        return servers.node(
                CLUSTER,
                servers.authority.issue(name).serverOptions(),
                "--cluster-bus-secret-file",
                Files.writeString(temp.resolve(name), SECRET));
    }

    private static void replicate(Server replica, Server primary) {
        primary.ask("CLUSTER", "ADDSLOTSRANGE", 0, 16383);
        replica.ask("CLUSTER", "MEET", "127.0.0.1", primary.tlsPort());
        replica.await(
                "OK",
                "CLUSTER",
                "REPLICATE",
                primary.ask("CLUSTER", "MYID").replaceAll("(?s).*([0-9a-f]{40}).*", "$1"));
        replica.await("master_link_status:up", "INFO");
        primary.await("slave", "CLUSTER", "NODES");
    }

    private static String probe(Server node) {
        return node.askPlain("STOREDCONFIG", "PROBE");
    }

    private static List<String> matches(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results().map(found -> found.group()).toList();
    }

    private static List<String> kinds(Server node) {
        return matches("[A-Z]+_[A-Z]+", probe(node));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void givenASoundShard_whenProbed_thenNothingFailsAndNoLinkOrSyncBegins(boolean redis)
            throws Exception {
        Server primary =
                redis ? servers.redis(CLUSTER, "--repl-diskless-sync-delay", 0) : node("a");
        Server replica = redis ? servers.node(CLUSTER) : node("b");
        replicate(replica, primary);
        Supplier<List<String>> links =
                () -> matches("\\b\\d{13}\\b", primary.ask("CLUSTER", "LINKS"));
        Await.until("both links are open", () -> links.get().size() == 2);
        List<String> before = links.get();
        List<String> syncs = matches("sync_(full|partial_ok):\\d+", primary.ask("INFO"));

        assertThat(kinds(replica)).containsExactly("CERTIFICATE_EXPIRY");

        assertThat(links.get()).isEqualTo(before);
        assertThat(primary.ask("INFO")).contains(syncs);
        assertThat(primary.ask("CLUSTER", "INFO")).contains("cluster_known_nodes:2");
    }

    @Test
    void givenOpenLinks_whenFilesOrPasswordsChange_thenTheProbeNamesWhatARestartWouldMeet()
            throws Exception {
        Server primary = node("a");
        Server replica = node("b");
        replicate(replica, primary);

        Files.writeString(temp.resolve("b"), "another " + SECRET);
        assertThat(probe(replica)).contains("BUS_FAILS", "no bus secret in common");
        Files.delete(temp.resolve("b"));
        assertThat(kinds(replica)).containsExactly("START_FAILS");
        Files.writeString(temp.resolve("b"), SECRET);

        servers.authority.issue("b", "DNS:other");
        assertThat(probe(replica))
                .contains("ADDRESS_UNNAMED", "CERTIFICATE_UNFIT", "in use names")
                .doesNotContain("FAILS");

        Path certificate =
                servers.authority
                        .issueWith("b", "-addext extendedKeyUsage=serverAuth")
                        .certificate();
        assertThat(replica.ask("CONFIG", "SET", "tls-cert-file", certificate))
                .contains("Unable to update TLS");
        assertThat(probe(replica)).contains("BUS_FAILS", "client authentication");
        servers.authority.issue("b");

        replica.ask("CONFIG", "SET", "maxmemory", "1gb", "masterauth", "planted");
        replica.ask("ACL", "SETUSER", "app", "on", ">planted");
        primary.ask("CONFIG", "SET", "requirepass", "planted");
        assertThat(probe(replica))
                .contains("REPLICATION_FAILS", "NOAUTH", "maxmemory", "could not log in")
                .doesNotContain("planted");
        assertThat(replica.ask("INFO"))
                .contains("master_link_status:up")
                .doesNotContain("bus_refusal_0");

        replica.ask("CONFIG", "SET", "masterauth", "wrong");
        replica.ask("CLIENT", "KILL", "TYPE", "master");
        replica.await("master_link_error:handshake failed: AUTH_REFUSED", "INFO");
    }

    @ParameterizedTest
    @CsvSource({"secret, SECRET", "serverAuth, OWN_CERTIFICATE", "ca, PEER_CERTIFICATE"})
    void givenANodeThatCannotJoin_whenItTries_thenInfoHasTheReason(String mistake, String reason)
            throws Exception {
        Server member = node("a");
        Authority authority =
                mistake.equals("ca") ? new Authority(temp.resolve("other")) : servers.authority;
        Server joining =
                servers.node(
                        CLUSTER,
                        authority
                                .issueWith(
                                        "b",
                                        mistake.equals("serverAuth")
                                                ? "-addext extendedKeyUsage=serverAuth"
                                                : "")
                                .serverOptions(),
                        "--cluster-bus-secret-file",
                        Files.writeString(
                                temp.resolve("b"),
                                mistake.equals("secret") ? "not " + SECRET : SECRET));

        joining.askPlain("CLUSTER", "MEET", "127.0.0.1", member.tlsPort());

        Await.until(
                "INFO has " + reason, () -> joining.askPlain("INFO").contains("cause=" + reason));
    }

    @Test
    void givenACertificateOfAnUnknownCa_whenRenewed_thenItIsTakenBecausePeersMayTrustIt()
            throws Exception {
        Authority.Issued other = servers.untrusted();
        assertThat(
                        node("a")
                                .ask(
                                        "CONFIG",
                                        "SET",
                                        "tls-cert-file",
                                        other.certificate(),
                                        "tls-key-file",
                                        other.key()))
                .isEqualTo("+OK");
    }
}
