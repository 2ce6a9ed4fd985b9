// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.KnownCopy;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.base.config.Declaration;
import dev.dunlin.controlplane.configuration.NodeConfiguration;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.nodeclient.NodeClient.MigrationStatus;
import dev.dunlin.controlplane.nodeclient.NodeClient.SlotState;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.nodeclient.NodeException.Reason;
import dev.dunlin.controlplane.nodeclient.Reply;
import dev.dunlin.controlplane.topology.Durability;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Talks to a [FakeCluster], with Redis's own error texts, and makes something go wrong at the n-th call.
public final class FakeNodeClient implements NodeClient {
    /// What happens at the chosen call.
    public enum Fault {
        NONE,
        /// The control plane dies before it has sent the command.
        CRASH_BEFORE,
        /// The control plane dies before it has seen the answer.
        CRASH_AFTER,
        /// The connection is refused.
        FAIL_BEFORE,
        /// The answer gets lost.
        FAIL_AFTER,
        /// The node that is asked dies, and its replica takes over.
        FAIL_OVER
    }

    /// The control plane's death: nothing after it is carried out.
    public static final class Crash extends Error {
        Crash() {
            super("crash", null, false, false);
        }
    }

    private static final int DATABASES = 2;

    private final FakeCluster cluster;
    private final Random random;
    private Fault fault;
    private int faultAtCall;
    private int calls;
    private int firstSetSlot;
    private int lastSetSlot;
    private boolean dead;

    /// If set, the next MIGRATE copies the keys to the target, but the acknowledgement gets lost and the source keeps its copies.
    boolean loseNextMigrateAck;

    /// A key at which every target closes the connection.
    volatile @Nullable String oversizedKey;

    /// Happens once, after the next MIGRATE.
    public Runnable afterMigrate = () -> {};

    /// Happens when an atomic migration has begun.
    public Runnable afterMigrateSlots = () -> {};

    /// A client whose calls all succeed.
    public FakeNodeClient(FakeCluster cluster) {
        this(cluster, 1, Fault.NONE, 0);
    }

    public FakeNodeClient(FakeCluster cluster, long seed, Fault fault, int faultAtCall) {
        this.cluster = cluster;
        this.random = new Random(seed);
        this.fault = fault;
        this.faultAtCall = faultAtCall;
    }

    /// The control plane dies at the answer to so many further calls.
    synchronized void crashAfter(int count) {
        fault = Fault.CRASH_AFTER;
        faultAtCall = calls + count;
    }

    int calls() {
        return calls;
    }

    /// {@return which call was the first SETSLOT, 0 for none}
    int firstSetSlot() {
        return firstSetSlot;
    }

    /// {@return which call was the last SETSLOT, 0 for none}
    int lastSetSlot() {
        return lastSetSlot;
    }

    @FunctionalInterface
    private interface Command<T> {
        T run(FakeCluster.Node node) throws NodeException;
    }

    @FunctionalInterface
    private interface Action {
        void run(FakeCluster.Node node) throws NodeException;
    }

    /// Calls a command whose only answer is OK or an error.
    private void send(HostPort address, Action action) throws NodeException {
        call(
                address,
                node -> {
                    action.run(node);
                    return true;
                });
    }

    private synchronized <T> T call(HostPort address, Command<T> command) throws NodeException {
        if (dead) {
            throw new Crash();
        }
        calls++;
        if (cluster.hasClient) {
            cluster.clientWrites(random);
        }
        boolean now = calls == faultAtCall;
        FakeCluster.Node node = cluster.nodes.get(address);
        // A node that is down gives no answer to wait for.
        boolean down = node == null || !node.up;
        if (now && (fault == Fault.CRASH_BEFORE || (fault == Fault.CRASH_AFTER && down))) {
            dead = true;
            throw new Crash();
        }
        if (now && fault == Fault.FAIL_OVER && node != null && node.isPrimary()) {
            cluster.failOver(node);
        }
        if (node != null && node.busy != null) {
            throw error(node, node.busy);
        }
        if (node != null && !node.up && node.timesOut) {
            throw new NodeException(address, Reason.TIMEOUT, "no answer in 5000 ms");
        }
        if (node == null || !node.up || (now && fault == Fault.FAIL_BEFORE)) {
            throw new NodeException(
                    address,
                    Reason.UNREACHABLE,
                    "Connection refused",
                    NodeException.Fact.CONNECTION_REFUSED);
        }
        if (node.refusals > 0) {
            node.refusals--;
            throw new NodeException(
                    address,
                    Reason.UNREACHABLE,
                    "Connection refused",
                    NodeException.Fact.CONNECTION_REFUSED);
        }
        T result = command.run(node);
        if (now && fault == Fault.CRASH_AFTER) {
            dead = true;
            throw new Crash();
        }
        if (now && fault == Fault.FAIL_AFTER) {
            throw new NodeException(address, Reason.TIMEOUT, "no answer in 5000 ms");
        }
        return result;
    }

