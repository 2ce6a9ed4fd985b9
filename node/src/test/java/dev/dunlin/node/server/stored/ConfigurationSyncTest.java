// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.stored;

import static dev.dunlin.node.server.TestNodes.ask;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.base.config.StoredConfiguration;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Opened;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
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
    @AutoClose private final Opened<Node> nodes = new Opened<>();

    private Node start(int index, String... more) throws Exception {
        return nodes.keep(
                TestNodes.clustered(
                        dir.resolve("node" + index), "cluster-node-timeout 2000", more));
    }

    private Node restart(int index) throws Exception {
        return start(index, "port", Integer.toString(nodes.get(index).port()));
    }

    private void formCluster() throws Exception {
        ask(start(0), "CLUSTER", "ADDSLOTSRANGE", "0", "16000");
        ask(start(1), "CLUSTER", "ADDSLOTSRANGE", "16001", "16383");
        TestNodes.meet(nodes);
        apply(nodes.getLast(), FIRST);
        Await.until("the first version has spread", () -> has(nodes.getFirst(), FIRST));
    }

    private static void apply(Node node, StoredConfiguration stored) {
        assertThat(ask(node, "STOREDCONFIG", "APPLY", stored.text())).isEqualTo("+OK");
    }

    private static boolean has(Node node, StoredConfiguration stored) {
        return ask(node, "STOREDCONFIG", "GET").equals("$" + stored.text());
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
        assertThat(ask(away, "AUTH", "app", "secret")).startsWith("-LOADING");
        assertThat(ask(away, "HELLO", "2", "SETNAME", "auth", "AUTH", "app", "secret"))
                .startsWith("-LOADING");
        assertThat(ask(away, "PING")).isEqualTo("+PONG");
        restart(1);

        Await.until(
                "the user is refused",
                () -> {
                    String reply = ask(away, "AUTH", "app", "secret");
                    assertThat(reply).isNotEqualTo("+OK");
                    return reply.startsWith("-WRONGPASS");
                });
        assertThat(ask(away, "CONFIG", "GET", "hz")).contains("20");
    }

    @Test
    void givenAPartitionedNodeThatCannotFetch_whenItReturns_thenItServesOnlyWithTheNewVersion()
            throws Exception {
        formCluster();
        Node away = nodes.getFirst();
        ask(away, "CONFIG", "SET", "masteruser", "nodes", "masterauth", "wrong");
        ask(nodes.get(1), "ACL", "SETUSER", "nodes", "on", ">right", "+@all");
        nodes.forEach(node -> dropBusMessages(node, true));
        Await.until("it is cut off", () -> !TestNodes.isOk(away));
        apply(nodes.get(1), REVOKED);
        nodes.forEach(node -> dropBusMessages(node, false));

        Await.until(
                "it refuses clients",
                () -> {
                    String reply = ask(away, "SET", "k", "v");
                    assertThat(reply).isNotEqualTo("+OK");
                    return reply.startsWith("-LOADING") && TestNodes.isOk(away);
                });
        ask(away, "CONFIG", "SET", "masterauth", "right");

        Await.until("it serves", () -> ask(away, "SET", "k", "v").equals("+OK"));
        assertThat(has(away, REVOKED)).isTrue();
    }

    @Test
    void givenANodeWithTheVersionOfAnotherCluster_whenItIsMet_thenItTakesThatOfThisCluster()
            throws Exception {
        Node left = start(0);
        apply(left, REVOKED);
        left.close();
        Node member = start(1);
        ask(member, "CLUSTER", "ADDSLOTSRANGE", "0", "16383");
        apply(member, FIRST);
        Node joining = restart(0);

        TestNodes.meet(List.of(member, joining));

        Await.until("it has the cluster's version", () -> has(joining, FIRST));
        assertThat(has(member, FIRST)).isTrue();
    }
}
