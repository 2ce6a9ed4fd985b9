// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.model.Bytes;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.clusterbus.store.NodesConf;
import dev.dunlin.clusterbus.testkit.BusNode;
import dev.dunlin.clusterbus.wire.DecodeFailure;
import dev.dunlin.clusterbus.wire.PublishBody;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.InfoField;
import dev.dunlin.testkit.Io;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.RedisServer;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Our bus as a member of clusters of real redis-server processes, which judge it.
///
/// `-Dinterop.stableMs=60000` is the long form of the test for flapping.
@SystemTest
class RedisInteropTest {
    private static final long NODE_TIMEOUT_MS = 1500;
    private static final long STABLE_MS = Repetition.of("interop.stableMs", 5_000, 15_000);

    @TempDir Path directory;
    private final List<RedisServer> servers = new ArrayList<>();
    private final List<BusNode> nodes = new ArrayList<>();

    @BeforeEach
    void createCluster() throws Exception {

        for (int i = 0; i < 3; i++) {
            servers.add(RedisServer.inCluster(directory, NODE_TIMEOUT_MS));
        }
        var addresses = servers.stream().map(server -> "127.0.0.1:" + server.port()).toList();
        Programs.run("redis-cli", "--cluster", "create", addresses, "--cluster-yes");
    }

    @AfterEach
    void stopAll() throws Exception {
        for (BusNode node : nodes) {
            node.close();
        }
        for (RedisServer server : servers) {
            server.close();
        }
        for (BusNode node : nodes) {
            assertThat(node.host.failure).isNull();
        }
    }

    @Test
    @Tag(Repetition.TAG)
    void givenClusterOfRedis_whenWeMeetIt_thenAllAgreeAndNothingFlaps() throws Exception {
        BusNode node = join();

        assertThat(node.view().health().ok()).isTrue();
        for (RedisServer server : servers) {
            NodeView seen = seen(node, server);
            assertThat(seen.slots().toString()).isEqualTo(slotsOf(server));
            assertThat(seen.configEpoch()).isEqualTo(epochOf(server));
            assertThat(server.line(node.id()))
                    .contains("127.0.0.1:" + node.port() + "@" + node.busPort() + " master");
            // Redis does not save at once what it learns from gossip.
            server.call("cluster", "saveconfig");
            var saved = NodesConf.read(server.nodesConf(), false);
            assertThat(saved.myself().id().value()).isEqualTo(server.id());
            assertThat(saved.myself().slots()).isEqualTo(seen.slots());
            assertThat(saved.nodes()).hasSize(4);
        }
        Await.holds(
                "all see all connected and healthy",
                STABLE_MS,
                () -> everyoneSeesEveryone() && logsShowNoTrouble());
        var stats = node.bus().linkStats();
        assertThat(stats.ignoredParts()).isZero();
        for (DecodeFailure reason : DecodeFailure.values()) {
            assertThat(stats.decodeFailures(reason)).as(reason.name()).isZero();
        }
    }

    @Test
    void givenWeHaveSlots_whenRedisPrimaryDies_thenWeVoteItsReplicaIntoOffice() throws Exception {
        BusNode node = join();
        // Four primaries with slots need three votes: of the two redis that are left, and ours.
        giveSlots(node);
        RedisServer primary = servers.get(0);
        RedisServer replica = addReplica(primary);
        String slots = slotsOf(primary);

        primary.kill();

        String replicaId = replica.id();
        until("the replica takes over", () -> replica.line(replicaId).contains("myself,master"));
        assertThat(replica.log()).contains("Failover election won");
        until("we know", () -> seen(node, replica).slots().toString().equals(slots));
        assertThat(seen(node, replica).isPrimary()).isTrue();
        assertThat(Files.readString(node.config().nodesConf()))
                .contains("lastVoteEpoch " + epochOf(replica));
    }

    @Test
    void givenSlotsOfARedis_whenWeTakeThem_thenEveryRedisRoutesThemToUs() throws Exception {
        BusNode node = join();

        giveSlots(node);

        for (RedisServer server : servers) {
            until("slots are ours", () -> server.line(node.id()).endsWith(" 0-99"));
            assertThat(server.call("cluster", "slots")).contains(node.id());
        }
        assertThat(node.view().me().slots()).isEqualTo(SlotSet.of(new SlotRange(0, 99)));
        until("cluster is ok", () -> stateIsOk(servers.getFirst()));
    }

