// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.build.UpgradeRules;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.OpenSlot;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.base.config.Declaration;
import dev.dunlin.controlplane.health.Finding.Check;
import dev.dunlin.controlplane.health.Finding.Severity;
import dev.dunlin.controlplane.inventory.Inventory;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot.Report;
import dev.dunlin.controlplane.nodeclient.LinkError;
import dev.dunlin.controlplane.nodeclient.ShardDurability;
import dev.dunlin.controlplane.nodeclient.Survivors;
import dev.dunlin.controlplane.topology.Place;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Runs every check over one snapshot.
public final class HealthChecks {
    /// A shard that is this far above or below its share is reported.
    private static final double IMBALANCE = 0.05;

    private final ClusterSnapshot snapshot;
    private final Topology topology;
    private final Optional<Inventory> inventory;
    private final boolean moving;
    private final OutageRemedies remedies;
    private final Findings findings;

    private HealthChecks(
            ClusterSnapshot snapshot,
            Optional<Inventory> inventory,
            boolean moving,
            Findings findings) {
        this.findings = findings;
        this.snapshot = snapshot;
        this.topology = snapshot.topology();
        this.inventory = inventory;
        this.moving = moving;
        var survivors = new Survivors(snapshot);
        boolean needsRecovery = findings.attempt("shards", survivors::needsRecovery).orElse(false);
        Optional<Remedy> recover =
                inventory.flatMap(copies ->
                        findings.attempt(
                                "recovery",
                                () ->
                                        StandbyAdvice.insteadOf(
                                                new RecoveryAdvice(survivors, copies).remedy(),
                                                copies)));
        remedies =
                new OutageRemedies(
                        survivors, needsRecovery, recover.orElse(OutageRemedies.UNDECIDED));
    }

    /// {@return what is wrong, the worst first}
    ///
    /// Open slots are normal while a workflow migrates slots (`moving`).
    public static List<Finding> run(ClusterSnapshot snapshot, boolean moving) {
        var findings = new Findings();
        run(snapshot, findings.attempt("copies", () -> new Inventory(snapshot)), moving, findings);
        return findings.list().stream()
                .filter(finding -> finding.check() != Check.LOST_NODE_MISSING)
                .filter(finding -> finding.check() != Check.REHEARSAL_PASSED)
                .toList();
    }

    /// Adds to `findings`.
    ///
    /// @param inventory empty if it could not be made
    public static void run(
            ClusterSnapshot snapshot,
            Optional<Inventory> inventory,
            boolean moving,
            Findings findings) {
        var checks = new HealthChecks(snapshot, inventory, moving, findings);
        findings.run("slots", checks::slots);
        findings.run("owner conflicts", checks::ownerConflicts);
        findings.run("open slots", checks::openSlots);
        findings.run("views", checks::views);
        findings.run("nodes", checks::nodes);
        findings.run("replicas", checks::replicas);
        findings.run("balance", checks::balance);
        findings.run("versions", checks::versions);
        findings.collect("bus links", () -> LinkChecks.run(snapshot));
        findings.collect("bus secret", () -> LinkChecks.missingSecret(snapshot));
        findings.collect("syncs", () -> SyncChecks.run(snapshot));
        NodeChecks.run(snapshot, moving, findings);
        findings.collect("voters", () -> VoterChecks.run(snapshot));
        findings.collect("outages", () -> DisasterChecks.run(snapshot, checks.remedies.recover()));
        findings.collect(
                "durability", () -> DurabilityChecks.run(snapshot, moving, checks.remedies));
        findings.collect("clients", () -> ClientChecks.run(snapshot));
        findings.collect("denials", () -> DenialChecks.run(snapshot));
        findings.collect(
                "backups",
                () ->
                        BackupChecks.run(
                                snapshot,
                                checks.remedies.recoverNoting(
                                        "unless that command is still running")));
        findings.collect("standby and archive", () -> FeedChecks.run(snapshot));
        findings.collect("pair", () -> PairChecks.run(snapshot));
        findings.collect("machines and zones", () -> PlaceChecks.warnings(snapshot));
        findings.collect("next failover", () -> NextFailureChecks.run(snapshot));
        findings.collect("copies", () -> inventory.map(CopyChecks::run).orElse(List.of()));
        findings.collect(
                "lost writes", () -> inventory.map(RestartLossChecks::run).orElse(List.of()));
        findings.collect("followers", () -> ServiceChecks.run(snapshot));
    }

    /// {@return how many checks apply to this cluster}
    public static int count(ClusterSnapshot snapshot) {
        return Check.values().length
                - (ShardDurability.anyHasRecord(snapshot) ? 0 : DurabilityChecks.CHECKS.size());
    }

