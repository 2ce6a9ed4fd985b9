// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.security;

import static dev.dunlin.node.server.NodeFiles.records;
import static dev.dunlin.node.server.TestNodes.ask;
import static dev.dunlin.node.server.TestNodes.info;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.NodeFiles;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.node.server.TlsServers;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Opened;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Closing a node writes its whole audit log, so most tests read the file after that. Relays and the Sentinel port are in `OneShardPortsTest`.
class AuditLogTest {
    private static final String FILE = NodeFiles.AUDIT_LOG;

    @TempDir private Path dir;
    @AutoClose private final Opened<Node> nodes = new Opened<>();

    private Node start(Object... directives) throws Exception {
        nodes.add(TestNodes.ready(dir, "audit-logfile", FILE, "save", "", directives));
        return nodes.getLast();
    }

    private static void run(Node node, String... lines) {
        try (var client = new RawConnection(node.port())) {
            Stream.of(lines).forEach(line -> client.send(line + "\r\n").reply());
        }
    }

    @Test
    void givenAFlush_whenItIsRecorded_thenTheLineHasTimeUserAndAddress() throws Exception {
        nodes.add(
                TestNodes.ready(
                        TestNodes.start(
                                dir, () -> 1_800_000_000_123L, "audit-logfile", FILE, "save", "")));
        Node node = nodes.getFirst();
        int port = node.port();
        String client;
        try (var connection = new RawConnection(port)) {
            client = connection.call("CLIENT", "INFO").split(" addr=| laddr=", -1)[1];
            connection.call("FLUSHALL", "ASYNC");
        }
        node.close();

        assertThat(Files.readString(dir.resolve(FILE)))
                .isEqualTo(
                        """
                        {"time":"2027-01-15T08:00:00.123Z","event":"command","user":"default","address":"%s","local":"127.0.0.1:%d",\
                        "db":0,"context":"toplevel","command":"flushall","arguments":["ASYNC"],"result":"ok"}
                        """
                                .formatted(client, port));
    }

    @Test
    void givenSecretsInAnyPlace_whenCommandsSucceedOrFail_thenNoRecordHasThem() throws Exception {
        Node node = start("requirepass planted-1");

        run(
                node,
                "SET k planted-3",
                "AUTH planted-4",
                "AUTH planted-5 default",
                "HELLO 2 AUTH default planted-6",
                "AUTH planted-1",
                "CONFIG SET masterauth planted-7 maxmemory 1gb",
                "CONFIG SET masterauth planted-8 planted-9 planted-10",
                "ACL SETUSER ann on >planted-11",
                "FUNCTION LOAD \"#!lua name=a\\nredis.register_function('f', function() return 'planted-12' end)\"",
                "FLUSHALL planted-13",
                "DEBUG LOG planted-14",
                "FLUSHDB");
        node.close();

        assertThat(records(dir, "event", "user", "command", "arguments", "reason", "result"))
                .containsExactly(
                        "denied set not-logged-in",
                        "login-failed default auth password",
                        "login-failed auth unknown-user",
                        "login-failed default hello password",
                        "command default config|set [\"masterauth\",\"maxmemory\"] ok",
                        "command default config|set failed",
                        "command default acl|setuser [\"ann\"] ok",
                        "command default function|load ok",
                        "command default flushall failed",
                        "command default debug failed",
                        "command default flushdb ok");
        assertThat(Files.readString(dir.resolve(FILE))).doesNotContain("planted");
    }

