// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.security;

import static dev.dunlin.node.server.TestNodes.ask;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A connection that logs in as another user while it receives messages.
class ChangedLoginTest {
    @TempDir private Path dir;
    @AutoClose private Node node;
    @AutoClose private RawConnection pooled;

    @BeforeEach
    void logIn() throws Exception {
        node = TestNodes.start(dir);
        ask(node, "ACL SETUSER payroll on nopass +@all &salaries".split(" "));
        ask(node, "ACL SETUSER shop on nopass +@all &orders".split(" "));
        pooled = new RawConnection(node.port());
        pooled.call("HELLO", "3", "AUTH", "payroll", "x");
    }

    @ParameterizedTest
    @CsvSource({
        "SUBSCRIBE salaries, ACL DELUSER payroll",
        "PSUBSCRIBE salaries, ACL SETUSER payroll resetchannels",
        "SSUBSCRIBE salaries, ACL SETUSER payroll resetchannels",
        "MONITOR, ACL DELUSER payroll",
        "MONITOR, ACL SETUSER payroll -monitor"
    })
    void givenWhatTheFirstUserAskedFor_whenThatUserLosesTheRight_thenTheConnectionIsClosed(
            String request, String revocation) {
        pooled.call(request.split(" "));
        assertThat(pooled.call("AUTH", "shop", "x")).isEqualTo("+OK");

        ask(node, revocation.split(" "));

        assertThat(pooled.isClosedByPeer()).isTrue();
    }

    @Test
    void givenSubscriptionsOfTwoUsers_whenEachKeepsItsOwnChannel_thenTheConnectionStays() {
        pooled.send("SUBSCRIBE salaries\r\nAUTH shop x\r\nSUBSCRIBE orders\r\n").skipReplies(3);

        ask(node, "ACL", "SETUSER", "payroll", "-get");
        ask(node, "ACL", "SETUSER", "shop", "-get");
        pooled.call("UNSUBSCRIBE", "salaries");
        ask(node, "ACL", "DELUSER", "payroll");

        assertThat(pooled.call("PING")).isEqualTo("+PONG");
    }
}
