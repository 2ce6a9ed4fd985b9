// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import dev.dunlin.chaos.client.Reply;
import dev.dunlin.chaos.cluster.ChaosNode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/// Jumps of a node's wall clock. A jump had an effect if TIME showed it.
final class ClockFaults {
    private static final double SECONDS_MIN = 4;
    private static final double SECONDS_MAX = 600;
    private static final long VISIBLE_MS = 1500;

    private ClockFaults() {}

    static Fault jump(FaultContext context) {
        // Each order of magnitude is equally likely.
        long size =
                (long)
                        (SECONDS_MIN
                                * Math.pow(SECONDS_MAX / SECONDS_MIN, context.random.nextDouble()));
        long seconds = context.random.nextBoolean() ? size : -size;
        ChaosNode node = context.victim();
        context.reserve(Reservations.clock(node.name()));
        var seen = new AtomicBoolean();
        Runnable inject =
                () -> {
                    node.setClockOffset(Duration.ofSeconds(seconds));
                    seen.set(
                            Deadline.in(VISIBLE_MS)
                                    .retry(() -> shows(context.admin, node, seconds)));
                };
        return new Fault(
                "clock-jump",
                node.name(),
                "%+d s".formatted(seconds),
                inject,
                () -> {
                    boolean effective = seen.get() || shows(context.admin, node, seconds);
                    if (context.cluster.nodes().contains(node)) {
                        node.setClockOffset(Duration.ZERO);
                        Deadline.in(VISIBLE_MS).retry(() -> shows(context.admin, node, 0));
                    }
                    return effective;
                });
    }

    private static boolean shows(Admin admin, ChaosNode node, long offsetSeconds) {
        List<Reply> time = admin.list(node, "TIME");
        return !time.isEmpty()
                && Math.abs(
                                Long.parseLong(time.getFirst().asText())
                                        - Instant.now().getEpochSecond()
                                        - offsetSeconds)
                        <= 1;
    }
}
