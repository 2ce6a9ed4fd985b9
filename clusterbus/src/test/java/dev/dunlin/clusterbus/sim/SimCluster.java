// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import dev.dunlin.base.Invariant;
import dev.dunlin.base.cluster.ClusterIdentity;
import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.ShardId;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.Effect;
import dev.dunlin.clusterbus.engine.EngineConfig;
import dev.dunlin.clusterbus.engine.LinkId;
import dev.dunlin.clusterbus.engine.VoterSet;
import dev.dunlin.clusterbus.model.ClientEndpoints;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.IdentityRecord;
import dev.dunlin.clusterbus.model.KeptRecord;
import dev.dunlin.clusterbus.model.KeptRecordText;
import dev.dunlin.clusterbus.model.Location;
import dev.dunlin.clusterbus.model.NodeAddress;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.clusterbus.model.PersistedNode;
import dev.dunlin.clusterbus.model.PersistedState;
import dev.dunlin.clusterbus.model.ShardRecord;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A whole cluster in one thread and in virtual time: real engines, a simulated network, simulated disks, and faults.
///
/// Everything follows from the seed, so the same seed repeats a failure. Invariants are checked after every step of
/// every node; see [ClusterInvariants].
public final class SimCluster {
    static final int PORT = 7000;
    static final int BUS_PORT = 17_000;

    /// That of a cluster which starts formed.
    static final IdentityRecord IDENTITY =
            new IdentityRecord(new ClusterIdentity("c".repeat(40), ""), 1, 0);

    final SimClock clock = new SimClock();
    final Trace trace;
    final SimNetwork network;
    final ClusterInvariants invariants;
    final DataInvariant data = new DataInvariant(this);
    final LosslessInvariant lossless = new LosslessInvariant(this);

    /// Whole-slot migrations whose outcome not all nodes know yet.
    final List<SlotMigration> migrations = new ArrayList<>();

    /// Whether the invariants are checked at each step. With hundreds of nodes that would take hours.
    private boolean checksSteps = true;

    /// Whether simulated clients write to the primaries.
    boolean hasClients = true;

    private final long seed;
    private final SplittableRandom random;
    private final EngineConfig template;
    private final List<SimNode> nodes = new ArrayList<>();
    private final Map<String, SimNode> byIp = new HashMap<>();

    private SimCluster(long seed, EngineConfig template) {
        this.seed = seed;
        this.template = template;
        this.trace = new Trace(Boolean.getBoolean("sim.verbose"));
        var root = new SplittableRandom(seed);
        this.network = new SimNetwork(clock, root.split());
        this.random = root.split();
        this.invariants = new ClusterInvariants(this);
    }

    /// {@return settings for simulations: a node timeout of one second, slots may be uncovered}
    public static EngineConfig config() {
        return config(10);
    }

    /// {@return the same with another `cluster-replica-validity-factor`}
    static EngineConfig config(int replicaValidityFactor) {
        return config(replicaValidityFactor, VoterSet.PRIMARIES);
    }

    /// {@return the same with another `cluster-voters`}
    static EngineConfig config(int replicaValidityFactor, VoterSet voters) {
        var base = EngineConfig.defaults(NodeAddress.of("", PORT, BUS_PORT));
        return new EngineConfig(
                base.announced(),
                null,
                Location.UNKNOWN,
                ClientEndpoints.NONE,
                1000,
                0,
                true,
                voters,
                replicaValidityFactor,
                10,
                1,
                true,
                false,
                false,
                0,
                60,
                5000,
                2000);
    }

    /// {@return the same for nodes that announce a name beside their address, or in place of it}
    public static EngineConfig configWithNames(boolean inPlaceOfAddresses) {
        return config().at(
                        new NodeAddress(
                                inPlaceOfAddresses ? "name" : "", PORT, BUS_PORT, 0, "name"),
                        Location.UNKNOWN);
    }

