// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.observe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.RecentDenial;
import dev.dunlin.base.cluster.UserCounters;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// INFO userstats and INFO denials.
class UserStatsTest {
    /// It has every separator of INFO.
    private static final String APP = "app:#;commands=9,%41+<b>";

    @TempDir private Path dir;
    @AutoClose private Node node;
    @AutoClose private RawConnection admin;
    @AutoClose private RawConnection app;

    @BeforeEach
    void start() throws Exception {
        Path users = dir.resolve("users.acl");
        Files.writeString(users, "user " + APP + " on nopass ~a* &* +@all -@dangerous +info\n");
        node = TestNodes.start(dir, "aclfile", users.toString());
        admin = new RawConnection(node.port());
        app = new RawConnection(node.port());
        assertThat(app.call("AUTH", APP, "x")).isEqualTo("+OK");
        admin.call("CONFIG", "RESETSTAT");
    }

    private Map<String, String> info(String section) {
        return Info.parse(admin.call("INFO", section).substring(1));
    }

    private UserCounters counters() {
        return UserCounters.of(info("userstats")).stream()
                .filter(user -> user.name().equals(APP))
                .findFirst()
                .orElse(UserCounters.none(APP));
    }

    private long microseconds(String... commands) {
        Map<String, String> stats = info("commandstats");
        long sum = 0;
        for (String command : commands) {
            String line = stats.getOrDefault("cmdstat_" + command, "");
            sum += Long.parseLong(line.replaceAll(".*,usec=(\\d+),.*", "$1"));
        }
        return sum;
    }

    private List<RecentDenial> denials() {
        return RecentDenial.of(info("denials"));
    }

    @Test
    void givenAPipeline_whenItHasRun_thenItsUserHasItsCommandsBytesAndTime() {
        String pipeline = "SET a 1\r\n" + "GET a\r\n".repeat(40) + "KEYS *\r\n";
        app.send(pipeline).skipReplies(41);
        String refusal = app.reply();

        UserCounters counted = counters();
        assertThat(counted.commands()).isEqualTo(41);
        assertThat(counted.bytesIn()).isEqualTo(pipeline.length());
        assertThat(counted.bytesOut()).isEqualTo(5 + 40 * 7 + refusal.length() + 2);
        assertThat(counted.denials()).isOne();
        assertThat(counted.microseconds() - microseconds("set", "get")).isBetween(0L, 1L);
    }

    @Test
    void givenAScriptInATransaction_whenItHasRun_thenItsTimeCountsOnce() {
        app.call("MULTI");
        app.call("EVAL", "for i = 1, 100 do redis.call('INCR', 'a') end", "0");
        app.call("EXEC");

        assertThat(counters().commands()).isEqualTo(103);
        assertThat(counters().microseconds() - microseconds("multi", "exec")).isBetween(0L, 1L);
    }

    @Test
    void givenABlockedClient_whenAnotherUserWakesIt_thenItHasOneCommandAndOnlyItsExecutionTime() {
        app.send("BLPOP a 0\r\n");
        Await.until("blocked", () -> "1".equals(info("clients").get("blocked_clients")));
        UserCounters blocked = counters();
        admin.call("EVAL", "for i = 1, 100000 do end", "0");
        assertThat(counters()).isEqualTo(blocked);

        admin.call("LPUSH", "a", "x");
        app.reply();

        assertThat(counters().commands()).isOne();
        assertThat(counters().bytesOut()).isEqualTo("*2\r\n$1\r\na\r\n$1\r\nx\r\n".length());
        assertThat(counters().microseconds()).isEqualTo(microseconds("blpop"));
    }

    @Test
    void givenCounters_whenRulesChange_thenTheyStayUntilAResetOrTheUsersDeletion() {
        app.call("PING");
        admin.call("ACL", "SETUSER", APP, "+keys");
        assertThat(admin.call("ACL", "LOAD")).isEqualTo("+OK");
        assertThat(counters().commands()).isOne();

        admin.call("CONFIG", "RESETSTAT");
        assertThat(counters()).isEqualTo(UserCounters.none(APP));

        app.call("KEYS", "*");
        admin.call("ACL", "DELUSER", APP);
        admin.call("ACL", "LOAD");
        assertThat(counters()).isEqualTo(UserCounters.none(APP));
        assertThat(denials()).isEmpty();
    }

    @Test
    void givenDenials_whenListed_thenTheyNameTheCommandUntilTheRulesChange() {
        app.call("EVAL", "return redis.call('KEYS', '*')", "0");
        app.call("KEYS", "*");
        app.call("GET", "secret1");
        app.call("GET", "secret2");
        admin.call("AUTH", APP + "2", "wrong");
        admin.call("ACL", "LOAD");

        assertThat(denials())
                .extracting(
                        RecentDenial::user,
                        RecentDenial::command,
                        RecentDenial::reason,
                        RecentDenial::count,
                        RecentDenial::dangerous)
                .containsExactlyInAnyOrder(
                        tuple(APP, "keys", "command", 2L, true),
                        tuple(APP, "get", "key", 2L, false));
        admin.call("ACL", "SETUSER", APP, "+keys");
        assertThat(denials()).isEmpty();
        assertThat(counters().denials()).isEqualTo(4);
    }

    @Test
    void givenNamesOfUsers_whenInfoIsRead_thenOnlyACallerWhoMayListThemAndAsksSeesThem() {
        app.call("KEYS", "*");

        assertThat(admin.call("INFO", "everything", "all", "default"))
                .doesNotContain("userstat", "denial");
        assertThat(app.call("INFO", "userstats", "denials"))
                .contains("users_visible:0")
                .doesNotContain("userstat_", "denial_");
        assertThat(app.call("EVAL", "return redis.call('INFO', 'userstats')", "0"))
                .contains("users_visible:0");
        admin.call("ACL", "SETUSER", APP, "+acl|users");
        assertThat(app.call("INFO", "userstats")).contains("users_visible:1", "name=default;");
    }

    @Test
    void givenAReplicasLink_whenItAcknowledges_thenThatCountsForNobody() {
        admin.call("ACL", "SETUSER", APP, "+psync", "+replconf");
        app.send("PSYNC ? -1\r\n");
        Await.until("the replica", () -> "1".equals(info("replication").get("connected_slaves")));
        UserCounters before = counters();

        app.send("REPLCONF ACK 0\r\n");
        Await.until("its ACK", () -> info("commandstats").containsKey("cmdstat_replconf"));

        assertThat(counters().commands()).isEqualTo(before.commands());
        assertThat(counters().bytesIn()).isEqualTo(before.bytesIn());
    }
}