    private void add(
            Check check, Severity severity, String object, String evidence, Remedy remedy) {
        findings.add(new Finding(check, severity, object, evidence, remedy));
    }

    private void slots() {
        var missing = topology.assigned().complement();
        if (!missing.isEmpty()) {
            add(
                    Check.SLOTS_UNCOVERED,
                    Severity.ERROR,
                    "slots " + missing,
                    missing.count() + " of " + Slot.COUNT + " slots have no owner",
                    fix());
        }
        List<HostPort> down =
                snapshot.answering(node ->
                        !"ok"
                                .equals(
                                        snapshot.answerOf(node)
                                                .map(answer ->
                                                        answer.clusterInfo().get("cluster_state"))
                                                .orElse("")));
        if (!down.isEmpty()) {
            add(
                    Check.CLUSTER_DOWN,
                    Severity.ERROR,
                    (down.size() == 1 ? "node " : "nodes ") + ConfigurationChecks.names(down),
                    down.size() == 1
                            ? "it reports cluster_state:fail and serves no clients"
                            : "they report cluster_state:fail and serve no clients",
                    missing.isEmpty() ? remedies.recoverOr(Remedy.WATCH) : fix());
        }
    }

    /// Finds slots that more than one node claims. Gossip normally resolves this by epoch. A
    /// conflict that lasts needs an operator.
    private void ownerConflicts() {
        for (SlotSet slots : Disagreements.contested(snapshot)) {
            add(
                    Check.OWNER_CONFLICT,
                    Severity.ERROR,
                    "slots " + slots,
                    "more than one node says it owns them",
                    fix().noting("if it lasts longer than a minute"));
        }
    }

    /// Slots that one node has open towards one peer, and that the same command closes.
    ///
    /// @param command the command without its slots
    private record OpenSlotGroup(NodeId holder, String state, Remedy command) {
        Remedy remedy(SlotSet slots) {
            return command.arguments().contains("reshard")
                    ? Remedy.of(
                            String.join(" ", command.arguments()),
                            "--slots",
                            slots.toString().replace(' ', ','))
                    : command;
        }
    }

    private void openSlots() {
        var groups = new LinkedHashMap<OpenSlotGroup, SlotSet>();
        // A replica's marks have no effect, and no command clears them.
        for (ClusterNode holder : topology.primaries()) {
            for (OpenSlot open : holder.openSlots()) {
                var alike =
                        new OpenSlotGroup(
                                holder.id(), state(holder, open), settleCommand(open, holder));
                groups.merge(alike, SlotSet.of(open.slot()), SlotSet::union);
            }
        }
        groups.forEach((alike, slots) ->
                add(
                        Check.OPEN_SLOT,
                        moving ? Severity.INFO : Severity.WARN,
                        (slots.count() == 1 ? "slot " : "slots ") + slots,
                        name(alike.holder())
                                + (slots.count() == 1 ? " has it open: " : " has them open: ")
                                + alike.state(),
                        moving ? Remedy.NONE : alike.remedy(slots)));
    }

    private String state(ClusterNode holder, OpenSlot open) {
        return switch (open) {
            case OpenSlot.Migrating(_, var target) -> "migrating to " + name(target);
            case OpenSlot.Importing(_, var source) when isLeftOver(holder, open) ->
                    "importing from "
                            + name(source)
                            + ", but the owner is not migrating to it, so its keys are stale";
            case OpenSlot.Importing(_, var source) -> "importing from " + name(source);
        };
    }

    /// {@return whether the node has only stale keys of this slot. That is unknown while the owner
    /// does not answer}
    private boolean isLeftOver(ClusterNode holder, OpenSlot open) {
        return topology.isLeftOver(holder, open)
                && topology.ownerOf(open.slot())
                        .filter(owner -> snapshot.silence(owner.address()).isEmpty())
                        .isPresent();
    }

    /// {@return the command that closes an open slot: it finishes the migration if that is still
    /// possible, else its owner keeps the slot}
    ///
    /// A migration from the owner to a node with stale keys would bring back deleted keys.
    private Remedy settleCommand(OpenSlot open, ClusterNode holder) {
        var owner = topology.ownerOf(open.slot());
        if (owner.isEmpty() || snapshot.silence(owner.get().address()).isPresent()) {
            return Remedy.NONE;
        }
        NodeId owning = owner.get().id();
        NodeId destination = topology.destination(owner.get(), open.slot());
        if (destination.equals(owning)
                || !(holder.id().equals(owning) || holder.id().equals(destination))) {
            return Remedy.clusterctl("reshard --to", name(owning));
        }
        // A target that is down may have the only copy of the keys that have moved.
        return topology.node(destination)
                .filter(target -> !isUp(target))
                .map(remedies::forNode)
                .orElse(
                        Remedy.clusterctl(
                                "reshard --from", name(owning), "--to", name(destination)));
    }

