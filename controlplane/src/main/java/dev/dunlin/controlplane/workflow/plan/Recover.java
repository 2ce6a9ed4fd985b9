// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.OpenSlot;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.controlplane.inventory.Inventory;
import dev.dunlin.controlplane.inventory.ShardCopies;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.Holds;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.nodeclient.ShardDurability;
import dev.dunlin.controlplane.nodeclient.Survivors;
import dev.dunlin.controlplane.nodeclient.Voting;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Plans to serve all slots again without the nodes that are down (ADR 55).
///
/// The plan declares these nodes lost, which gives the others a majority. Each shard without a working primary then goes on with its best copy. Shards
/// without any copy come last, because their new nodes learn of them from the others.
public final class Recover {
    private final ClusterSnapshot snapshot;
    private final Survivors survivors;
    private final Request request;
    private final List<Step.Member> lost;
    private final Deque<NodeProbe> spares;
    private final HoldPlan hold;
    private final DataChoice data;
    private final List<Step> steps = new ArrayList<>();
    private final List<Advice> warnings = new ArrayList<>();
    private final List<Plan.Copy> copies = new ArrayList<>();

    /// What becomes of slots of which no copy is left.
    public enum Missing {
        REFUSE,
        /// They start without keys.
        EMPTY,
        /// They start without keys and are held. The caller loads a backup and releases them.
        BACKUP
    }

    /// What the operator has asked for.
    ///
    /// @param spares blank nodes for such shards
    /// @param leader the node that is to lead its shard in place of the best copy; or null
    /// @param backupMs up to which Unix time the backup has the writes. It also replaces survivors that are older; 0 for none
    /// @param heldKeys how many keys nodes have in their slots that wait for a backup, as far as they were counted
    /// @param acceptsLoss whether data of unknown age is kept although a backup may be newer
    public record Request(
            Missing missing,
            List<NodeProbe> spares,
            @Nullable ClusterNode leader,
            long backupMs,
            Map<NodeId, Long> heldKeys,
            boolean acceptsLoss) {
        public Request(
                Missing missing,
                List<NodeProbe> spares,
                @Nullable ClusterNode leader,
                long backupMs) {
            this(missing, spares, leader, backupMs, Map.of(), missing == Missing.EMPTY);
        }

        public Request(Missing missing, List<NodeProbe> spares, @Nullable ClusterNode leader) {
            this(missing, spares, leader, 0);
        }
    }

    private Recover(ClusterSnapshot snapshot, Request request) throws Refused {
        this.snapshot = snapshot;
        this.request = request;
        survivors = new Survivors(snapshot);
        lost = survivors.silent().stream().map(node -> departed(survivors, node)).toList();
        spares = new ArrayDeque<>(request.spares());
        hold = new HoldPlan(snapshot);
        data = new DataChoice(survivors, request, hold, warnings);
    }

