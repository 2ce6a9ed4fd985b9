// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.security;

import static dev.dunlin.node.server.TestNodes.ask;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.node.command.table.CommandTable;
import dev.dunlin.node.config.CommandLine;
import dev.dunlin.node.server.Families;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.node.server.ServerProcess.Kind;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.node.server.TlsServers;
import dev.dunlin.node.tools.CheckConfig;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Judge;
import dev.dunlin.testkit.Ports;
import dev.dunlin.testkit.SystemTest;
import dev.dunlin.testkit.Words;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Users, passwords and renamed commands from the files that people bring.
@SystemTest
class UserFilesTest {
    @TempDir private Path dir;

    private Node start(String configuration) throws Exception {
        write("redis.conf", configuration);
        return restart();
    }

    private Node restart() throws Exception {
        var arguments =
                List.of(
                        dir.resolve("redis.conf").toString(),
                        "--port",
                        "" + Ports.free(),
                        "--bind",
                        "127.0.0.1",
                        "--dir",
                        dir.toString());
        var settings = CommandLine.parse(arguments, InputStream.nullInputStream()).settings();
        return TestNodes.ready(Node.start(settings, () -> {}));
    }

    private void write(String name, String text) throws IOException {
        Files.writeString(dir.resolve(name), text);
    }

    private static String as(int port, String user, String password, String... command) {
        try (var c = new RawConnection(port)) {
            String login = c.call("AUTH", user, password);
            return login.equals("+OK") ? c.call(command) : login;
        }
    }

    private static boolean accepts(Node node, String user, String password) {
        return ask(node, "AUTH", user, password).equals("+OK");
    }

    @Test
    void givenARewrittenFile_whenRequirepassIsChanged_thenAWarningSaysHowToUseIt()
            throws Exception {
        Path file = dir.resolve("redis.conf");
        try (Node node = start("requirepass first")) {
            assertThat(as(node.port(), "default", "first", "CONFIG", "REWRITE")).isEqualTo("+OK");
        }
        assertThat(checkConfig(file)).doesNotContain("requirepass");
        write("redis.conf", Files.readString(file).replace("first", "second"));
        assertThat(checkConfig(file)).contains("warning: requirepass has no effect", "nopass");

        try (Node node = start(Files.readString(file).replaceAll("#[0-9a-f]{64}", "nopass"))) {
            assertThat(accepts(node, "default", "second")).isTrue();
            assertThat(accepts(node, "default", "first")).isFalse();
        }
    }

    private static String checkConfig(Path file) {
        var out = new ByteArrayOutputStream();
        CheckConfig.run(
                List.of(file.toString()),
                new CommandTable(Families.all()).catalog(),
                InputStream.nullInputStream(),
                new PrintStream(out));
        return out.toString(StandardCharsets.UTF_8);
    }

    @Test
    void givenAnAclFileFromWindows_whenItIsLoadedAndSaved_thenRedisReadsTheSameUsers()
            throws Exception {
        Path file = dir.resolve("users.acl");
        Files.writeString(
                file,
                "\uFEFFuser default off\r\n\r\n# ours\r\nuser ann on >pw +acl (+get %R~a*)\r\n");
        try (Node node = start("aclfile users.acl")) {
            assertThat(ask(node, "SET", "a", "1")).startsWith("-NOAUTH");
            assertThat(as(node.port(), "ann", "pw", "ACL", "SAVE")).isEqualTo("+OK");

            try (var redis = Judge.startOldest(dir, "--aclfile", file.toString())) {
                for (int port : List.of(node.port(), redis.port())) {
                    assertThat(as(port, "ann", "pw", "GET", "a")).isEqualTo("$-1");
                    assertThat(as(port, "ann", "pw", "GET", "b")).startsWith("-NOPERM");
                }
            }
        }
    }

    @Test
    void givenAnAclFileWithAMistake_whenItIsLoaded_thenNothingChanges() throws Exception {
        write("users.acl", "user ann on >pw +@all");
        try (Node node = start("aclfile users.acl\nrequirepass locked")) {
            write("users.acl", "user bob on >pw\nuser ann hidden");

            assertThat(as(node.port(), "ann", "pw", "ACL", "LOAD"))
                    .contains("users.acl:2: Syntax error")
                    .doesNotContain("hidden");

            assertThat(as(node.port(), "default", "locked", "ACL", "USERS"))
                    .isEqualTo("[$ann $default]");
            assertThat(ask(node, "PING")).startsWith("-NOAUTH");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "aclfile missing, No such file",
        "requirepass-file empty, no password",
        "requirepass-file comments, only comments",
        "masterauth-file comments, only comments",
        "requirepass-file unclear, line 1 may be a comment",
        "user ann >hidden +nosuch, +nosuch",
        "user ann hidden, Syntax error",
        "user ann;user ann, Duplicate",
        "user ann;aclfile empty, both",
        "rename-command nosuch hidden, No such command",
        "rename-command get set, already exists",
        "rename-command get hidden x, wrong number"
    })
    void givenALockThatCannotBeSet_whenTheNodeStarts_thenItRefuses(String lines, String reason)
            throws Exception {
        write("empty", "");
        write("comments", "# hidden\n");
        write("unclear", "#hidden\nsecret\n");

        assertThatThrownBy(() -> start(lines.replace(';', '\n')))
                .hasMessageContaining(reason)
                .hasMessageNotContaining("hidden");
    }