    private String name(NodeId id) {
        return topology.node(id).map(ClusterNode::name).orElse(id.value());
    }

    private void views() {
        for (var address : snapshot.disagreeing()) {
            add(
                    Check.VIEWS_DIFFER,
                    Severity.WARN,
                    "node " + address,
                    "it disagrees with the other nodes about members, roles or slot owners",
                    Remedy.clusterctl("check")
                            .noting("this clears within seconds unless the node is partitioned"));
        }
    }

    private void nodes() {
        for (ClusterNode node : topology.nodes()) {
            var silence = snapshot.silence(node.address());
            String absence = absence(node);
            Severity whileAway =
                    node.isPrimary() && !node.slots().isEmpty() ? Severity.ERROR : Severity.WARN;
            if (snapshot.isLoading(node)) {
                add(
                        Check.NODE_LOADING,
                        whileAway,
                        "node " + node.name(),
                        "it is running, and serves no clients until it has loaded its data",
                        Remedy.WATCH.noting("wait; a restart would only begin the load again"));
            } else if (absence != null) {
                add(
                        Check.NODE_UNREACHABLE,
                        whileAway,
                        "node " + node.name(),
                        absence + lastPlace(node),
                        silence.map(failure -> failure.adviceOr(""))
                                .filter(advice -> !advice.isEmpty())
                                .map(Remedy.NONE::noting)
                                .orElse(remedies.forNode(node)));
            } else if (node.flags().isFailed() || node.flags().isSuspected()) {
                add(
                        Check.NODE_FAILED,
                        node.flags().isFailed() ? Severity.ERROR : Severity.WARN,
                        "node " + node.name(),
                        node.flags().isFailed()
                                ? "the other nodes agreed that it is down, though it answers us"
                                : "another node suspects it",
                        LinkChecks.remedy(snapshot, node).orElse(remedies.recoverOr(Remedy.WATCH)));
            }
        }
    }

    /// {@return where a silent member last answered; empty if its address says as much, or if all nodes are there}
    private String lastPlace(ClusterNode node) {
        Place place = snapshot.placeOf(node);
        if (!snapshot.lastPlaces().containsKey(node.id())
                || snapshot.lastAddressOf(node).map(Place::of).equals(Optional.of(place))
                || topology.nodes().stream().map(snapshot::placeOf).allMatch(place::equals)) {
            return "";
        }
        return "; it last ran on machine "
                + place.host()
                + (place.zone().isEmpty() ? "" : " in zone " + place.zone());
    }

    /// {@return why clients cannot reach this member, or null if they can}
    private @Nullable String absence(ClusterNode node) {
        Optional<HostPort> empty = snapshot.emptyNodeAt(node);
        if (empty.isPresent()) {
            return "an empty node with another id runs at its address " + empty.get();
        }
        var silence = snapshot.silence(node.address());
        if (silence.isPresent()) {
            return silence.get().killCommand().isPresent()
                    ? "it is running, but is busy with a script and answers BUSY"
                    : silence.get().text();
        }
        if (node.address() == null || node.flags().hasNoAddress()) {
            return "its address is not known (noaddr); another node may have taken "
                    + snapshot.lastAddressOf(node).map(HostPort::toString).orElse("it");
        }
        boolean replaced =
                snapshot.answered(node.address()).isPresent() && snapshot.answerOf(node).isEmpty();
        return replaced ? "another node has this address now" : null;
    }

    private void replicas() {
        for (ClusterNode primary : topology.primaries()) {
            var replicas = topology.replicasOf(primary.id());
            if (primary.slots().isEmpty()) {
                if (primary.isUsable() && !isBlank()) {
                    add(
                            Check.PRIMARY_WITHOUT_SLOTS,
                            Severity.INFO,
                            "node " + primary.name(),
                            "it is a primary and owns no slots",
                            Remedy.clusterctl("rebalance"));
                }
                continue;
            }
            if (replicas.stream().noneMatch(this::isUp)) {
                add(
                        Check.SHARD_WITHOUT_REPLICA,
                        replicas.isEmpty() && wantsNoReplicas() ? Severity.INFO : Severity.WARN,
                        "shard of " + primary.name(),
                        "no replica can take over if its primary fails",
                        replicas.stream()
                                .findFirst()
                                .or(this::down)
                                .map(remedies::forNode)
                                .orElseGet(() -> addReplica(primary)));
            }

            for (ClusterNode replica : replicas) {
                replicaLink(replica);
            }
        }
    }

    /// Some clusters have no replicas at all, on purpose. Others have lost them, which a recovery suggests, unless the operator
    /// has said otherwise. That declaration also holds while only some shards have a replica.
    private boolean wantsNoReplicas() {
        return down().isEmpty()
                && (snapshot.declares(Declaration.NO_REPLICAS) || seemsBuiltWithoutReplicas());
    }

