// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.move;

import static java.util.Objects.requireNonNull;

import dev.dunlin.chaos.client.Outcome;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The two shards between which the slots migrate, as they are at one moment.
record MigrationShards(Shard owner, Shard other) {
    record Shard(AdminClient primary, AdminClient replica) {
        List<AdminClient> members() {
            return List.of(primary, replica);
        }
    }

    /// {@return the roles of the first two shards' nodes; empty unless exactly one node serves all of the slots}
    static Optional<MigrationShards> find(Cluster cluster, Map<ChaosNode, AdminClient> clients) {
        Shard first = shard(cluster, clients, 0);
        Shard second = shard(cluster, clients, 1);
        long ofFirst = served(first);
        long ofSecond = served(second);
        if (Math.abs(ofFirst - ofSecond) != MigrationData.SLOTS) {
            return Optional.empty();
        }
        return Optional.of(
                ofFirst > 0
                        ? new MigrationShards(first, second)
                        : new MigrationShards(second, first));
    }

    private static Shard shard(Cluster cluster, Map<ChaosNode, AdminClient> clients, int number) {
        List<AdminClient> members =
                cluster.shard(number).stream()
                        .map(node -> requireNonNull(clients.get(node)))
                        .toList();
        int primary = members.getFirst().isPrimary() ? 0 : 1;
        return new Shard(members.get(primary), members.get(1 - primary));
    }

    private static long served(Shard shard) {
        return IntStream.range(0, MigrationData.SLOTS)
                .mapToObj(slot -> shard.primary.attempt("EXISTS", MigrationData.TAGS.get(slot)))
                // A node that does not answer would take a minute for each slot.
                .takeWhile(outcome -> !(outcome instanceof Outcome.Info))
                .filter(Outcome::isOk)
                .count();
    }

    List<AdminClient> all() {
        return Stream.concat(owner.members().stream(), other.members().stream()).toList();
    }

    /// {@return what a migration has left behind, if anything}
    Optional<String> leftover() {
        if (owner.replica.isPrimary() || other.replica.isPrimary()) {
            return Optional.of("a shard has two primaries");
        }
        for (AdminClient node : all()) {
            String state = node.latestMove("state");
            if (!state.isEmpty() && !AdminClient.hasEnded(state)) {
                return Optional.of(node.node().name() + " still migrates slots: " + state);
            }
            if (node.call("CLUSTER", "NODES").asText().contains("[")) {
                return Optional.of(node.node().name() + " has an open slot");
            }
            long expected = other.members().contains(node) ? 0 : MigrationData.keys(owner.primary);
            if (MigrationData.keys(node) != expected) {
                return Optional.of(
                        node.node().name() + " does not have " + expected + " keys of the slots");
            }
        }
        return Optional.empty();
    }
}