    /// {@return a formed cluster of `primaries` shards with `replicas` replicas each, all running and in state ok}
    public static SimCluster start(long seed, int primaries, int replicas) {
        return start(seed, primaries, replicas, config());
    }

    /// {@return the same with other settings}
    public static SimCluster start(long seed, int primaries, int replicas, EngineConfig config) {
        var cluster = new SimCluster(seed, config);
        cluster.form(primaries, replicas, IDENTITY);
        cluster.runUntil(
                () -> cluster.nodes.stream().allMatch(node -> node.view().health().ok()),
                30,
                TimeUnit.SECONDS);
        return cluster;
    }

    /// {@return three shards of two nodes, which have just started with the files of an earlier release}
    static SimCluster upgraded(long seed) {
        var cluster = new SimCluster(seed, config());
        cluster.form(3, 1, null);
        return cluster;
    }

    /// {@return a cluster with one replica for each primary, whose nodes have just started}
    static SimCluster starting(
            long seed, int primaries, EngineConfig config, BusLoad load, boolean checksSteps) {
        var cluster = new SimCluster(seed, config);
        cluster.checksSteps = checksSteps;
        cluster.network.load = load;
        cluster.form(primaries, 1, IDENTITY);
        return cluster;
    }

    /// {@return nodes that were never introduced to each other}
    public static SimCluster unknownNodes(long seed, int count, EngineConfig config) {
        var cluster = new SimCluster(seed, config);
        for (int i = 0; i < count; i++) {
            cluster.addUnknownNode();
        }
        return cluster;
    }

    /// {@return a network without nodes} The invariants are not checked, because they hold within one cluster only.
    static SimCluster forSeveralClusters(long seed) {
        var cluster =
                new SimCluster(seed, seed % 4 < 2 ? config() : configWithNames(seed % 4 == 3));
        cluster.checksSteps = false;
        cluster.hasClients = false;
        return cluster;
    }

    /// {@return a further node that knows nobody}
    public SimNode addUnknownNode() {
        SplittableRandom nodeRandom = random.split();
        EngineConfig config = configOf(nodes.size());
        PersistedState state =
                dev.dunlin.clusterbus.engine.machine.ClusterEngine.freshState(config, nodeRandom);
        SimNode node = add(config, state, nodeRandom);
        node.start();
        return node;
    }

    void meet(SimNode node, SimNode other) {
        node.command(new ClusterCommand.Meet(other.ip, PORT, BUS_PORT));
    }

    /// {@return a node with a new id and no files, which starts at the address of `dead`}
    SimNode addBlankAt(SimNode dead) {
        trace.say(clock, "n" + nodes.size(), "--- blank node at the address of n" + dead.index);
        SimNode blank = addUnknownNode();
        blank.die(true);
        moveTo(blank, dead.ip);
        restart(blank);
        return blank;
    }

    private void form(int primaries, int replicas, @Nullable IdentityRecord identity) {
        int count = primaries * (replicas + 1);
        var ids = new ArrayList<NodeId>();
        for (int i = 0; i < count; i++) {
            ids.add(NodeId.random(random));
        }
        var lines = new ArrayList<PersistedNode>();
        for (int i = 0; i < count; i++) {
            int shard = i % primaries;
            boolean primary = i < primaries;
            SlotSet slots = primary ? SlotSet.of(share(shard, primaries)) : SlotSet.EMPTY;
            lines.add(
                    new PersistedNode(
                            ids.get(i),
                            announcedBy(i, ip(i)),
                            null,
                            new ShardId(ids.get(shard).value()),
                            NodeFlags.of(
                                    (primary ? NodeFlags.PRIMARY : NodeFlags.REPLICA)
                                            | (primary && replicas > 0 ? NodeFlags.MIGRATE_TO : 0)),
                            primary ? null : ids.get(shard),
                            0,
                            0,
                            shard + 1,
                            false,
                            slots));
        }
        for (int i = 0; i < count; i++) {
            var mine = new ArrayList<PersistedNode>();
            for (int j = 0; j < count; j++) {
                PersistedNode line = lines.get(j);
                mine.add(i == j ? asMyself(line) : line);
            }
            add(
                    configOf(i),
                    new PersistedState(primaries, 0, mine, List.of()).withIdentity(identity),
                    random.split());
        }
        nodes.forEach(SimNode::start);
    }

