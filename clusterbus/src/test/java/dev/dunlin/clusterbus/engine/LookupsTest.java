// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.engine.EngineHarness.Peer;
import dev.dunlin.clusterbus.model.NodeAddress;
import dev.dunlin.clusterbus.wire.Gossip;
import dev.dunlin.clusterbus.wire.Meet;
import dev.dunlin.clusterbus.wire.Ping;
import dev.dunlin.clusterbus.wire.Pong;
import dev.dunlin.clusterbus.wire.ext.HostnameExt;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What happens when a node with a name no longer answers at its old address.
class LookupsTest {
    private static final String NAME = "three.example";
    private static final String NEW_IP = "10.0.9.3";

    private final EngineHarness harness = EngineHarness.primary();

    /// Node 3 announces its name and then falls silent.
    private void loseThree() {
        Peer three = harness.peer(3);
        harness.says(3, new Ping(three.header(), named(NAME)));
        three.silent = true;
        harness.clear();
    }

    private static Gossip named(String name) {
        return new Gossip(List.of(), List.of(new HostnameExt(name)));
    }

    private void answer(String... ips) {
        harness.step(
                new Event.AddressesFound(EngineHarness.id(3), NAME, List.of(ips), harness.nowMs));
    }

    /// {@return the connection that was opened to `ip`}
    private LinkId dialled(String ip) {
        return harness.all(Effect.Connect.class).stream()
                .filter(connect -> connect.ip().equals(ip))
                .reduce((_, last) -> last)
                .orElseThrow()
                .link();
    }

    /// {@return the connection that tries that address}
    private LinkId findThreeAtTheNewAddress() {
        loseThree();
        harness.runFor(500);
        answer(NEW_IP);
        return dialled(NEW_IP);
    }

    @Test
    void givenNodeWithAName_whenItFallsSilent_thenItIsAskedForAFewTimesPerNodeTimeout() {
        loseThree();

        harness.runFor(EngineHarness.NODE_TIMEOUT_MS);
        assertThat(harness.all(Effect.LookUp.class))
                .containsExactly(new Effect.LookUp(EngineHarness.id(3), NAME));

        int answers = 0;
        for (int i = 0; i < 400; i++) {
            if (harness.all(Effect.LookUp.class).size() > answers) {
                answers++;
                answer("10.0.0.3");
            }
            harness.runFor(25);
        }
        assertThat(harness.all(Effect.LookUp.class)).hasSizeBetween(20, 45);
        assertThat(harness.all(Effect.Connect.class))
                .allMatch(connect -> connect.ip().equals("10.0.0.3"));
    }

    @Test
    void givenNodesThatAreWell_whenTimePasses_thenNobodyIsAskedFor() {
        harness.says(3, new Ping(harness.peer(3).header(), named(NAME)));

        harness.runFor(10 * EngineHarness.NODE_TIMEOUT_MS);

        assertThat(harness.all(Effect.LookUp.class)).isEmpty();
    }

    @Test
    void givenNewAddress_whenTheNodeItselfAnswersThere_thenItLivesThere() {
        loseThree();
        harness.runFor(500);
        answer("10.0.0.3", NEW_IP);
        LinkId trial = dialled(NEW_IP);
        assertThat(harness.all(Effect.Disconnect.class)).isEmpty();
        assertThat(harness.node(3).address().ip()).isEqualTo("10.0.0.3");

        harness.peer(3).ip = NEW_IP;
        harness.answersOn(trial, harness.peer(3));

        assertThat(harness.node(3).address()).hasToString(NEW_IP + ":7000@17000," + NAME);
        assertThat(harness.node(3).connected()).isTrue();
        assertThat(harness.all(Effect.Persist.class)).isNotEmpty();
        assertThat(harness.all(Effect.Disconnect.class))
                .hasSize(1)
                .noneMatch(effect -> effect.link().equals(trial));
    }

    @Test
    void givenNewAddress_whenAnUnknownNodeAnswersThere_thenNothingIsTakenFromIt() {
        LinkId trial = findThreeAtTheNewAddress();
        harness.step(new Event.Connected(trial, harness.nowMs));
        harness.clear();

        var unknownNode = new Peer(99, SlotSet.ALL, null, 1000);
        unknownNode.currentEpoch = 1000;
        harness.receive(trial, unknownNode.pong());

        assertThat(harness.all(Effect.Disconnect.class))
                .containsExactly(new Effect.Disconnect(trial));
        assertThat(harness.view.node(EngineHarness.id(99))).isNull();
        assertThat(harness.view.currentEpoch()).isLessThan(1000);
        assertThat(harness.node(3).flags().hasNoAddress()).isFalse();
        assertThat(harness.node(3).address().ip()).isEqualTo("10.0.0.3");
    }

