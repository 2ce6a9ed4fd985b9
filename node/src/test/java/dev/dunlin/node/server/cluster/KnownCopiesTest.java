// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.cluster;

import static dev.dunlin.node.server.TestNodes.ask;
import static dev.dunlin.node.server.TestNodes.info;
import static dev.dunlin.node.server.TestNodes.line;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.CopyAge;
import dev.dunlin.base.cluster.KnownCopy;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.node.server.FileDamage;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Opened;
import dev.dunlin.testkit.Ports;
import dev.dunlin.testkit.Repetition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/// What nodes can tell a recovery about their own data, and about copies elsewhere.
class KnownCopiesTest {
    static final List<String> FILES =
            Stream.concat(
                            Stream.of("appendonly no"),
                            Repetition.variants("appendonly yes", "aof-use-rdb-preamble no")
                                    .stream())
                    .toList();

    @TempDir private Path dir;
    @AutoClose private final Opened<AutoCloseable> open = new Opened<>();

    private int otherPort;

    @BeforeEach
    void choosePort() throws IOException {
        otherPort = Ports.free();
    }

    private Node start(String name, int port, String... more) throws Exception {
        return open.keep(
                TestNodes.ready(
                        dir.resolve(name),
                        "save",
                        "",
                        "port " + port,
                        "cluster-enabled yes",
                        "cluster-node-timeout 1000",
                        "appendonly yes",
                        more));
    }

    private static List<KnownCopy> known(Node node, KnownCopy.Kind kind) {
        return line(node, "INFO cluster")
                .lines()
                .filter(field -> field.startsWith(KnownCopy.FIELD_PREFIX))
                .flatMap(field -> KnownCopy.parse(field.substring(field.indexOf(':') + 1)).stream())
                .filter(copy -> copy.kind() == kind)
                .toList();
    }

    private static void share(Node first, Node other) {
        line(first, "CLUSTER ADDSLOTSRANGE 0 16000");
        line(other, "CLUSTER ADDSLOTSRANGE 16001 16383");
        TestNodes.meet(List.of(first, other));
        Await.until("it serves", () -> line(first, "MSET {b}1 1 {b}2 2").equals("+OK"));
        TestNodes.awaitInfo(other, CopyAge.FROM_FILES_FIELD, "0");
    }

    @Test
    void givenAPrimaryThatIsLost_whenABlankNodeTakesItsAddress_thenItsLastSizeIsStillShown()
            throws Exception {
        int lostPort = Ports.free();
        Node lost = start("lost", lostPort);
        Node other = start("other", otherPort);
        share(lost, other);
        Await.until("its size is known", () -> hasHeardOfKeys(other, 2));
        lost.close();

        start("blank", lostPort);

        Await.until(
                "it has lost its address", () -> line(other, "CLUSTER NODES").contains("noaddr"));
        Await.until(
                "its last size is shown",
                () -> !known(other, KnownCopy.Kind.LAST_SERVED).isEmpty());
        KnownCopy size = known(other, KnownCopy.Kind.LAST_SERVED).getFirst();
        assertThat(size.place()).isEqualTo("127.0.0.1:" + lostPort);
        assertThat(size.keysIn(SlotSet.ALL)).isEqualTo(2);
    }

    @Test
    void givenAPrimaryThatIsLost_whenAnotherNodeRestarts_thenItStillKnowsItsAddressAndSize()
            throws Exception {
        int lostPort = Ports.free();
        Node lost = start("lost", lostPort);
        Node other = start("other", otherPort);
        share(lost, other);
        String id = TestNodes.id(lost);
        String address = "127.0.0.1:" + lost.port();
        Await.until(
                "its size is known, and not shown while it serves",
                () ->
                        hasHeardOfKeys(other, 2)
                                && known(other, KnownCopy.Kind.LAST_SERVED).isEmpty());
        lost.close();

        Await.until(
                "its last size is shown",
                () -> !known(other, KnownCopy.Kind.LAST_SERVED).isEmpty());
        assertThat(known(other, KnownCopy.Kind.LAST_SERVED).getFirst().keysIn(SlotSet.ALL))
                .isEqualTo(2);
        assertThat(line(other, "CLUSTER DURABILITY DECLARE-LOST " + id)).isEqualTo("+OK");
        other.close();

        Node restarted = start("other", otherPort);
        assertThat(known(restarted, KnownCopy.Kind.LOST_NODE))
                .singleElement()
                .satisfies(copy -> {
                    assertThat(copy.place()).isEqualTo(address);
                    assertThat(copy.parts())
                            .containsExactly(new KnownCopy.Part(SlotSet.parse("0-16000"), 2));
                });

        assertThat(line(restarted, "INFO cluster")).contains("resolved_losses:recovery=");

        line(restarted, "CLUSTER DELSLOTSRANGE 0 16000");
        Node rejoined = start("rejoined", lostPort);
        line(rejoined, "CLUSTER MEET 127.0.0.1 " + otherPort);
        Await.until(
                "a member has its address",
                () -> known(restarted, KnownCopy.Kind.LOST_NODE).isEmpty());
        rejoined.close();
        restarted.close();
        assertThat(known(start("other", otherPort), KnownCopy.Kind.LOST_NODE)).isEmpty();
    }