    /// {@return the slots of one of `shards` equal shards}
    static SlotRange share(int shard, int shards) {
        return new SlotRange(Slot.COUNT * shard / shards, Slot.COUNT * (shard + 1) / shards - 1);
    }

    private static PersistedNode asMyself(PersistedNode line) {
        return new PersistedNode(
                line.id(),
                line.address(),
                null,
                line.shardId(),
                line.flags().with(NodeFlags.MYSELF),
                line.primary(),
                0,
                0,
                line.configEpoch(),
                true,
                line.slots());
    }

    private SimNode add(EngineConfig config, PersistedState state, SplittableRandom nodeRandom) {
        network.addNode();
        var node = new SimNode(this, nodes.size(), ip(nodes.size()), config, state, nodeRandom);
        nodes.add(node);
        byIp.put(node.ip, node);
        return node;
    }

    private EngineConfig configOf(int index) {
        return template.at(
                announcedBy(index, index < nodes.size() ? nodes.get(index).ip : ip(index)),
                Location.UNKNOWN);
    }

    /// `node`, which is down, comes back under another address; its name leads there.
    public void moveTo(SimNode node, String newIp) {
        Invariant.check(!node.running(), "only a dead node moves", node.index);
        trace.say(clock, "n" + node.index, "--- moves from " + node.ip + " to " + newIp);
        byIp.remove(node.ip, node);
        node.ip = newIp;
        byIp.put(newIp, node);
        node.config = configOf(node.index);
    }

    private static String nameOf(int index) {
        return "node-" + index + ".sim";
    }

    /// {@return the address a node announces: its own, and its name if this cluster uses names}
    private NodeAddress announcedBy(int index, String ip) {
        NodeAddress common = template.announced();
        return common.withIp(common.ip().isEmpty() ? ip : nameOf(index))
                .withHostname(common.hostname() == null ? null : nameOf(index));
    }

    private static String ip(int index) {
        return "10.0." + index / 250 + "." + (index % 250 + 1);
    }

    public List<SimNode> nodes() {
        return Collections.unmodifiableList(nodes);
    }

    /// {@return the nodes that are not retired}
    List<SimNode> members() {
        return nodes.stream().filter(node -> !node.retired).toList();
    }

    public SimNode node(int index) {
        return nodes.get(index);
    }

    @Nullable SimNode byId(NodeId id) {
        for (SimNode node : nodes) {
            if (node.id().equals(id)) {
                return node;
            }
        }
        return null;
    }

    public long nowMs() {
        return clock.nowMs();
    }

    public long traceHash() {
        return trace.hash();
    }

    boolean verbose() {
        return trace.verbose;
    }

    /// From now on connections break at random, with this chance per million messages.
    public void breakConnections(int perMillionMessages) {
        network.breaksPerMillion = perMillionMessages;
    }

    /// From now on a message takes between these times.
    public void delayMessages(long minMicros, long maxMicros) {
        network.delayMicrosMin = minMicros;
        network.delayMicrosMax = maxMicros;
    }

    /// {@return the node that serves `slot` at this instant, or null}
    public @Nullable SimNode serving(int slot) {
        for (SimNode node : nodes) {
            if (node.serves() && node.slots().contains(slot)) {
                return node;
            }
        }
        return null;
    }

    SimNode requireServing(int slot) {
        SimNode node = serving(slot);
        if (node == null) {
            throw failure("slot " + slot + " is not served");
        }
        return node;
    }

