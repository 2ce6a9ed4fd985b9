// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Programs;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What one client can do to others, over real sockets: CLIENT PAUSE, KILL, UNBLOCK and LIST.
class ClientControlTest {
    private static final String LONG_MS = "60000";

    @TempDir private Path dir;
    @AutoClose private Node node;

    @BeforeEach
    void start() throws Exception {
        node = TestNodes.start(dir);
    }

    private RawConnection connect() {
        return new RawConnection(node.port());
    }

    private static String id(RawConnection client) {
        return client.call("CLIENT", "ID").substring(1);
    }

    private static boolean isBlocked(RawConnection asked, String id) {
        return asked.call("CLIENT", "LIST", "ID", id).contains(" flags=b ");
    }

    @Test
    void givenWritesPaused_whenAWriteComes_thenItWaitsWithoutErrorAndReadsGoOn() {
        try (var admin = connect();
                var writer = connect()) {
            String writerId = id(writer);
            assertThat(admin.call("CLIENT", "PAUSE", LONG_MS, "WRITE")).isEqualTo("+OK");
            // With quotes and escapes, because the held command is parsed a second
            // time and must give the same words.
            writer.send("SET k \"a v\\x21\"\r\nGET k\r\n");
            Await.until("write is held", 10_000, () -> isBlocked(admin, writerId));
            assertThat(admin.call("GET", "k")).isEqualTo("$-1");
            // UNBLOCK cannot end the wait of a paused client.
            assertThat(admin.call("CLIENT", "UNBLOCK", writerId)).isEqualTo(":0");

            assertThat(admin.call("CLIENT", "UNPAUSE")).isEqualTo("+OK");

            assertThat(writer.reply()).isEqualTo("+OK");
            assertThat(writer.reply()).isEqualTo("$a v!");
        }
    }

    @Test
    void givenAllPaused_whenCommandsCome_thenTheyWaitUntilUnpause() {
        try (var admin = connect();
                var reader = connect();
                var other = connect()) {
            assertThat(admin.call("CLIENT", "PAUSE", LONG_MS)).isEqualTo("+OK");
            reader.send("PING held\r\n");
            // As in Redis, an invalid command is reported at once.
            assertThat(other.call("NOSUCH")).startsWith("-ERR unknown command");

            assertThat(other.call("CLIENT", "UNPAUSE")).isEqualTo("+OK");

            assertThat(reader.reply()).isEqualTo("$held");
            // The pause would have lasted much longer, so it was UNPAUSE that ended it.
            assertThat(admin.call("PING")).isEqualTo("+PONG");
        }
    }

    @Test
    void givenWritesPaused_whenAClientLacksTheRightToWrite_thenItIsRefusedAtOnce() {
        try (var admin = connect();
                var reader = connect()) {
            admin.call("ACL", "SETUSER", "reader", "on", ">secret", "~*", "+@read");
            assertThat(reader.call("AUTH", "reader", "secret")).isEqualTo("+OK");
            assertThat(admin.call("CLIENT", "PAUSE", "3600000", "WRITE")).isEqualTo("+OK");

            assertThat(reader.call("SET", "k", "v")).startsWith("-NOPERM");

            assertThat(admin.call("CLIENT", "UNPAUSE")).isEqualTo("+OK");
        }
    }

    @Test
    void givenPause_whenItsTimeIsOver_thenHeldClientsGoOnByThemselves() {
        try (var admin = connect();
                var writer = connect()) {
            admin.call("CLIENT", "PAUSE", "200", "WRITE");

            assertThat(writer.call("SET", "k", "v")).isEqualTo("+OK");
        }
    }

    @Test
    void givenReplica_whenWritesArePaused_thenReplicationGoesOn(@TempDir Path other)
            throws Exception {
        try (Node replica = TestNodes.start(other);
                var admin = connect();
                var follower = new RawConnection(replica.port())) {
            TestNodes.follow(replica, node.port());
            admin.call("SET", "k", "v");
            assertThat(admin.call("CLIENT", "PAUSE", LONG_MS, "WRITE")).isEqualTo("+OK");

            assertThat(admin.call("WAIT", "1", "10000")).isEqualTo(":1");
            assertThat(follower.call("GET", "k")).isEqualTo("$v");
            assertThat(admin.call("CLIENT", "LIST", "TYPE", "replica")).contains(" flags=S ");
            assertThat(admin.call("CLIENT", "UNPAUSE")).isEqualTo("+OK");
            assertThat(admin.call("CLIENT", "KILL", "TYPE", "slave")).isEqualTo(":1");
            admin.call("SET", "k", "again");
            Await.until("replica comes back", () -> follower.call("GET", "k").equals("$again"));
        }
    }

