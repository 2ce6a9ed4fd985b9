// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import dev.dunlin.chaos.client.Reply;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.NodeLine;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// An atomic migration of a range of slots, by CLUSTER MIGRATESLOTS or by CLUSTER MIGRATION of Redis 8.
record SlotMigration(ChaosNode source, ChaosNode target, int first, int last) {
    private static final Set<String> ENDED =
            Set.of("success", "completed", "failed", "cancelled", "canceled");

    /// A primary with fewer slots gives none away.
    private static final int SOURCE_SLOTS_MIN = 100;

    /// {@return the owner of a slot, which has enough slots to give some away}
    static ChaosNode sourceOf(FaultContext context, int slot) {
        return context.cluster
                .ownerOf(slot)
                .filter(owner -> context.admin.require(owner).slots() >= SOURCE_SLOTS_MIN)
                .orElseThrow(() ->
                        new NotInjectedException(
                                "slot "
                                        + slot
                                        + " has no owner that answers and keeps enough slots"));
    }

    /// {@return a migration of a busy slot and at most `margin` slots on each side to the primary of another shard}
    static SlotMigration ofBusySlot(FaultContext context, int margin) {
        int slot = context.busySlot();
        ChaosNode source = sourceOf(context, slot);
        int shard =
                (context.shard + (context.cluster.members(context.shard).contains(source) ? 1 : 0))
                        % context.cluster.settings().primaries();
        ChaosNode target =
                context.admin
                        .primaryOf(shard)
                        .filter(node -> !node.equals(source))
                        .orElseThrow(() ->
                                new NotInjectedException(
                                        "shard "
                                                + shard
                                                + " has no primary that could take slots"));
        NodeLine owner = context.admin.require(source);
        int first = slot;
        int last = slot;
        while (first > slot - margin && owner.owns(first - 1)) {
            first--;
        }
        while (last < slot + margin && owner.owns(last + 1)) {
            last++;
        }
        return new SlotMigration(source, target, first, last);
    }

    /// {@return the reason if the migration was refused; a request without a reply may have started it}
    Optional<String> start(Admin admin) {
        Optional<NodeLine> to = admin.myself(target);
        if (to.isEmpty()) {
            return Optional.of(target.name() + " does not answer");
        }
        String from = Integer.toString(first);
        String until = Integer.toString(last);
        Optional<String> refusal =
                Admin.refusal(
                        admin.invoke(
                                source,
                                "CLUSTER",
                                "MIGRATESLOTS",
                                "SLOTSRANGE",
                                from,
                                until,
                                "NODE",
                                to.get().id()));
        return refusal.filter(reason -> reason.contains("unknown subcommand")).isPresent()
                ? Admin.refusal(admin.invoke(target, "CLUSTER", "MIGRATION", "IMPORT", from, until))
                : refusal;
    }

    boolean hasMoved(Admin admin) {
        return admin.cluster
                .ownerOf(last)
                .filter(owner ->
                        admin.cluster.members(admin.cluster.shardOf(target)).contains(owner))
                .isPresent();
    }

    /// {@return whether a node lists an unfinished migration from or to the node with this id}
    static boolean isRunning(Admin admin, ChaosNode node, String id) {
        return Stream.concat(
                        admin.list(node, "CLUSTER", "GETSLOTMIGRATIONS").stream(),
                        admin.list(node, "CLUSTER", "MIGRATION", "STATUS", "ALL").stream())
                .map(job ->
                        job instanceof Reply.Array(List<Reply> fields)
                                ? fields.stream().map(Reply::asText).toList()
                                : List.<String>of())
                .anyMatch(fields ->
                        fields.contains(id)
                                && !ENDED.contains(fields.get(fields.indexOf("state") + 1)));
    }

    String subject() {
        return source.name() + "," + target.name();
    }

    String detail() {
        return "slots " + first + "-" + last + " from " + source.name() + " to " + target.name();
    }
}