    @Test
    @Tag(Repetition.TAG)
    void givenWeReplicateARedis_whenItDies_thenWeTakeItsSlotsByElection() throws Exception {
        BusNode node = join();
        RedisServer primary = servers.get(0);
        String slots = slotsOf(primary);
        var primaryId = new NodeId(primary.id());
        node.succeed(new ClusterCommand.Replicate(primaryId.value(), true));
        assertThat(node.host.orders).containsExactly("replicateFrom " + primaryId);
        node.reportLinkUp(primaryId, 1);
        for (RedisServer server : servers) {
            until("seen as replica", () -> server.line(node.id()).contains(" slave " + primaryId));
        }

        node.reportLinkUp(primaryId, 1);
        primary.kill();

        until("we are promoted", () -> node.view().isPrimary());
        assertThat(node.host.orders).last().isEqualTo("becomePrimary");
        assertThat(node.view().me().slots().toString()).isEqualTo(slots);
        for (RedisServer server : servers.subList(1, 3)) {
            until(
                    "redis agrees",
                    () ->
                            server.line(node.id()).contains(" master - ")
                                    && server.line(node.id()).endsWith(" connected " + slots));
            until("cluster is ok", () -> stateIsOk(server));
        }
    }

    @Test
    @Tag(Repetition.TAG)
    void givenWeReplicateARedis_whenFailoverIsAsked_thenItHandsOverAndFollowsUs() throws Exception {
        BusNode node = join();
        RedisServer primary = servers.get(0);
        var primaryId = new NodeId(primary.id());
        String slots = slotsOf(primary);
        node.execute(new ClusterCommand.Replicate(primaryId.value(), true));
        node.reportLinkUp(primaryId, 0);
        until("seen as replica", () -> primary.line(node.id()).contains(" slave " + primaryId));

        node.succeed(new ClusterCommand.Failover(ClusterCommand.FailoverMode.COORDINATED));

        until("we are promoted", () -> node.view().isPrimary());
        assertThat(node.view().me().slots().toString()).isEqualTo(slots);
        until(
                "the old primary follows",
                () -> primary.line(primaryId.value()).contains("slave " + node.id()));
    }

    @Test
    @Tag(Repetition.TAG)
    void givenRedisReplicatesUs_whenFailoverIsAsked_thenWePauseAndHandOver() throws Exception {
        BusNode node = join();
        giveSlots(node);
        RedisServer replica = addServer(servers.getFirst());
        replica.call("cluster", "replicate", node.id());
        // A voter that does not know the new role yet refuses.
        becomesKnownAs(replica, node.id());
        String replicaId = replica.id();

        // Without data to sync, the offsets meet at zero.
        replica.call("cluster", "failover");
        until("we pause", () -> node.host.orders.contains("pauseWrites"));
        node.bus().writesPaused(0);

        until("it is primary", () -> replica.line(replicaId).contains("myself,master"));
        until("we follow", () -> !node.view().isPrimary());
        // The view changes first, then nodes.conf, and only then does the data loop get its orders.
        until(
                "we replicate",
                () ->
                        node.host.orders.containsAll(
                                List.of("resumeWrites", "replicateFrom " + replicaId)));
    }

    @Test
    void givenPublishers_whenMessagesAreSent_thenBothSidesHearEachOther() throws Exception {
        BusNode node = join();
        RedisServer server = servers.getFirst();

        server.call("publish", "chan", "from redis");
        until("delivered", () -> node.host.delivered.size() == 1);
        assertThat(node.host.delivered)
                .containsExactly(new PublishBody(Bytes.of("chan"), Bytes.of("from redis")));

        long before = received(server);
        assertThat(
                        node.bus()
                                .publish(
                                        false,
                                        new PublishBody(Bytes.of("chan"), Bytes.of("from us"))))
                .isTrue();
        until("heard", () -> received(server) == before + 1);
    }

    @Test
    void givenWeLeave_whenWeComeBackWithOurFile_thenWeAreTheSameMember() throws Exception {
        BusNode node = join();
        giveSlots(node);
        String id = node.id();

        node.bus().close();
        for (RedisServer server : servers) {
            until("gone", () -> server.line(id).contains("fail"));
        }
        node.restart();

        assertThat(node.id()).isEqualTo(id);
        assertThat(node.view().me().slots()).isEqualTo(SlotSet.of(new SlotRange(0, 99)));
        until("back", this::everyoneSeesEveryone);
    }

    @Test
    void givenOurDataLoopHangs_whenNodeTimeoutPasses_thenRedisMarksUsFailedUntilItTurnsAgain()
            throws Exception {
        BusNode node = join();

        node.host.millisSinceLastTurn = NODE_TIMEOUT_MS + 1;
        for (RedisServer server : servers) {
            until("failed", () -> server.line(node.id()).contains("master,fail "));
        }

        node.host.millisSinceLastTurn = 0;
        until("back", this::everyoneSeesEveryone);
    }

    /// Same as [Await#until], but a failure also shows how each node sees the cluster.
    private void until(String what, Await.Condition condition) {
        Await.until(what, Await.TIMEOUT_MS, condition, this::views);
    }