    /// {@return a plan without steps if every shard has a working primary and a majority is left}
    public static Plan plan(ClusterSnapshot snapshot, Plan.Kind kind, Request request)
            throws Refused {
        if (snapshot.isOfNoCluster()) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    snapshot.topology().nodes().getFirst().name()
                            + " has no slots and knows no other node, so it has no cluster to recover",
                    Advice.of(
                            "name another member with --seed. If all nodes have lost their files, run ",
                            clusterctl("create", "HOST:PORT..."),
                            " and then ",
                            clusterctl("restore", "PLACE")));
        }
        var recover = new Recover(snapshot, request);
        recover.requireFinalState();
        List<Survivors.Shard> shards = recover.survivors.shards();
        if (shards.stream().anyMatch(recover.survivors::isStopped)) {
            recover.plan(shards);
            shards.forEach(shard -> recover.warnOfFewCopies(shard.durability()));
            recover.nameUnusedEmptyNodes();
        } else {
            recover.finishLoad(shards);
        }
        return Plan.of(
                        kind,
                        snapshot.topology().fingerprint(),
                        recover.steps,
                        List.of(),
                        recover.warnings,
                        0)
                .withCopies(recover.copies);
    }

    /// {@return a member that is gone} If another node has its address now, that address no longer names it.
    static Step.Member departed(Survivors survivors, ClusterNode node) {
        Step.Member member = SlotChanges.departed(node);
        return new Step.Member(
                member.id(),
                member.address(),
                member.busPort(),
                survivors.takenAddressOf(node).orElse(null));
    }

    private void requireFinalState() throws Refused {
        for (ClusterNode node : snapshot.topology().nodes()) {
            if (!survivors.answers(node) && !survivors.isDown(node)) {
                String wait = "run the command again after a node timeout";
                Optional<NodeException> silence = snapshot.silence(node.address());
                throw new Refused(
                        Refused.Code.PRECONDITION,
                        node.name()
                                + " does not answer the control plane, but no node reports it as down"
                                + silence.map(failure -> " (" + failure.text() + ")").orElse(""),
                        silence.map(failure -> failure.adviceOr(wait)).orElse(wait));
            }
            if (snapshot.isLoading(node)) {
                throw new Refused(
                        Refused.Code.PRECONDITION,
                        node.name() + " is still loading its data",
                        "run the command again when it has loaded");
            }
        }
    }

    private void plan(List<Survivors.Shard> shards) throws Refused {
        Optional<String> reached = survivors.partlyReached();
        if (reached.isPresent()) {
            throw new Refused(Refused.Code.PRECONDITION, reached.get(), "the same command again");
        }
        if (!lost.isEmpty()) {
            steps.add(new Step.DeclareLost(lost));
            warnOfSilentNodes();
        }
        // Until the lost nodes are declared, one may return with keys that no backup must replace.
        int holdAt = steps.size();
        List<ShardCopies> stopped =
                new Inventory(snapshot)
                        .shards().stream()
                                .filter(shard -> survivors.isStopped(shard.shard()))
                                .toList();
        for (ShardCopies shard : stopped) {
            ClusterNode best = shard.shard().best();
            if (best != null) {
                lead(shard, best);
            }
        }
        for (ShardCopies shard : stopped) {
            if (shard.shard().need() == Survivors.Need.DATA) {
                startEmpty(shard, shards);
            }
        }
        steps.addAll(holdAt, holdSteps(shards));
        steps.addAll(holdAt, data.steps());
        if (!snapshot.answering(node -> !snapshot.infoOf(node).containsKey("data_epoch"))
                .isEmpty()) {
            // Other servers cannot be told of a loss.
            lost.forEach(node -> steps.add(new Step.ForgetNode(node)));
        }
        steps.add(new Step.AwaitAgreement());
    }

    private void warnOfFewCopies(ShardDurability shard) {
        long left = Math.max(1, shard.nodes().stream().filter(survivors::answers).count());
        if (shard.isLossless() && left < shard.newest().copiesMin()) {
            warnings.add(
                    Advice.of(
                            "the shard of "
                                    + departed(survivors, shard.primary()).name()
                                    + " will serve reads, but refuse writes until it has "
                                    + shard.newest().copiesMin()
                                    + " nodes (min-copies); after the recovery, run ",
                            clusterctl("add-node --replica HOST:PORT")));
        }
    }

    /// The plan gives them no role, because a step that can fail would keep the slots down for longer.
    private void nameUnusedEmptyNodes() {
        List<HostPort> used =
                steps.stream()
                        .flatMap(step ->
                                step instanceof Step.JoinNodes join
                                        ? join.nodes().stream()
                                        : Stream.empty())
                        .map(Step.Member::address)
                        .toList();
        survivors.silent().stream()
                .flatMap(node -> snapshot.emptyNodeAt(node).stream())
                .filter(address -> !used.contains(address))
                .distinct()
                .sorted()
                .forEach(address ->
                        warnings.add(
                                Advice.of(
                                        "the empty node "
                                                + address
                                                + " is not used; after the recovery, make it a replica with ",
                                        clusterctl("add-node", address, "--replica"))));
    }

    private void warnOfSilentNodes() {
        // What runs at the address of a replaced member is another node, and may be the spare.
        List<ClusterNode> stoppable =
                survivors.silent().stream()
                        .filter(node ->
                                node.address() != null && survivors.takenAddressOf(node).isEmpty())
                        .toList();
        String risk =
                "a node that returns and reaches none of the others cannot know of this recovery, and may serve old data";
        if (!stoppable.isEmpty()) {
            warnings.add(
                    Advice.of(
                            "stop " + names(stoppable) + " first, and keep their files: " + risk));
        }
        if (stoppable.size() < lost.size()) {
            warnings.add(
                    Advice.of(
                            "if the files of a lost node are left elsewhere, keep them, and start no node with them now"
                                    + (stoppable.isEmpty() ? ": " + risk : "")));
        }
        survivors.doubt().map(Advice::of).ifPresent(warnings::add);
        List<ClusterNode> unreachable =
                survivors.silent().stream().filter(survivors::mayStillRun).toList();
        if (new Voting(snapshot).hasMajorityWithout(node -> !unreachable.contains(node))) {
            warnings.add(
                    Advice.of(
                            names(unreachable)
                                    + " may only be cut off from here. They are a majority, so they may still serve clients, and all writes that they have acknowledged since are then lost."
                                    + " Run ",
                            clusterctl("check").forUnknownCluster(),
                            " on one of their machines first"));
        }
    }

    private static String names(List<ClusterNode> nodes) {
        return nodes.stream().map(ClusterNode::name).collect(Collectors.joining(", "));
    }

    /// Every shard has a primary, but an earlier recovery may not have loaded its backup.
    private void finishLoad(List<Survivors.Shard> shards) throws Refused {
        if (request.missing() == Missing.REFUSE && !hold.waiting().isEmpty()) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    "the slots "
                            + hold.waiting()
                            + " wait for a backup; load it, or give it up with --accept-data-loss",
                    new Holds(snapshot).areOfRestore()
                            ? clusterctl("check")
                            : clusterctl("recover --from PLACE"));
        }
        steps.addAll(holdSteps(shards));
    }

    private List<Step> holdSteps(List<Survivors.Shard> shards) throws Refused {
        for (Survivors.Shard shard : shards) {
            SlotSet waiting = hold.waiting().intersect(shard.primary().slots());
            if (waiting.isEmpty() || shard.best() == null) {
                continue;
            }
            if (request.missing() == Missing.BACKUP) {
                hold.load(shard.best(), waiting);
            } else if (request.missing() == Missing.EMPTY) {
                data.giveUpLoad(waiting, shard.best());
            }
        }
        hold.warnings().forEach(warning -> warnings.add(Advice.of(warning)));
        return hold.steps(request.missing() == Missing.EMPTY, request.backupMs());
    }

    private void lead(ShardCopies found, ClusterNode best) throws Refused {
        ShardDurability durability = found.shard().durability();
        ClusterNode wished = request.leader();
        ClusterNode leader = wished != null && durability.nodes().contains(wished) ? wished : best;
        data.choose(found, leader);
        if (found.shard().need() != Survivors.Need.NOTHING
                || (!leader.isPrimary() && !durability.isLossless())) {
            copies.addAll(copiesOf(survivors, durability, leader));
            steps.add(
                    durability.isLossless()
                            ? new Step.AcceptLoss(
                                    SlotChanges.member(leader),
                                    false,
                                    leader.isPrimary() && survivors.hasLostOnlyKeepers(durability))
                            : new Step.TakeOver(SlotChanges.member(leader)));
        }
    }

    /// {@return what each node of the shard has}
    static List<Plan.Copy> copiesOf(
            Survivors survivors, ShardDurability shard, @Nullable ClusterNode chosen) {
        return shard.nodes().stream()
                .map(node ->
                        new Plan.Copy(
                                shard.primary().slots(),
                                node.name(),
                                survivors.answers(node)
                                        ? survivors.copyOf(shard, node).position()
                                        : null,
                                Info.keys(survivors.snapshot().infoOf(node)),
                                shard.inSync().contains(node) && survivors.knowsInSyncSet(shard),
                                node.equals(chosen)))
                .toList();
    }

    /// Keys that a key-by-key migration has moved out of a lost shard are newer than any backup. So their slots go to the target, which keeps them.
    ///
    /// @return those slots
    private SlotSet finishMigrations(SlotSet lostSlots) throws Refused {
        SlotSet taken = SlotSet.EMPTY;
        for (ClusterNode target : snapshot.topology().primaries()) {
            var importing = SlotSet.builder();
            target.openSlots().stream()
                    .filter(OpenSlot.Importing.class::isInstance)
                    .forEach(open -> importing.add(open.slot()));
            SlotSet slots = importing.build().intersect(lostSlots).minus(taken);
            if (slots.isEmpty() || !survivors.answers(target)) {
                continue;
            }
            if (request.missing() == Missing.BACKUP) {
                hold.load(target, slots);
            }
            warnings.add(
                    Advice.of(
                            "slots "
                                    + slots
                                    + ": "
                                    + target.name()
                                    + " keeps the keys that had migrated to it"));
            steps.add(new Step.TakeLostSlots(SlotChanges.member(target), slots));
            taken = taken.union(slots);
        }
        return taken;
    }

    private static int withoutCopy(List<Survivors.Shard> shards) {
        return (int) shards.stream().filter(shard -> shard.need() == Survivors.Need.DATA).count();
    }

    private void startEmpty(ShardCopies found, List<Survivors.Shard> all) throws Refused {
        Survivors.Shard shard = found.shard();
        data.startWithoutKeys(found);
        ClusterNode peer =
                all.stream()
                        .filter(other -> other.best() != null)
                        .min(Comparator.comparingInt(other -> other.primary().slots().count()))
                        .map(Survivors.Shard::best)
                        .orElseThrow(() ->
                                new Refused(
                                        Refused.Code.PRECONDITION,
                                        "no shard has a node left, so there is nothing to recover",
                                        Advice.of(
                                                "create a new cluster, then ",
                                                clusterctl("restore PLACE"))));
        copies.addAll(copiesOf(survivors, shard.durability(), null));
        boolean fromBackup = request.missing() == Missing.BACKUP;

        boolean lossless = ShardDurability.anyHasRecord(snapshot);
        SlotSet slots = found.slots().minus(finishMigrations(found.slots()));
        if (slots.isEmpty()) {
            return;
        }
        NodeProbe spare = spares.poll();
        if (spare == null && lossless) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    "the lossless shard of the slots " + slots + " needs an empty node to start on",
                    clusterctl(fromBackup ? "recover --from PLACE" : "recover --accept-data-loss")
                            .with(
                                    Collections.nCopies(
                                                    withoutCopy(all),
                                                    List.of("--spare", "HOST:PORT"))
                                            .stream()
                                            .flatMap(List::stream)
                                            .toArray()));
        }
        if (spare == null) {
            if (fromBackup) {
                hold.load(peer, slots);
            }
            steps.add(new Step.TakeLostSlots(SlotChanges.member(peer), slots));
            return;
        }
        spare.requireEmpty();
        if (fromBackup) {
            hold.load(spare, slots);
        }
        steps.add(new Step.JoinNodes(List.of(spare.member()), SlotChanges.member(peer)));
        if (lossless) {
            steps.add(new Step.AttachReplica(spare.member(), departed(survivors, shard.primary())));
        }
        steps.add(new Step.DeclareLost(lost));
        steps.add(
                lossless
                        ? new Step.AcceptLoss(spare.member())
                        : new Step.TakeLostSlots(spare.member(), slots));
    }
}