    @Test
    void givenReplica_whenItsPrimaryIsKilledAsAClient_thenItConnectsAgain(@TempDir Path other)
            throws Exception {
        try (Node replica = TestNodes.start(other);
                var follower = new RawConnection(replica.port())) {
            assertThat(follower.call("CLIENT", "LIST", "TYPE", "master")).isEqualTo("$");
            TestNodes.follow(replica, node.port());
            String primary = follower.call("CLIENT", "LIST", "TYPE", "master");
            assertThat(primary)
                    .contains(" addr=127.0.0.1:" + node.port() + " ", " flags=M ")
                    .contains(" user=(superuser) ");

            assertThat(follower.call("CLIENT", "KILL", "TYPE", "master")).isEqualTo(":1");

            Await.until("synced", () -> follower.call("ROLE").contains("$connected"));
            assertThat(TestNodes.info(node, "sync_partial_ok")).isEqualTo("1");
            assertThat(follower.call("CLIENT", "LIST", "TYPE", "master"))
                    .startsWith("$id=")
                    .doesNotContain(primary.substring(1, primary.indexOf(' ') + 1));
        }
    }

    @Test
    void givenBlockedClient_whenUnblocked_thenTimeoutOrErrorAndItGoesOn() {
        try (var admin = connect();
                var waiting = connect()) {
            String id = id(waiting);
            waiting.send("WAIT 1 0\r\nPING next\r\n");
            Await.until("it waits", 10_000, () -> isBlocked(admin, id));

            // Both in one batch: the second finds no blocked client.
            admin.send("CLIENT UNBLOCK " + id + "\r\nCLIENT UNBLOCK " + id + "\r\n");

            assertThat(admin.reply()).isEqualTo(":1");
            assertThat(admin.reply()).isEqualTo(":0");
            assertThat(waiting.reply()).isEqualTo(":0");
            assertThat(waiting.reply()).isEqualTo("$next");

            waiting.send("WAIT 1 0\r\n");
            Await.until("it waits again", 10_000, () -> isBlocked(admin, id));
            assertThat(admin.call("CLIENT", "UNBLOCK", id, "ERROR")).isEqualTo(":1");
            assertThat(waiting.reply()).isEqualTo("-UNBLOCKED client unblocked via CLIENT UNBLOCK");
        }
    }

    @Test
    void
            givenGroupReadersThatShareAKey_whenTheyLeave_thenInfoCountsTheKeysThatTheOthersStillNeed() {
        try (var admin = connect();
                var both = connect();
                var one = connect()) {
            String ofBoth = id(both);
            String ofOne = id(one);
            admin.call("XGROUP", "CREATE", "a", "g", "$", "MKSTREAM");
            admin.call("XGROUP", "CREATE", "b", "g", "$", "MKSTREAM");
            both.send("XREADGROUP GROUP g x BLOCK 0 STREAMS a b b > > >\r\n");
            one.send("XREADGROUP GROUP g y BLOCK 0 STREAMS a >\r\n");
            Await.until("they wait", () -> isBlocked(admin, ofBoth) && isBlocked(admin, ofOne));
            assertThat(TestNodes.info(node, "total_blocking_keys_on_nokey")).isEqualTo("2");

            admin.call("CLIENT", "UNBLOCK", ofBoth);
            assertThat(TestNodes.info(node, "total_blocking_keys_on_nokey")).isEqualTo("1");

            admin.call("CLIENT", "KILL", "ID", ofOne);
            assertThat(TestNodes.info(node, "total_blocking_keys_on_nokey")).isEqualTo("0");
        }
    }