    private Remedy addReplica(ClusterNode primary) {
        return OutageRemedies.addReplica(
                snapshot,
                primary,
                inventory.flatMap(copies -> copies.idleNodeFor(primary.slots())));
    }

    private boolean seemsBuiltWithoutReplicas() {
        return topology.nodes().stream().allMatch(ClusterNode::isPrimary)
                && topology.nodes().stream()
                        .flatMap(node -> snapshot.answerOf(node).stream())
                        .noneMatch(
                                answer -> answer.clusterInfo().containsKey("cluster_lost_nodes"));
    }

    private boolean isUp(ClusterNode node) {
        return node.isUsable() && absence(node) == null;
    }

    /// {@return a former primary that is down. Restarted, it follows the replica that took over
    /// from it}
    private Optional<ClusterNode> down() {
        return topology.nodes().stream()
                .filter(node -> node.isPrimary() && node.slots().isEmpty() && !isUp(node))
                .findFirst();
    }

    private void replicaLink(ClusterNode replica) {
        if (replica.address() == null) {
            return;
        }
        var report = snapshot.answered(replica.address());
        if (report.isPresent()
                && "slave".equals(report.get().info().get("role"))
                && !"up".equals(report.get().info().get("master_link_status"))) {
            String error = LinkError.clause(report.get().info());
            add(
                    Check.REPLICA_LINK_DOWN,
                    Severity.WARN,
                    "node " + replica.name(),
                    "it is not connected to its primary" + error,
                    remedies.recoverOr(
                            error.matches(".*(AUTH_REFUSED|NOAUTH|NOPERM).*")
                                    ? Remedy.NONE.noting(
                                            "give it a masteruser and masterauth that may replicate from its primary")
                                    : Remedy.WATCH));
        }
    }

    private void balance() {
        var owners = topology.primaries().stream().filter(node -> !node.slots().isEmpty()).toList();
        if (moving || owners.size() < 2) {
            return;
        }
        double share = (double) topology.assigned().count() / owners.size();
        double worst = 0;
        for (ClusterNode node : owners) {
            worst = Math.max(worst, Math.abs(node.slots().count() - share) / share);
        }
        if (worst > IMBALANCE) {
            add(
                    Check.SLOT_IMBALANCE,
                    Severity.INFO,
                    "cluster",
                    String.format(
                            Locale.ROOT,
                            "a primary is %.0f%% away from an even share of the slots",
                            worst * 100),
                    Remedy.clusterctl("rebalance --dry-run"));
        }
    }

    private void versions() {
        snapshot.upgradeRefusal()
                .ifPresent(why ->
                        add(
                                Check.RELEASE_TOO_OLD,
                                Severity.WARN,
                                "cluster",
                                why,
                                Remedy.NONE.noting(UpgradeRules.WAY)));
        var versions = new TreeMap<String, TreeSet<String>>();
        for (var report : snapshot.reports().entrySet()) {
            if (report.getValue() instanceof Report.Answered answered) {
                String version = Info.version(answered.info());
                versions.computeIfAbsent(version, _ -> new TreeSet<>())
                        .add(report.getKey().toString());
            }
        }
        if (versions.size() > 1) {
            add(
                    Check.MIXED_VERSIONS,
                    Severity.INFO,
                    "cluster",
                    "nodes run different versions: " + String.join(", ", versions.keySet()),
                    Remedy.NONE);
        }
    }

    /// Lossless shards refuse the commands that redis-cli repairs a cluster with.
    private Remedy fix() {
        if (isBlank()) {
            // A wiped member looks like a new node, and a second cluster would take its clients.
            return Remedy.clusterctl("check --seed", "HOST:PORT")
                    .noting(
                            Advice.of(
                                    "it is an empty node, which may be a member that has lost its files, so name another member."
                                            + " Only if there is no cluster yet, or all nodes are empty and you will restore a backup, run ",
                                    Advice.clusterctl("create", someAddress(), "HOST:PORT...")));
        }
        return ShardDurability.anyHasRecord(snapshot)
                ? Remedy.clusterctl("durability")
                : Remedy.of("redis-cli --cluster fix", someAddress());
    }

    private boolean isBlank() {
        return snapshot.isOfNoCluster()
                && Info.keys(snapshot.infoOf(topology.nodes().getFirst())) == 0;
    }

    private String someAddress() {
        return snapshot.reports().entrySet().stream()
                .filter(entry -> entry.getValue() instanceof Report.Answered)
                .map(entry -> entry.getKey().toString())
                .findFirst()
                .orElse("HOST:PORT");
    }
}
