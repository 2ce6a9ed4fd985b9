// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.clients;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The counters and waits that CLIENT LIST shows.
class ClientListTest {
    @AutoClose private Node node;
    @AutoClose private RawConnection client;

    @BeforeEach
    void start(@TempDir Path dir) throws Exception {
        node = TestNodes.start(dir);
        client = new RawConnection(node.port());
        client.send("CLIENT SETNAME a\r\n").reply();
    }

    @Test
    void givenCommandsOfEachKind_whenTheyHaveRun_thenTheyAreCountedAsInRedis() {
        client.send("MULTI\r\nPING\r\nEXEC\r\nUNKNOWN\r\n").skipReplies(4);
        assertThat(line()).contains(" tot-net-in=46 ", " tot-cmds=4 ");

        client.call("EVAL", "return redis.call('ping')", "0");
        assertThat(line()).contains(" tot-cmds=6 ");
    }

    @Test
    void givenABlockedCommand_whenItEnds_thenItCountsAndTheWaitIsGone() {
        client.send("BLPOP jobs 0\r\n");
        Await.until("it waits", () -> line().contains(" tot-net-out=5 tot-cmds=1 wait=command "));

        TestNodes.ask(node, "RPUSH", "jobs", "job");

        assertThat(client.reply()).isEqualTo("[$jobs $job]");
        assertThat(line()).endsWith(" tot-net-out=28 tot-cmds=2 wait= wait-ms=0");
    }

    @Test
    void givenAHeldCommand_whenEachTickTriesItAgain_thenItsWaitKeepsGrowing() {
        TestNodes.ask(node, "CLIENT", "PAUSE", "600000", "WRITE");
        client.send("SET a 1\r\n");

        Await.until("it has waited", () -> line().matches(".* wait=held wait-ms=([3-9]..|.{4,})"));
        TestNodes.ask(node, "CLIENT", "UNPAUSE");

        assertThat(client.reply()).isEqualTo("+OK");
        assertThat(line()).endsWith(" tot-cmds=2 wait= wait-ms=0");
    }

    private String line() {
        return TestNodes.ask(node, "CLIENT", "LIST")
                .lines()
                .filter(line -> line.contains(" name=a "))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void givenAClient_whenItAsksAboutItself_thenItGetsOnlyFieldsThatRedis74Has() {
        TestNodes.ask(node, "ACL", "SETUSER", "default", "-get");
        client.call("GET", "a");

        for (String line : List.of(client.call("CLIENT", "INFO"), client.call("ACL", "LOG"))) {
            assertThat(line)
                    .contains(" flags=N db=0 ", " lib-ver=")
                    .doesNotContain("tot-cmds", "wait");
        }
    }

    @Test
    void givenAUserWhoseNameIsNotAscii_whenItsClientIsShown_thenTheNameHasItsOwnBytes() {
        String name = new String("büro".getBytes(UTF_8), ISO_8859_1);
        client.send("ACL SETUSER " + name + " on nopass +@all\r\nAUTH " + name + " x\r\nGET a\r\n")
                .skipReplies(3);

        for (String command :
                List.of("CLIENT LIST", "CLIENT INFO", "CLIENT LIST USER " + name, "ACL LOG")) {
            assertThat(client.send(command + "\r\n").reply()).contains(" user=" + name + " ");
        }
    }
}
