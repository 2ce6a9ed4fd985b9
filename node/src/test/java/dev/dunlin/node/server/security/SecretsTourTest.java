// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.AclGenerator;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.command.table.CommandTable;
import dev.dunlin.node.server.Families;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.node.server.ServerProcess.Kind;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Ports;
import dev.dunlin.testkit.SystemTest;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node is given passwords in every way there is, and runs every command. None of them may show where operators and their tools look.
@SystemTest
class SecretsTourTest {
    private static final String PLANTED = "planted";

    /// These would end the node, keep the connection or hold up others.
    private static final Pattern LEFT_OUT =
            Pattern.compile("shutdown|p?sync|monitor|replconf|slowlog\\|reset");

    private static final String WITH_SECRETS =
            """
            AUTH planted-wrong
            AUTH default planted-wrong
            AUTH default planted-wrong planted-more
            HELLO 2 SETNAME keys AUTH default planted-wrong
            HELLO 2 AUTH default planted-wrong AUTH default planted-file
            ACL SETUSER bob on >planted-rule
            ACL SETUSER bob <planted-never
            ACL DRYRUN bob AUTH planted-dry
            CONFIG SET requirepass planted-set masterauth planted-master
            CONFIG SET tls-key-file-pass planted-key tls-client-key-file-pass planted-client
            CONFIG SET maxmemory wrong primaryauth planted-alias
            CONFIG SET requirepass planted with planted space
            SET k v
            MIGRATE 127.0.0.1 PORT k 0 1000 AUTH planted-one AUTH planted-two
            MIGRATE 127.0.0.1 PORT "" 0 1000 AUTH2 ann planted-three KEYS k
            MULTI
            AUTH default planted-queued
            EXEC
            ACL LOAD
            """;

    @TempDir private Path dir;

    @Test
    void givenPlantedSecrets_whenEveryCommandHasRun_thenNothingShowsThem() throws Exception {
        Path password = Files.writeString(dir.resolve("password"), "planted-file");
        Path users = Files.writeString(dir.resolve("users.acl"), "user ann on >planted-acl");
        int http = Ports.free();
        try (Node other = TestNodes.start(dir, "requirepass", "another");
                var node =
                        new ServerProcess(
                                Kind.DUNLIN,
                                dir,
                                15_000,
                                "--cluster-enabled no",
                                "--loglevel debug",
                                "--audit-logfile audit.log",
                                "--appendonly yes",
                                "--slowlog-log-slower-than 0",
                                "--slowlog-max-len 10000",
                                "--commandlog-request-larger-than 0",
                                "--http-port",
                                http,
                                "--aclfile",
                                users,
                                "--requirepass-file",
                                password,
                                "--masterauth-file",
                                password)) {
            Await.until("it is ready", () -> node.log().contains("ready port"));
            try (var monitor = logIn(node);
                    var c = logIn(node)) {
                monitor.call("MONITOR");
                runEveryCommand(node);
                Files.writeString(users, "user ann on planted-mistake");
                WITH_SECRETS
                        .replace("PORT", "" + other.port())
                        .lines()
                        .forEach(line -> c.send(line + "\r\n").reply());
                c.call("REPLICAOF", "127.0.0.1", "" + other.port());
                Await.until(
                        "its password is refused", () -> node.log().contains("handshake failed"));
                c.call("ECHO", "the end");

                assertThat(
                                Stream.generate(monitor::reply)
                                        .takeWhile(line -> !line.contains("the end")))
                        .hasSizeGreaterThan(250)
                        .noneMatch(line -> line.contains(PLANTED));
                for (String line :
                        List.of(
                                "SLOWLOG GET -1",
                                "COMMANDLOG GET -1 large-request",
                                "INFO everything",
                                "CLIENT LIST",
                                "ACL LOG 100",
                                "ACL LIST")) {
                    assertThat(c.send(line + "\r\n").reply().split(" ", -1))
                            .as(line)
                            .hasSizeGreaterThan(10)
                            .noneMatch(word -> word.contains(PLANTED));
                }
            }
            try (InputStream metrics =
                    URI.create("http://127.0.0.1:" + http + "/metrics").toURL().openStream()) {
                assertThat(new String(metrics.readAllBytes(), UTF_8))
                        .contains("# TYPE")
                        .doesNotContain(PLANTED);
            }
            node.kill();
            try (Stream<Path> files = Files.walk(node.home())) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    assertThat(Files.readString(file, ISO_8859_1))
                            .as("%s", file)
                            .doesNotContain(PLANTED);
                }
            }
        }
    }

    private static void runEveryCommand(ServerProcess node) {
        for (Command row : new CommandTable(Families.all()).allRows()) {
            if (!LEFT_OUT.matcher(row.name()).matches()) {
                // Without numbers, no command waits or connects to anything.
                try (var c = logIn(node)) {
                    c.call(AclGenerator.call(row, () -> "x").toArray(String[]::new));
                }
            }
        }
    }

    private static RawConnection logIn(ServerProcess node) {
        var c = new RawConnection(node.port());
        assertThat(c.call("AUTH", "planted-file")).isEqualTo("+OK");
        return c;
    }
}