    @Test
    void givenAUserTwiceInTheFile_whenItIsLoaded_thenTheErrorIsThatOfRedis() throws Exception {
        write("users", "");
        try (var node = start("aclfile users")) {
            write("users", "user al on\nuser al off\n");

            assertThat(ask(node, "ACL", "LOAD"))
                    .isEqualTo(
                            "-ERR WARNING: Duplicate user 'al' found on line 2. WARNING: ACL errors detected, no change to the previously active ACL rules was performed");
        }
    }

    @Test
    void givenCommentsInThePasswordFiles_whenTheNodeStarts_thenOnlyThePasswordCounts()
            throws Exception {
        write("password", "# rotated in March\nsecret\n");
        try (Node node = start("requirepass-file password\nmasterauth-file password")) {
            assertThat(ask(node, "AUTH", "# rotated in March")).startsWith("-WRONGPASS");
            assertThat(as(node.port(), "default", "secret", "CONFIG", "GET", "masterauth"))
                    .contains("secret");
        }
    }

    @Test
    void givenAPasswordThatIsCommentedOut_whenTheFileIsReloaded_thenNeitherFormLogsIn()
            throws Exception {
        write("password", "old\nnew\n");
        try (Node node = start("requirepass-file password")) {
            write("password", "#old\nnew\n");

            Await.until("it is revoked", () -> ask(node, "AUTH", "old").startsWith("-WRONGPASS"));
            assertThat(ask(node, "AUTH", "#old")).startsWith("-WRONGPASS");
            assertThat(ask(node, "AUTH", "new")).isEqualTo("+OK");
        }
    }

    @Test
    void givenOnlyACommentIsLeft_whenTheFileIsReloaded_thenThePasswordStays() throws Exception {
        write("password", "#secret\n");
        try (var node =
                new ServerProcess(
                        Kind.DUNLIN,
                        dir,
                        15_000,
                        "--cluster-enabled no",
                        "--requirepass-file",
                        dir.resolve("password"))) {
            Await.until("it is ready", () -> node.log().contains("ready port"));
            write("password", "# rotated in March\n");
            Await.until("it is refused", () -> node.log().contains("only comments"));

            assertThat(node.log()).contains("begins with #").doesNotContain("March");
            assertThat(as(node.port(), "default", "#secret", "PING")).isEqualTo("+PONG");
        }
    }

    @Test
    void givenUsersThatChanged_whenTheConfigurationIsRewritten_thenTheyAreThereAfterARestart()
            throws Exception {
        String before;
        var own = PosixFilePermissions.fromString("rw-r-----");
        try (Node node = start("user gone on nopass\nuser default on nopass ~* &* +@all")) {
            Files.setPosixFilePermissions(dir.resolve("redis.conf"), own);
            ask(node, "ACL", "DELUSER", "gone");
            ask(
                    node,
                    Words.of(
                            "ACL SETUSER o'hara on >pw {} db=1 {} {}",
                            "~\u00ff\"*",
                            "(~(a) +get)",
                            "(%R~* %W~* ~a)"));
            before = ask(node, "ACL", "LIST");

            assertThat(ask(node, "CONFIG", "REWRITE")).isEqualTo("+OK");
        }
        try (Node node = restart()) {
            assertThat(ask(node, "ACL", "LIST")).isEqualTo(before).contains("o'hara");
            assertThat(Files.getPosixFilePermissions(dir.resolve("redis.conf"))).isEqualTo(own);
        }
    }

    @Test
    void givenSecretsInFiles_whenTheyAreRenewed_thenNobodyIsDisconnectedWhoStillExists()
            throws Exception {
        write("password", "old\n");
        write("users.acl", "user ann on >old +ping\nuser bob on >old");
        try (Node node =
                        start(
                                "requirepass-file password\nmasterauth-file password\naclfile users.acl\naclfile-auto-reload yes");
                var ann = new RawConnection(node.port());
                var bob = new RawConnection(node.port())) {
            ann.call("AUTH", "ann", "old");
            bob.call("AUTH", "bob", "old");

            write("password", "renewed\r\nspare\r\n");
            write("users.acl", "user ann on >renewed +ping");

            assertThat(bob.isClosedByPeer()).isTrue();
            Await.until(
                    "all are read",
                    () ->
                            as(node.port(), "default", "spare", "CONFIG", "GET", "masterauth")
                                    .endsWith("$renewed]"));
            assertThat(ann.call("PING")).isEqualTo("+PONG");
            assertThat(accepts(node, "ann", "renewed")).isTrue();
            assertThat(accepts(node, "default", "old")).isFalse();
            assertThat(as(node.port(), "default", "renewed", "CONFIG", "REWRITE")).isEqualTo("+OK");
            assertThat(Files.readString(dir.resolve("redis.conf"))).doesNotContain("renewed");
        }
    }