    private static NodeException error(FakeCluster.Node node, String text) {
        return NodeException.replied(node.address, text);
    }

    @Override
    public List<ClusterNode> clusterNodes(HostPort address) throws NodeException {
        return call(address, cluster::view);
    }

    @Override
    public Map<String, String> clusterInfo(HostPort address) throws NodeException {
        return call(
                address,
                node -> {
                    if (node.declaredLost) {
                        return Map.of("cluster_state", "fail", "cluster_declared_lost", "1");
                    }
                    var seen = SlotSet.builder();
                    for (ClusterNode other : cluster.view(node)) {
                        seen.addAll(other.slots());
                    }
                    String state =
                            seen.build().equals(SlotSet.ALL) && !node.rejoining ? "ok" : "fail";
                    return KnownCopy.of(node.moreInfo).stream()
                                    .anyMatch(copy -> copy.kind() == KnownCopy.Kind.LOST_NODE)
                            ? Map.of("cluster_state", state, "cluster_lost_nodes", "1")
                            : Map.of("cluster_state", state);
                });
    }

    @Override
    public Map<String, String> info(HostPort address) throws NodeException {
        return call(
                address,
                node -> {
                    var info = new TreeMap<String, String>();
                    info.put("run_id", node.id + "-" + node.runs);
                    info.put("role", node.isPrimary() ? "master" : "slave");
                    info.put("master_link_status", node.linkUp ? "up" : "down");
                    info.put("master_repl_offset", "1000000000");
                    info.put("slave_repl_offset", Long.toString(1_000_000_000 - node.lagBytes));
                    info.put("announced_location", node.location);
                    if (node.stored != null) {
                        info.put(
                                "stored_configuration_version",
                                Long.toString(node.stored.version()));
                        for (Declaration declaration : Declaration.values()) {
                            info.put(
                                    declaration.field(),
                                    node.stored.declares(declaration) ? "1" : "0");
                        }
                        node.reportSetAside(info);
                    }
                    long keys = node.data.bySlot.values().stream().mapToLong(Map::size).sum();
                    info.put("used_memory", Long.toString(keys * FakeCluster.KEY_BYTES));
                    info.put("maxmemory", Long.toString(node.maxMemory));
                    info.putAll(node.moreInfo);
                    if (node.evicts) {
                        info.put("maxmemory_policy", "allkeys-lru");
                    }
                    info.put("evicted_keys", Long.toString(node.evictedKeys));
                    for (FakeCluster.Node other : cluster.nodes.values()) {
                        if (node.id.equals(other.primary) && other.up && other.linkUp) {
                            info.put("slave" + other.address.port(), "state=online,offset=1,lag=0");
                        }
                    }
                    if (node.staleClientWrites > 0 && ++node.looks % node.looksPerStaleWrite == 0) {
                        node.staleClientWrites--;
                        node.redirects++;
                    }
                    cluster.records.report(node, info);
                    info.put("errorstat_MOVED", "count=" + node.redirects);
                    return info;
                });
    }

    @Override
    public boolean answersWithoutLogin(HostPort address) throws NodeException {
        return call(address, _ -> true);
    }

