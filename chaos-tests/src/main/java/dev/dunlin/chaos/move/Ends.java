// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.move;

import static java.util.Objects.requireNonNull;

import dev.dunlin.chaos.client.Outcome;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HashSlot;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The two shards between which the slots of a trial move, as they are at one moment.
record Ends(Shard owner, Shard other) {
    /// @param tag of a slot that never leaves it
    record Shard(Operator primary, Operator replica, String tag) {
        List<Operator> members() {
            return List.of(primary, replica);
        }
    }

    /// {@return the roles of the first two shards' nodes; empty unless exactly one node serves all of the slots}
    static Optional<Ends> find(
            Cluster cluster, Map<ChaosNode, Operator> operators, TrialData data) {
        Shard first = shard(cluster, operators, 0);
        Shard second = shard(cluster, operators, 1);
        long ofFirst = served(first, data);
        long ofSecond = served(second, data);
        if (Math.abs(ofFirst - ofSecond) != TrialData.SLOTS) {
            return Optional.empty();
        }
        return Optional.of(ofFirst > 0 ? new Ends(first, second) : new Ends(second, first));
    }

    private static Shard shard(Cluster cluster, Map<ChaosNode, Operator> operators, int number) {
        List<Operator> members =
                cluster.shard(number).stream()
                        .map(node -> requireNonNull(operators.get(node)))
                        .toList();
        int primary = members.getFirst().isPrimary() ? 0 : 1;
        return new Shard(
                members.get(primary),
                members.get(1 - primary),
                "{"
                        + HashSlot.tagWithin(
                                cluster.firstSlot(number) + TrialData.SLOTS,
                                cluster.lastSlot(number))
                        + "}");
    }

    private static long served(Shard shard, TrialData data) {
        return IntStream.range(0, TrialData.SLOTS)
                .mapToObj(slot -> shard.primary.attempt("EXISTS", data.list(slot)))
                // A node that does not answer would take a minute for each slot.
                .takeWhile(outcome -> !(outcome instanceof Outcome.Info))
                .filter(Outcome::isOk)
                .count();
    }

    List<Operator> all() {
        return Stream.concat(owner.members().stream(), other.members().stream()).toList();
    }

    /// {@return what a move has left behind, if anything}
    Optional<String> leftover() {
        if (owner.replica.isPrimary() || other.replica.isPrimary()) {
            return Optional.of("a shard has two primaries");
        }
        for (Operator node : all()) {
            String state = node.latestMove("state");
            if (!state.isEmpty() && !Operator.hasEnded(state)) {
                return Optional.of(node.node().name() + " still moves slots: " + state);
            }
            if (node.order("CLUSTER", "NODES").asText().contains("[")) {
                return Optional.of(node.node().name() + " has an open slot");
            }
            long expected = other.members().contains(node) ? 0 : TrialData.keys(owner.primary);
            if (TrialData.keys(node) != expected) {
                return Optional.of(
                        node.node().name() + " does not have " + expected + " keys of the slots");
            }
        }
        return Optional.empty();
    }
}
