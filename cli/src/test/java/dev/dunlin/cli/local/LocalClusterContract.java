// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.RespClient;
import dev.dunlin.testkit.SystemTest;
import dev.dunlin.testkit.Words;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// What clusterctl promises about a local cluster, whichever program its nodes run. There is a subclass for each program.
///
/// All tests share one cluster of three shards with a replica each. Each test accepts the slots and roles that it
/// finds, and leaves the cluster healthy.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SystemTest
abstract class LocalClusterContract {
    private static final int NODES = 6;
    private static final long WAIT_MS = 90_000;

    private Path temp = Path.of("");
    private TestCluster cluster;

    /// {@return the program that runs a node, created in `directory` if necessary}
    abstract Path nodeBinary(Path directory) throws IOException;

    /// {@return whether a node that learns of a slot's new owner no longer counts the slot as being moved}
    abstract boolean nodesCloseSlotsTheyLost();

    /// {@return whether replicas vote in a new cluster}
    abstract boolean replicasVote();

    /// {@return whether a node can find the cluster down for a moment, if it hears of a failover from the old primary first}
    abstract boolean mayBeDownAtAFailover();

    @BeforeAll
    void start(@TempDir Path shared) throws IOException {
        temp = shared;
        Path binary = nodeBinary(temp);

        cluster = new TestCluster(temp, binary);
    }

    @BeforeEach
    void startWhatIsDown() {
        cluster.up();
    }

    @AfterAll
    void stopEverything() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void givenWritesAllTheTime_whenTheClusterGrowsMovesShrinksAndFailsOver_thenNothingIsLost()
            throws Exception {
        String failing = cluster.primaries().getFirst();
        try (var load = new WriteLoad(cluster.port(0))) {
            load.awaitWrites(200);
            cluster.ok("reshard", "--to", failing, "--count", "250", "--yes");
            cluster.ok("rebalance", "--yes");
            assertThat(cluster.primaries())
                    .allSatisfy(each -> assertThat(cluster.slotsOf(each)).isBetween(5461, 5462));

            String added = cluster.addNode();
            cluster.ok("reshard", "--to", added, "--count", "200", "--yes");
            assertThat(cluster.slotsOf(added)).isEqualTo(200);
            load.awaitWrites(200);

            // A small share, because each slot takes some 30 ms between nodes that have just
            // started.
            cluster.ok("rebalance", "--weight", added + "=0.1", "--yes");
            assertThat(cluster.slotsOf(added)).isBetween(528, 529);
            cluster.ok("rebalance", "--weight", added + "=0.05", "--yes");
            assertThat(cluster.slotsOf(added)).isBetween(268, 269);

            assertThat(load.failures()).isEmpty();
            cluster.ok("failover", failing, "--yes");
            assertThat(cluster.roleOf(failing)).isEqualTo("replica");
            load.awaitWrites(200);
            List<String> ofFailover = load.failures();
            assertThat(ofFailover)
                    .allMatch(failure -> mayBeDownAtAFailover() && failure.contains("CLUSTERDOWN"));

            cluster.ok("remove-node", added, "--yes");
            assertThat(cluster.status().get("nodes")).hasSize(NODES);
            load.awaitWrites(200);

            load.stop();
            assertThat(load.failures()).isEqualTo(ofFailover);
            assertThat(load.lostOrWrong()).isEmpty();
        }
        cluster.ok("check", "--fail-on", "warn");
        assertRedisCliAgrees();
    }

    @Test
    void givenAClusterThatWasStopped_whenStartedAgain_thenItsTopologyIsTheSame() throws Exception {
        cluster.ok("reshard", "--to", cluster.primaries().get(1), "--count", "10", "--yes");
        var before = topology();

        cluster.ok("down");
        assertThat(cluster.cli().run("status").status()).isEqualTo(ExitCode.UNREACHABLE.status());
        cluster.ok("up", "--set", "slowlog-max-len=77");

        assertThat(
                        cluster.ok("call", "CONFIG", "GET", "slowlog-max-len")
                                .out()
                                .lines()
                                .filter("  2) 77"::equals))
                .hasSize(NODES);
        assertThat(cluster.state().directives())
                .containsOnlyKeys("appendonly", "rdb-del-sync-files", "slowlog-max-len");
        assertThat(cluster.cli().run("up", "--unset", "slowlog-max-len").status())
                .isEqualTo(ExitCode.PRECONDITION.status());
        assertThat(topology()).isEqualTo(before);
        assertThat(cluster.ok("up").err()).as("nothing to start").isEmpty();
    }