    @Override
    public void addSlots(HostPort address, SlotSet slots) throws NodeException {
        send(
                address,
                node -> {
                    if (node.slots.intersects(slots)) {
                        throw error(node, "ERR Slot is already busy");
                    }
                    FakeRecords.refuseIf(
                            node.record().lossless
                                    && (node.needsSlotsFirst || !node.slots.isEmpty()),
                            node,
                            "In lossless mode, slots change their owner only by CLUSTER MIGRATESLOTS");
                    node.slots = node.slots.union(slots);
                });
    }

    @Override
    public void setConfigEpoch(HostPort address, long epoch) throws NodeException {
        send(
                address,
                node -> {
                    if (!node.known.isEmpty() || node.epoch != 0) {
                        throw error(
                                node,
                                "ERR The user can assign a config epoch only when the node does not"
                                        + " know any other node.");
                    }
                    node.epoch = epoch;
                });
    }

    @Override
    public void meet(HostPort address, HostPort peer, int busPort) throws NodeException {
        send(address, node -> node.handshakes.add(cluster.at(peer).id));
    }

    @Override
    public void forget(HostPort address, NodeId forgotten) throws NodeException {
        send(
                address,
                node -> {
                    if (!node.known.contains(forgotten)) {
                        throw error(node, "ERR Unknown node " + forgotten);
                    }
                    if (forgotten.equals(node.primary)) {
                        throw error(node, "ERR Can't forget my master!");
                    }
                    cluster.records.requireReleased(node, forgotten);
                    node.known.remove(forgotten);
                    node.forgotten.put(forgotten, FakeCluster.BAN_ROUNDS);
                });
    }

    @Override
    public void replicate(HostPort address, NodeId primary) throws NodeException {
        send(
                address,
                node -> {
                    if (!node.known.contains(primary)) {
                        throw error(node, "ERR Unknown node " + primary);
                    }
                    if (!cluster.byId(primary).isPrimary()) {
                        throw error(node, "ERR I can only replicate a master, not a replica.");
                    }
                    if (node.isPrimary() && !node.slots.isEmpty()) {
                        throw error(
                                node,
                                "ERR To set a master the node must be empty and without assigned"
                                        + " slots.");
                    }
                    if (node.primary != null) {
                        cluster.records.requireReleased(node, node.id, cluster.byId(node.primary));
                    }
                    node.primary = primary;
                    node.data = cluster.byId(primary).data;
                });
    }

    @Override
    public void resetSoft(HostPort address) throws NodeException {
        send(
                address,
                node -> {
                    boolean hasKeys =
                            node.isPrimary()
                                    && !node.declaredLost
                                    && node.data.bySlot.values().stream()
                                            .anyMatch(keys -> !keys.isEmpty());
                    if (hasKeys) {
                        throw error(
                                node,
                                "ERR CLUSTER RESET can't be called with master nodes containing"
                                        + " keys");
                    }
                    if (node.declaredLost && node.stored != null && !node.setDataAside("lost")) {
                        throw error(
                                node,
                                "ERR The data of this node cannot be set aside: "
                                        + node.setAsideError);
                    }
                    cluster.records.requireReleased(node, node.id);
                    node.known.clear();
                    node.resetUnderClients |= node.staleClientWrites > 0;
                    node.primary = null;
                    node.data = new FakeCluster.Data();
                    node.slots = SlotSet.EMPTY;
                });
    }

    /// Unlike in Redis the node keeps its id; instead, the others stop refusing it.
    @Override
    public void resetHard(HostPort address) throws NodeException {
        resetSoft(address);
        cluster.at(address).declaredLost = false;
        NodeId id = cluster.at(address).id;
        cluster.nodes.values().forEach(node -> node.forgotten.remove(id));
    }

    @Override
    public void failover(HostPort address, FailoverMode mode) throws NodeException {
        send(
                address,
                node -> {
                    if (node.isPrimary() || node.primary == null) {
                        throw error(node, "ERR You should send CLUSTER FAILOVER to a replica");
                    }
                    FakeRecords.refuseIf(
                            node.record().lossless && !node.record().members.contains(node.id),
                            node,
                            "This replica is not in the in-sync set");
                    FakeRecords.refuseIf(
                            mode == FailoverMode.TAKEOVER && node.record().wanted != null,
                            node,
                            "TAKEOVER could lose writes of this lossless shard");
                    FakeCluster.Node old = cluster.byId(node.primary);
                    node.primary = null;
                    node.slots = old.slots;
                    node.epoch = cluster.greatestEpoch() + 1;
                    old.slots = SlotSet.EMPTY;
                    old.primary = node.id;
                    cluster.nodes.values().stream()
                            .filter(other -> old.id.equals(other.primary))
                            .forEach(other -> other.primary = node.id);
                });
    }

