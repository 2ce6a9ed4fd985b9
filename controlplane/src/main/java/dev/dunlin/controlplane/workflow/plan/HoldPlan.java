// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.SlotHold;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.controlplane.inventory.Copy;
import dev.dunlin.controlplane.inventory.Inventory;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.Holds;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The part of a recovery that keeps clients away from the slots that come from a backup (ADR 58).
final class HoldPlan {
    private final Holds holds;
    private final Inventory inventory;
    private final List<Step.Member> nodes = new ArrayList<>();
    private final Map<Step.Member, SlotSet> destinations = new LinkedHashMap<>();
    private final List<String> warnings = new ArrayList<>();

    HoldPlan(ClusterSnapshot snapshot) throws Refused {
        holds = new Holds(snapshot);
        inventory = new Inventory(snapshot);
        for (ClusterNode node : holds.able()) {
            nodes.add(SlotChanges.member(node));
        }
    }

    /// {@return the slots whose load was interrupted}
    SlotSet waiting() {
        return holds.newest().slots();
    }

    /// Plans to load slots into a member.
    void load(ClusterNode node, SlotSet slots) throws Refused {
        Step.Member member = SlotChanges.member(node);
        SlotSet served = slots.intersect(node.slots()).minus(holds.at(node).slots());
        if (!served.isEmpty()) {
            warnings.add(
                    "slots "
                            + served
                            + ": "
                            + node.name()
                            + " has served them since the load was interrupted, and the backup overwrites what clients wrote");
        }
        load(member, slots);
    }

    /// Plans to replace a member's keys in these slots.
    void replace(ClusterNode node, SlotSet slots) throws Refused {
        load(SlotChanges.member(node), slots);
    }

    /// Plans to load slots into a node that joins.
    void load(NodeProbe spare, SlotSet slots) {
        if (spare.info().containsKey(SlotHold.SERIAL_FIELD)) {
            nodes.add(spare.member());
        }
        load(spare.member(), slots);
    }

    private void load(Step.Member node, SlotSet slots) {
        destinations.merge(node, slots, SlotSet::union);
        if (!nodes.contains(node)) {
            warnings.add(
                    "slots "
                            + slots
                            + ": stop their clients first. "
                            + node.address()
                            + " runs Redis or Valkey, so it serves them during the load, and the backup overwrites what clients write");
        }
    }

    /// {@return the step that holds the slots to load, or that releases slots which wait for nothing; or no step}
    ///
    /// @param giveUp whether the slots that wait go on with the keys that they have
    /// @param backupMs see [Recover.Request#backupMs]
    List<Step> steps(boolean giveUp, long backupMs) {
        long serial = holds.newest().serial();
        if (!destinations.isEmpty()) {
            return List.of(
                    new Step.HoldSlots(
                            nodes,
                            serial + 1,
                            destinations.entrySet().stream()
                                    .map(each ->
                                            new Step.HoldSlots.Destination(
                                                    each.getKey(), each.getValue()))
                                    .toList(),
                            backupMs,
                            lastKeys()));
        }
        return (giveUp && !waiting().isEmpty()) || !holds.unreleased().isEmpty()
                ? List.of(new Step.HoldSlots(nodes, serial, List.of()))
                : List.of();
    }

    /// {@return how many keys the slots to load had when they were last served; null if that is not known for all of them}
    private @Nullable Long lastKeys() {
        SlotSet slots = destinations.values().stream().reduce(SlotSet.EMPTY, SlotSet::union);
        List<Copy> sizes =
                inventory.shards().stream()
                        .flatMap(shard -> shard.lastSize().stream())
                        .filter(size -> size.keys() >= 0 && slots.containsAll(size.slots()))
                        .toList();
        return sizes.stream().mapToInt(size -> size.slots().count()).sum() == slots.count()
                ? sizes.stream().mapToLong(Copy::keys).sum()
                : null;
    }

    List<String> warnings() {
        var all = new ArrayList<>(warnings);
        if (nodes.isEmpty() && !destinations.isEmpty()) {
            all.add(
                    "no node can remember the load, so this command cannot finish it after an interruption");
        }
        return all;
    }
}
