// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import dev.dunlin.chaos.checker.Expectations;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.NodeLine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// The faults of a cluster that has a standby, or is one. They do not overlap, but may lose writes in async mode.
///
/// Thread: one owner.
public final class RegionFaults {
    /// Kills all nodes of a shard, which may then lack writes that its standby has.
    public static final String RESTART_SHARD = "restart-shard";

    private static final Duration HEAL_TIME_MAX = Duration.ofMinutes(3);

    /// A primary that gave away all its slots would become a replica.
    private static final int SLOTS_KEPT = 500;

    private final String region;
    private final Cluster cluster;
    private final Nemesis nemesis;
    private final Path reportDir;

    /// @param region begins the names of the faults in the history
    public RegionFaults(String region, Cluster cluster, Nemesis nemesis, Path reportDir) {
        this.region = region;
        this.cluster = cluster;
        this.nemesis = nemesis;
        this.reportDir = reportDir;
    }

    /// Draws a fault, injects it and heals it.
    ///
    /// @param before is told the fault's name before the injection
    public void playOne(long seed, Consumer<String> before) {
        Deadline end = Deadline.in(HEAL_TIME_MAX.toMillis());
        var scheduled = new ScheduledFault(region, 0, 2 * cluster.settings().nodeTimeoutMs(), seed);
        try (var operator = new Operator(cluster, new Expectations(), HEAL_TIME_MAX, reportDir)) {
            var context =
                    new FaultContext(
                            new Admin(cluster, operator, end),
                            nemesis,
                            new Reservations(),
                            scheduled,
                            List.of(),
                            end);
            Fault drawn = draw(context);
            before.accept(drawn.name());
            Fault fault = drawn.named(region + "-" + drawn.name());
            nemesis.inject(fault);
            context.hold();
            nemesis.heal(fault);
        } catch (NotInjectedException e) {
            nemesis.observe("not-injected", region, String.valueOf(e.getMessage()));
        }
    }

    private Fault draw(FaultContext context) {
        return switch (context.random.nextInt(cluster.settings().isOneShard() ? 6 : 12)) {
            case 0, 1 -> ProcessFaults.kill(cluster, context.primary()).named("kill-primary");
            case 2 -> {
                context.holdFor(0);
                yield ProcessFaults.kill(cluster, context.reserveShard()).named(RESTART_SHARD);
            }
            case 3 -> ProcessFaults.pause(context.primary()).named("pause-primary");
            case 4 -> OperationFaults.failover(context);
            case 5 -> killAhead(context);
            case 6 -> killInMigration(context);
            default -> OperationFaults.migrate(context, largeMigration(context));
        };
    }

    /// The primary dies with writes that its replicas lack, and that a follower may have.
    private Fault killAhead(FaultContext context) {
        ChaosNode primary = context.primary();
        List<ChaosNode> replicas = FaultContext.others(primary, context.reserveShard());
        Runnable inject =
                () -> {
                    replicas.forEach(ChaosNode::pause);
                    context.admin.invoke(primary, "CLIENT", "KILL", "TYPE", "replica");
                    Deadline.sleep(context.nodeTimeoutMs() / 2);
                    primary.kill();
                    replicas.forEach(ChaosNode::resume);
                };
        return new Fault(
                "kill-primary-ahead",
                primary.name(),
                "SIGKILL while the replicas are paused",
                inject,
                ProcessFaults.kill(cluster, primary).heal());
    }

    private Fault killInMigration(FaultContext context) {
        SlotMigration migration = largeMigration(context);
        ChaosNode victim = context.pick(List.of(migration.source(), migration.target()));
        Runnable inject =
                () -> {
                    Optional<String> refusal = migration.start(context.admin);
                    NotInjectedException.require(refusal.isEmpty(), refusal.orElse(""));
                    Deadline.sleep(context.random.nextInt(150));
                    victim.kill();
                };
        return new Fault(
                "kill-in-migration",
                victim.name(),
                migration.detail(),
                inject,
                ProcessFaults.kill(cluster, victim).heal());
    }

    /// {@return a migration of up to half of a shard's slots}
    private SlotMigration largeMigration(FaultContext context) {
        int shards = cluster.settings().primaries();
        ChaosNode source = context.primary();
        ChaosNode target =
                context.admin
                        .primaryOf(
                                (context.shard + 1 + context.random.nextInt(shards - 1)) % shards)
                        .orElseThrow(() -> new NotInjectedException("the target does not answer"));
        NodeLine owner = context.admin.require(source);
        NotInjectedException.require(owner.slots() > 2 * SLOTS_KEPT, source + " has too few slots");
        NodeLine.Range range =
                Collections.max(
                        owner.ranges(),
                        Comparator.comparingInt(each -> each.last() - each.first()));
        int count = Math.min(range.last() - range.first() + 1, (owner.slots() - SLOTS_KEPT) / 2);
        int first = context.random.nextBoolean() ? range.first() : range.last() - count + 1;
        return new SlotMigration(source, target, first, first + count - 1);
    }
}
