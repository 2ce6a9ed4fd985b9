// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.cluster;

import static dev.dunlin.node.server.TestNodes.ask;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AnnouncedIpTest {
    @TempDir private Path dir;

    /// Virtual time, and a name that exists from some instant on.
    private long nowMs = 1000;

    private AnnouncedIp with(String ip, long existsFromMs) {
        return new AnnouncedIp(
                name -> {
                    if (nowMs < existsFromMs) {
                        throw new UnknownHostException(name);
                    }
                    return InetAddress.getByName(ip);
                },
                () -> nowMs,
                ms -> nowMs += ms);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "10.1.2.3", "fd00::12"})
    void givenAnAddress_whenFound_thenItIsTheSame(String announced) throws Exception {
        assertThat(with("10.9.9.9", Long.MAX_VALUE).find(announced)).isEqualTo(announced);
    }

    @Test
    void givenANameThatComesLate_whenFound_thenItIsWaitedFor() throws Exception {
        assertThat(with("10.1.2.3", 55_000).find("shard-0-1")).isEqualTo("10.1.2.3");
        assertThat(nowMs).isEqualTo(55_000);
        assertThat(with("fe80::1%1", 0).find("shard-0-1")).isEqualTo("fe80::1");
    }

    @Test
    void givenANameThatNeverComes_whenAMinuteIsOver_thenTheErrorSaysWhich() {
        assertThatThrownBy(() -> with("10.1.2.3", Long.MAX_VALUE).find("shard-0-1"))
                .isInstanceOf(IOException.class)
                .hasMessage(
                        "cluster-announce-ip shard-0-1 has no address after 60 s of looking it up");
        assertThat(nowMs).isEqualTo(61_000);
    }

    @Test
    void givenAName_whenANodeStartsAndLaterGetsAnother_thenItAnnouncesTheAddress()
            throws Exception {
        try (Node node =
                TestNodes.start(dir, "cluster-enabled yes", "cluster-announce-ip localhost")) {
            assertThat(ask(node, "CLUSTER", "NODES")).contains(" 127.0.0.1:" + node.port() + "@");
            assertThat(ask(node, "CONFIG", "GET", "cluster-announce-ip"))
                    .isEqualTo("[$cluster-announce-ip $localhost]");

            assertThat(ask(node, "CONFIG", "SET", "cluster-announce-ip", "127.0.0.9"))
                    .isEqualTo("+OK");
            Await.until(
                    "the other is announced",
                    () -> ask(node, "CLUSTER", "NODES").contains(" 127.0.0.9:"));
            ask(node, "CONFIG", "SET", "cluster-announce-ip", "localhost");
            Await.until(
                    "the name's address is announced",
                    () -> ask(node, "CLUSTER", "NODES").contains(" 127.0.0.1:"));
        }
    }
}
