// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.NodeMemory;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.base.config.Declaration;
import dev.dunlin.base.config.StoredConfiguration;
import dev.dunlin.controlplane.configuration.NodeConfiguration;
import dev.dunlin.controlplane.health.Disagreements;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.Logins;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.topology.Durability;
import dev.dunlin.controlplane.workflow.context.Pacer;
import dev.dunlin.controlplane.workflow.journal.Order;
import dev.dunlin.controlplane.workflow.journal.Workflow;
import dev.dunlin.controlplane.workflow.known.KnownNodes;
import dev.dunlin.controlplane.workflow.plan.AcceptLoss;
import dev.dunlin.controlplane.workflow.plan.AddNode;
import dev.dunlin.controlplane.workflow.plan.BusSecretPlans;
import dev.dunlin.controlplane.workflow.plan.ConfigurationPlans;
import dev.dunlin.controlplane.workflow.plan.DefaultCopies;
import dev.dunlin.controlplane.workflow.plan.Failover;
import dev.dunlin.controlplane.workflow.plan.FewerCopies;
import dev.dunlin.controlplane.workflow.plan.FillPlace;
import dev.dunlin.controlplane.workflow.plan.LoginPlans;
import dev.dunlin.controlplane.workflow.plan.LosslessPlans;
import dev.dunlin.controlplane.workflow.plan.NodeProbe;
import dev.dunlin.controlplane.workflow.plan.OneShardPlans;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.PlanCache;
import dev.dunlin.controlplane.workflow.plan.RebalanceSlots;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.plan.RemoveNode;
import dev.dunlin.controlplane.workflow.plan.Reshard;
import dev.dunlin.controlplane.workflow.plan.RoleChanges;
import dev.dunlin.controlplane.workflow.plan.SlotChanges;
import dev.dunlin.controlplane.workflow.plan.Step;
import dev.dunlin.controlplane.workflow.plan.Strength;
import dev.dunlin.controlplane.workflow.plan.SwitchDurability;
import dev.dunlin.controlplane.workflow.plan.Target;
import dev.dunlin.controlplane.workflow.plan.Undo;
import dev.dunlin.controlplane.workflow.plan.VoterPlans;
import dev.dunlin.controlplane.workflow.run.WorkflowRunner;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Every change that can be made to a cluster: it reads the cluster's state, makes plans, and
/// starts a plan if the cluster has not changed since.
///
/// Thread: any; calls ask the nodes and block.
public final class Changes {
    /// Rebalancing does nothing while every shard is this close to its share.
    public static final double THRESHOLD_DEFAULT = 0.02;

    /// How long planning waits for a replica, which may be in its first sync. clusterctl waits 30 s
    /// for a plan.
    private static final Duration REPLICA_WAIT = Duration.ofSeconds(10);

    private static final Duration REPLICA_POLL = Duration.ofMillis(250);

    private final NodeClient client;
    private final KnownNodes known;
    private final PlanCache plans;
    private final WorkflowRunner runner;
    private final boolean lowersCopies;
    private final boolean raisesCopies;
    private final Disagreements disagreements = new Disagreements();

    public Changes(NodeClient client, KnownNodes known, PlanCache plans, WorkflowRunner runner) {
        this(client, known, plans, runner, true, true);
    }

    private Changes(
            NodeClient client,
            KnownNodes known,
            PlanCache plans,
            WorkflowRunner runner,
            boolean lowersCopies,
            boolean raisesCopies) {
        this.client = client;
        this.known = known;
        this.plans = plans;
        this.runner = runner;
        this.lowersCopies = lowersCopies;
        this.raisesCopies = raisesCopies;
    }

    /// {@return the same for a caller that knows which nodes are to come and go} Only [#raiseCopies] raises a default `min-copies` then.
    ///
    /// @param lowers whether its plans may lower one
    public Changes withLayout(boolean lowers) {
        return new Changes(client, known, plans, runner, lowers, false);
    }

    private Plan raisingCopies(Plan plan, ClusterSnapshot snapshot) {
        return raisesCopies ? DefaultCopies.of(snapshot).raiseIn(plan) : plan;
    }

    private DefaultCopies defaultCopies(ClusterSnapshot snapshot) {
        return new DefaultCopies(
                snapshot, lowersCopies && snapshot.declares(Declaration.DEFAULT_COPIES));
    }

    /// {@return the cluster as it is now}
    public ClusterSnapshot snapshot() throws Refused {
        return snapshot(false);
    }

