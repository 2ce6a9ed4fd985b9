// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.ClusterIdentity;
import dev.dunlin.base.cluster.RoleRecord;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.engine.EngineHarness.Peer;
import dev.dunlin.clusterbus.model.IdentityRecord;
import dev.dunlin.clusterbus.wire.Gossip;
import dev.dunlin.clusterbus.wire.MessageFlags;
import dev.dunlin.clusterbus.wire.Ping;
import dev.dunlin.clusterbus.wire.Pong;
import dev.dunlin.clusterbus.wire.ext.IdentityExt;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IdentityRulesTest {
    private static final ClusterIdentity OURS = EngineHarness.IDENTITY.identity();
    private static final ClusterIdentity OTHER = new ClusterIdentity("d".repeat(40), "other");
    private static final IdentityRecord OLDER = new IdentityRecord(OTHER, 1, 0);
    private static final IdentityRecord YOUNGER =
            new IdentityRecord(OTHER, EngineHarness.START_MS + 1, EngineHarness.START_MS + 1);

    private final EngineHarness harness = EngineHarness.primary();

    private void announces(int peer, IdentityRecord record) {
        harness.says(
                peer,
                new Ping(
                        harness.peer(peer).header(),
                        new Gossip(List.of(), List.of(new IdentityExt(record)))));
    }

    @Test
    void givenTwoIdsInOneCluster_whenTheyMeet_thenTheOlderOneStays() {
        announces(2, YOUNGER);
        assertThat(harness.view.identity()).isEqualTo(OURS);

        announces(2, OLDER);
        assertThat(harness.view.identity()).isEqualTo(OTHER);
        assertThat(harness.all(Effect.Persist.class).getLast().state().identity()).isEqualTo(OLDER);
    }

    @Test
    void givenARole_whenAnEarlierReleaseRenamesTheCluster_thenNodesConfHasBoth() {
        RoleRecord role = new RoleRecord(1, 1, 3, "p:standby:1:false");
        IdentityRecord renamed = EngineHarness.IDENTITY.named("other", EngineHarness.START_MS);
        announces(2, EngineHarness.IDENTITY.merging(role));

        announces(3, renamed);

        IdentityRecord stored = renamed.merging(role);
        assertThat(harness.view.role()).isEqualTo(role);
        assertThat(harness.all(Effect.Persist.class).getLast().state().identity())
                .isEqualTo(stored);
        assertThat(IdentityRecord.parse(stored.text() + ",later")).isEqualTo(stored);
    }

    @Test
    void givenAMemberWithoutSlots_whenItBringsAnOlderId_thenTheClusterKeepsItsOwn() {
        Peer newcomer = harness.peer(6);
        newcomer.primary = null;
        newcomer.slots = SlotSet.EMPTY;

        announces(6, OLDER);

        assertThat(harness.view.identity()).isEqualTo(OURS);
    }

    @Test
    void givenThisNodeHasNoSlots_whenAnOwnerAnnouncesAYoungerId_thenItTakesThatOne() {
        harness.command(new ClusterCommand.FlushSlots(true));

        announces(2, YOUNGER);

        assertThat(harness.view.identity()).isEqualTo(OTHER);
    }

    @Test
    void givenANodeWithoutSlots_whenItHasForgottenAllOthers_thenItHasNoIdentity() {
        harness.command(new ClusterCommand.FlushSlots(true));
        harness.peers
                .keySet()
                .forEach(id -> harness.command(new ClusterCommand.Forget(id.value())));

        assertThat(harness.view.identity()).isNull();
    }

    @Test
    void givenARedisPeerAndADunlinPeer_whenTheyPing_thenOnlyDunlinGetsTheIdentity() {
        harness.peer(3).messageFlags |= MessageFlags.KEEPER;

        harness.pings(2);
        harness.pings(3);

        assertThat(harness.answeredTo(2, Pong.class).getLast().gossip().extensions())
                .isNotEmpty()
                .noneMatch(IdentityExt.class::isInstance);
        assertThat(harness.answeredTo(3, Pong.class).getLast().gossip().extensions())
                .contains(new IdentityExt(EngineHarness.IDENTITY));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "two words",
                "a,b",
                "a\r\nb:c",
                "<b>",
                "-x",
                "caf\u00e9",
                "a123456789a123456789a123456789a123456789a123456789a123456789a123"
            })
    void givenANameThatIsNotPlain_whenSet_thenItIsRefused(String name) {
        assertThat(harness.command(new ClusterCommand.SetName(name)))
                .isEqualTo(CommandResult.error("Invalid name: " + ClusterIdentity.NAME_RULE));
        assertThat(harness.view.identity()).isEqualTo(OURS);
    }
}
