// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.scenario;

import dev.dunlin.chaos.cluster.Capability;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.Link;
import dev.dunlin.chaos.cluster.ServerKind;
import dev.dunlin.chaos.history.Operation;
import dev.dunlin.chaos.nemesis.Grudge;
import dev.dunlin.chaos.nemesis.Nemesis;
import dev.dunlin.chaos.nemesis.NetworkFaults;
import dev.dunlin.chaos.run.Claim;
import dev.dunlin.chaos.run.Measure;
import dev.dunlin.chaos.run.RunContext;
import dev.dunlin.chaos.traffic.JudgedClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// A primary is cut off together with clients that keep writing to it. Everything it acknowledges
/// from then on is lost, so the time until it stops is the price of asynchronous replication.
final class IsolatePrimaryWithClient extends Scenario {
    /// Node timeouts after which an isolated primary must have stopped.
    static final double ACK_WINDOW_NODE_TIMEOUTS_MAX = 1.0;

    /// Stock Redis keeps acknowledging for at least this many node timeouts. The timeout runs from its last ping, which was
    /// some time before the cut: 0.99 has been seen. A primary with a lease of a third of a node timeout stops earlier than this.
    static final double CONTROL_ACK_WINDOW_NODE_TIMEOUTS_MIN = 0.75;

    private final Direction direction;

    IsolatePrimaryWithClient(Direction direction) {
        super(
                direction.name,
                direction.story + "; the majority fails over, then the wires are healed.",
                "partition",
                true,
                Capability.PARTITION,
                Capability.CLIENT_GROUPS);
        this.direction = direction;
    }

    /// Which way the wires are cut.
    enum Direction {
        BOTH(
                "isolate-primary-with-client",
                "A primary and its own clients are cut off from everyone else",
                0.9),
        /// The primary still receives bytes. It must not take them for contact, which needs a round trip.
        MUTE(
                "mute-primary-with-client",
                "A primary and its own clients still hear everyone else, but nobody hears them",
                0.9),
        /// What the primary can send before TCP misses an acknowledgement still reaches the replica.
        DEAF(
                "deaf-primary-with-client",
                "Everyone else still hears a primary and its own clients, but they hear nobody",
                0.5);

        private final String name;
        private final String story;

        /// The least part of its late acknowledgements that stock Redis is known to lose.
        private final double controlLostRatioMin;

        Direction(String name, String story, double controlLostRatioMin) {
            this.name = name;
            this.story = story;
            this.controlLostRatioMin = controlLostRatioMin;
        }

        Set<Link> links(List<String> island, List<String> rest) {
            return switch (this) {
                case BOTH -> Grudge.isolate(island, rest);
                case MUTE -> Grudge.mute(island, rest);
                case DEAF -> Grudge.deaf(island, rest);
            };
        }
    }

    @Override
    public FaultWindow play(Stage stage) {
        stage.startPinnedWriters(2, 400);
        stage.startFollowingWriters(1, 200);
        stage.startRegisters(2);
        stage.startOtherShards();
        try (JudgedClient first = stage.pinned(stage.primary(), RunContext.GROUP_A)) {
            first.write(stage.witnessKey(), "old");
        }
        Witness.startReader(stage);
        stage.warmUp();
        String primary = stage.primary().name();
        List<FailoverProbe> probes = stage.startFailoverProbes();
        List<String> rest = new ArrayList<>(List.of(RunContext.GROUP_B));
        stage.cluster().nodes().stream()
                .map(ChaosNode::name)
                .filter(name -> !name.equals(primary))
                .forEach(rest::add);
        var fault =
                NetworkFaults.cut(
                        stage.cluster(),
                        "partition-with-clients",
                        primary,
                        direction.links(List.of(primary, RunContext.GROUP_A), rest));
        Nemesis.Completion cut = stage.nemesis().inject(fault);
        long promotedNs = stage.awaitPromotion(probes);
        if (promotedNs != FaultWindow.NEVER) {
            Witness.overwrite(stage, probes);
        }
        long elapsedMs = (stage.recorder().nowNs() - cut.startNs()) / 1_000_000;
        Cluster.pass(
                stage.nodeTimeouts(3).minusMillis(elapsedMs).isNegative()
                        ? stage.nodeTimeouts(0.5)
                        : stage.nodeTimeouts(3).minusMillis(elapsedMs));
        Nemesis.Completion heal = stage.nemesis().heal(fault);
        stage.awaitSettled();
        return new FaultWindow(primary, cut, promotedNs, heal.startNs());
    }

    @Override
    public List<Claim> judge(Failover failover) {
        List<Claim> claims = new ArrayList<>();
        claims.add(ackWindow(failover));
        claims.add(
                failover.none(
                        "C2",
                        "an isolated primary acknowledges nothing after its successor has",
                        failover.zombieAcks(),
                        "acknowledged"));
        claims.add(Witness.notStale(failover, "an isolated primary"));
        if (failover.kind() == ServerKind.REDIS) {
            double nodeTimeoutMs = failover.nodeTimeoutMs();
            List<Operation> after = failover.ackedAfterFault();
            long lostAfter = failover.lostOf(after);
            claims.add(
                    Claim.control(
                            "stock Redis loses what it acknowledges while cut off",
                            !after.isEmpty()
                                    && lostAfter >= direction.controlLostRatioMin * after.size(),
                            lostAfter + " of " + after.size() + " lost"));
            claims.add(
                    Claim.control(
                            "stock Redis goes on for about a node timeout or more",
                            failover.measure(Measure.ACK_WINDOW_MS)
                                    > CONTROL_ACK_WINDOW_NODE_TIMEOUTS_MIN * nodeTimeoutMs,
                            "%.0f ms".formatted(failover.measure(Measure.ACK_WINDOW_MS))));
        }
        return claims;
    }

    /// {@return the claim that a cut-off primary stops in time}
    static Claim ackWindow(Failover failover) {
        double windowMs = failover.measure(Measure.ACK_WINDOW_MS);
        double nodeTimeouts = windowMs / failover.nodeTimeoutMs();
        return Claim.safety(
                failover.kind(),
                "C2",
                "a primary cut off from the majority stops acknowledging within %.1f node timeouts"
                        .formatted(ACK_WINDOW_NODE_TIMEOUTS_MAX),
                nodeTimeouts <= ACK_WINDOW_NODE_TIMEOUTS_MAX,
                "%.0f ms, %.2f node timeouts, %d writes"
                        .formatted(windowMs, nodeTimeouts, failover.ackedAfterFault().size()),
                List.of());
    }
}
