// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.sentinel;

import static dev.dunlin.node.server.RawConnection.once;
import static dev.dunlin.node.server.TestNodes.line;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestShard;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Judge;
import dev.dunlin.testkit.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Clients classify a server by a few commands. Each primary port must answer them as a primary of Redis 8.8 does, and
/// each replica port as its replica, whatever the node's role is. A standalone port must answer by the role.
class DataPortProbesTest {
    private static final List<String> PROBES =
            List.of(
                    "PING",
                    "SENTINEL MASTERS",
                    "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster",
                    "SENTINEL NONSENSE",
                    "COMMAND INFO sentinel",
                    "COMMAND LIST FILTERBY PATTERN sentinel*",
                    "CLUSTER INFO",
                    "CLUSTER NODES",
                    "CLUSTER SLOTS",
                    "CONFIG GET replica-read-only",
                    "CONFIG GET databases",
                    "SELECT 1",
                    "MGET a b",
                    "SET probe 1",
                    "DEL missing");

    /// What HELLO, ROLE and INFO say about the kind of server.
    private static final Pattern FACTS =
            Pattern.compile(
                    "\\$(mode|role) \\$\\w+|^\\[\\$(master|slave)|\\$connected|\\b(redis_mode|cluster_enabled|role"
                            + "|master_host|master_link_status|master_sync_in_progress|slave_read_only):[\\w.]+"
                            + "|connected_slaves:0");

    @AutoClose private final TestShard shard = new TestShard();
    private final List<Integer> standalonePorts = new ArrayList<>();
    @TempDir private Path dir;

    private static List<String> answers(int port) {
        List<String> answers = new ArrayList<>();
        try (var client = new RawConnection(port)) {
            PROBES.forEach(probe -> answers.add(probe + " " + client.call(probe.split(" ", -1))));
            for (String probe : List.of("HELLO", "ROLE", "INFO")) {
                FACTS.matcher(client.call(probe))
                        .results()
                        .map(MatchResult::group)
                        .forEach(answers::add);
            }
        }
        return answers;
    }

    @Test
    void givenEachPortInEachRole_whenProbedBeforeAndAfterAFailover_thenItAnswersAsRedis()
            throws Exception {
        List<String> ofPrimary;
        List<String> ofReplica;
        try (var primary = Judge.REDIS_8_8.start(Files.createDirectory(dir.resolve("primary")));
                var replica =
                        Judge.REDIS_8_8.start(Files.createDirectory(dir.resolve("replica")))) {
            once(primary.port(), "CONFIG", "SET", "repl-diskless-sync-delay", "0");
            once(replica.port(), "REPLICAOF", "127.0.0.1", "" + primary.port());
            awaitFollowing(replica.port(), primary.port());
            ofPrimary = answers(primary.port());
            ofReplica = answers(replica.port());
        }
        standalonePorts.addAll(List.of(Ports.free(), Ports.free(), Ports.free()));
        shard.form(dir, 30_000, node -> List.of("standalone-port " + standalonePorts.get(node)));
        compare(0, ofPrimary, ofReplica);

        assertThat(line(shard.nodes.get(1), "CLUSTER FAILOVER")).isEqualTo("+OK");
        Await.until("it takes over", () -> shard.isPrimary(1));
        for (int other : List.of(0, 2)) {
            awaitFollowing(shard.nodes.get(other).port(), shard.nodes.get(1).port());
        }

        compare(1, ofPrimary, ofReplica);
    }

    private static void awaitFollowing(int port, int primaryPort) {
        Await.until(
                "it follows", () -> once(port, "ROLE").contains(":" + primaryPort + " $connected"));
    }

    private void compare(int primary, List<String> ofPrimary, List<String> ofReplica) {
        int primaryPort = shard.primaryPorts.get(primary);
        for (int i = 0; i < 3; i++) {
            int port = shard.replicaPorts.get(i);
            awaitFollowing(port, primaryPort);
            assertThat(answers(port)).containsExactlyElementsOf(ofReplica);
            assertThat(once(port, "INFO", "replication")).contains("master_port:" + primaryPort);
            assertThat(answers(shard.primaryPorts.get(i))).containsExactlyElementsOf(ofPrimary);
            assertThat(answers(standalonePorts.get(i)))
                    .containsExactlyElementsOf(i == primary ? ofPrimary : ofReplica);
            assertThat(line(shard.nodes.get(i), "SENTINEL MASTERS")).contains("mymaster");
        }
    }

    @Test
    void givenTheDirective_whenSentinelIsSentToDataPorts_thenTheyAnswer() throws Exception {
        shard.form(dir, 30_000, _ -> List.of("sentinel-on-data-ports yes"));

        for (int i = 0; i < 3; i++) {
            assertThat(once(shard.primaryPorts.get(i), "SENTINEL", "MASTERS")).contains("mymaster");
            assertThat(once(shard.replicaPorts.get(i), "SENTINEL", "MASTERS")).contains("mymaster");
        }
    }
}
