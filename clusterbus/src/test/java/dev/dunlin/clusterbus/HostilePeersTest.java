// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus;

import static dev.dunlin.clusterbus.testkit.Frames.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.clusterbus.testkit.BusNode;
import dev.dunlin.clusterbus.wire.BusHeader;
import dev.dunlin.clusterbus.wire.BusMessage;
import dev.dunlin.clusterbus.wire.DecodeFailure;
import dev.dunlin.clusterbus.wire.Fail;
import dev.dunlin.clusterbus.wire.Gossip;
import dev.dunlin.clusterbus.wire.GossipEntry;
import dev.dunlin.clusterbus.wire.Meet;
import dev.dunlin.clusterbus.wire.MessageFlags;
import dev.dunlin.clusterbus.wire.Ping;
import dev.dunlin.clusterbus.wire.Pong;
import dev.dunlin.clusterbus.wire.Update;
import dev.dunlin.clusterbus.wire.ext.ForgottenNodeExt;
import dev.dunlin.testkit.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Anybody can reach a bus port. Whatever arrives there, three members carry on as before: same epochs, slots and members, nobody
/// suspected, commands answered. Each test leaves them like that for the next.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HostilePeersTest {
    private static final long NODE_TIMEOUT_MS = 2000;
    private static final long TIMEOUT_MS = 30_000;
    private static final int LENGTH_AT = 4;
    private static final int VERSION_AT = 8;
    private static final int TYPE_AT = 12;
    private static final int COUNT_AT = 14;

    @TempDir private static Path directory;
    private final List<BusNode> nodes = new ArrayList<>();
    private final Random random = new Random(11);

    @BeforeAll
    void createCluster() throws Exception {
        for (int i = 0; i < 3; i++) {
            nodes.add(new BusNode(directory, NODE_TIMEOUT_MS));
        }
        BusNode.formCluster(nodes);
        awaitSettled();
    }

    @AfterAll
    void stopAll() {
        nodes.forEach(BusNode::close);
    }

    @Test
    void givenFramesCutAtEveryByte_whenTheSenderLeaves_thenNothingOfThemIsLeft() throws Exception {
        String before = state();
        byte[] frame = pingOfUnknownNode();

        for (int cut = 0; cut < frame.length; cut++) {
            try (var socket = open()) {
                socket.getOutputStream().write(frame, 0, cut);
            }
        }

        assertAsBefore(before);
    }

    @ParameterizedTest
    @CsvSource({
        "0, 1380135522, BAD_SIGNATURE",
        "4, 0, TOO_SHORT",
        "4, 15, TOO_SHORT",
        "4, 2255, TOO_SHORT",
        "4, 2257, WRONG_LENGTH",
        "4, -1, TOO_LONG",
        "4, 2147483647, TOO_LONG",
    })
    void givenWordOfAHeaderThatIsWrong_whenItComes_thenItIsCountedAndNothingElse(
            int at, int value, DecodeFailure failure) throws Exception {
        byte[] frame = pingOfUnknownNode();
        ByteBuffer.wrap(frame).putInt(at, value);
        assertRejected(frame, failure);
    }

    @ParameterizedTest
    @CsvSource({
        VERSION_AT + ", 0, WRONG_VERSION",
        VERSION_AT + ", 2, WRONG_VERSION",
        VERSION_AT + ", 65535, WRONG_VERSION",
        COUNT_AT + ", 1, WRONG_LENGTH",
        COUNT_AT + ", 65535, WRONG_LENGTH",
        TYPE_AT + ", 32768, BAD_LIGHT_TYPE",
    })
    void givenFieldOfAHeaderThatIsWrong_whenItComes_thenItIsCountedAndNothingElse(
            int at, int value, DecodeFailure failure) throws Exception {
        byte[] frame = pingOfUnknownNode();
        ByteBuffer.wrap(frame).putShort(at, (short) value);
        assertRejected(frame, failure);
    }

    @Test
    void givenMessageOfUnknownType_whenItComes_thenItIsSkipped() throws Exception {
        String before = state();
        byte[] frame = pingOfUnknownNode();
        ByteBuffer.wrap(frame).putShort(TYPE_AT, (short) 99);
        try (var socket = open()) {
            socket.getOutputStream().write(frame);
            assertConnectionStillWorks(socket);
        }
        assertAsBefore(before);
    }

    private void assertRejected(byte[] frame, DecodeFailure failure) throws Exception {
        String before = state();
        long counted = victim().bus().linkStats().decodeFailures(failure);
        try (var socket = open()) {
            // One byte more makes up for a length that is too long by one.
            socket.getOutputStream().write(Arrays.copyOf(frame, frame.length + 1));

            Await.until(
                    "counted",
                    () -> victim().bus().linkStats().decodeFailures(failure) == counted + 1);
        }
        assertAsBefore(before);
    }

    @Test
    void givenThousandHalfOpenConnections_whenTheySendNoMore_thenTheyGoWithoutTakingMemory()
            throws Exception {
        String before = state();
        byte[] frame = pingOfUnknownNode();
        ByteBuffer.wrap(frame).putInt(LENGTH_AT, 8_000);
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < 1000; i++) {
                var socket = open();
                sockets.add(socket);
                socket.getOutputStream().write(frame, 0, i % 100);
            }
            Await.until("all are in", () -> victim().linkCount() >= 1000);
            assertUnchanged(before);

            Await.until("all are gone", () -> victim().linkCount() == 4);
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
        assertAsBefore(before);
    }

    @Test
    void givenNodeOfAnotherCluster_whenItSpeaksOfMembersAndOthers_thenNobodyIsAdoptedOrForgotten()
            throws Exception {
        String before = state();
        NodeId member = new NodeId(nodes.get(1).id());
        var gossip =
                new Gossip(
                        List.of(
                                entry(NodeId.random(random), NodeFlags.PRIMARY),
                                entry(member, NodeFlags.PRIMARY | NodeFlags.FAIL)),
                        List.of(new ForgottenNodeExt(member, 60)));
        BusHeader header = unknownNode();
        try (var socket = open()) {
            for (int i = 0; i < 50; i++) {
                write(socket, new Ping(header, gossip));
                write(socket, new Pong(header, gossip));
                write(socket, new Fail(header, member));
                write(socket, new Update(header, header.sender(), 99, SlotSet.ALL));
            }
            assertConnectionStillWorks(socket);
        }
        assertAsBefore(before);
    }

    @Test
    void givenFramesWithOurOwnId_whenTheyCome_thenTheyChangeNothing() throws Exception {
        String before = state();
        BusHeader mine = header(new NodeId(victim().id()), SlotSet.EMPTY, 99, 1, 1);
        try (var socket = open()) {
            for (int i = 0; i < 20; i++) {
                write(socket, new Ping(mine, Gossip.EMPTY));
                write(socket, new Meet(mine, Gossip.EMPTY));
                write(socket, new Pong(mine, Gossip.EMPTY));
                write(socket, new Update(mine, mine.sender(), 99, SlotSet.EMPTY));
            }
            assertConnectionStillWorks(socket);
        }
        assertAsBefore(before);
    }

    @Test
    void givenOldFramesOfAMember_whenTheyAreReplayed_thenSlotsAndEpochsStay() throws Exception {
        String before = state();
        BusNode member = nodes.get(1);
        var id = new NodeId(member.id());
        // Headers from before the member had slots, and from when it had all
        // of them under an old epoch.
        List<BusHeader> old =
                List.of(
                        header(id, SlotSet.EMPTY, 0, member),
                        header(id, SlotSet.ALL, 0, member),
                        header(id, SlotSet.of(new SlotRange(0, 99)), 0, member));
        for (int i = 0; i < 30; i++) {
            try (var socket = open()) {
                write(socket, new Ping(old.get(i % old.size()), Gossip.EMPTY));
                assertThat(socket.getInputStream().read()).isNotNegative();
            }
        }
        assertAsBefore(before);
    }

    @Test
    void givenTwoNodesOfOneNodesConf_whenBothRun_thenTheFirstKeepsItsPlaceAndNothingFlaps()
            throws Exception {
        String before = state();
        BusNode first = nodes.get(1);
        var copy = new BusNode(directory, NODE_TIMEOUT_MS);
        try (copy) {
            copy.stop();
            Files.writeString(
                    copy.config().nodesConf(), Files.readString(first.config().nodesConf()));

            copy.resume();

            assertThat(copy.id()).isEqualTo(first.id());
            Await.until(
                    "it has spoken",
                    () -> copy.view().nodes().values().stream().allMatch(NodeView::connected));
            Await.holds("nothing flaps", 3 * NODE_TIMEOUT_MS, () -> state().equals(before));
            assertThat(copy.view().lease().validAt(copy.bus().clock().nowMs())).isFalse();
        }
        assertAsBefore(before);
    }

    @Test
    void givenTwoMembersThatSwapTheirAddresses_whenTheyAreBack_thenEachIsFoundAndHasItsSlots()
            throws Exception {
        BusNode one = nodes.get(1);
        BusNode two = nodes.get(2);
        one.stop();
        two.stop();
        String file = Files.readString(one.config().nodesConf());
        Files.writeString(one.config().nodesConf(), Files.readString(two.config().nodesConf()));
        Files.writeString(two.config().nodesConf(), file);

        one.resume();
        two.resume();

        awaitSettled();
        var view = victim().view();
        for (BusNode node : List.of(one, two)) {
            var seen = Objects.requireNonNull(view.node(new NodeId(node.id())));
            assertThat(seen.address().port()).isEqualTo(node.port());
            assertThat(seen.slots()).isEqualTo(node.view().me().slots());
            assertThat(seen.slots().isEmpty()).isFalse();
        }
        assertThat(view.currentEpoch()).isEqualTo(3);
    }

    private BusNode victim() {
        return nodes.getFirst();
    }

    /// {@return all that must not change, as every member sees it}
    private String state() {
        var text = new StringBuilder();
        for (BusNode node : nodes) {
            var view = node.view();
            text.append(node.port()).append(" epoch ").append(view.currentEpoch());
            text.append(view.health().ok() ? " ok" : " down").append('\n');
            new TreeMap<>(view.nodes())
                    .values()
                    .forEach(other ->
                            text.append("  ")
                                    .append(other.id())
                                    .append(' ')
                                    .append(other.address())
                                    .append(' ')
                                    .append(other.flags().isSuspected())
                                    .append(other.flags().isFailed())
                                    .append(other.connected())
                                    .append(' ')
                                    .append(other.configEpoch())
                                    .append(' ')
                                    .append(other.slots())
                                    .append('\n'));
        }
        return text.toString();
    }

    /// Members are as they were, answer commands, and keep no connection to unknown nodes.
    private void assertAsBefore(String before) throws Exception {
        Await.until(
                "unknown nodes are disconnected",
                () -> nodes.stream().allMatch(node -> node.linkCount() == 4));
        assertUnchanged(before);
    }

    private void assertUnchanged(String before) throws Exception {
        for (BusNode node : nodes) {
            assertThat(node.execute(new ClusterCommand.AddSlots(List.of(new SlotRange(0, 0)))))
                    .isEqualTo(CommandResult.error("Slot 0 is already busy"));
            assertThat(node.host.failure).isNull();
        }
        // On a busy computer a member may have given up a link, and is opening another one.
        Await.until(
                "members are linked",
                () ->
                        nodes.stream()
                                .flatMap(node -> node.view().nodes().values().stream())
                                .allMatch(NodeView::connected));
        assertThat(state()).isEqualTo(before);
    }

    private void awaitSettled() throws Exception {
        Await.until(
                "all are linked both ways and agree",
                () ->
                        nodes.stream()
                                .allMatch(node ->
                                        node.view().health().ok()
                                                && node.view().nodes().size() == 3
                                                && node.linkCount() == 4
                                                && node.view().nodes().values().stream()
                                                        .allMatch(this::isWell)));
    }

    private boolean isWell(NodeView seen) {
        return seen.connected()
                && !seen.flags().isSuspected()
                && !seen.flags().isFailed()
                && (seen.flags().isMyself() || seen.inboundSinceMs() != 0)
                && seen.configEpoch() != 0;
    }

    private BusHeader unknownNode() {
        return header(NodeId.random(random), SlotSet.ALL, 99, 1, 1);
    }

    private byte[] pingOfUnknownNode() {
        return bytes(new Ping(unknownNode(), Gossip.EMPTY));
    }

    private static BusHeader header(NodeId id, SlotSet slots, long epoch, BusNode as) {
        return header(id, slots, epoch, as.port(), as.busPort());
    }

    private static BusHeader header(NodeId id, SlotSet slots, long epoch, int port, int busPort) {
        return new BusHeader(
                id,
                epoch,
                epoch,
                0,
                slots,
                null,
                "127.0.0.1",
                port,
                0,
                busPort,
                NodeFlags.of(NodeFlags.PRIMARY | NodeFlags.MYSELF),
                true,
                MessageFlags.NONE);
    }

    private static GossipEntry entry(NodeId id, int flags) {
        return new GossipEntry(id, 0, 0, "127.0.0.1", 1, 0, 1, NodeFlags.of(flags));
    }

    /// An unknown node's PING is answered, which also shows that everything sent before it was processed.
    private void assertConnectionStillWorks(Socket socket) throws IOException {
        socket.getOutputStream().write(pingOfUnknownNode());
        assertThat(socket.getInputStream().readNBytes(4))
                .isEqualTo(new byte[] {'R', 'C', 'm', 'b'});
    }

    private Socket open() throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), victim().busPort());
        socket.setSoTimeout((int) TIMEOUT_MS);
        return socket;
    }

    private static void write(Socket socket, BusMessage message) throws IOException {
        socket.getOutputStream().write(bytes(message));
    }
}