    boolean isServedByAnother(int slot, SimNode old) {
        SimNode now = serving(slot);
        return now != null && now.index != old.index;
    }

    /// {@return whether data can flow between these two processes}
    boolean canTalk(SimNode one, SimNode other) {
        return one.running()
                && other.running()
                && !one.frozen()
                && !other.frozen()
                && !network.isCut(one.index, other.index)
                && !network.isCut(other.index, one.index);
    }

    /// {@return whether `slot` is served and not open, all running members know by which node, and `parties` are among them}
    boolean agreeOn(int slot, SimNode... parties) {
        SimNode server = serving(slot);
        if (server == null
                || !Arrays.stream(parties).allMatch(party -> party.running() || party.retired)) {
            return false;
        }
        for (SimNode node : nodes) {
            ClusterView view = node.view();
            if (node.running()
                    && !node.retired
                    && view.nodes().size() > 1
                    && (!server.id().equals(view.owners().owner(slot))
                            || (view.isPrimary() && view.importing().containsKey(slot)))) {
                return false;
            }
        }
        return true;
    }

    /// {@return running replicas of `primary`, as they see it themselves}
    public List<SimNode> replicasOf(SimNode primary) {
        var replicas = new ArrayList<SimNode>();
        for (SimNode node : nodes) {
            if (node.running() && primary.id().equals(node.view().me().primary())) {
                replicas.add(node);
            }
        }
        return replicas;
    }

    // ---- Faults

    /// The process ends at once. Its machine resets its connections and refuses new ones.
    public void kill(SimNode node) {
        trace.say(clock, "n" + node.index, "--- killed");
        node.die(true);
        invariants.forgetRun(node);
        data.copyLost();
    }

    /// The machine loses its power, so nothing resets or refuses connections.
    public void powerOff(SimNode node) {
        trace.say(clock, "n" + node.index, "--- powered off");
        node.die(false);
        invariants.forgetRun(node);
        data.copyLost();
    }

    /// The process dies after `effects` further effects: in the middle of what it was about to do.
    public void killMidStep(SimNode node, int effects) {
        node.effectsUntilCrash = effects;
    }

    /// Starts a dead process from its disk. Writes that were not forced to the disk may be lost.
    public void restart(SimNode node) {
        trace.say(clock, "n" + node.index, "--- restarted");
        invariants.restarted(node);
        node.restart(random.nextBoolean());
        network.flush();
    }

    /// SIGSTOP.
    public void freeze(SimNode node) {
        trace.say(clock, "n" + node.index, "--- frozen");
        node.freeze();
    }

    /// SIGCONT.
    public void thaw(SimNode node) {
        trace.say(clock, "n" + node.index, "--- thawed");
        node.thaw();
    }

    /// Somebody, or NTP, sets the wall clock of this node's machine. Only dates may change by that.
    public void stepClock(SimNode node, long byMs) {
        trace.say(clock, "n" + node.index, "--- clock set by " + byMs + " ms");
        node.stepClock(byMs);
    }

    /// Cuts `node` off from everyone, both ways.
    public void isolate(SimNode node) {
        trace.say(clock, "n" + node.index, "--- isolated");
        for (SimNode other : nodes) {
            if (other.index != node.index) {
                network.cut(node.index, other.index);
                network.cut(other.index, node.index);
            }
        }
    }

    /// Nothing from `from` reaches `to`.
    public void cutOneWay(SimNode from, SimNode to) {
        network.cut(from.index, to.index);
    }

    public void healAll() {
        trace.say(clock, "--", "--- healed");
        network.healAll();
    }

    // ---- Running

    public void runFor(long ms) {
        long untilMicros = clock.nowMicros() + ms * 1000;
        while (clock.runNext(untilMicros)) {
            // Each call runs one action.
        }
    }

