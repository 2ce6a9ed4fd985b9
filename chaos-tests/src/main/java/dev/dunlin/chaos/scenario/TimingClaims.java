// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.scenario;

import dev.dunlin.chaos.checker.Terms;
import dev.dunlin.chaos.cluster.ServerKind;
import dev.dunlin.chaos.history.Operation;
import dev.dunlin.chaos.run.Claim;
import dev.dunlin.chaos.run.Measure;
import java.util.ArrayList;
import java.util.List;

/// The claims about time that every scenario makes, and the guards without which its times mean nothing.
final class TimingClaims {
    /// Acknowledged writes a second that each writer must reach before the fault.
    static final double OK_PER_SECOND_MIN = 50;

    /// A thread that wakes up later than this part of the node timeout could have caused the election itself.
    static final double STALL_NODE_TIMEOUTS_MAX = 0.5;

    /// A fault that takes longer than this to inject may hit a cluster that has changed in the meantime.
    static final double FAULT_NODE_TIMEOUTS_MAX = 0.25;

    /// If no thread woke up later than this part of the node timeout, the machine is
    /// not to blame for a late or unwanted failover.
    static final double STALL_NODE_TIMEOUTS_BLAMED = 0.1;

    /// With this many runnable threads for each processor, how fast a server acts says nothing about the server.
    static final double LOAD_BLAMED = 4;

    /// A replica takes over within this many node timeouts, whatever happened to its primary.
    static final double FAILOVER_NODE_TIMEOUTS_MAX = 2.0;

    private TimingClaims() {}

    static List<Claim> judge(Scenario scenario, Failover failover, long trafficStartNs) {
        List<Claim> claims = new ArrayList<>();
        if (scenario.expectsPromotion) {
            claims.add(promotion(failover));
        }
        claims.add(okRate(failover, trafficStartNs));
        claims.add(needlessFailovers(scenario, failover));
        double faultMs = (failover.window().doneNs() - failover.window().startNs()) / 1e6;
        claims.add(
                Claim.guard(
                        "the fault was in place at once",
                        faultMs <= FAULT_NODE_TIMEOUTS_MAX * failover.nodeTimeoutMs(),
                        "%.0f ms".formatted(faultMs)));
        double stallMs = failover.measure(Measure.STALL_MS);
        claims.add(
                Claim.guard(
                        "the machine did not stall for half a node timeout",
                        stallMs <= STALL_NODE_TIMEOUTS_MAX * failover.nodeTimeoutMs(),
                        "worst wake-up %.0f ms late".formatted(stallMs)));
        return claims;
    }

    private static Claim needlessFailovers(Scenario scenario, Failover failover) {
        List<String> promoted = new Terms(failover.evidence().history()).promoted();
        int expected = scenario.expectsPromotion ? 1 : 0;
        String promise = "no failover happens but the one that was asked for";
        boolean held = promoted.size() <= expected;
        String finding = promoted.isEmpty() ? "none" : "promoted: " + String.join(", ", promoted);
        return timely(failover, promise, held, finding);
    }

    /// {@return a claim about time. On an overloaded machine it becomes a guard, so that a failure is not blamed on the server}
    static Claim timely(Failover failover, String promise, boolean held, String finding) {
        boolean machine =
                failover.measure(Measure.LOAD) >= LOAD_BLAMED
                        || failover.measure(Measure.STALL_MS)
                                >= STALL_NODE_TIMEOUTS_BLAMED * failover.nodeTimeoutMs();
        return machine
                ? Claim.guard(promise, held, finding)
                : Claim.liveness("C6", promise, held, finding);
    }

    private static Claim promotion(Failover failover) {
        boolean promoted = failover.window().promoted();
        String finding =
                promoted
                        ? "%.0f ms, %.2f node timeouts"
                                .formatted(
                                        failover.measure(Measure.FAILOVER_MS),
                                        failover.measure(Measure.FAILOVER_MS)
                                                / failover.nodeTimeoutMs())
                        : "no replica accepted a write within ten node timeouts";
        if (failover.kind() == ServerKind.REDIS) {
            // Stock Redis is known to fail over; if it does not, the harness is at fault.
            return Claim.guard("a replica takes over", promoted, finding);
        }
        double limitMs = FAILOVER_NODE_TIMEOUTS_MAX * failover.nodeTimeoutMs();
        if (!promoted) {
            return Claim.liveness("C6", "a replica takes over", false, finding);
        }
        return timely(
                failover,
                "a replica takes over within %.0f node timeouts"
                        .formatted(FAILOVER_NODE_TIMEOUTS_MAX),
                failover.measure(Measure.FAILOVER_MS) <= limitMs,
                finding);
    }

    private static Claim okRate(Failover failover, long trafficStartNs) {
        long endNs = failover.window().startNs();
        long acked = 0;
        List<String> writers = new ArrayList<>();
        for (Operation write : failover.evidence().history().operations()) {
            if (!write.key().contains('}' + UniqueWriter.KIND)
                    || !write.ok()
                    || !write.write()
                    || write.completeNs() < trafficStartNs
                    || write.completeNs() > endNs) {
                continue;
            }
            String writer = write.key().split(":", -1)[1];
            // The slow writers of other shards are not meant to reach the rate.
            if (!writer.startsWith("o")) {
                acked++;
                if (!writers.contains(writer)) {
                    writers.add(writer);
                }
            }
        }
        double seconds = (endNs - trafficStartNs) / 1e9;
        double rate = writers.isEmpty() ? 0 : acked / seconds / writers.size();
        return Claim.guard(
                "before the fault every writer gets %.0f acknowledgements a second"
                        .formatted(OK_PER_SECOND_MIN),
                rate >= OK_PER_SECOND_MIN,
                "%.0f a second each, %d writers".formatted(rate, writers.size()));
    }
}