    @Test
    void givenDirectivesAndAUserWithoutAName_whenRecorded_thenOnlyPlainValuesAreShown()
            throws Exception {
        Node node = start();

        run(
                node,
                "CONFIG SET APPENDFSYNC always masterauth planted-1 availability-zone planted-2 maxmemory 1gb",
                "ACL SETUSER >planted-3",
                "ACL DELUSER >planted-3");
        node.close();

        assertThat(records(dir, "command", "values"))
                .containsExactly(
                        "config|set [\"appendfsync=always\",\"maxmemory=1gb\"]",
                        "acl|setuser",
                        "acl|deluser");
        assertThat(Files.readString(dir.resolve(FILE))).doesNotContain("planted");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(dir.resolve(FILE))))
                .endsWith("---");
    }

    @Test
    void givenLoginsAreRecorded_whenAReplicaConnectsInALoop_thenItIsCountedAndNeverDenied()
            throws Exception {
        Node node = start("requirepass secret", "audit-logins yes");

        for (int i = 0; i < 7; i++) {
            run(node, "PING", "AUTH secret");
        }
        node.close();

        assertThat(records(dir, "event", "of", "user", "command", "count"))
                .hasSize(6)
                .startsWith("login default auth")
                .endsWith("suppressed login default auth 2");
    }

    @Test
    void givenTransactionsAndScripts_whenTheyRunOrAreDenied_thenTheRecordsNameTheirClient()
            throws Exception {
        Node node = start();

        run(
                node,
                "ACL SETUSER ann on >secret +@all -swapdb ~a*",
                "AUTH ann secret",
                "MULTI",
                "FLUSHALL",
                "DISCARD",
                "MULTI",
                "SELECT 2",
                "FLUSHDB",
                "EXEC",
                "EVAL \"return redis.call('flushall')\" 0",
                "EVAL \"return redis.call('swapdb', 0, 1)\" 0",
                "MULTI",
                "SET \"b\\\"\\n\\xc3\\xa9\" value",
                "EXEC",
                "ACL DELUSER ann");
        node.close();

        assertThat(records(dir, "event", "user", "db", "context", "command", "reason", "object"))
                .containsExactly(
                        "command default 0 toplevel acl|setuser",
                        "command ann 2 multi flushdb",
                        "command ann 2 lua flushall",
                        "denied ann 2 lua swapdb command",
                        "denied ann 2 multi set key b\"\n\u00e9",
                        "command ann 2 toplevel acl|deluser");
        assertThat(records(dir, "address").stream().distinct())
                .singleElement()
                .asString()
                .startsWith("127.0.0.1:");
    }

    @Test
    void givenAFlushInTheAppendOnlyFile_whenItIsReplayed_thenItIsNotRecordedAgain()
            throws Exception {
        Node node = start("appendonly yes");
        TestNodes.awaitRewritten(node);
        run(node, "SET a 1", "FLUSHALL", "SET b 1");
        node.close();

        Node restarted = start("appendonly yes");
        assertThat(ask(restarted, "KEYS", "*")).isEqualTo("[$b]");
        restarted.close();

        assertThat(records(dir, "command")).containsExactly("flushall");
    }

    @Test
    void givenPolling_whenACommandIsRefusedByTheBus_thenOnlyThatIsRecordedAndAsFailed()
            throws Exception {
        Node node = start("cluster-enabled yes");

        run(
                node,
                "INFO",
                "CLUSTER NODES",
                "CLUSTER SLOT-LOAD",
                "CLUSTER DURABILITY STATUS",
                "CLUSTER GETSLOTMIGRATIONS",
                "CLUSTER MIGRATION STATUS ALL",
                "CONFIG GET port",
                "CLIENT LIST",
                "SLOWLOG GET",
                "LATENCY LATEST",
                "ACL LIST",
                "ACL LOG",
                "STOREDCONFIG GET",
                "CLUSTER FORGET " + "a".repeat(40));
        node.close();

        assertThat(records(dir, "command", "result")).containsExactly("cluster|forget failed");
    }

    @Test
    void givenAClientThatFailsInALoop_whenItReconnectsEachTime_thenMostFailuresAreOnlyCounted()
            throws Exception {
        Node node = start("requirepass secret");

        for (int i = 0; i < 30; i++) {
            ask(node, "AUTH", "wrong");
        }
        run(node, "AUTH secret", "FLUSHALL");
        node.close();

        assertThat(records(dir, "event", "of", "user", "host", "count"))
                .hasSize(7)
                .endsWith("command default", "suppressed login-failed default 127.0.0.1 25");
    }

    @Test
    void givenCertificates_whenOneIsNotTrustedOrNamesNoUser_thenEachIsAFailedLogin()
            throws Exception {
        try (var servers = new TlsServers(dir)) {
            var node = servers.node("--audit-logfile", FILE, "--tls-auth-clients-user CN");
            node.ask("PING");
            var untrusted = TlsServers.sockets(servers.untrusted());
            assertThatThrownBy(
                            () -> {
                                try (var client = new RawConnection(node.tlsPort(), untrusted)) {
                                    client.call("PING");
                                }
                            })
                    .isInstanceOf(UncheckedIOException.class);
            node.end().run();

            assertThat(records(node.home(), "event", "user", "reason"))
                    .containsExactly(
                            "login-failed client certificate", "login-failed tls-handshake");
        }
    }

    @Test
    void givenAFileThatIsMovedAndThenCannotBeWritten_whenItIsBack_thenItGetsTheNumberOfLostRecords()
            throws Exception {
        Node node = start();
        Files.move(dir.resolve(FILE), dir.resolve("audit.log.1"));
        Files.createDirectory(dir.resolve(FILE));

        assertThat(ask(node, "FLUSHALL")).isEqualTo("+OK");
        Await.until("the record is dropped", () -> info(node, "audit_records_dropped").equals("1"));
        Files.delete(dir.resolve(FILE));
        ask(node, "FLUSHDB");
        node.close();

        assertThat(records(dir, "event", "command", "count"))
                .containsExactly("", "command flushdb", "dropped 1");
    }

    @Test
    void givenAFileThatCannotBeCreated_whenTheNodeStarts_thenItRefusesAndNamesTheDirective() {
        assertThatThrownBy(() -> TestNodes.start(dir, "audit-logfile missing/audit.log"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("change audit-logfile");
    }

    @Test
    void givenNoAuditFile_whenAClientFlushesOften_thenInfoShowsTheLatestCalls() throws Exception {
        Node node = TestNodes.clustered(dir, "save", "");
        nodes.add(node);
        assertThat(ask(node, "CLUSTER", "ADDSLOTSRANGE", "0", "16383")).isEqualTo("+OK");
        Await.until("the cluster is up", () -> TestNodes.isOk(node));

        for (int i = 0; i < 16; i++) {
            ask(node, "FLUSHALL");
        }
        run(node, "FLUSHALL wrong", "SCRIPT FLUSH", "FUNCTION FLUSH");

        assertThat(info(node, "flushes")).isEqualTo("17");
        assertThat(info(node, "flush_1")).isEmpty();
        assertThat(info(node, "flush_2")).endsWith(" command=FLUSHALL");
        assertThat(info(node, "flush_17")).endsWith(" command=FUNCTION FLUSH");
    }
}
