// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.persistence;

import static dev.dunlin.node.server.TestNodes.ask;
import static dev.dunlin.node.server.TestNodes.id;
import static dev.dunlin.node.server.TestNodes.line;
import static dev.dunlin.node.server.persistence.KeptCopies.copies;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.SetAsideCopy;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Opened;
import dev.dunlin.testkit.Ports;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node of another shard takes slots without their keys. The owner has the slots 0 to 5061, and a key in two of them.
class ClaimedKeysTest {
    private static final int FIRST_SLOT = 3300;
    private static final String FIRST_KEY = "{b}first";
    private static final String SECOND_KEY = "{bar}second";

    @TempDir private Path dir;
    @AutoClose private final Opened<Node> nodes = new Opened<>();
    private final Map<String, Integer> ports = new HashMap<>();
    private Node owner;
    private Node other;

    private Node start(String name, Object... directives) throws Exception {
        if (!ports.containsKey(name)) {
            ports.put(name, Ports.free());
        }
        return nodes.keep(
                TestNodes.clustered(
                        dir.resolve(name),
                        "port " + ports.get(name),
                        "cluster-node-timeout 10000",
                        "repl-diskless-sync-delay 0",
                        "enable-debug-command yes",
                        "save",
                        "",
                        directives));
    }

    @BeforeEach
    void formCluster() throws Exception {
        owner = start("owner");
        other = start("other");
        TestNodes.FORMATION.form(TestNodes.ports(List.of(owner, other)), "0 5061", "5062 16383");
        for (String key : List.of(FIRST_KEY, SECOND_KEY)) {
            Await.until("it serves", () -> ask(owner, "SET", key, "1").equals("+OK"));
        }
    }

    private void claim(int first, int last) {
        String range = first + " " + last;
        line(other, "CLUSTER BUMPEPOCH");
        Await.until(
                "it has taken the slots",
                () -> {
                    // A heartbeat of the owner may bind them again in between.
                    line(other, "CLUSTER DELSLOTSRANGE " + range);
                    return line(other, "CLUSTER ADDSLOTSRANGE " + range).equals("+OK");
                });
    }

    private static void awaitKeys(Node node, int keys) {
        Await.until("it has " + keys + " keys", () -> ask(node, "DBSIZE").equals(":" + keys));
    }

    private Node addReplica() throws Exception {
        Node replica = start("replica");
        TestNodes.meet(List.of(owner, other, replica));
        TestNodes.replicate(replica, owner);
        return replica;
    }

    private void assertOnlyTheFirstKeyIsSetAside() {
        awaitKeys(owner, 1);
        assertThat(copies(owner))
                .singleElement()
                .returns(1L, SetAsideCopy::keys)
                .returns(SlotSet.of(FIRST_SLOT), SetAsideCopy::slots);
        assertThat(KeptCopies.await(owner, dir.resolve("owner"), "claimed").resolve("dump.rdb"))
                .content(ISO_8859_1)
                .contains(FIRST_KEY)
                .doesNotContain(SECOND_KEY);
    }

    @Test
    void givenNoRoom_whenSomeSlotsAreClaimed_thenTheirKeysStayUntilTheyAreSetAside() {
        line(owner, "CONFIG SET set-aside-max-size 10");

        claim(0, FIRST_SLOT);

        TestNodes.awaitInfo(owner, "set_aside_last_status", "err");
        assertThat(ask(owner, "DBSIZE")).isEqualTo(":2");
        line(owner, "CONFIG SET set-aside-max-size 1mb");
        assertOnlyTheFirstKeyIsSetAside();
    }

    @Test
    void givenASlotThatWasClaimedWhileItsOwnerWasDown_whenThatStarts_thenItSetsTheKeysAside()
            throws Exception {
        ask(owner, "SAVE");
        owner.close();
        claim(0, FIRST_SLOT);

        owner = start("owner");

        assertOnlyTheFirstKeyIsSetAside();
    }

    @Test
    void givenAShard_whenAllItsSlotsAreClaimed_thenItsPrimarySetsTheKeysAside() throws Exception {
        Node replica = addReplica();

        claim(0, 5061);

        awaitKeys(owner, 0);
        awaitKeys(replica, 0);
        assertThat(copies(owner)).extracting(SetAsideCopy::keys).containsExactly(2L);
        assertThat(copies(replica)).isEmpty();
    }

    @Test
    void givenAReplicaWhosePrimaryIsDown_whenAllSlotsAreClaimed_thenItSetsTheKeysAside()
            throws Exception {
        Node replica = addReplica();
        owner.close();
        Await.until("it notices", () -> line(replica, "CLUSTER NODES").contains("disconnected"));

        claim(0, 5061);

        awaitKeys(replica, 0);
        assertThat(copies(replica)).extracting(SetAsideCopy::keys).containsExactly(2L);
    }

    @Test
    void givenNoRoom_whenANodeThatHasLostAllSlotsRestarts_thenItSetsItsKeysAsideBeforeItSyncs()
            throws Exception {
        for (String key : List.of("{a}1", "{a}2")) {
            Await.until("it serves", () -> ask(other, "SET", key, "1").equals("+OK"));
        }
        line(owner, "CONFIG SET set-aside-max-size 10");
        claim(0, 5061);
        Await.until(
                "it refuses the sync",
                () -> ask(owner, "INFO", "replication").contains("master_sync_error"));
        ask(owner, "SAVE");
        owner.close();

        owner = start("owner");

        assertThat(KeptCopies.await(owner, dir.resolve("owner"), "replaced").resolve("dump.rdb"))
                .content(ISO_8859_1)
                .contains(FIRST_KEY, SECOND_KEY);
    }

    @Test
    void givenAnAtomicMigration_whenItsSlotsAreClaimedBeforeItsEnd_thenTheKeysAreSetAside()
            throws Exception {
        Node target = start("target");
        TestNodes.meet(List.of(owner, other, target));
        Await.until("it knows the slots", () -> TestNodes.isOk(target));
        assertThat(line(owner, "DEBUG HALT-SLOT-MIGRATIONS replicating")).isEqualTo("+OK");
        TestNodes.migrateSlots(owner, target, "0", Integer.toString(FIRST_SLOT));
        awaitKeys(target, 1);

        claim(0, FIRST_SLOT);

        assertOnlyTheFirstKeyIsSetAside();
    }

    @Test
    void givenMigrationsOfBothKinds_whenTheyTakeAllSlots_thenNothingIsSetAside() throws Exception {
        Node replica = addReplica();
        line(other, "CLUSTER SETSLOT 5061 IMPORTING " + id(owner));
        line(owner, "CLUSTER SETSLOT 5061 MIGRATING " + id(other));
        assertThat(line(owner, "MIGRATE 127.0.0.1 " + other.port() + " " + SECOND_KEY + " 0 60000"))
                .isEqualTo("+OK");
        line(other, "CLUSTER SETSLOT 5061 NODE " + id(other));
        line(owner, "CLUSTER SETSLOT 5061 NODE " + id(other));

        TestNodes.migrateSlots(owner, other, "0", "5060");

        for (Node node : List.of(owner, replica)) {
            awaitKeys(node, 2);
            assertThat(copies(node)).isEmpty();
        }
    }
}
