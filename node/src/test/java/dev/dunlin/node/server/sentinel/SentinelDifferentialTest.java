// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.sentinel;

import static dev.dunlin.node.server.RawConnection.once;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestShard;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Judge;
import dev.dunlin.testkit.Opened;
import dev.dunlin.testkit.Ports;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.RedisServer;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntConsumer;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares the Sentinel port with `redis-server --sentinel` 8.8. Each side has three machines, of which the first has the primary.
/// The second is asked, and its replica is the preferred one.
@SystemTest
class SentinelDifferentialTest {
    private static final int TIMEOUT_MS = 4000;
    private static final List<Integer> PRIORITIES = List.of(100, 10, 100);

    /// The events that clients act on. The others tell of the steps of Sentinel's own election.
    private static final List<String> EVENTS =
            List.of("+switch-master", "+slave", "+sentinel", "+sdown", "-sdown");

    /// Times and counters.
    private static final Pattern VARYING =
            Pattern.compile(
                    "\\$(link-\\S+|last-\\S+|info-refresh|role-reported-time|.-down-time|config-epoch|slave-repl-offset|master-link-down-time|voted-leader\\S*|version|id) [$:][^ \\]]+");

    private static final List<String> COMMANDS =
            List.of(
                    "PING",
                    "PING text",
                    "HELLO",
                    "HELLO 2 SETNAME app",
                    "HELLO 4",
                    "ROLE",
                    "AUTH secret",
                    "AUTH default secret",
                    "AUTH nobody secret",
                    "CLIENT GETNAME",
                    "CLIENT SETNAME app",
                    "CLIENT SETINFO lib-name app",
                    "CLIENT TRACKING ON OPTIN",
                    "CLIENT CACHING YES",
                    "CLIENT NO-EVICT ON",
                    "CLIENT REPLY ON",
                    "CLIENT NO-TOUCH ON",
                    "CLIENT MAINT_NOTIFICATIONS ON",
                    "SELECT 0",
                    "GET a",
                    "READONLY",
                    "CLUSTER SLOTS",
                    "SENTINEL",
                    "SENTINEL NONSENSE",
                    "SENTINEL MASTERS",
                    "SENTINEL MASTER mymaster",
                    "SENTINEL MASTER other",
                    "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster",
                    "SENTINEL GET-MASTER-ADDR-BY-NAME other",
                    "SENTINEL REPLICAS mymaster",
                    "SENTINEL SLAVES mymaster",
                    "SENTINEL REPLICAS other",
                    "SENTINEL SENTINELS mymaster",
                    "SENTINEL CKQUORUM mymaster",
                    "SENTINEL FAILOVER other",
                    "INFO sentinel",
                    "INFO a b c d e f g h i j k l sentinel",
                    "SUBSCRIBE +switch-master",
                    "PING",
                    "SENTINEL MASTERS");

    @AutoClose private final TestShard shard = new TestShard();
    @AutoClose private final Opened<AutoCloseable> opened = new Opened<>();
    @TempDir private Path dir;

    /// @param names what stands for each port in a transcript
    private record Side(int port, Map<String, String> names, IntConsumer kill) {
        String plain(String reply) {
            String text = VARYING.matcher(reply).replaceAll("$1").replaceAll("[0-9a-f]{40}", "ID");
            text =
                    Pattern.compile("\\d{4,5}")
                            .matcher(text)
                            .replaceAll(
                                    number -> names.getOrDefault(number.group(), number.group()));
            // Errors have the form of Redis 7.2, as on the other ports; see KnownDifferences.
            text = text.replaceFirst(", with args beginning with: $", "");
            // Nodes are listed in any order.
            return text.startsWith("[[")
                    ? new TreeSet<>(List.of(text.replaceAll("^\\[\\[|]]$", "").split("] \\[", -1)))
                            .toString()
                    : text;
        }

        List<String> transcript() {
            try (var client = new RawConnection(port)) {
                return COMMANDS.stream()
                        .map(line -> line + " -> " + plain(client.call(line.split(" ", -1))))
                        .toList();
            }
        }

        String ask(String subcommand) {
            return plain(once(port, "SENTINEL", subcommand, "mymaster"));
        }
    }