    private String views() throws IOException {
        var views = new StringBuilder();
        for (BusNode node : nodes) {
            views.append("\n\nour node ").append(node.id());
            node.view().nodes().values().forEach(view -> views.append("\n").append(view));
        }
        for (RedisServer server : servers) {
            views.append("\n\nredis ").append(server.port()).append("\n");
            views.append(server.isAlive() ? server.call("cluster", "nodes") : "dead");
        }
        return views.toString();
    }

    private BusNode join() throws Exception {
        var node = new BusNode(directory, NODE_TIMEOUT_MS);
        nodes.add(node);
        RedisServer first = servers.getFirst();
        node.meet(first.port(), first.busPort());
        until("all know all", this::everyoneSeesEveryone);
        until("we see the cluster ok", () -> node.view().health().ok());
        return node;
    }

    /// Slots 0-99 move from the first server to us, as a resharding tool would do it.
    private void giveSlots(BusNode node) throws Exception {
        RedisServer first = servers.getFirst();
        for (int slot = 0; slot < 100; slot++) {
            node.succeed(new ClusterCommand.SetSlotImporting(slot, first.id()));
            node.succeed(new ClusterCommand.SetSlotNode(slot, node.id(), 0));
        }
        for (RedisServer server : servers) {
            until("the others agree", () -> server.line(node.id()).endsWith(" 0-99"));
        }
    }

    private RedisServer addReplica(RedisServer primary) throws Exception {
        RedisServer replica = addServer(primary);
        replica.call("cluster", "replicate", primary.id());
        until(
                "synced",
                () -> replica.call("info", "replication").contains("master_link_status:up"));
        becomesKnownAs(replica, primary.id());
        return replica;
    }

    private void becomesKnownAs(RedisServer replica, String primaryId) throws Exception {
        until(
                "known as replica",
                () -> {
                    String line = "slave " + primaryId;
                    for (RedisServer server : servers) {
                        if (!server.line(replica.id()).contains(line)) {
                            return false;
                        }
                    }
                    return nodes.stream().noneMatch(node -> isPrimaryOrUnknown(node, replica));
                });
    }

    private RedisServer addServer(RedisServer contact) throws Exception {
        RedisServer server = RedisServer.inCluster(directory, NODE_TIMEOUT_MS);
        servers.add(server);
        server.call("cluster", "meet", "127.0.0.1", contact.port(), contact.busPort());
        until("all know it", this::everyoneSeesEveryone);
        return server;
    }

    private boolean everyoneSeesEveryone() throws IOException {
        int members = servers.size() + nodes.size();
        for (RedisServer server : servers) {
            List<String> lines = server.call("cluster", "nodes").lines().toList();
            if (lines.size() != members
                    || lines.stream()
                            .anyMatch(line ->
                                    line.contains("fail")
                                            || line.contains("handshake")
                                            || line.contains("noaddr")
                                            || line.contains("disconnected"))) {
                return false;
            }
        }
        for (BusNode node : nodes) {
            var view = node.view();
            if (view.nodes().size() != members
                    || view.nodes().values().stream()
                            .anyMatch(other ->
                                    !other.connected()
                                            || other.flags().isSuspected()
                                            || other.flags().isFailed()
                                            || other.flags().isHandshake())) {
                return false;
            }
        }
        return true;
    }

    /// {@return whether no server has logged that it dropped our messages, our links or us}
    private boolean logsShowNoTrouble() throws IOException {
        for (RedisServer server : servers) {
            String log = server.log();
            for (String trouble :
                    List.of(
                            "Bad message length",
                            "Node failure",
                            "FAIL message",
                            "I/O error",
                            "unknown extension")) {
                if (log.lines().anyMatch(line -> line.contains(trouble))) {
                    return false;
                }
            }
        }
        return true;
    }

    private static boolean stateIsOk(RedisServer server) throws IOException {
        return server.call("cluster", "info").contains("cluster_state:ok");
    }

    private static NodeView seen(BusNode node, RedisServer server) throws IOException {
        String id = server.id();
        return Objects.requireNonNull(node.view().node(new NodeId(id)), "not known: " + id);
    }

    private static boolean isPrimaryOrUnknown(BusNode node, RedisServer server) {
        NodeView view = node.view().node(new NodeId(Io.get(server::id)));
        return view == null || view.isPrimary();
    }

    private static String slotsOf(RedisServer server) throws IOException {
        return fields(server).skip(8).collect(Collectors.joining(" "));
    }

    private static long epochOf(RedisServer server) throws IOException {
        return Long.parseLong(fields(server).skip(6).findFirst().orElseThrow());
    }

    private static Stream<String> fields(RedisServer server) throws IOException {
        return Stream.of(server.line(server.id()).split(" ", -1));
    }

    private static long received(RedisServer server) throws IOException {
        String count =
                InfoField.value(
                        server.call("cluster", "info"), "cluster_stats_messages_publish_received");
        return count.isEmpty() ? 0 : Long.parseLong(count);
    }
}