    /// {@return the same for those who watch the cluster} It does not wait for hung nodes.
    public ClusterSnapshot promptSnapshot() throws Refused {
        return snapshot(true);
    }

    private ClusterSnapshot snapshot(boolean prompt) throws Refused {
        if (known.addresses().isEmpty()) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    "this control plane knows no cluster yet",
                    clusterctl("up"));
        }
        try {
            return prompt ? known.promptSnapshot() : known.snapshot();
        } catch (NodeException e) {
            if (e.reason() == NodeException.Reason.DENIED) {
                throw Refused.denied(e);
            }
            var refused =
                    new Refused(
                            Refused.Code.UNREACHABLE,
                            "no node answers; last error: " + e.text(),
                            e.adviceOr(
                                    Advice.of(
                                            "start the nodes, or if they were replaced, use a present member as the seed; for a local cluster, run ",
                                            clusterctl("up"))));
            refused.initCause(e);
            throw refused;
        }
    }

    /// {@return the configuration of each member that answers}
    public Map<HostPort, NodeConfiguration> configurations(ClusterSnapshot snapshot) {
        return known.configurations(snapshot.answering(_ -> true));
    }

    /// {@return the cluster as it is now; throws [Refused] if a member is too old for this release}
    ClusterSnapshot changeable() throws Refused {
        ClusterSnapshot snapshot = snapshot();
        Refused.ifTooOld(snapshot.upgradeRefusal());
        return snapshot;
    }

    /// {@return the same; also throws [Refused] while a workflow is changing the cluster}
    ClusterSnapshot settled() throws Refused {
        runner.requireIdle();
        return changeable();
    }

    ReplicaDeclaration replicaDeclaration() {
        return new ReplicaDeclaration(new ConfigurationChanges(this));
    }

    private VoterSetting voterSetting() {
        return new VoterSetting(new ConfigurationChanges(this));
    }

    /// {@return what each of these nodes says about itself}
    List<NodeProbe> probe(List<HostPort> addresses) throws Refused {
        if (new LinkedHashSet<>(addresses).size() < addresses.size()) {
            throw new Refused(Refused.Code.INVALID, "a node is named twice", "name each node once");
        }
        var probes = new ArrayList<NodeProbe>();
        for (HostPort address : addresses) {
            probes.add(NodeProbe.of(client, address));
        }
        return probes;
    }

    /// {@return the members that are drained}
    public Set<NodeId> drained(ClusterSnapshot snapshot) {
        return runner.store().cordons().drained(snapshot);
    }

    Disagreements disagreements() {
        return disagreements;
    }

    NodeClient client() {
        return client;
    }

    public KnownNodes known() {
        return known;
    }

    WorkflowRunner runner() {
        return runner;
    }

    Logins logins() {
        return new Logins(client, known.round());
    }

    /// Throws [Refused] if a node that joins in the plan would serve the cluster's data without its password.
    void requirePasswords(Plan plan, ClusterSnapshot snapshot, List<NodeProbe> nodes)
            throws Refused {
        new LoginPlans(logins())
                .requireAtJoin(
                        snapshot,
                        nodes.stream().filter(node -> plan.joining(node.id()).isPresent()).toList(),
                        () -> new ConfigurationChanges(this).newest(snapshot));
    }

    /// Keeps a plan that was just made, so that it can be started. {@return it, with the identity of its cluster}
    Plan keep(Plan plan) {
        return plans.keep(
                plan.kind() == Plan.Kind.CREATE_CLUSTER ? plan : plan.madeFor(known.lastSeen()));
    }

    /// Plans to let the empty node at `address` join.
    ///
    /// @param primary the primary to follow, empty to have one chosen; only for a replica
    public Plan addNode(HostPort address, boolean replica, String primary, boolean rebalance)
            throws Refused {
        return addNode(address, replica, primary, rebalance, true);
    }

    /// Same, and `copies` says whether the node gets the settings, users and function libraries of the primaries.
    public Plan addNode(
            HostPort address, boolean replica, String primary, boolean rebalance, boolean copies)
            throws Refused {
        if (replica && rebalance) {
            throw new Refused(
                    Refused.Code.INVALID,
                    "a replica owns no slots, so there is nothing to rebalance",
                    clusterctl("add-node --help"));
        }
        var snapshot = settled();
        Topology topology = snapshot.topology();
        NodeProbe probe = NodeProbe.of(client, address);
        AddNode.Role role;
        if (replica) {
            role =
                    new AddNode.Role.Replica(
                            primary.isEmpty()
                                    ? Optional.empty()
                                    : Optional.of(Target.node(topology, primary)));
        } else {
            role = new AddNode.Role.Primary(rebalance, THRESHOLD_DEFAULT);
        }
        Plan plan =
                AddNode.plan(
                        snapshot,
                        probe,
                        role,
                        RebalanceSlots.withoutDrained(topology, drained(snapshot)));
        return checkedJoin(
                replicaDeclaration().afterJoin(plan, snapshot, probe),
                snapshot,
                List.of(probe),
                copies);
    }

    /// Same as [#checked], for a plan in which these nodes join. They get the durability of the cluster first, and with `copies` its
    /// settings, users and function libraries.
    Plan checkedJoin(Plan draft, ClusterSnapshot snapshot, List<NodeProbe> joining, boolean copies)
            throws Refused {
        // The other refusals advise weakening the cluster, which would be in vain.
        requirePasswords(draft, snapshot, joining);
        Plan plan = LosslessPlans.joining(draft, snapshot, joining);
        Set<NodeId> replicas =
                plan.stepsOf(Step.AttachReplica.class).stream()
                        .map(attach -> attach.replica().id())
                        .collect(Collectors.toSet());
        StoredConfiguration stored = new ConfigurationChanges(this).newest(snapshot);
        for (NodeProbe node : joining) {
            BusSecretPlans.requireCanJoin(stored, node.address(), node.info());
        }
        LoginPlans.requireMasterauth(plan, joining);
        for (NodeProbe node : copies ? joining.reversed() : List.<NodeProbe>of()) {
            // A replica gets the libraries with the data.
            plan =
                    new ConfigurationPlans(known, snapshot)
                            .joining(
                                    plan,
                                    node,
                                    replicas.contains(node.id())
                                            ? List.of(ConfigItem.Kind.SETTING, ConfigItem.Kind.USER)
                                            : List.of(ConfigItem.Kind.values()),
                                    stored);
        }
        // Other plans only warn: they repair a shard, and a small replica is better than none.
        List<String> small = new PlanCheck(client, snapshot, plan).smallReplicas();
        if (!small.isEmpty()) {
            throw PlanCheck.noRoom(small.getFirst(), PlanCheck.howToEnlarge(joining));
        }
        return checked(
                voterSetting()
                        .beforeJoin(plan, snapshot, joining)
                        .withWarnings(new ConfigurationPlans(known, snapshot).cannotStore(joining)),
                snapshot,
                joining);
    }

    /// Plans to let a blank node join where `gone` members were, as a replica of `primary` or,
    /// without one, as a primary.
    public Plan fillPlace(HostPort place, Optional<NodeId> primary, List<NodeId> gone)
            throws Refused {
        var snapshot = settled();
        Topology topology = snapshot.topology();
        AddNode.Role role =
                primary.isPresent()
                        ? new AddNode.Role.Replica(
                                Optional.of(Target.node(topology, primary.get().value())))
                        : new AddNode.Role.Primary(false, THRESHOLD_DEFAULT);
        NodeProbe probe = NodeProbe.of(client, place);
        Plan plan = FillPlace.join(topology, probe, gone, role);
        requirePasswords(plan, snapshot, List.of(probe));
        // The platform gives a node its settings and users, which may be newer than those of the
        // other nodes.
        List<ConfigItem.Kind> copied =
                primary.isPresent() ? List.of() : List.of(ConfigItem.Kind.LIBRARY);
        return checked(
                new ConfigurationPlans(known, snapshot)
                        .joining(
                                replicaDeclaration().afterJoin(plan, snapshot, probe),
                                probe,
                                copied,
                                new ConfigurationChanges(this).newest(snapshot)),
                snapshot,
                List.of(probe));
    }

    /// Plans to let a blank node serve the slots of a member that is gone with all copies of its
    /// data.
    public Plan takeOver(HostPort place, NodeId lost) throws Refused {
        var snapshot = settled();
        Topology topology = snapshot.topology();
        NodeProbe probe = NodeProbe.of(client, place);
        Plan plan = FillPlace.takeOver(topology, probe, Target.node(topology, lost.value()));
        requirePasswords(plan, snapshot, List.of(probe));
        return keep(plan);
    }

    /// Plans to make a member a replica of another one.
    public Plan attach(NodeId replica, NodeId primary) throws Refused {
        var snapshot = settled();
        Topology topology = snapshot.topology();
        return checked(
                FillPlace.attach(
                        topology,
                        Target.node(topology, replica.value()),
                        Target.node(topology, primary.value())),
                snapshot);
    }

    public Plan removeNode(String name) throws Refused {
        var snapshot = settled();
        ClusterNode node = Target.leaving(snapshot, name);

        LosslessPlans.requireDispensable(snapshot, node, defaultCopies(snapshot));
        return checked(RemoveNode.plan(snapshot, node), snapshot);
    }

    public Plan rebalance(Map<String, Double> weights, double threshold, boolean skipEmpty)
            throws Refused {
        requireThreshold(threshold);
        var snapshot = settled();
        return checked(
                RebalanceSlots.plan(
                        snapshot.topology(), weights(snapshot, weights), threshold, skipEmpty),
                snapshot);
    }

    static void requireThreshold(double threshold) throws Refused {
        if (!(threshold >= 0 && threshold < 1)) {
            throw new Refused(
                    Refused.Code.INVALID,
                    "the threshold must be at least 0 and below 1 (0.02 is two percent)",
                    clusterctl("rebalance --help"));
        }
    }

    /// {@return the weights by id} A drained primary without slots has 0, unless it is named.
    Map<NodeId, Double> weights(ClusterSnapshot snapshot, Map<String, Double> weights)
            throws Refused {
        Topology topology = snapshot.topology();
        var byId = new HashMap<>(RebalanceSlots.withoutDrained(topology, drained(snapshot)));
        for (var weight : weights.entrySet()) {
            ClusterNode node = SlotChanges.requirePrimary(Target.node(topology, weight.getKey()));
            if (!(weight.getValue() >= 0) || weight.getValue().isInfinite()) {
                throw new Refused(
                        Refused.Code.INVALID,
                        "the weight of "
                                + node.name()
                                + " must be a number from 0 up, not "
                                + weight.getValue(),
                        clusterctl("rebalance --help"));
            }
            byId.put(node.id(), weight.getValue());
        }
        return byId;
    }

    /// Plans to migrate `count` slots, or exactly `slots` when that is not empty.
    public Plan reshard(List<String> sources, String target, int count, SlotSet slots)
            throws Refused {
        var snapshot = settled();
        Topology topology = snapshot.topology();
        var from = new ArrayList<ClusterNode>();
        for (String source : sources) {
            from.add(Target.node(topology, source));
        }
        var amount =
                slots.isEmpty()
                        ? new Reshard.Amount.Count(count)
                        : new Reshard.Amount.Exactly(slots);
        return checked(
                Reshard.plan(topology, from, Target.node(topology, target), amount), snapshot);
    }

    /// Plans to move back the slots that this workflow has moved.
    public Plan undo(String workflowId) throws Refused {
        Workflow workflow = runner.require(workflowId);
        var snapshot = settled();
        return checked(
                Undo.plan(snapshot.topology(), workflow.status().id(), workflow.status().plan()),
                snapshot);
    }

    public Plan failover(String name, boolean force) throws Refused {
        var snapshot = settled();
        return checked(
                Failover.plan(snapshot, Target.node(snapshot.topology(), name), force), snapshot);
    }

    /// Plans to make every shard lossless.
    ///
    /// @param copiesMin the new `min-copies`; 0 keeps the present one, which is 1 in an async cluster, unless a default is due to return
    public Plan lossless(int copiesMin, Strength strength) throws Refused {
        if (copiesMin < 0 || copiesMin > Durability.COPIES_MAX) {
            throw new Refused(
                    Refused.Code.INVALID,
                    "min-copies must be from 1 to " + Durability.COPIES_MAX,
                    clusterctl("durability --help"));
        }
        var snapshot = settled();
        Plan plan = SwitchDurability.toLossless(snapshot, copiesMin, strength);
        return withDirectives(
                copiesMin == 0 ? raisingCopies(plan, snapshot) : plan, snapshot, copiesMin);
    }

    /// Plans to take a default `min-copies` back to 2, if every shard has two replicas in sync.
    public Plan raiseCopies() throws Refused {
        return keep(DefaultCopies.of(settled()).raising());
    }

    /// Plans to make those shards lossless whose nodes all answer, with the directives that the nodes have.
    public Plan losslessWhereComplete(int copiesMin) throws Refused {
        var snapshot = settled();
        return withDirectives(
                SwitchDurability.whereComplete(snapshot, copiesMin), snapshot, copiesMin);
    }

    private Plan withDirectives(Plan plan, ClusterSnapshot snapshot, int copiesMin) throws Refused {
        var configuration = new ConfigurationChanges(this);
        return keep(
                new DurabilityDeclaration(configuration, snapshot)
                        .after(
                                new LosslessDirectives(configuration, snapshot).stored(plan),
                                new Durability(true, copiesMin)));
    }

    /// Plans to make every shard async.
    public Plan async() throws Refused {
        var snapshot = settled();
        return keep(
                new DurabilityDeclaration(new ConfigurationChanges(this), snapshot)
                        .after(SwitchDurability.toAsync(snapshot), Durability.ASYNC));
    }

    /// Plans to start a stopped lossless shard from this node of it.
    public Plan acceptLoss(String name, boolean olderCopy) throws Refused {
        var snapshot = settled();
        return keep(
                AcceptLoss.fromMember(snapshot, Target.node(snapshot.topology(), name), olderCopy));
    }

    /// Plans to start the stopped lossless shard of `lost` on the blank node at `place`.
    public Plan acceptLoss(HostPort place, String lost) throws Refused {
        var snapshot = settled();
        NodeProbe probe = NodeProbe.of(client, place);
        Plan plan =
                AcceptLoss.fromBlankNode(snapshot, probe, Target.node(snapshot.topology(), lost));
        requirePasswords(plan, snapshot, List.of(probe));
        return keep(plan);
    }

    /// {@return the plan with this id}
    public Plan plan(String id) throws Refused {
        return plans.find(id)
                .orElseThrow(() ->
                        new Refused(
                                Refused.Code.NOT_FOUND,
                                "there is no plan " + id + " (any more)",
                                "run the command again with --dry-run"));
    }

    /// Starts a plan that the control plane has made for itself.
    ///
    /// @param slotsPerSecondMax slots move no faster than this; 0 is no limit
    public Workflow start(Plan plan, String requestId, String reason, int slotsPerSecondMax)
            throws Refused {
        return start(plan, Order.own(requestId, reason, slotsPerSecondMax));
    }

    /// Starts a plan, unless the cluster is no longer the one it was made for.
    ///
    /// If the id of the request has started a workflow before, returns that one, whatever the cluster looks like now.
    public Workflow start(Plan plan, Order order) throws Refused {
        String requestId = order.requestId();
        if (plan.steps().isEmpty()) {
            throw new Refused(
                    Refused.Code.PRECONDITION, "the plan changes nothing", clusterctl("status"));
        }
        try {
            if (!requestId.isEmpty()) {
                for (var status : runner.list(Integer.MAX_VALUE)) {
                    if (status.requestId().equals(requestId)) {
                        return runner.start(plan, order);
                    }
                }
            }
            runner.requireRoomFor(plan.kind());
            requireCurrent(plan);
            return runner.start(plan, order);
        } catch (IOException e) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    "the journal cannot be written: " + e.getMessage(),
                    "df -h (is the disk full?)");
        }
    }

    private void requireCurrent(Plan plan) throws Refused {
        if (plan.kind() == Plan.Kind.CREATE_CLUSTER) {
            return;
        }
        ClusterSnapshot now = changeable();
        Optional<String> mismatch = plan.otherClusterIn(now);
        if (mismatch.isPresent()) {
            throw new Refused(
                    Refused.Code.STALE_PLAN,
                    mismatch.get(),
                    Advice.of(clusterctl("status"), ", to see which cluster this is"));
        }
        if (plan.kind() == Plan.Kind.CHANGE_CONFIGURATION) {
            // It does not depend on the layout.
            new ConfigurationChanges(this).requireCurrent(plan, now);
        } else {
            requireFingerprint(now, plan.fingerprint());
        }
    }

    /// Throws [Refused] unless the cluster has this fingerprint now.
    public void requireFingerprint(String wanted) throws Refused {
        requireFingerprint(snapshot(), wanted);
    }

    private static void requireFingerprint(ClusterSnapshot snapshot, String wanted) throws Refused {
        String have = snapshot.topology().fingerprint();
        if (!have.equals(wanted)) {
            throw new Refused(
                    Refused.Code.STALE_PLAN,
                    "the cluster has changed since the plan was made (it was "
                            + wanted
                            + ", it is "
                            + have
                            + ")",
                    "run the command again to plan for the cluster as it is now");
        }
    }

    /// Checks that the nodes can take what a plan sends them, and keeps the plan. {@return it with
    /// its warnings and its number of keys}
    Plan checked(Plan draft, ClusterSnapshot snapshot) throws Refused {
        return checked(draft, snapshot, List.of());
    }

    private Plan checked(Plan draft, ClusterSnapshot snapshot, List<NodeProbe> joining)
            throws Refused {
        DefaultCopies copies = defaultCopies(snapshot);
        Plan plan = new RoleChanges(known, snapshot).in(draft);
        plan = copies.lowerIn(LosslessPlans.moving(plan, snapshot, copies));
        plan =
                raisingCopies(plan, snapshot)
                        .withWarnings(new FewerCopies(snapshot).warnings(plan))
                        .withWarnings(drainedWarnings(plan, snapshot))
                        .withWarnings(OneShardPlans.warnings(plan, snapshot));
        var warnings = new ArrayList<>(VoterPlans.warnings(plan, snapshot, joining));
        try {
            PlanCheck check = awaitReplicas(plan, snapshot);
            warnings.addAll(check.checkMoves());
            warnings.addAll(check.smallReplicas());
        } catch (NodeException e) {
            throw new Refused(
                    Refused.Code.UNREACHABLE,
                    "memory cannot be checked: " + e.text(),
                    e.adviceOr(clusterctl("check")));
        }
        warnings.addAll(new ConfigurationPlans(known, snapshot).warnings(plan));
        return keep(withSize(plan.withWarnings(warnings), snapshot));
    }

    /// {@return a warning for each drained node that gets slots or is promoted}
    private List<String> drainedWarnings(Plan plan, ClusterSnapshot snapshot) {
        Set<NodeId> drained = drained(snapshot);
        return Stream.concat(
                        plan.moves().stream().map(move -> move.target().primary()),
                        plan.stepsOf(Step.Promote.class).stream()
                                .map(promote -> promote.replica().id()))
                .distinct()
                .filter(drained::contains)
                .map(id ->
                        snapshot.topology().node(id).orElseThrow().name()
                                + " is drained, and gets slots")
                .toList();
    }

    /// {@return a check on the first snapshot in which the replicas of the plan's targets are in
    /// sync}
    private PlanCheck awaitReplicas(Plan plan, ClusterSnapshot first)
            throws Refused, NodeException {
        Pacer pacer = runner.pacer();
        long deadlineNs = pacer.nowNs() + REPLICA_WAIT.toNanos();
        for (ClusterSnapshot snapshot = first; ; snapshot = snapshot()) {
            var check = new PlanCheck(client, snapshot, plan);
            try {
                check.requireReplicasInSync();
                return check;
            } catch (NodeException e) {
                if (e.reason() != NodeException.Reason.REPLICA_NOT_IN_SYNC) {
                    throw e;
                }
                if (pacer.nowNs() - deadlineNs >= 0 || Thread.currentThread().isInterrupted()) {
                    throw new Refused(
                            Refused.Code.PRECONDITION,
                            "slots cannot move to "
                                    + e.text()
                                    + ", so a failover would lose their keys",
                            Advice.of(
                                    clusterctl("status --watch"),
                                    " (run the command again when the replica is in sync, or remove it)"));
                }
            }
            try {
                pacer.pause(REPLICA_POLL, new CountDownLatch(1));
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /// {@return the plan with its number of keys} Unless it was measured, their memory is estimated from the mean of each source.
    private Plan withSize(Plan plan, ClusterSnapshot snapshot) throws Refused {
        var leaving = new TreeMap<NodeId, SlotSet>();
        plan.moves()
                .forEach(move ->
                        leaving.merge(move.source().primary(), move.slots(), SlotSet::union));
        long keys = 0;
        double bytes = 0;
        for (var moved : leaving.entrySet()) {
            var source = snapshot.topology().node(moved.getKey());
            if (source.isPresent() && source.get().address() != null) {
                try {
                    long count = client.countKeys(source.get().address(), moved.getValue());
                    Map<String, String> info = snapshot.infoOf(source.get());
                    keys += count;
                    bytes +=
                            (double) NodeMemory.of(info).dataBytes()
                                    * count
                                    / Math.max(Math.max(1, count), Info.keys(info));
                } catch (NodeException e) {
                    throw new Refused(
                            Refused.Code.UNREACHABLE,
                            "keys cannot be counted: " + e.text(),
                            clusterctl("check"));
                }
            }
        }
        return plan.withLoad(
                plan.metric(),
                keys,
                plan.metric() == null ? Math.round(bytes) : plan.bytesToMove());
    }
}