    @Override
    public void setSlot(HostPort address, int slot, SlotState state) throws NodeException {
        send(
                address,
                node -> {
                    if (!node.isPrimary()) {
                        throw error(node, "ERR Please use SETSLOT only with masters.");
                    }
                    if (isMoving(node)) {
                        throw error(node, "ERR Slot export in progress.");
                    }
                    FakeRecords.refuseIf(
                            node.record().lossless && !(state instanceof SlotState.Stable),
                            node,
                            "In lossless mode, slots change their owner only by CLUSTER MIGRATESLOTS");
                    firstSetSlot = firstSetSlot == 0 ? calls : firstSetSlot;
                    lastSetSlot = calls;
                    switch (state) {
                        case SlotState.Importing(NodeId source) -> {
                            if (node.slots.contains(slot)) {
                                throw error(node, "ERR I'm already the owner of hash slot " + slot);
                            }
                            requireKnown(node, source);
                            node.importing.put(slot, source);
                        }
                        case SlotState.Migrating(NodeId target) -> {
                            if (!node.slots.contains(slot)) {
                                throw error(node, "ERR I'm not the owner of hash slot " + slot);
                            }
                            requireKnown(node, target);
                            if (!cluster.byId(target).importing.containsKey(slot)) {
                                cluster.sentTooEarly.add(slot);
                            }
                            node.migrating.put(slot, target);
                        }
                        case SlotState.Owned(NodeId owner) -> own(node, slot, owner);
                        case SlotState.Stable() -> {
                            node.importing.remove(slot);
                            node.migrating.remove(slot);
                        }
                    }
                });
    }

    private void requireWholeSlots(FakeCluster.Node node, String command) throws NodeException {
        if (!cluster.migratesAtomically) {
            throw error(node, "ERR unknown subcommand '" + command + "'. Try CLUSTER HELP.");
        }
    }

    @Override
    public void migrateSlots(HostPort address, SlotSet slots, NodeId target) throws NodeException {
        send(
                address,
                node -> {
                    requireWholeSlots(node, "MIGRATESLOTS");
                    if (!node.isPrimary() || !node.slots.containsAll(slots)) {
                        throw error(node, "ERR Slots are not served by this node.");
                    }
                    if (!node.importing.isEmpty() || !node.migrating.isEmpty()) {
                        throw error(node, "ERR Slots are being manually migrated");
                    }
                    if (isMoving(node)) {
                        throw error(node, "ERR I am already migrating slot " + slots.next(0) + ".");
                    }
                    requireKnown(node, target);
                    FakeRecords.refuseIf(
                            node.record().lossless != cluster.byId(target).record().lossless,
                            node,
                            "Only one of the two shards is lossless");
                    FakeRecords.refuseIf(
                            node.record().undecidedRounds > 0, node, "A migration is unfinished");
                    node.slotMigrations.addFirst(
                            new MigrationStatus(slots, target, MigrationStatus.State.RUNNING, ""));
                });
        afterMigrateSlots.run();
    }

    private static boolean isMoving(FakeCluster.Node node) {
        return node.slotMigrations.stream()
                .anyMatch(transfer -> transfer.state() == MigrationStatus.State.RUNNING);
    }

    /// A move is still running when somebody asks for the first time.
    @Override
    public List<MigrationStatus> slotMigrations(HostPort address) throws NodeException {
        return call(
                address,
                node -> {
                    requireWholeSlots(node, "GETSLOTMIGRATIONS");
                    List<MigrationStatus> now = List.copyOf(node.slotMigrations);
                    cluster.completeTransfer(node);
                    return now;
                });
    }

