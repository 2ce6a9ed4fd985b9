// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.observe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.NodeStall;
import dev.dunlin.base.cluster.NodeStall.Reason;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.RespClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What INFO shows of stalls, and to whom. `StallEventsTest` in `cli` has those that need processes.
class StallsTest {
    private static final String USER = "a;b=c,d";

    @TempDir private Path dir;
    @AutoClose private Node node;
    @AutoClose private RespClient admin;
    @AutoClose private RespClient app;

    @BeforeEach
    void start() throws Exception {
        node = TestNodes.start(dir, "enable-debug-command", "yes", "slowlog-log-slower-than", "-1");
        admin = new RespClient(node.port());
        admin.call("ACL", "SETUSER", USER, "on", "nopass", "~*", "+info", "+debug");
        app = new RespClient(node.port());
        app.call("AUTH", USER, "any");
    }

    private static Map<String, String> info(RespClient client) throws IOException {
        return Info.parse(client.call("INFO", "stats", "stalls"));
    }

    private static List<Reason> reasons(RespClient client) throws IOException {
        return NodeStall.of(info(client)).stream().map(NodeStall::reason).toList();
    }

    /// A pause of the process can take the blame, but not every time.
    private void stall() {
        Await.until(
                "the command is a stall",
                () -> {
                    app.call("DEBUG", "SLEEP", "0.1234");
                    return reasons(admin).contains(Reason.ofCommand("debug", USER));
                });
    }

    @Test
    void givenNoSlowLog_whenACommandIsSlow_thenInfoHasItsNameUserAndTimeButNoArguments()
            throws Exception {
        long beforeMs = System.currentTimeMillis();
        stall();

        assertThat(NodeStall.of(info(admin)))
                .anySatisfy(stall -> {
                    assertThat(stall.reason().command()).isEqualTo("debug");
                    assertThat(stall.startMs())
                            .isBetween(beforeMs - 10, System.currentTimeMillis());
                });
        assertThat(admin.call("INFO", "stalls")).doesNotContain("SLEEP", "0.1234");
        assertThat(admin.call("INFO")).doesNotContain("# Stalls");
        assertThat(admin.call("SLOWLOG", "LEN")).isEqualTo("0");
        assertThat(admin.call("LATENCY", "LATEST")).isEmpty();
    }

    @Test
    void givenAUserWithoutTheSlowLog_whenItAsks_thenItGetsOnlyTheCounts() throws Exception {
        stall();

        assertThat(reasons(app)).isEmpty();
        assertThat(info(app)).containsEntry(NodeStall.READABLE_FIELD, "0");
        assertThat(Info.number(info(app), "stalls_command_ms", 0)).isGreaterThanOrEqualTo(100);

        admin.call("ACL", "SETUSER", USER, "+slowlog|get");
        assertThat(reasons(app)).isNotEmpty();
        assertThat(info(app)).containsEntry(NodeStall.READABLE_FIELD, "1");
    }

    @Test
    void givenACollection_whenInfoIsRead_thenItIsCounted() throws Exception {
        long before = Info.number(info(admin), "gc_pauses", -1);
        System.gc();

        assertThat(Info.number(info(admin), "gc_pauses", -1)).isGreaterThan(before);
        assertThat(info(admin)).containsKey("gc_pause_ms");
    }
}
