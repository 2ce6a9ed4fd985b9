// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.scenario;

import dev.dunlin.chaos.cluster.Capability;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.ServerKind;
import dev.dunlin.chaos.nemesis.Nemesis;
import dev.dunlin.chaos.nemesis.ProcessFaults;
import dev.dunlin.chaos.run.Claim;
import dev.dunlin.chaos.run.RunContext;
import dev.dunlin.chaos.traffic.JudgedClient;
import dev.dunlin.chaos.traffic.KeyClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A primary is frozen until after its failover. Requests that reach its sockets in the meantime wait for it to
/// wake up, and it must not answer them as if nothing had happened. Stock Redis acknowledges and loses all of them.
final class ZombiePrimary extends Scenario {
    private static final int WRITES = 20;

    /// Enough to fill several read batches of a server, but few enough to fit into the socket of a frozen one.
    private static final int PIPELINED = 1000;

    private static final int READS = 4;
    private static final Duration AFTER_WAKING = Duration.ofMillis(500);
    private static final Duration HAMMER_INTERVAL = Duration.ofMillis(10);

    ZombiePrimary() {
        super(
                "zombie-primary",
                "A primary is frozen (SIGSTOP); before and after its successor has acknowledged writes, requests are sent to the frozen one, one by one, in a pipeline and on a new connection, then it wakes up.",
                "pause",
                true,
                Capability.PAUSE);
    }

    @Override
    public FaultWindow play(Stage stage) {
        stage.startFollowingWriters(1, 200);
        stage.startRegisters(2);
        stage.startOtherShards();
        try (JudgedClient writer = stage.pinned(stage.primary(), RunContext.GROUP_A);
                JudgedClient pipeline = stage.pinned(stage.primary(), RunContext.GROUP_A);
                JudgedClient early = stage.pinned(stage.primary(), RunContext.GROUP_A);
                JudgedClient newcomer = stage.pinned(stage.primary(), RunContext.GROUP_A);
                JudgedClient reader = stage.pinned(stage.primary(), RunContext.GROUP_A)) {
            if (!writer.write(stage.witnessKey(), "old").isOk()
                    || !reader.read(stage.witnessKey()).isOk()
                    || !pipeline.tryConnect()
                    || !early.tryConnect()) {
                throw new HarnessException("the primary does not serve before the fault");
            }
            stage.warmUp();
            List<FailoverProbe> probes = stage.startFailoverProbes();
            var fault = ProcessFaults.pause(stage.primary());
            Nemesis.Completion pause = stage.nemesis().inject(fault);
            List<JudgedClient.Pending> earlyWrites = send(stage, early, "early", WRITES);
            long promotedNs = stage.awaitPromotion(probes);
            if (promotedNs == FaultWindow.NEVER) {
                stage.nemesis().heal(fault);
                earlyWrites.forEach(early::await);
                return new FaultWindow(
                        stage.primary().name(), pause, promotedNs, stage.recorder().nowNs());
            }
            Witness.overwrite(stage, probes);
            List<JudgedClient.Pending> writes = send(stage, writer, "zombie", WRITES);
            List<JudgedClient.Pending> fresh = send(stage, newcomer, "newcomer", WRITES);
            List<JudgedClient.Pending> piped = send(stage, pipeline, "pipeline", PIPELINED);
            List<JudgedClient.Pending> reads = new ArrayList<>();
            for (int number = 0; number < READS; number++) {
                reads.add(reader.begin(KeyClient.get(stage.witnessKey())));
            }
            Nemesis.Completion wake = stage.nemesis().heal(fault);
            reads.forEach(reader::await);
            writes.forEach(writer::await);
            earlyWrites.forEach(early::await);
            fresh.forEach(newcomer::await);
            piped.forEach(pipeline::await);
            hammer(stage, writer, reader);
            stage.awaitSettled();
            return new FaultWindow(stage.primary().name(), pause, promotedNs, wake.startNs());
        }
    }

    @Override
    public List<Claim> judge(Failover failover) {
        List<Claim> claims = new ArrayList<>();
        long lost = failover.lostOf(failover.zombieAcks());
        claims.add(
                failover.none(
                        "C2",
                        "a frozen primary acknowledges nothing after its successor has",
                        failover.zombieAcks(),
                        "acknowledged, " + lost + " of them lost"));
        claims.add(Witness.notStale(failover, "a frozen primary"));
        if (failover.kind() == ServerKind.REDIS) {
            claims.add(
                    Claim.control(
                            "stock Redis acknowledges and loses all requests that waited for it",
                            lost >= WRITES,
                            lost + " of " + WRITES + " or more"));
            claims.add(
                    Claim.control(
                            "stock Redis answers the waiting reads with the old value",
                            failover.stale().size() >= READS,
                            failover.stale().size() + " of " + READS + " or more"));
        }
        return claims;
    }

    private static List<JudgedClient.Pending> send(
            Stage stage, JudgedClient client, String name, int count) {
        List<JudgedClient.Pending> sent = new ArrayList<>();
        for (int number = 0; number < count; number++) {
            String value = name + ":" + number;
            sent.add(client.begin(KeyClient.set(stage.tag() + "u:" + value, value)));
        }
        return sent;
    }

    // Requests right after waking up are as dangerous as those that waited in the sockets.
    private static void hammer(Stage stage, JudgedClient writer, JudgedClient reader) {
        long endNs = System.nanoTime() + AFTER_WAKING.toNanos();
        for (int number = 0; System.nanoTime() < endNs; number++) {
            String value = "woken:" + number;
            writer.write(stage.tag() + "u:" + value, value);
            reader.read(stage.witnessKey());
            Cluster.pass(HAMMER_INTERVAL);
        }
    }
}