    private static boolean hasHeardOfKeys(Node node, long keys) {
        return requireNonNull(node.services().cluster()).bus().view().nodes().values().stream()
                .map(NodeView::size)
                .anyMatch(size -> size != null && size.keys() == keys);
    }

    @Test
    void givenANodeThatCannotServe_whenItsFilesAreTouchedAndItRestarts_thenItsDataIsNoNewer()
            throws Exception {
        Node gone = start("gone", Ports.free());
        Node other = start("other", otherPort);
        share(gone, other);
        gone.close();
        Path stored = dir.resolve("other/nodes.conf.data-time");
        Await.until(
                "it has stopped serving",
                () ->
                        line(other, "CLUSTER INFO").contains("cluster_state:fail")
                                && stored.toFile().length() > 0);
        long servedMs = Long.parseLong(info(other, CopyAge.TIME_FIELD));
        other.close();
        assertThat(
                        dir.resolve("other/appendonlydir/appendonly.aof.1.incr.aof")
                                .toFile()
                                .setLastModified(servedMs + 60_000))
                .isTrue();

        Node restarted = start("other", otherPort);

        assertThat(Long.parseLong(info(restarted, CopyAge.TIME_FIELD)))
                .isPositive()
                .isLessThanOrEqualTo(servedMs);
        assertThat(info(restarted, CopyAge.FROM_FILES_FIELD)).isEqualTo("1");
    }

    @Test
    void givenReportsOfCopies_whenSent_thenOnlyTheLatestPlacesAreKeptAndNoNodeCanBeNamed()
            throws Exception {
        Node node = start("other", otherPort);
        List<KnownCopy.Part> parts = List.of(new KnownCopy.Part(SlotSet.ALL, 7));

        for (int i = 0; i < 6; i++) {
            assertThat(
                            ask(
                                    node,
                                    "REPLCONF",
                                    KnownCopy.OPTION,
                                    new KnownCopy(KnownCopy.Kind.BACKUP, "/a b;c=%+" + i, i, parts)
                                            .toString()))
                    .isEqualTo("+OK");
        }

        assertThat(known(node, KnownCopy.Kind.BACKUP))
                .map(KnownCopy::place)
                .containsExactly("/a b;c=%+5", "/a b;c=%+4", "/a b;c=%+3", "/a b;c=%+2");
        for (String refused :
                List.of(
                        new KnownCopy(KnownCopy.Kind.LOST_NODE, "192.0.2.1:6379", 1, parts)
                                .toString(),
                        "kind=backup;place=/a%0D%0Arole:x;time=1",
                        "kind=backup;place=--yes;time=1",
                        "")) {
            assertThat(ask(node, "REPLCONF", KnownCopy.OPTION, refused)).startsWith("-ERR syntax");
        }
        line(node, "CLUSTER RESET HARD");
        assertThat(known(node, KnownCopy.Kind.BACKUP)).isEmpty();
    }

    @Test
    void givenFilesWithoutATime_whenLoaded_thenTheirAgeIsOnlyAnEstimate() throws Exception {
        try (Node standalone = start("other", otherPort, "cluster-enabled no")) {
            assertThat(line(standalone, "SET key value")).isEqualTo("+OK");
        }

        assertThat(info(start("other", otherPort), CopyAge.ESTIMATED_FIELD)).isEqualTo("1");
    }

    @ParameterizedTest
    @FieldSource("FILES")
    void givenOldFiles_whenCopiedBackWithNewTimes_thenTheirDataIsNoNewer(String directive)
            throws Exception {
        Node node = start("other", otherPort, directive, "appendfsync always");
        Node gone = start("gone", Ports.free());
        share(node, gone);
        long beforeMs = System.currentTimeMillis();
        Await.until("it serves", () -> line(node, "SET {b}3 3").equals("+OK"));
        ask(node, "SAVE");
        Path home = dir.resolve("other");
        // A crash leaves the AOF as it is now.
        Map<Path, byte[]> crashed =
                directive.equals("appendonly no")
                        ? Map.of()
                        : FileDamage.contents(home.resolve("appendonlydir"));
        long afterMs = System.currentTimeMillis();
        node.close();
        gone.close();

        for (var file : crashed.entrySet()) {
            Files.write(file.getKey(), file.getValue());
        }

        // The second round has the files that the outdated node has written again.
        for (int round = 1; round <= 2; round++) {
            for (Path file : FileDamage.filesIn(home)) {
                Files.setLastModifiedTime(file, FileTime.fromMillis(afterMs + 3_600_000));
            }
            Files.deleteIfExists(dir.resolve("other/nodes.conf.data-time"));
            try (Node restarted = start("other", otherPort, directive)) {
                assertThat(Long.parseLong(info(restarted, CopyAge.TIME_FIELD)))
                        .isBetween(beforeMs, afterMs + round * 100L);
                assertThat(line(restarted, "INFO cluster")).doesNotContain(CopyAge.ESTIMATED_FIELD);
                ask(restarted, "SAVE");
                ask(restarted, "BGREWRITEAOF");
                TestNodes.awaitRewritten(restarted);
            }
        }
    }
}
