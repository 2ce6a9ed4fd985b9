// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.base.config.StoredConfiguration;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two primaries, without a control plane. The key `k` belongs to the first.
class ConfigurationSyncTest {
    private static final ConfigItem APP = new ConfigItem(ConfigItem.Kind.USER, "app");
    private static final ConfigItem HZ = new ConfigItem(ConfigItem.Kind.SETTING, "hz");
    private static final StoredConfiguration FIRST =
            StoredConfiguration.EMPTY.next(Map.of(APP, "on >secret ~* +@all"), List.of());
    private static final StoredConfiguration REVOKED = FIRST.next(Map.of(HZ, "20"), List.of(APP));

    @TempDir private Path dir;
    private final List<Node> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        nodes.forEach(Node::close);
    }

    private Node start(int index, String... more) throws Exception {
        var directives = new ArrayList<>(List.of("cluster-node-timeout", "2000"));
        directives.addAll(List.of(more));
        nodes.add(
                TestNodes.clustered(
                        Files.createDirectories(dir.resolve("node" + index)),
                        directives.toArray(String[]::new)));
        return nodes.getLast();
    }

    private Node restart(int index) throws Exception {
        return start(index, "port", Integer.toString(nodes.get(index).port()));
    }

    private void formCluster() throws Exception {
        TestNodes.ask(start(0), "CLUSTER", "ADDSLOTSRANGE", "0", "16000");
        TestNodes.ask(start(1), "CLUSTER", "ADDSLOTSRANGE", "16001", "16383");
        TestNodes.meet(nodes);
        apply(nodes.getLast(), FIRST);
        TestNodes.await("the first version has spread", 60, () -> has(nodes.getFirst(), FIRST));
    }

    private static void apply(Node node, StoredConfiguration stored) {
        assertThat(TestNodes.ask(node, "STOREDCONFIG", "APPLY", stored.text())).isEqualTo("+OK");
    }

    private static boolean has(Node node, StoredConfiguration stored) {
        return TestNodes.ask(node, "STOREDCONFIG", "GET").equals("$" + stored.text());
    }

    private static void dropBusMessages(Node node, boolean drop) {
        Objects.requireNonNull(node.services().cluster()).bus().dropMessages(drop ? -2 : -1);
    }

    @Test
    void givenANodeMissedADeletion_whenAllRestartAndItIsFirst_thenTheUserNeverLogsIn()
            throws Exception {
        formCluster();
        nodes.get(0).close();
        apply(nodes.get(1), REVOKED);
        nodes.get(1).close();

        Node away = restart(0);
        assertThat(TestNodes.ask(away, "AUTH", "app", "secret")).startsWith("-LOADING");
        assertThat(TestNodes.ask(away, "HELLO", "2", "SETNAME", "auth", "AUTH", "app", "secret"))
                .startsWith("-LOADING");
        assertThat(TestNodes.ask(away, "PING")).isEqualTo("+PONG");
        restart(1);

        TestNodes.await(
                "the user is refused",
                60,
                () -> {
                    String reply = TestNodes.ask(away, "AUTH", "app", "secret");
                    assertThat(reply).isNotEqualTo("+OK");
                    return reply.startsWith("-WRONGPASS");
                });
        assertThat(TestNodes.ask(away, "CONFIG", "GET", "hz")).contains("20");
    }

    @Test
    void givenAPartitionedNodeThatCannotFetch_whenItReturns_thenItServesOnlyWithTheNewVersion()
            throws Exception {
        formCluster();
        Node away = nodes.getFirst();
        TestNodes.ask(away, "CONFIG", "SET", "masteruser", "nodes", "masterauth", "wrong");
        TestNodes.ask(nodes.get(1), "ACL", "SETUSER", "nodes", "on", ">right", "+@all");
        nodes.forEach(node -> dropBusMessages(node, true));
        TestNodes.await("it is cut off", 60, () -> !TestNodes.isOk(away));
        apply(nodes.get(1), REVOKED);
        nodes.forEach(node -> dropBusMessages(node, false));

        TestNodes.await(
                "it refuses clients",
                60,
                () -> {
                    String reply = TestNodes.ask(away, "SET", "k", "v");
                    assertThat(reply).isNotEqualTo("+OK");
                    return reply.startsWith("-LOADING") && TestNodes.isOk(away);
                });
        TestNodes.ask(away, "CONFIG", "SET", "masterauth", "right");

        TestNodes.await("it serves", 60, () -> TestNodes.ask(away, "SET", "k", "v").equals("+OK"));
        assertThat(has(away, REVOKED)).isTrue();
    }

    @Test
    void givenANodeWithTheVersionOfAnotherCluster_whenItIsMet_thenItTakesThatOfThisCluster()
            throws Exception {
        Node left = start(0);
        apply(left, REVOKED);
        left.close();
        Node member = start(1);
        TestNodes.ask(member, "CLUSTER", "ADDSLOTSRANGE", "0", "16383");
        apply(member, FIRST);
        Node joining = restart(0);

        TestNodes.meet(List.of(member, joining));

        TestNodes.await("it has the cluster's version", 60, () -> has(joining, FIRST));
        assertThat(has(member, FIRST)).isTrue();
    }
}