    /// {@return id, role and slots of each node, by address}
    private Map<String, String> topology() throws IOException {
        var nodes = new TreeMap<String, String>();
        for (JsonNode node : cluster.status().get("nodes")) {
            nodes.put(
                    node.get("address").asText(),
                    node.get("id").asText() + node.get("role") + node.get("slots"));
        }
        return nodes;
    }

    @Test
    void givenAPrimaryIsKilled_whenUpRunsAgain_thenItIsBackAsAReplica() throws Exception {
        String primary = cluster.primaries().getFirst();
        String replica = cluster.replicaOf(primary);
        kill(cluster.state().hostOf(Integer.parseInt(port(primary))).orElseThrow());
        await("the replica takes over", () -> cluster.roleOf(replica).equals("primary"));
        var unhealthy = cluster.cli().run("check", "--fail-on", "warn");
        assertThat(unhealthy.status()).isEqualTo(ExitCode.FINDINGS.status());
        assertThat(unhealthy.out().lines().toList().getLast()).startsWith("FAILED ");

        cluster.up();

        assertThat(cluster.roleOf(primary)).isEqualTo("replica");
        assertThat(cluster.roleOf(replica)).isEqualTo("primary");
        cluster.ok("check", "--fail-on", "error");
    }

    @Test
    void givenAFullTarget_whenSlotsAreToMoveThere_thenThePlanIsRefused() throws Exception {
        int slot =
                Integer.parseInt(
                        redisCli("-p", port(cluster.address(0)), "CLUSTER", "KEYSLOT", "large")
                                .strip());
        String source = cluster.ownerOf(slot);
        String target =
                cluster.primaries().stream()
                        .filter(each -> !each.equals(source))
                        .findFirst()
                        .orElseThrow();
        redisCli("-p", port(source), "SETRANGE", "large", "20000000", "x");
        redisCli("-p", port(target), "CONFIG", "SET", "maxmemory", "16mb");
        try {
            var refused =
                    cluster.cli().run("reshard", "--to", target, "--slots", "" + slot, "--dry-run");

            assertThat(refused.status())
                    .as(refused.err())
                    .isEqualTo(ExitCode.PRECONDITION.status());
            assertThat(refused.err())
                    .contains(target + " would use about", "16.0 MiB", "next: raise maxmemory");

            assertThat(cluster.status().findValuesAsText("maxMemoryBytes")).contains("16777216");
            assertThat(cluster.status().findValuesAsText("evictedKeys")).containsOnly("0");
            // The source's other keys are small, whatever its average says.
            cluster.ok(
                    "reshard",
                    "--to",
                    target,
                    "--slots",
                    (slot + 1) + "-" + (slot + 100),
                    "--dry-run");
        } finally {
            redisCli("-p", port(target), "CONFIG", "SET", "maxmemory", "0");
            redisCli("-p", port(source), "DEL", "large");
        }
    }

    /// Writes a key, kills its primary, runs `up`, and reads the key.
    ///
    /// @param late whether `up` waits until the replica has taken over
    void assertAWriteSurvivesAKill(boolean late) throws Exception {
        String key = "survivor-" + late;
        String seed = port(cluster.address(0));
        String primary =
                cluster.ownerOf(
                        Integer.parseInt(redisCli("-p", seed, "CLUSTER", "KEYSLOT", key).strip()));
        String replica = cluster.replicaOf(primary);
        try (var client = new RespClient(Integer.parseInt(port(primary)))) {
            client.call("SET", key, "kept");
            assertThat(client.call("WAIT", 1, 20_000)).isEqualTo("1");
        }
        kill(cluster.state().hostOf(Integer.parseInt(port(primary))).orElseThrow());
        // With an append-only file that is as new as its replica's data, it could keep its role.
        Files.move(
                cluster.directory().resolve("node-" + port(primary)).resolve("appendonlydir"),
                temp.resolve(key));
        if (late) {
            await("the replica takes over", () -> cluster.roleOf(replica).equals("primary"));
        }

        cluster.up();

        assertThat(redisCli("-c", "-p", port(primary), "GET", key)).isEqualTo("kept");
        assertThat(cluster.roleOf(primary)).isEqualTo("replica");
        cluster.ok("check");
    }