    @Test
    void givenAnAclFileWithMistakes_whenItIsReloaded_thenRevokedAccessEndsAndNoneIsGranted()
            throws Exception {
        write(
                "users.acl",
                """
                user default on >admin +@all
                user gone on >old +ping
                user ann on >old +ping
                user typo on >old >kept +ping
                user opened on >old +ping
                user twice on >old +ping
                """);
        try (Node node = start("aclfile users.acl\naclfile-auto-reload yes");
                var gone = new RawConnection(node.port())) {
            gone.call("AUTH", "gone", "old");

            write(
                    "users.acl",
                    """
                    user ann on >renewed +ping
                    user typo on >kept >added +ping +echo +@nonsense
                    usr opened on nopass +ping
                    user twice on >old +ping
                    user twice off
                    user new on >new +@nonsense
                    userdefault on >admin +@all
                    """);

            assertThat(gone.isClosedByPeer()).isTrue();
            assertThat(
                            Stream.of(
                                            "gone old",
                                            "ann old",
                                            "ann renewed",
                                            "typo old",
                                            "typo kept",
                                            "typo added",
                                            "opened old",
                                            "opened any",
                                            "twice old",
                                            "new new",
                                            "default admin",
                                            "default any")
                                    .filter(login ->
                                            accepts(node, Words.of(login)[0], Words.of(login)[1])))
                    .containsExactly("ann renewed", "typo kept", "opened old", "default admin");
            assertThat(as(node.port(), "typo", "kept", "ECHO", "a")).startsWith("-NOPERM");
        }
    }

    @Test
    void givenATypoInTheNameOfDefault_whenTheFileIsReloaded_thenTheNodeKeepsItsPassword()
            throws Exception {
        write("users.acl", "user default on >admin +@all\n");
        try (Node node = start("aclfile users.acl\naclfile-auto-reload yes")) {
            write("users.acl", "user defualt on >admin +@all\n");

            Await.until("it is reloaded", () -> accepts(node, "defualt", "admin"));
            assertThat(accepts(node, "default", "any")).isFalse();
            assertThat(accepts(node, "default", "admin")).isTrue();
        }
    }

    @Test
    void givenRenamedCommands_whenClientsAndTheLogUseThem_thenOnlyTheLogKnowsTheOldNames()
            throws Exception {
        try (Node node =
                start(
                        "appendonly yes\nrename-command DEL \"\"\nrename-command SET Put\nuser ann on >pw ~* +@all -set")) {
            assertThat(ask(node, "SET", "a", "1")).startsWith("-ERR unknown command");
            assertThat(ask(node, "EVAL", "redis.call('del', 'a')", "0"))
                    .contains("Unknown Redis command");
            assertThat(as(node.port(), "ann", "pw", "PUT", "a", "1")).startsWith("-NOPERM");
            ask(node, "PUT", "a", "1");
            ask(node, "PUT", "b", "2", "EX", "1000");
            ask(node, "PUT", "c", "3");
            ask(node, "EXPIRE", "c", "-1");
        }
        try (Node node = restart()) {
            assertThat(ask(node, "MGET", "a", "b", "c")).isEqualTo("[$1 $2 $-1]");
        }
    }

    @Test
    void
            givenACertificateWithTheNameOfAUser_whenItsClientConnects_thenItIsThatUserWhileThatIsEnabled()
                    throws Exception {
        try (var servers = new TlsServers(dir)) {
            var node =
                    servers.node(
                            "--tls-auth-clients-user CN",
                            "--user client on +@all",
                            "--user default off");

            assertThat(node.ask("ACL", "WHOAMI")).isEqualTo("$client");
            node.ask("ACL", "SETUSER", "client", "off");
            assertThat(node.ask("ACL", "WHOAMI")).startsWith("-NOAUTH");
        }
    }

    @Test
    void givenASelectorWithAParenthesisTooMany_whenSetOrSaved_thenTheFileStillLoads()
            throws Exception {
        String before = "user app on nopass (+get ~cache:*))\n";
        write("users.acl", before);
        try (Node node = start("aclfile " + dir.resolve("users.acl") + "\n")) {
            assertThat(ask(node, "ACL", "SETUSER", "other", "(+get ~cache:*))"))
                    .contains("cannot end with ')'");
            assertThat(ask(node, "ACL", "SETUSER", "", "on")).startsWith("-ERR Usernames");
            assertThat(ask(node, "ACL", "SAVE")).startsWith("-ERR");
            assertThat(dir.resolve("users.acl")).hasContent(before);

            assertThat(ask(node, "ACL", "SETUSER", "app", "clearselectors", "(+get ~cache:*[)])"))
                    .isEqualTo("+OK");
            assertThat(ask(node, "ACL", "SAVE")).isEqualTo("+OK");
        }
        try (Node node = restart()) {
            assertThat(as(node.port(), "app", "x", "GET", "cache:(a)")).isEqualTo("$-1");
        }
    }
}
