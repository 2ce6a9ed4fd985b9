// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.NodeLine;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/// Planned changes of slots, roles and members, which run while other faults are active.
final class OperationFaults {
    /// How long a heal waits for the effect of an operation. Other faults may make the operation fail.
    private static final long EFFECT_MS = 5000;

    private OperationFaults() {}

    static Fault migrateSlots(FaultContext context) {
        context.reserveOperation();
        return migrate(context, SlotMigration.ofBusySlot(context, context.random.nextInt(4)));
    }

    static Fault migrate(FaultContext context, SlotMigration migration) {
        Admin admin = context.admin;
        String targetId = admin.require(migration.target()).id();
        context.holdFor(0);
        return new Fault(
                "migrate-slots",
                migration.subject(),
                migration.detail(),
                () -> requireAccepted(migration.start(admin)),
                () -> {
                    admin.await(
                            "the migration does not end",
                            () ->
                                    !SlotMigration.isRunning(admin, migration.source(), targetId)
                                            && !SlotMigration.isRunning(
                                                    admin, migration.target(), targetId));
                    return Deadline.in(EFFECT_MS).retry(() -> migration.hasMoved(admin));
                });
    }

    static Fault failover(FaultContext context) {
        context.reserveOperation();
        Admin admin = context.admin;
        ChaosNode node = context.replica();
        context.holdFor(0);
        return new Fault(
                "failover",
                node.name(),
                "CLUSTER FAILOVER",
                () -> requireAccepted(Admin.refusal(admin.invoke(node, "CLUSTER", "FAILOVER"))),
                () ->
                        Deadline.in(EFFECT_MS)
                                .retry(() ->
                                        admin.myself(node).filter(NodeLine::leads).isPresent()));
    }

    static Fault removeNode(FaultContext context) {
        context.reserveOperation();
        if (context.admin.isLossless()) {
            // The replica may be a keeper, and a shard can replace only one lost keeper at a time.
            context.reserve(Reservations.NODE_IDS);
        }
        Admin admin = context.admin;
        Cluster cluster = context.cluster;
        return context.destructive(
                context::replica,
                node -> {
                    String id = admin.require(node).id();
                    Runnable inject =
                            () -> {
                                NotInjectedException.require(
                                        !admin.require(node).isPrimary(),
                                        node.name() + " has become a primary");
                                cluster.removeNode(node);
                                cluster.nodes().forEach(other -> admin.forgetOn(other, id));
                            };
                    return Fault.alwaysEffective(
                            "remove-node",
                            node.name(),
                            "a replica of shard " + context.shard,
                            inject,
                            () -> {
                                ChaosNode replacement = cluster.addNode(context.shard);
                                ProcessFaults.start(cluster, List.of(replacement));
                                admin.join(replacement, context.shard);
                                admin.forget(id);
                            });
                });
    }

    /// The new primary is a shard of its own. That shard is reserved, because it has no replica.
    static Fault addNode(FaultContext context) {
        context.reserveOperation();
        Admin admin = context.admin;
        Cluster cluster = context.cluster;
        int shard = cluster.settings().primaries();
        context.reserve(Reservations.shard(shard));
        int slot = context.busySlot();
        ChaosNode source = SlotMigration.sourceOf(context, slot);
        int home = cluster.shardOf(source);
        ChaosNode node = cluster.addNode(shard);
        Runnable inject =
                () -> {
                    ProcessFaults.start(cluster, List.of(node));
                    Deadline.in(2 * FaultContext.WAIT_MS)
                            .retry(() ->
                                    cluster.ownerOf(slot)
                                            .filter(owner ->
                                                    owner.equals(node)
                                                            || offerSlot(
                                                                    admin,
                                                                    new SlotMigration(
                                                                            owner, node, slot,
                                                                            slot)))
                                            .isPresent());
                };
        return new Fault(
                "add-node",
                node.name(),
                "a new primary gets slot " + slot,
                inject,
                () -> {
                    String id = admin.awaitId(node);
                    var ownedSlot = new AtomicBoolean();
                    admin.await(
                            "slot " + slot + " does not migrate away from " + node.name(),
                            () -> {
                                if (admin.myself(node).filter(NodeLine::leads).isEmpty()) {
                                    return admin.release(node, id)
                                            && cluster.nodes().stream()
                                                    .allMatch(
                                                            other -> seesDrained(admin, other, id));
                                }
                                ownedSlot.set(true);
                                if (!SlotMigration.isRunning(admin, node, id)) {
                                    admin.primaryOf(home)
                                            .ifPresent(primary ->
                                                    new SlotMigration(node, primary, slot, slot)
                                                            .start(admin));
                                }
                                return false;
                            });
                    cluster.removeNode(node);
                    admin.forget(id);
                    return ownedSlot.get();
                });
    }

    /// One step of joining a new primary. Returns false until the primary owns the slot.
    private static boolean offerSlot(Admin admin, SlotMigration migration) {
        ChaosNode node = migration.target();
        String id = admin.myself(node).map(NodeLine::id).orElse("");
        if (!admin.knows(migration.source(), id)
                || admin.view(node).size() < admin.cluster.nodes().size()) {
            FaultContext.others(node, admin.cluster.nodes())
                    .forEach(other -> admin.meet(node, other));
        } else if (admin.adoptMode(node) && !SlotMigration.isRunning(admin, node, id)) {
            migration.start(admin);
        }
        return false;
    }

    /// {@return whether a node answers, and sees neither a slot nor a migration of the node with this id}
    private static boolean seesDrained(Admin admin, ChaosNode node, String id) {
        if (SlotMigration.isRunning(admin, node, id)) {
            return false;
        }
        List<NodeLine> view = admin.view(node);
        return !view.isEmpty()
                && view.stream().noneMatch(line -> line.id().equals(id) && line.slots() > 0);
    }

    private static void requireAccepted(Optional<String> refusal) {
        NotInjectedException.require(refusal.isEmpty(), refusal.orElse(""));
    }
}
