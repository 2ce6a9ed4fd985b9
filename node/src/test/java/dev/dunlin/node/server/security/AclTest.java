// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Rights that change while clients are connected, and keys that commands hide. `AclDifferentialTest` has the rules themselves.
class AclTest {
    @TempDir private Path dir;
    @AutoClose private Node node;
    @AutoClose private RawConnection admin;
    @AutoClose private RawConnection ann;

    @BeforeEach
    void start() throws Exception {
        node = TestNodes.start(dir);
        admin = new RawConnection(node.port());
        ann = new RawConnection(node.port());
        allow("on >secret +@all ~* &*");
        assertThat(ann.call("AUTH", "ann", "secret")).isEqualTo("+OK");
    }

    private void allow(String rules) {
        assertThat(admin.send("ACL SETUSER ann " + rules + "\r\n").reply()).isEqualTo("+OK");
    }

    private String ask(String line) {
        return ann.send(line + "\r\n").reply();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SORT a STORE by STORE x",
                "GEORADIUS a 0 0 1 km STORE b STORE x",
                "GEORADIUSBYMEMBER a m 1 km STOREDIST b STOREDIST x",
                "XREADGROUP COUNT 1 GROUP streams c STREAMS a x > >",
                "CMS.MERGE a 1 x",
                "TDIGEST.MERGE a 2 b x",
                "PFMERGE x",
                "MSETEX 2 a 1 x 2",
                "BF.EXISTS x 1"
            })
    void givenAKeyOfSomebodyElse_whenACommandHidesItAmongItsOptions_thenItIsRefused(
            String command) {
        allow("resetkeys ~[^x]*");

        assertThat(ask(command)).isEqualTo("-NOPERM No permissions to access a key");
        assertThat(ask(command.replace(" x", " y"))).doesNotContain("NOPERM");
    }

    @Test
    void givenAReader_whenItUsesSketches_thenItOnlyReads() {
        allow("-@write resetkeys %R~*");

        assertThat(ask("BF.EXISTS a 1")).isEqualTo(":0");
        assertThat(ask("BF.ADD a 1")).contains("to run the 'bf.add' command");
        allow("-@bloom");
        assertThat(ask("BF.EXISTS a 1")).startsWith("-NOPERM");
    }

    @ParameterizedTest
    @CsvSource({
        "SUBSCRIBE news, resetchannels &n*, resetchannels &other",
        "SSUBSCRIBE news, resetchannels (&news), clearselectors",
        "PSUBSCRIBE n*, resetchannels &n*, resetchannels &n**",
        "MONITOR, -get, -monitor",
        "PSYNC ? -1, -get, -@admin"
    })
    void givenAClientThatListens_whenItLosesTheRight_thenItIsDisconnected(
            String command, String enough, String tooLittle) {
        admin.call("CONFIG", "SET", "repl-diskless-sync-delay", "0");
        assertThat(ann.send(command + "\r\n").hasReplyWithin(20_000)).isTrue();
        allow(enough);
        assertThat(admin.call("CLIENT", "LIST")).contains("user=ann");

        allow(tooLittle);

        assertThat(admin.call("CLIENT", "LIST")).doesNotContain("user=ann");
        assertThat(ann.isClosedByPeer()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"jobs", "other"})
    void givenABlockedClient_whenItLosesTheKey_thenItGetsAnErrorAndNoElement(String filled) {
        ann.send("BLPOP jobs 0\r\n");
        Await.until("it waits", () -> TestNodes.info(node, "blocked_clients").equals("1"));

        admin.send("ACL SETUSER ann resetkeys\r\nRPUSH " + filled + " 1\r\n");

        assertThat(ann.reply()).isEqualTo("-NOPERM No permissions to access a key");
        assertThat(TestNodes.ask(node, "LLEN", filled)).isEqualTo(":1");
    }

    @Test
    void givenAUserWhoDeletesItself_whenItsTransactionGoesOn_thenNothingMoreRuns() {
        try (var other = new RawConnection(node.port())) {
            other.call("AUTH", "ann", "secret");
            Stream.of("MULTI", "ACL DELUSER ann", "SET k 1").forEach(this::ask);

            assertThat(ask("EXEC")).startsWith("[:1 -NOPERM ACLs rules changed");

            assertThat(ann.isClosedByPeer()).isTrue();
            assertThat(other.isClosedByPeer()).isTrue();
            assertThat(admin.call("ACL", "DELUSER", "default"))
                    .isEqualTo("-ERR The 'default' user cannot be removed");
        }
    }

    /// The replies are those of Valkey 9.1.
    @Test
    void givenAUserWithTwoDatabases_whenItReachesForOthers_thenItIsRefused() {
        String refused = "No permissions to access database";
        allow("db=2,1");
        assertThat(admin.call("ACL", "LIST")).contains("~* &* db=1,2 +@all");

        assertThat(ask("GET a")).isEqualTo("-NOPERM " + refused);
        assertThat(ask("SWAPDB 1 2")).isEqualTo("+OK");
        Stream.of("MULTI", "SELECT 1", "SET a 1").forEach(this::ask);
        assertThat(ask("EXEC")).isEqualTo("[+OK +OK]");
        assertThat(
                        Stream.of(
                                        "SELECT 0",
                                        "MOVE a 3",
                                        "COPY a b DB 2 DB 3",
                                        "SWAPDB 1 3",
                                        "FLUSHALL",
                                        "EVAL \"redis.call('select',0)\" 0")
                                .map(this::ask))
                .allMatch(reply -> reply.contains(refused));
        assertThat(ask("MOVE a 2")).isEqualTo(":1");
    }

    @Test
    void givenAQueuedSelect_whenTheUserIsThenLimitedToThatDatabase_thenItsTransactionGoesOn() {
        Stream.of("MULTI", "SELECT 1").forEach(this::ask);

        allow("db=1");

        assertThat(ask("SET a 1")).isEqualTo("+QUEUED");
    }

    @Test
    void givenAShortLog_whenManyAreRefused_thenItKeepsTheNewestAndNoPassword() {
        admin.call("CONFIG", "SET", "acllog-max-len", "2");
        allow("resetkeys");

        Stream.of("GET first", "GET second", "AUTH ann guess", "GET second").forEach(this::ask);

        assertThat(admin.call("ACL", "LOG"))
                .startsWith(
                        "[[$count :2 $reason $key $context $toplevel $object $second $username $ann")
                .contains("$reason $auth")
                .doesNotContain("first", "guess");
        admin.call("ACL", "LOG", "RESET");
        assertThat(admin.call("ACL", "LOG")).isEqualTo("[]");
    }

    @Test
    void givenANumberOfBits_whenAPasswordIsMade_thenItIsNewAndThatLong() {
        assertThat(ask("ACL GENPASS")).matches("\\$[0-9a-f]{64}").isNotEqualTo(ask("ACL GENPASS"));
        assertThat(ask("ACL GENPASS 9")).matches("\\$[0-9a-f]{3}");
        assertThat(ask("ACL GENPASS 4097")).startsWith("-ERR ACL GENPASS argument");
    }
}