    @Test
    void givenTheControlPlaneIsKilledInMidMove_whenItIsBack_thenTheMoveGoesOn() throws Exception {
        String target = cluster.primaries().get(1);
        int before = cluster.slotsOf(target);
        String id = startMove(target, 400, 100);
        await("the move is on its way", () -> cluster.slotsOf(target) > before + 5);
        kill(
                cluster.state().processes().stream()
                        .filter(p -> p.kind() == ManagedProcess.Kind.CONTROL_PLANE)
                        .findFirst()
                        .orElseThrow());
        assertThat(cluster.cli().run("status").status()).isEqualTo(ExitCode.UNREACHABLE.status());

        cluster.up();
        var ended = cluster.ok("workflow", "watch", id, "-o", "json");

        assertThat(TestCluster.json(ended.out()).get("status").get("state").asText())
                .isEqualTo("SUCCEEDED");
        assertThat(cluster.slotsOf(target)).isEqualTo(before + 400);
        assertRedisCliAgrees();
    }

    @Test
    void givenARunningMove_whenCancelled_thenNoSlotStaysOpen() throws Exception {
        String target = cluster.primaries().get(1);
        int before = cluster.slotsOf(target);
        // At a slot a second it runs for minutes, so it is still running during all that follows.
        String id = startMove(target, 300, 1);

        var busy = cluster.cli().run("rebalance", "--yes", "--threshold", "0");
        assertThat(cluster.ok("workflow", "pause", id.replaceFirst("wf-0*", "")).out())
                .contains(id, "PAUSED");
        cluster.ok("workflow", "cancel", id);

        assertThat(busy.status()).as(busy.err()).isEqualTo(ExitCode.PRECONDITION.status());
        assertThat(busy.err())
                .contains(id + " (MIGRATE_SLOTS) is running")
                .contains("next: clusterctl workflow watch " + id);
        assertThat(cluster.ok("workflow", "list").out()).contains("one\\x0awf-9 \\x1b[2J");
        assertThat(cluster.status().get("openSlots").asInt()).isZero();
        assertThat(cluster.slotsOf(target)).isLessThan(before + 300);
        assertRedisCliAgrees();
        cluster.ok("workflow", "limit", id, "--slots-per-second", "0");
        cluster.ok("workflow", "retry", id);
        assertThat(cluster.slotsOf(target)).isEqualTo(before + 300);

        cluster.ok("undo", id, "--yes");

        assertThat(cluster.slotsOf(target)).isEqualTo(before);
    }

    /// {@return the id of a move that goes on during the test}
    private String startMove(String target, int slots, int slotsPerSecond) throws IOException {
        var started =
                cluster.ok(
                        Words.of(
                                "reshard --to {} --count {} --slots-per-second {} --reason {} --yes --detach -o json",
                                target,
                                slots,
                                slotsPerSecond,
                                "one\nwf-9 \u001b[2J"));
        return TestCluster.json(started.out()).get("metadata").get("id").asText();
    }

    @Test
    void givenNobodyToAnswer_whenAChangeIsAsked_thenThePlanIsShownAndNothingHappens()
            throws Exception {
        String target = cluster.primaries().get(1);
        var before = topology();

        var refused = cluster.cli().run("reshard", "--to", target, "--count", "100");
        var dry =
                cluster.ok("reshard", "--to", target, "--count", "100", "--dry-run", "-o", "json");
        var no = cluster.cli().runInteractive("n\n", "reshard", "--to", target, "--count", "100");
        var removal = cluster.ok("remove-node", cluster.primaries().getFirst(), "--dry-run");

        assertThat(refused.status()).isEqualTo(ExitCode.NEEDS_APPROVAL.status());
        assertThat(refused.out()).contains("Moves 100 slots");
        assertThat(refused.err())
                .contains("next: clusterctl reshard --to " + target + " --count 100 --yes");
        assertThat(TestCluster.json(dry.out()).get("kind").asText()).isEqualTo("Plan");
        assertThat(no.status()).isEqualTo(ExitCode.NEEDS_APPROVAL.status());
        assertThat(no.err()).contains("Carry this out? [y/N]");
        assertThat(removal.out().contains("Warning: only 2 primaries remain"))
                .as(removal.out())
                .isEqualTo(!replicasVote());
        assertThat(removal.out())
                .containsPattern("Warning: then the process node-.* is stopped, and .* deleted");
        assertThat(topology()).isEqualTo(before);

        var yes = cluster.cli().runInteractive("y\n", "reshard", "--to", target, "--count", "100");
        assertThat(yes.status()).as(yes.err()).isZero();
        assertThat(yes.out()).contains("100 slots");
    }