    @Override
    public void cancelSlotMigrations(HostPort address) throws NodeException {
        send(
                address,
                node -> {
                    requireWholeSlots(node, "CANCELSLOTMIGRATIONS");
                    if (!isMoving(node)) {
                        throw error(node, "ERR No migrations ongoing");
                    }
                    node.slotMigrations.replaceAll(each ->
                            each.state() == MigrationStatus.State.RUNNING
                                    ? FakeCluster.ended(each, false)
                                    : each);
                });
    }

    private static void requireKnown(FakeCluster.Node node, NodeId other) throws NodeException {
        if (!node.known.contains(other)) {
            throw error(node, "ERR I don't know about node " + other);
        }
    }

    private void own(FakeCluster.Node node, int slot, NodeId owner) throws NodeException {
        if (owner.equals(node.id)) {
            if (node.importing.remove(slot) != null && node.epoch < cluster.greatestEpoch()) {
                node.epoch = cluster.greatestEpoch() + 1;
            }
            node.slots = node.slots.with(slot);
            return;
        }
        requireKnown(node, owner);
        if (node.slots.contains(slot) && !node.data.keys(slot).isEmpty()) {
            throw error(
                    node,
                    "ERR Can't assign hashslot "
                            + slot
                            + " to a different node while I still hold keys for this hash slot.");
        }
        node.slots = node.slots.without(slot);
        if (node.data.keys(slot).isEmpty()) {
            node.migrating.remove(slot);
        }
    }

    @Override
    public List<NodeException> setSlotEverywhere(
            Collection<HostPort> addresses, int slot, SlotState state) {
        var failures = new ArrayList<NodeException>();
        for (HostPort address : addresses) {
            try {
                setSlot(address, slot, state);
            } catch (NodeException e) {
                failures.add(e);
            }
        }
        return failures;
    }

    /// Every key has its place in one of the databases.
    static int databaseOf(String key) {
        return Math.floorMod(key.hashCode(), DATABASES);
    }

    @Override
    public List<Integer> databases(HostPort address) throws NodeException {
        return call(
                address,
                node ->
                        node.data.bySlot.values().stream()
                                .flatMap(keys -> keys.keySet().stream())
                                .map(FakeNodeClient::databaseOf)
                                .distinct()
                                .limit(DATABASES)
                                .sorted()
                                .toList());
    }

    @Override
    public List<byte[]> keysInSlot(HostPort address, int database, int slot, int count)
            throws NodeException {
        return call(
                address,
                node ->
                        node.data.keys(slot).keySet().stream()
                                .filter(key -> databaseOf(key) == database)
                                .limit(count)
                                .map(key -> key.getBytes(StandardCharsets.UTF_8))
                                .toList());
    }

    @Override
    public long countKeys(HostPort address, SlotSet slots) throws NodeException {
        return call(
                address,
                node -> {
                    long[] count = {0};
                    slots.forEach(slot -> count[0] += node.data.keys(slot).size());
                    return count[0];
                });
    }

    @Override
    public long measureKeys(HostPort address, SlotSet slots) throws NodeException {
        return countKeys(address, slots) * FakeCluster.KEY_BYTES;
    }

    @Override
    public Optional<SizedKey> largestKey(HostPort address, int slot) {
        return Optional.ofNullable(oversizedKey)
                .map(key -> new SizedKey(0, key.getBytes(StandardCharsets.UTF_8), 60_000_000))
                .filter(key -> Slot.ofKey(key.name()) == slot);
    }

    @Override
    public void migrate(
            HostPort address,
            HostPort target,
            int database,
            List<byte[]> keys,
            boolean replace,
            Duration timeout)
            throws NodeException {
        send(
                address,
                node -> {
                    FakeCluster.Node to = cluster.nodes.get(target);
                    if (to == null || !to.up) {
                        throw error(node, "IOERR error or timeout connecting to the client");
                    }
                    for (byte[] bytes : keys) {
                        moveKey(node, to, new String(bytes, StandardCharsets.UTF_8), replace);
                    }
                    if (loseNextMigrateAck) {
                        loseNextMigrateAck = false;
                        throw error(node, "IOERR error or timeout reading to target instance");
                    }
                    Runnable then = afterMigrate;
                    afterMigrate = () -> {};
                    then.run();
                });
    }

