// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.controlplane.inventory.Copy;
import dev.dunlin.controlplane.inventory.Inventory;
import dev.dunlin.controlplane.inventory.ShardCopies;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.Holds;
import dev.dunlin.controlplane.nodeclient.ShardDurability;
import dev.dunlin.controlplane.nodeclient.Survivors;
import dev.dunlin.controlplane.nodeclient.Voting;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Chooses the command for a cluster that does not heal by itself: one that can be undone if there is one, and else the recovery that loses least.
record RecoveryAdvice(Survivors survivors, Inventory inventory) {
    private static final int NAMES_MAX = 6;

    Remedy remedy() {
        ClusterSnapshot snapshot = survivors.snapshot();
        Optional<ClusterNode> loading =
                snapshot.topology().nodes().stream().filter(snapshot::isLoading).findFirst();
        if (loading.isPresent()) {
            return Remedy.WATCH.noting(
                    Advice.of(
                            loading.get().name() + " is loading its data; run ",
                            clusterctl("check"),
                            " when it has loaded"));
        }
        Optional<String> reached = survivors.partlyReached();
        if (reached.isPresent()) {
            return Remedy.WATCH.noting(reached.get());
        }
        List<ShardCopies> shards = inventory.shards();
        var holds = new Holds(snapshot);
        // The slots of a restore wait for the time that was chosen, and not for the newest data.
        SlotSet waiting = holds.areOfRestore() ? SlotSet.EMPTY : holds.newest().slots();
        List<ShardCopies> doubtful =
                shards.stream()
                        .filter(shard ->
                                (survivors.isStopped(shard.shard()) && shard.mayNeedBackup())
                                        || shard.slots().intersects(waiting))
                        .toList();
        if (doubtful.isEmpty() && needsOnlyVoters(shards)) {
            return Remedy.clusterctl("config set cluster-voters=primaries")
                    .noting(
                            "start the nodes that are down, or do this until they are back. It loses nothing, and cluster-voters=all undoes it");
        }
        String note =
                survivors.silent().isEmpty()
                        ? "the newest copy of each stopped shard is promoted"
                        : startFirst() + survivors.doubt().map(doubt -> "; " + doubt).orElse("");
        if (doubtful.isEmpty()) {
            return Remedy.clusterctl("recover").noting(Advice.of(note, otherCopies(shards, null)));
        }
        Copy source = doubtful.getFirst().source(inventory.isUpToDate()).orElse(null);
        boolean survivorsAreNewer =
                source != null
                        && waiting.isEmpty()
                        && doubtful.stream().allMatch(RecoveryAdvice::hasNewestSurvivor);
        // Restarted nodes may not know of the latest backup, nor any node how far an archive's log
        // goes.
        if (source != null
                && survivorsAreNewer
                && inventory.isUpToDate()
                && doubtful.getFirst().all().stream()
                        .noneMatch(copy -> copy.kind() == Copy.Kind.ARCHIVE)) {
            return Remedy.clusterctl("recover")
                    .noting(
                            Advice.of(
                                    note
                                            + "; the survivors are newer than "
                                            + source.text()
                                            + ". If you have a later backup, add --from PLACE",
                                    otherCopies(shards, null)));
        }
        Remedy command =
                source != null
                        ? Remedy.clusterctl("recover --from", source.place())
                        : !waiting.isEmpty()
                                ? Remedy.clusterctl("recover --from PLACE")
                                : Remedy.clusterctl(
                                        doubtful.stream().anyMatch(ShardCopies::hasNoCopy)
                                                ? "recover --accept-data-loss"
                                                : "recover");
        long spares = spares(doubtful);
        for (long spare = 0; spare < spares; spare++) {
            command = command.with("--spare", "HOST:PORT");
        }
        return command.noting(
                Advice.of(
                        note
                                + (command.arguments().contains("--from")
                                        ? ""
                                        : "; with a backup, use --from PLACE instead")
                                + (survivorsAreNewer
                                        ? "; that place may have newer data than the nodes know of. The command keeps the data of a survivor that is newer"
                                        : "")
                                + (spares == 0 ? "" : "; HOST:PORT is an empty node"),
                        otherCopies(shards, source)));
    }

    /// The command of the advice gives these nodes up, so the step that gives up nothing comes before it.
    private String startFirst() {
        List<String> names =
                survivors.silent().stream()
                        .filter(node ->
                                survivors.takenAddressOf(node).isEmpty()
                                        && !survivors.isDeclaredLost(node))
                        .map(ClusterNode::name)
                        .toList();
        List<String> taken =
                survivors.silent().stream()
                        .flatMap(node -> survivors.takenAddressOf(node).stream())
                        .map(HostPort::toString)
                        .sorted()
                        .toList();
        if (names.isEmpty() && !taken.isEmpty()) {
            return "new nodes without the data run in place of the missing ones"
                    + listed(taken)
                    + ", so a start does not help; if the old files are left, restart these nodes with them instead of recovering";
        }
        return "first start the nodes that are down"
                + listed(names)
                + ", which keeps all data that they have stored; recover only if they are gone for good";
    }

    private static String listed(List<String> names) {
        return names.isEmpty() || names.size() > NAMES_MAX
                ? ""
                : " (" + String.join(", ", names) + ")";
    }

    private static boolean hasNewestSurvivor(ShardCopies shard) {
        Copy survivor = shard.survivor();
        return survivor != null
                && survivor.timeMs() > 0
                && !shard.hasNoCopy()
                && shard.newerThanNodes().stream().noneMatch(Copy::isLoadable);
    }

    /// The primaries are a majority among themselves. Nodes that may still run must not be one under the present setting.
    private boolean needsOnlyVoters(List<ShardCopies> shards) {
        var voting = new Voting(survivors.snapshot());
        return survivors.lacksMajority()
                && voting.allVote()
                && shards.size() >= Voting.VOTERS_MIN
                && !ShardDurability.anyHasRecord(survivors.snapshot())
                && shards.stream().allMatch(shard -> survivors.answers(shard.shard().primary()))
                && survivors.silent().stream().noneMatch(survivors::mayStillRun);
    }

    /// A lossless shard starts on a blank node. The plan finds one that has taken the address of a lost node.
    private long spares(List<ShardCopies> shards) {
        return ShardDurability.anyHasRecord(survivors.snapshot())
                ? shards.stream()
                        .map(ShardCopies::shard)
                        .filter(shard -> shard.need() == Survivors.Need.DATA)
                        .filter(shard ->
                                shard.durability().nodes().stream()
                                        .noneMatch(survivors::isReplaced))
                        .count()
                : 0;
    }

    /// {@return what to do about a newer copy that `recover` cannot load; empty if there is none}
    private Advice otherCopies(List<ShardCopies> shards, @Nullable Copy source) {
        return shards.stream()
                .filter(shard -> survivors.isStopped(shard.shard()))
                .flatMap(shard -> shard.newerThanNodes().stream())
                .filter(copy ->
                        !copy.isLoadable() && (source == null || copy.timeMs() > source.timeMs()))
                .findFirst()
                .map(copy -> Advice.of("; ", copy.newerCopyAdvice()))
                .orElse(Advice.of());
    }
}