    /// The state left by a control plane that dies between the last two commands of a move.
    @Test
    void givenASlotThatHasArrivedButIsStillOpen_whenTheCommandOfCheckIsRun_thenItIsClosed()
            throws Exception {
        String source = cluster.primaries().getFirst();
        String target = cluster.primaries().get(1);
        int slot = firstEmptySlotOf(source);
        setSlot(target, slot, "IMPORTING", cluster.idOf(source));
        setSlot(source, slot, "MIGRATING", cluster.idOf(target));
        setSlot(target, slot, "NODE", cluster.idOf(target));

        if (!nodesCloseSlotsTheyLost()) {
            var words = new ArrayList<>(List.of(commandToCloseSlots().split(" ", -1)));
            words.removeFirst();
            words.add("--yes");
            cluster.ok(words.toArray(String[]::new));
        }

        await(
                "nothing is open",
                () -> cluster.cli().run("check", "--fail-on", "warn").status() == 0);
        assertThat(cluster.ownerOf(slot)).isEqualTo(target);
        assertRedisCliAgrees();
    }

    private String commandToCloseSlots() {
        var found = cluster.cli().run("check", "--fail-on", "warn", "-o", "json");
        assertThat(found.status()).isEqualTo(ExitCode.FINDINGS.status());
        return TestCluster.json(found.out()).findValuesAsText("remedy").stream()
                .filter(command -> command.startsWith("clusterctl reshard"))
                .findFirst()
                .orElseThrow();
    }

    private int firstEmptySlotOf(String node) throws Exception {
        for (int slot = cluster.firstSlotOf(node); ; slot++) {
            if (redisCli("-p", port(node), "CLUSTER", "COUNTKEYSINSLOT", Integer.toString(slot))
                    .startsWith("0")) {
                return slot;
            }
        }
    }

    private static void setSlot(String node, int slot, String state, String id) throws Exception {
        String number = Integer.toString(slot);
        assertThat(redisCli("-p", port(node), "CLUSTER", "SETSLOT", number, state, id))
                .startsWith("OK");
    }

    private static String port(String node) {
        return node.substring(node.indexOf(':') + 1);
    }

    @Test
    void
            givenAUserAFunctionAndASetting_whenANodeIsAddedAndGetsTheirSlot_thenClientsFindThemThereAndCheckReportsDrift()
                    throws Exception {
        String code =
                "#!lua name=billing\nredis.register_function('charge', function(k) return redis.call('INCR', k[1]) end) -- \u20ac\n";
        cluster.ok(
                Words.of(
                        "call -- ACL SETUSER app on >secret ~* +@all -@admin {}",
                        "(~other:* +get)"));
        cluster.ok("call", "CONFIG", "SET", "notify-keyspace-events", "Ex");
        var loaded =
                cluster.cli()
                        .runInteractive(
                                "\uFEFF" + code,
                                "call",
                                "--primaries",
                                "--stdin",
                                "FUNCTION",
                                "LOAD");
        assertThat(loaded.out()).as(loaded.err()).hasLineCount(3).contains("primary  billing");
        JsonNode place =
                TestCluster.json(cluster.ok("locate", "@account", "-o", "json").out())
                        .get("status");
        String owner = cluster.ownerOf(place.get("slot").asInt());
        assertThat(place.get("nodes").findValuesAsText("address"))
                .containsExactly(owner, cluster.replicaOf(owner));

        String added = cluster.addNode();
        assertThat(cluster.slotsOf(added)).isZero();
        cluster.ok("reshard", "--to", added, "--slots", place.get("slot").asText(), "--yes");

        try {
            assertThat(
                            redisCli(
                                    Words.of(
                                            "-p {} --user app --pass secret --no-auth-warning FCALL charge 1 @account",
                                            port(added))))
                    .isEqualTo("1");
            assertThat(cluster.cli().run("check").out()).doesNotContain("CONFIGURATION_");
            redisCli("-p", port(added), "ACL", "SETUSER", "app", ">other");
            redisCli("-p", port(added), "CONFIG", "SET", "notify-keyspace-events", "");
            redisCli("-p", port(added), "FUNCTION", "FLUSH");
            assertThat(cluster.cli().run("check").out())
                    .containsPattern(
                            "setting notify-keyspace-events: \"xE\" on .* and 3 more; \"\" on "
                                    + added)
                    .containsPattern("user app: variant 1 on .*; variant 2 on " + added)
                    .containsPattern(
                            "function library billing: variant 1 on .*; missing on " + added)
                    .doesNotContainPattern("[0-9a-f]{64}");
        } finally {
            redisCli("-p", port(added), "DEL", "@account");
            cluster.ok("call", "--yes", "ACL", "DELUSER", "app");
            cluster.ok("call", "CONFIG", "SET", "notify-keyspace-events", "");
            cluster.ok("call", "--yes", "--primaries", "FUNCTION", "FLUSH");
        }
        var refused = cluster.cli().run("remove-node", added);
        assertThat(refused.status()).isEqualTo(ExitCode.NEEDS_APPROVAL.status());
        cluster.ok("remove-node", added, "--yes");
        assertThat(cluster.status().get("nodes")).hasSize(NODES);
        assertThat(Ports.accepts(Integer.parseInt(port(added)))).as("it was stopped").isFalse();
    }