    @Test
    void givenTheSameMachines_whenAskedAndWhenThePrimaryFails_thenRepliesAndEventsAreTheSame()
            throws Exception {
        Side redis = redis();
        Side dunlin = dunlin();
        for (Side side : List.of(redis, dunlin)) {
            Await.until(
                    "both replicas are in sync, and both other Sentinels are connected",
                    () ->
                            count(side.ask("REPLICAS"), "link-status $ok") == 2
                                    && count(side.ask("SENTINELS"), "$flags $sentinel ") == 2);
        }
        assertThat(dunlin.transcript()).containsExactlyElementsOf(redis.transcript());

        var subscribers = List.of(subscribe(redis), subscribe(dunlin));
        redis.kill.accept(0);
        dunlin.kill.accept(0);
        Set<String> expected = events(redis, subscribers.getFirst());
        assertThat(expected)
                .anyMatch(event ->
                        event.contains("+switch-master $mymaster 127.0.0.1 NODE0 127.0.0.1 NODE1"));
        assertThat(events(dunlin, subscribers.getLast())).isEqualTo(expected);
        for (String subcommand :
                List.of("MASTER", "GET-MASTER-ADDR-BY-NAME", "SENTINELS", "CKQUORUM")) {
            Await.until(
                    subcommand + " is " + redis.ask(subcommand),
                    () -> dunlin.ask(subcommand).equals(redis.ask(subcommand)));
        }
        assertThat(dunlin.ask("REPLICAS"))
                .contains("$flags $s_down,slave,disconnected", "$flags $slave ");
    }

    private static int count(String text, String part) {
        return text.split(Pattern.quote(part), -1).length - 1;
    }

    private RawConnection subscribe(Side side) {
        var subscriber = opened.keep(new RawConnection(side.port));
        EVENTS.forEach(channel -> subscriber.call("SUBSCRIBE", channel));
        return subscriber;
    }

    /// {@return the events until the former primary is down as a replica and as a Sentinel} The latter comes before or after the switch.
    private static Set<String> events(Side side, RawConnection subscriber) {
        Set<String> events = new TreeSet<>();
        while (events.stream()
                        .filter(event ->
                                event.matches(
                                        ".*\\+sdown \\$(slave .* NODE0|sentinel .* SENTINEL0)( .*|])"))
                        .count()
                < 2) {
            events.add(side.plain(subscriber.reply()).replaceFirst("(\\$sentinel .*) @ .*", "$1]"));
        }
        return events;
    }

    private Side dunlin() throws Exception {
        List<Integer> standalonePorts = List.of(Ports.free(), Ports.free(), Ports.free());
        shard.form(
                dir,
                TIMEOUT_MS,
                node ->
                        List.of(
                                "standalone-port " + standalonePorts.get(node),
                                "replica-priority " + PRIORITIES.get(node),
                                "repl-ping-replica-period 3600"));
        Map<String, String> names = new HashMap<>();
        for (int i = 0; i < 3; i++) {
            names.put("" + standalonePorts.get(i), "NODE" + i);
            names.put("" + shard.sentinelPorts.get(i), "SENTINEL" + i);
        }
        return new Side(shard.sentinelPorts.get(1), names, node -> shard.nodes.get(node).close());
    }

    private Side redis() throws IOException {
        Map<String, String> names = new HashMap<>();
        List<RedisServer> servers = new ArrayList<>();
        List<Process> sentinels = new ArrayList<>();
        List<Integer> ports = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            Path folder = Files.createDirectory(dir.resolve("redis" + i));
            var server = opened.keep(Judge.REDIS_8_8.start(folder));
            server.ask(
                    "CONFIG",
                    "SET",
                    "repl-diskless-sync-delay",
                    "0",
                    "replica-priority",
                    "" + PRIORITIES.get(i));
            servers.add(server);
            names.put("" + server.port(), "NODE" + i);
            if (i > 0) {
                server.ask("REPLICAOF", "127.0.0.1", "" + servers.getFirst().port());
                Await.until("it is in sync", () -> server.info("master_link_status").equals("up"));
            }
        }
        for (int i = 0; i < 3; i++) {
            ports.add(Ports.free());
            names.put("" + ports.get(i), "SENTINEL" + i);
            sentinels.add(
                    sentinel(dir.resolve("redis" + i), ports.get(i), servers.getFirst().port()));
        }
        return new Side(
                ports.get(1),
                names,
                node -> {
                    sentinels.get(node).destroyForcibly();
                    servers.get(node).kill();
                });
    }

    private Process sentinel(Path folder, int port, int primary) throws IOException {
        Path file = folder.resolve("sentinel.conf");
        Files.writeString(
                file,
                """
                port %d
                bind 127.0.0.1
                dir %s
                sentinel monitor mymaster 127.0.0.1 %d 2
                sentinel down-after-milliseconds mymaster %d
                sentinel failover-timeout mymaster %d
                """
                        .formatted(port, folder, primary, TIMEOUT_MS, 2 * TIMEOUT_MS));
        Process process =
                Programs.start(
                        Programs.builder(Judge.REDIS_8_8.program(), file, "--sentinel"),
                        folder.resolve("sentinel.log"));
        opened.add(() -> process.destroyForcibly().waitFor());
        Await.until(
                "the Sentinel has started",
                () -> Files.readString(folder.resolve("sentinel.log")).contains("+monitor"));
        return process;
    }
}