    /// Runs until `condition` holds, and fails if it does not within that much virtual time.
    public void runUntil(BooleanSupplier condition, long timeout, TimeUnit unit) {
        long untilMicros = clock.nowMicros() + unit.toMicros(timeout);
        while (!condition.getAsBoolean()) {
            if (!clock.runNext(untilMicros)) {
                throw failure("not within " + timeout + " " + unit + " of virtual time");
            }
        }
    }

    /// {@return whether every running node sees the same owners, roles and state, and each slot is served}
    public boolean allAgree() {
        return invariants.disagreement() == null;
    }

    /// Runs until all agree, and checks that nothing ambiguous is left.
    public void runUntilAllAgree(long timeout, TimeUnit unit) {
        long untilMicros = clock.nowMicros() + unit.toMicros(timeout);
        while (true) {
            long sliceMicros = Math.min(untilMicros, clock.nowMicros() + 50_000);
            while (clock.runNext(sliceMicros)) {
                // Each call runs one action.
            }
            String disagreement = invariants.disagreement();
            if (disagreement == null) {
                return;
            }
            if (clock.nowMicros() >= untilMicros) {
                throw failure("no agreement within " + timeout + " " + unit + ": " + disagreement);
            }
        }
    }

    /// {@return an error whose text says how to repeat this run}
    AssertionError failure(String what) {
        return new AssertionError(
                what
                        + "\nrepeat with -Dseed="
                        + seed
                        + " (and -Dsim.verbose=true)\n"
                        + describe()
                        + "\n"
                        + trace.tail());
    }

    private String describe() {
        var text = new StringBuilder();
        for (SimNode node : nodes) {
            NodeView me = node.view().me();
            text.append(
                    String.format(
                            "n%d %s %s%s%s primary=%s epoch=%d current=%d slots=%s health=%s lease=%d serves=%s offset=%d%s%n",
                            node.index,
                            node.id().value().substring(0, 8),
                            me.flags(),
                            node.running() ? "" : " DEAD",
                            node.frozen() ? " FROZEN" : "",
                            me.primary() == null ? "-" : me.primary().value().substring(0, 8),
                            me.configEpoch(),
                            node.view().currentEpoch(),
                            me.slots().ranges().size() > 4
                                    ? me.slots().count() + " slots"
                                    : me.slots(),
                            node.view().health().reason(),
                            node.view().lease().validUntilMs() - node.nowMs(),
                            node.serves(),
                            node.offset(),
                            describe(node.view().inSync().record(), node)));
        }
        return text.toString();
    }

    private String describe(@Nullable ShardRecord record, SimNode node) {
        return record == null
                ? ""
                : " incarnation="
                        + node.host.inSync.incarnation
                        + "\n    "
                        + KeptRecordText.format(new KeptRecord(record.shard(), 0, record, false))
                                .replaceAll("([0-9a-f]{8})[0-9a-f]{32}", "$1");
    }

    // ---- For the nodes

    void connect(SimNode client, LinkId link, String ip) {
        SimNode server = byIp.get(ip);
        if (server != null) {
            network.connect(client, link, server);
        } else {
            network.connectToNobody(client, link);
        }
    }

    /// What the name service says: where the node of this name lives now.
    List<String> addressesOf(String name) {
        for (SimNode node : nodes) {
            if (name.equals(nameOf(node.index))) {
                return List.of(node.ip);
            }
        }
        return List.of();
    }

    void checkAfterStep(SimNode node) {
        if (checksSteps) {
            lossless.check(node);
            invariants.afterStep(node);
        }
    }

    void checkComposed(SimNode node, Effect.Send send) {
        if (checksSteps) {
            invariants.composed(node, send);
        }
    }

    void checkBeforeSend(SimNode node, Effect.Send send, PersistedState synced) {
        if (checksSteps) {
            invariants.beforeSend(node, send, synced);
        }
    }

    void checkBeforePublish(SimNode node, ClusterView view, PersistedState synced) {
        if (checksSteps) {
            invariants.beforePublish(node, view, synced);
        }
    }
}