    private void moveKey(FakeCluster.Node from, FakeCluster.Node to, String key, boolean replace)
            throws NodeException {
        int slot = Slot.ofKey(key.getBytes(StandardCharsets.UTF_8));
        String value = from.data.keys(slot).get(key);
        if (value == null) {
            return;
        }
        if (key.equals(oversizedKey)) {
            throw error(from, "IOERR error or timeout writing to target instance");
        }
        String failure = "ERR Target instance replied with error: ";
        if (!to.isPrimary() || (!to.importing.containsKey(slot) && !to.slots.contains(slot))) {
            throw error(from, failure + "MOVED " + slot + " elsewhere");
        }
        if (to.data.keys(slot).containsKey(key) && !replace) {
            throw error(from, failure + "BUSYKEY Target key name already exists.");
        }
        to.data.slot(slot).put(key, value);
        if (!loseNextMigrateAck) {
            from.data.slot(slot).remove(key);
        }
    }

    @Override
    public int deleteKeys(HostPort address, int database, List<byte[]> keys) throws NodeException {
        return call(
                address,
                node -> {
                    int deleted = 0;
                    for (byte[] key : keys) {
                        int slot = Slot.ofKey(key);
                        if (!node.slots.contains(slot) && !node.importing.containsKey(slot)) {
                            throw error(node, "MOVED " + slot + " elsewhere");
                        }
                        String name = new String(key, StandardCharsets.UTF_8);
                        deleted += node.data.slot(slot).remove(name) == null ? 0 : 1;
                    }
                    return deleted;
                });
    }

    @Override
    public List<byte[]> dump(HostPort address, int database, List<byte[]> keys)
            throws NodeException {
        return call(
                address,
                node -> {
                    var values = new ArrayList<byte[]>();
                    for (byte[] key : keys) {
                        int slot = Slot.ofKey(key);
                        String value =
                                node.data.keys(slot).get(new String(key, StandardCharsets.UTF_8));
                        values.add(
                                value == null
                                        ? new byte[0]
                                        : value.getBytes(StandardCharsets.UTF_8));
                    }
                    return values;
                });
    }

    @Override
    public void setDurability(HostPort address, Durability durability) throws NodeException {
        send(address, node -> cluster.records.set(node, durability));
    }

    @Override
    public void release(HostPort address, NodeId released) throws NodeException {
        send(
                address,
                node -> {
                    FakeRecords.refuseIf(
                            !node.known.contains(released), node, "Unknown node " + released);
                    node.record().released.add(released);
                });
    }

    @Override
    public void acceptLoss(HostPort address) throws NodeException {
        send(address, cluster.records::acceptLoss);
    }

    @Override
    public void acceptRestartLoss(HostPort address) throws NodeException {
        send(address, cluster.acceptRestartLoss::accept);
    }

    @Override
    public void setDirective(HostPort address, String name, String value) throws NodeException {
        send(
                address,
                node -> {
                    switch (name) {
                        case "appendonly" -> node.appendonly = value.equals("yes");
                        case "appendfsync" -> node.appendfsync = value;
                        default ->
                                node.configuration.put(
                                        new ConfigItem(ConfigItem.Kind.SETTING, name), value);
                    }
                });
    }

    @Override
    public NodeConfiguration configuration(HostPort address) throws NodeException {
        return call(address, node -> new NodeConfiguration(node.configuration, Set.of()));
    }

    @Override
    public void configure(HostPort address, ConfigItem item, String value) throws NodeException {
        send(
                address,
                node -> {
                    if (value.contains("invalid")) {
                        throw error(node, "ERR Error in modifier '" + value + "'");
                    }
                    node.configuration.put(item, value);
                });
    }

    @Override
    public List<Reply> pipeline(HostPort address, int database, List<List<String>> commands)
            throws NodeException {
        return call(
                address,
                node ->
                        commands.stream()
                                .map(words -> FakeCommands.run(cluster, node, words))
                                .toList());
    }

    @Override
    public Reply call(HostPort address, List<byte[]> words) throws NodeException {
        return call(address, _ -> new Reply.Failed("ERR unknown command"));
    }

    @Override
    public void close() {}
}