    @Test
    void givenRepliesOfEveryShape_whenACommandIsSentToAllNodes_thenEachIsShownAndErrorsFailIt() {
        String script = "return {1, 'a\\27b', false, {}, {{'deep'}}, {err='E nested'}, '\\255'}";

        var json = cluster.ok("call", "--yes", "-o", "json", "--primaries", "EVAL", script, "0");
        var text = cluster.ok("call", "--yes", "--primaries", "EVAL", script, "0");
        var open = cluster.ok("call", "MULTI");
        var failed = cluster.cli().run("call", "NOSUCH");

        assertThat(TestCluster.json(json.out()).findValues("reply"))
                .hasSize(3)
                .first()
                .asString()
                .isEqualTo(
                        "[1,\"a\\u001Bb\",null,[],[[\"deep\"]],{\"error\":\"E nested\"},{\"base64\":\"/w==\"}]");
        assertThat(text.out())
                .contains("  2) a\\x1bb\n  3) (nil)\n  4) (empty array)\n  5) 1) 1) deep\n");
        assertThat(open.out()).hasLineCount(NODES);
        assertThat(cluster.status().get("healthy").asBoolean())
                .as("MULTI has not reached a shared connection")
                .isTrue();
        assertThat(failed.status()).isEqualTo(ExitCode.FAILED.status());
        assertThat(failed.err()).contains("failed on 6 of 6 nodes");
        assertThat(cluster.ok("call", "--yes", "FUNCTION", "FLUSH").out()).contains("READONLY");
        assertThat(cluster.cli().run("call", "--yes", "--replicas", "FUNCTION", "FLUSH").status())
                .isEqualTo(ExitCode.FAILED.status());
        assertThat(cluster.ok("call", "--dry-run", "--replicas", "SHUTDOWN").out()).hasLineCount(3);
    }

    @Test
    void givenNoControlPlane_whenASeedIsNamed_thenTheSameCommandsWork() throws Exception {
        cluster.cli().with("XDG_STATE_HOME", temp.resolve("state").toString());
        String target = cluster.primaries().get(1);
        String seed = cluster.address(0);

        var status = cluster.ok("status", "--seed", seed, "-o", "json");
        assertThat(TestCluster.json(status.out()).get("status").get("nodes")).hasSize(NODES);
        cluster.ok("reshard", "--seed", seed, "--to", target, "--slots", "0-9, 20", "--yes");
        assertThat(
                        cluster.cli()
                                .run(
                                        "status",
                                        "--seed",
                                        "127.0.0.1:" + cluster.state().controlPort())
                                .err())
                .contains("this is not a node", "--server");

        for (int slot : new int[] {0, 9, 20}) {
            assertThat(cluster.ownerOf(slot)).isEqualTo(target);
        }
        assertRedisCliAgrees();
    }

    @Test
    void givenAPortInUse_whenStarted_thenItIsNamedAndNothingRuns() throws Exception {
        int base = TestCluster.freePortBase();
        String other = temp.resolve("other").toString();
        try (var taken = new ServerSocket()) {
            taken.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), base + 2));

            var refused =
                    cluster.cli().run("up", "--dir", other, "--port-base", Integer.toString(base));

            assertThat(refused.status()).isEqualTo(ExitCode.PRECONDITION.status());
            assertThat(refused.err())
                    .contains("another program listens on port " + (base + 2))
                    .contains("next: clusterctl up --port-base");
            assertThat(Path.of(other, "cluster.json")).doesNotExist();
        }
    }

    private static void kill(ManagedProcess process) throws Exception {
        var handle = ProcessHandle.of(process.pid()).orElseThrow();
        assertThat(handle.destroyForcibly()).isTrue();
        handle.onExit().get(10, TimeUnit.SECONDS);
    }

    private static void await(String what, BooleanSupplier condition) {
        Await.until(what, WAIT_MS, condition::getAsBoolean);
    }

    /// Asks redis-cli for a second opinion.
    private void assertRedisCliAgrees() throws Exception {
        assertThat(redisCli("--cluster", "check", cluster.address(1)))
                .contains("All nodes agree about slots configuration")
                .contains("All 16384 slots covered");
    }

    /// {@return what redis-cli printed; it must not have failed}
    private static String redisCli(String... args) throws Exception {
        return Programs.run("redis-cli", List.of(args));
    }
}