    @Test
    void givenSkippedReply_whenItsCommandBlocks_thenOnlyThatReplyIsLeftOut() {
        try (var client = connect()) {
            client.send("CLIENT REPLY SKIP\r\nWAIT 1 100\r\nPING next\r\n");

            assertThat(client.reply()).isEqualTo("$next");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ID", "ADDR", "OLD"})
    void givenClient_whenKilledByAnother_thenItsConnectionIsClosedAtOnce(String how) {
        try (var admin = connect();
                var victim = connect()) {
            String id = id(victim);
            String line = admin.call("CLIENT", "LIST", "ID", id);
            String address = line.replaceAll("(?s).* addr=(\\S+) .*", "$1");
            String kill =
                    switch (how) {
                        case "ID" -> "CLIENT KILL ID " + id + " SKIPME yes\r\n";
                        case "ADDR" -> "CLIENT KILL ADDR " + address + " USER default\r\n";
                        default -> "CLIENT KILL " + address + "\r\n";
                    };

            admin.send(kill + "CLIENT LIST ID " + id + "\r\n" + kill);

            assertThat(admin.reply()).isEqualTo(how.equals("OLD") ? "+OK" : ":1");
            assertThat(admin.reply()).isEqualTo("$");
            assertThat(admin.reply()).isEqualTo(how.equals("OLD") ? "-ERR No such client" : ":0");
            assertThat(victim.isClosedByPeer()).isTrue();
        }
    }

    @Test
    void givenClientInWait_whenKilled_thenNothingWaitsForItAnyMore() {
        try (var admin = connect();
                var victim = connect()) {
            String id = id(victim);
            victim.send("MULTI\r\nSET a b\r\nDISCARD\r\nWATCH a\r\nWAIT 1 0\r\n");
            Await.until("it waits", 10_000, () -> isBlocked(admin, id));

            assertThat(admin.call("CLIENT", "KILL", "ID", id)).isEqualTo(":1");

            assertThat(victim.isClosedByPeer()).isTrue();
            assertThat(admin.call("INFO", "clients")).contains("blocked_clients:0");
        }
    }

    @Test
    void givenClientThatKillsItself_whenDone_thenItHearsTheReplyFirst() {
        try (var client = connect();
                var other = connect()) {
            assertThat(other.call("PING")).isEqualTo("+PONG");
            assertThat(client.call("CLIENT", "KILL", "SKIPME", "no")).isEqualTo(":2");
            assertThat(client.isClosedByPeer()).isTrue();
            assertThat(other.isClosedByPeer()).isTrue();
        }
    }

    @Test
    void givenQuit_whenMoreFollows_thenOkAndNothingMoreRuns() {
        try (var client = connect()) {
            client.send("QUIT\r\nSET k v\r\n");

            assertThat(client.reply()).isEqualTo("+OK");
            assertThat(client.isClosedByPeer()).isTrue();
        }
        assertThat(TestNodes.ask(node, "GET", "k")).isEqualTo("$-1");
    }

    @Test
    void givenRepliesOff_whenASubscriberPublishesToItself_thenItGetsTheMessage() {
        try (var client = connect()) {
            client.send("HELLO 3\r\nSUBSCRIBE c\r\nCLIENT REPLY OFF\r\nPUBLISH c own\r\n");

            assertThat(client.send("CLIENT REPLY ON\r\nPING\r\n").rest())
                    .contains("$1\r\nc\r\n$3\r\nown\r\n");
        }
    }

    @Test
    void givenAMonitor_whenListed_thenItHasRedissFlagUntilItResets() {
        try (var client = connect()) {
            assertThat(client.call("MONITOR")).isEqualTo("+OK");
            assertThat(TestNodes.ask(node, "CLIENT", "LIST")).contains(" flags=O ");

            assertThat(client.call("RESET")).isEqualTo("+RESET");
            assertThat(TestNodes.ask(node, "CLIENT", "LIST")).doesNotContain(" flags=O ");
        }
    }

    @Test
    void givenRepliesOff_whenCommandsRun_thenTheyHaveEffectButNoReply() {
        try (var client = connect()) {
            client.send("CLIENT REPLY OFF\r\nSET k v\r\nNOSUCH\r\nGET k\r\nCLIENT REPLY ON\r\n");

            assertThat(client.reply()).isEqualTo("+OK");
            assertThat(client.call("GET", "k")).isEqualTo("$v");
        }
    }

    @Test
    void givenFilters_whenClientsAreListed_thenThoseThatMatchAllAreThere() {
        try (var one = new RawConnection(node.port());
                var two = new RawConnection(node.port());
                var listening = new RawConnection(node.port())) {
            one.call("CLIENT", "SETNAME", "one");
            one.call("CLIENT", "SETINFO", "lib-name", "tool");
            one.call("SELECT", "3");
            two.call("CLIENT", "SETNAME", "two");
            two.call("CLIENT", "NO-EVICT", "on");
            two.call("CLIENT", "TRACKING", "on");
            listening.call("CLIENT", "SETNAME", "listening");
            listening.call("SUBSCRIBE", "channel");
            String id = one.call("CLIENT", "ID").substring(1);

            assertThat(names(one)).isEqualTo("one two listening");
            assertThat(names(one, "SKIPME", "yes")).isEqualTo("two listening");
            assertThat(names(one, "DB", "3")).isEqualTo("one");
            assertThat(names(one, "NOT-DB", "3")).isEqualTo("two listening");
            assertThat(names(one, "FLAGS", "et")).isEqualTo("two");
            assertThat(names(one, "NOT-FLAGS", "P")).isEqualTo("one two");
            assertThat(names(one, "TYPE", "normal", "NOT-ID", id)).isEqualTo("two");
            assertThat(names(one, "ID", id, "99", "LIB-NAME", "tool")).isEqualTo("one");
            assertThat(names(one, "LIB-NAME", "tool", "NAME", "two")).isEmpty();
            assertThat(names(one, "IP", "127.0.0.1", "NOT-NAME", "one")).isEqualTo("two listening");
            assertThat(names(one, "NOT-IP", "127.0.0.1")).isEmpty();
            assertThat(one.call("CLIENT", "KILL", "NOT-TYPE", "normal")).isEqualTo(":1");
            assertThat(names(one, "USER", "default")).isEqualTo("one two");
        }
    }

    private static String names(RawConnection asking, String... filters) {
        return Pattern.compile(" name=(\\S+)")
                .matcher(asking.call(Programs.words("CLIENT", "LIST", filters)))
                .results()
                .map(found -> found.group(1))
                .collect(Collectors.joining(" "));
    }

    @Test
    void givenLibraryAndModes_whenListed_thenTheyAreInTheFieldsOfRedis72() {
        try (var client = connect()) {
            assertThat(client.call("CLIENT", "SETINFO", "lib-name", "tool(v1)")).isEqualTo("+OK");
            assertThat(client.call("CLIENT", "SETINFO", "LIB-VER", "1.2.3")).isEqualTo("+OK");
            assertThat(client.call("CLIENT", "SETINFO", "lib-ver", "1 2"))
                    .isEqualTo(
                            "-ERR lib-ver cannot contain spaces, newlines or special characters.");
            assertThat(client.call("CLIENT", "SETINFO", "nosuch", "x"))
                    .isEqualTo("-ERR Unrecognized option 'nosuch'");
            assertThat(client.call("CLIENT", "NO-TOUCH", "maybe")).isEqualTo("-ERR syntax error");
            assertThat(client.call("CLIENT", "NO-TOUCH", "on")).isEqualTo("+OK");
            assertThat(client.call("CLIENT", "NO-EVICT", "on")).isEqualTo("+OK");
            assertThat(client.call("CLIENT", "SETNAME", "me")).isEqualTo("+OK");

            assertThat(client.call("CLIENT", "INFO"))
                    .contains(" name=me ", " flags=eT ", " cmd=client|info user=default redir=-1")
                    .contains(" resp=2 lib-name=tool(v1) lib-ver=1.2.3\n");

            assertThat(client.call("RESET")).isEqualTo("+RESET");
            assertThat(client.call("CLIENT", "INFO"))
                    .contains(" name= ", " flags=N ")
                    .contains(" resp=2 lib-name=tool(v1) lib-ver=1.2.3\n");
        }
    }
}