    @Test
    void givenNewAddress_whenNobodyAnswersThere_thenItIsGivenUpAndTheOldOneStays() {
        LinkId trial = findThreeAtTheNewAddress();

        harness.runFor(300);

        assertThat(harness.all(Effect.Disconnect.class)).contains(new Effect.Disconnect(trial));
        harness.wake(3);
        assertThat(harness.node(3).connected()).isTrue();
        assertThat(harness.node(3).address().ip()).isEqualTo("10.0.0.3");
    }

    @Test
    void givenNameOfAnotherMembersAddress_whenThatAnswers_thenItsLinkIsLeftAlone() {
        loseThree();
        harness.runFor(500);
        harness.clear();

        answer("10.0.0.2", "10.0.0.1", "127.0.1.1");

        assertThat(harness.all(Effect.Connect.class)).isEmpty();
    }

    @Test
    void givenAnotherNodeAtTheOldAddress_whenTheNameLeadsElsewhere_thenTheNodeIsFound() {
        loseThree();
        Peer three = harness.peer(3);
        LinkId old = java.util.Objects.requireNonNull(three.outbound);
        harness.receive(old, new Pong(harness.peer(2).header(), Gossip.EMPTY));
        assertThat(harness.node(3).flags().hasNoAddress()).isTrue();
        harness.runFor(50);
        answer(NEW_IP);

        three.ip = NEW_IP;
        harness.answersOn(dialled(NEW_IP), three);

        assertThat(harness.node(3).flags().hasNoAddress()).isFalse();
        assertThat(harness.node(3).address()).hasToString(NEW_IP + ":7000@17000," + NAME);
    }

    @Test
    void givenReplica_whenItsPrimaryIsFoundElsewhere_thenItReplicatesFromThere() {
        var replica = EngineHarness.replica();
        Peer two = replica.peer(2);
        replica.says(2, new Ping(two.header(), named("two.example")));
        two.silent = true;
        replica.runFor(500);
        replica.step(
                new Event.AddressesFound(
                        two.id, "two.example", List.of("10.0.9.2"), replica.nowMs));
        LinkId trial = replica.all(Effect.Connect.class).getLast().link();
        two.ip = "10.0.9.2";
        replica.answersOn(trial, two);

        assertThat(replica.all(Effect.ReplicateFrom.class))
                .containsExactly(
                        new Effect.ReplicateFrom(
                                two.id,
                                NodeAddress.of("10.0.9.2", 7000, 17_000)
                                        .withHostname("two.example"),
                                false));
    }

    /// A node that announces a name in place of an address introduces itself.
    private Peer meetNamed() {
        var peer = new Peer(9, SlotSet.EMPTY, null, 0);
        peer.ip = "nine.example";
        harness.step(new Event.Accepted(peer.inbound, "10.0.0.9", "10.0.0.1", harness.nowMs));
        harness.receive(peer.inbound, new Meet(peer.header(), Gossip.EMPTY));
        harness.runFor(50);
        return peer;
    }

    private NodeId handshake() {
        return harness.all(Effect.LookUp.class).getFirst().node();
    }

    @Test
    void givenPeerThatAnnouncesANameForAnAddress_whenItMeetsUs_thenItIsResolvedAndJoins() {
        Peer nine = meetNamed();
        assertThat(harness.all(Effect.Connect.class)).isEmpty();
        harness.step(
                new Event.AddressesFound(
                        handshake(), "nine.example", List.of("10.0.0.9"), harness.nowMs));

        harness.answersOn(dialled("10.0.0.9"), nine);

        assertThat(harness.node(9).flags().isHandshake()).isFalse();
        assertThat(harness.node(9).address()).hasToString("nine.example:7000@17000");
    }

    @Test
    void givenPeerThatAnnouncesANameNobodyKnows_whenItMeetsUs_thenTheLogSaysSoOnce() {
        meetNamed();
        for (int i = 1; i <= 3; i++) {
            harness.step(
                    new Event.AddressesFound(
                            handshake(), "nine.example", List.of(), harness.nowMs));
            harness.runFor(300);
        }

        assertThat(harness.all(Effect.Note.class))
                .filteredOn(note -> note.text().contains("name=nine.example"))
                .singleElement()
                .satisfies(note -> assertThat(note.severity()).isEqualTo(Effect.Severity.WARN));
    }
}
