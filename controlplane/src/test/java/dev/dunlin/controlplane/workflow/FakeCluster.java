// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.OpenSlot;
import dev.dunlin.base.cluster.SetAsideCopy;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.base.config.StoredConfiguration;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.nodeclient.Reply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A Redis Cluster in memory, with the parts that matter for workflows: own claims, epochs, open slots, keys, replicas.
///
/// Nodes learn of each other only when [#gossip] is called, so that a workflow has to deal with views that are
/// out of date. A client writes all the time (see [#clientWrites]) like a real cluster client, and follows ASK;
/// [#verify] finds lost or doubled writes.
public final class FakeCluster {
    public final Map<HostPort, Node> nodes = new TreeMap<>();
    final Map<String, String> acknowledged = new TreeMap<>();

    /// Nodes whose volume was lost: another one has their address now.
    private final Map<NodeId, Node> lost = new TreeMap<>();

    /// With `yes`, a node follows the shard that gets the last slot of its own in an atomic migration.
    static final ConfigItem REPLICA_MIGRATION =
            new ConfigItem(ConfigItem.Kind.SETTING, "cluster-allow-replica-migration");

    static final int BAN_ROUNDS = 100;
    static final int KEY_BYTES = 1000;

    /// Slots whose new keys clients were sent to a node that did not take them yet.
    final TreeSet<Integer> sentTooEarly = new TreeSet<>();

    /// Whether the nodes know CLUSTER MIGRATESLOTS.
    boolean migratesAtomically;

    public final FakeRecords records = new FakeRecords(this);

    private int writes;

    /// How many writes were acknowledged by a shard that was not lossless.
    public int asyncWrites;

    /// What happens outside the control plane while a workflow waits.
    public Runnable beforeGossip = () -> {};

    /// Whether a client writes at each call of the control plane.
    boolean hasClient = true;

    /// Answers commands in place of [FakeCommands], or returns null.
    BiFunction<Node, List<String>, @Nullable Reply> moreCommands = (_, _) -> null;

    /// What a node does when the loss of its restarts is accepted.
    Consumer<Node> acceptRestartLoss = _ -> {};

    /// The commands that each slot gets between two polls of CLUSTER SLOT-LOAD.
    final long[] commandsOfSlot = new long[Slot.COUNT];

    /// Data of a shard; replicas share it with their primary, as if replication took no time.
    public static final class Data {
        final FakeRecords.Shard record = new FakeRecords.Shard();
        final Map<Integer, Map<String, String>> bySlot = new TreeMap<>();

        Map<String, String> slot(int slot) {
            return bySlot.computeIfAbsent(slot, _ -> new TreeMap<>());
        }

        /// Same as [#slot], for reading only: most slots have no keys, and whoever looks at all of them should not find empty maps.
        Map<String, String> keys(int slot) {
            return bySlot.getOrDefault(slot, Map.of());
        }
    }

    /// A copy that a node keeps, with its keys and their values.
    public record SetAside(SetAsideCopy copy, Map<String, String> keys) {}

    public static final class Node {
        public final NodeId id;
        public final HostPort address;
        public @Nullable NodeId primary;
        long epoch;
        public boolean up = true;
        public boolean failed;

        /// Whether calls time out while it is not up, instead of being refused.
        boolean timesOut;

        /// Its error reply to every call, as during a long script.
        @Nullable String busy;

        public SlotSet slots = SlotSet.EMPTY;
        Data data = new Data();

        /// Writes that clients with an old map will still send here.
        int staleClientWrites;

        /// How often the control plane looks at the node between two such writes.
        int looksPerStaleWrite = 1;

        int looks;

        long redirects;

        /// How often it was started.
        int runs = 1;

        /// How often it was asked for CLUSTER SLOT-LOAD.
        int loadPolls;

        /// Whether it is connected to its primary.
        boolean linkUp = true;

        /// Its `maxmemory`, 0 for none. A key takes [#KEY_BYTES].
        public long maxMemory;

        boolean evicts;
        long evictedKeys;
        public final Map<String, String> moreInfo = new TreeMap<>();

        /// If not empty, a move of whole slots to this node fails with this text.
        String importRefusal = "";

        /// How many further imports it refuses in that way.
        int importRefusalsLeft = Integer.MAX_VALUE;

        /// Whether the others have lost its address.
        boolean noAddress;

        /// Calls that will find no connection.
        int refusals;

        /// Whether it forgot the cluster while clients still asked it: they were told CLUSTERDOWN.
        boolean resetUnderClients;

        final TreeSet<NodeId> known = new TreeSet<>();

        /// Nodes that gossip must not bring back, and for how many more rounds.
        final TreeMap<NodeId, Integer> forgotten = new TreeMap<>();

        final TreeSet<NodeId> handshakes = new TreeSet<>();
        final TreeMap<Integer, NodeId> migrating = new TreeMap<>();
        final TreeMap<Integer, NodeId> importing = new TreeMap<>();

        /// Moves of whole slots away from this node, the latest first.
        final List<NodeClient.MigrationStatus> slotMigrations = new ArrayList<>();

        /// False for a redis-server.
        public boolean knowsLossless;

        public boolean appendonly;
        public String appendfsync = "everysec";

        /// The values of these two directives in its own files.
        public boolean ownAppendonly;

        public String ownAppendfsync = "everysec";

        /// Whether `everysec` is in its files, and not just the default.
        public boolean givesAppendfsync;

        /// Whether it is a release that refuses ADDSLOTS in a lossless shard.
        public boolean needsSlotsFirst;

        /// Its users, function libraries and other settings.
        final Map<ConfigItem, String> configuration = new TreeMap<>();

        /// Null for a redis-server.
        @Nullable StoredConfiguration stored;

        /// What it has of an item that is removed from the stored configuration.
        final Map<ConfigItem, String> ownFiles = new TreeMap<>();

        /// Whether it passes the check of a stored configuration, but cannot write it.
        boolean diskFull;

        /// Its `cluster-announce-location`.
        String location = "";

        /// The `cluster-voters` in its own files; empty if there is none, and null if the node does not report it.
        public @Nullable String ownVoters;

        /// Whether it has heard that a recovery declared it lost.
        public boolean declaredLost;

        /// What it has set aside, the oldest first.
        public final List<SetAside> setAside = new ArrayList<>();

        /// If not empty, it cannot set data aside for this reason.
        public String setAsideRefusal = "";

        String setAsideError = "";

        /// Whether it answers CLUSTERDOWN, as a Redis does for some seconds after it has joined.
        boolean rejoining;

        /// By how many bytes it lags behind its primary.
        long lagBytes;

        Node(NodeId id, HostPort address) {
            this.id = id;
            this.address = address;
        }

        /// SETASIDE SAVE. {@return whether its keys are in a copy now}
        boolean setDataAside(String reason) {
            var keys = new TreeMap<String, String>();
            var withKeys = SlotSet.builder();
            data.bySlot.forEach((slot, values) -> {
                keys.putAll(values);
                if (!values.isEmpty()) {
                    withKeys.add(slot);
                }
            });
            boolean needed =
                    !keys.isEmpty()
                            && (setAside.isEmpty() || !setAside.getLast().keys().equals(keys));
            setAsideError = needed ? setAsideRefusal : "";
            if (needed && setAsideError.isEmpty()) {
                long number = setAside.size() + 1L;
                var copy =
                        new SetAsideCopy(
                                reason + "-" + number,
                                reason,
                                number,
                                number,
                                keys.size(),
                                (long) keys.size() * KEY_BYTES,
                                withKeys.build());
                setAside.add(new SetAside(copy, keys));
            }
            return setAsideError.isEmpty();
        }

        void reportSetAside(Map<String, String> info) {
            info.put(SetAsideCopy.IN_PROGRESS, "0");
            info.put(SetAsideCopy.LAST_STATUS, setAsideError.isEmpty() ? "ok" : "err");
            info.put(SetAsideCopy.LAST_ERROR, setAsideError);
            for (int i = 0; i < setAside.size(); i++) {
                info.put(SetAsideCopy.FIELD_PREFIX + i, setAside.get(i).copy().toString());
            }
        }

        /// Sets `appendonly` and `appendfsync` as a start does.
        public void loadAofDirectives() {
            appendonly = stored("appendonly").map("yes"::equals).orElse(ownAppendonly);
            appendfsync = stored("appendfsync").orElse(ownAppendfsync);
        }

        public Optional<String> stored(String setting) {
            return entry(setting).map(StoredConfiguration.Entry::value);
        }

        Optional<StoredConfiguration.Entry> entry(String setting) {
            return Optional.ofNullable(stored)
                    .map(all ->
                            all.entries().get(new ConfigItem(ConfigItem.Kind.SETTING, setting)));
        }

        /// {@return its `cluster-voters` now}
        public String voters() {
            return stored("cluster-voters")
                    .orElse(ownVoters == null || ownVoters.isEmpty() ? "primaries" : ownVoters);
        }

        public FakeRecords.Shard record() {
            return data.record;
        }

        public boolean isPrimary() {
            return primary == null;
        }
    }

    public Node addNode(int port) {
        var node =
                new Node(new NodeId(String.format("%040x", port)), new HostPort("127.0.0.1", port));
        nodes.put(node.address, node);
        return node;
    }

    public Node at(HostPort address) {
        return Objects.requireNonNull(nodes.get(address));
    }

    public Node at(int port) {
        return at(new HostPort("127.0.0.1", port));
    }

    public Node byId(NodeId id) {
        return find(id).orElseThrow();
    }

    Optional<Node> find(NodeId id) {
        for (Node node : nodes.values()) {
            if (node.id.equals(id)) {
                return Optional.of(node);
            }
        }
        return Optional.ofNullable(lost.get(id));
    }

    /// The node dies with its volume, and a blank one starts at its address.
    public Node loseVolume(Node dead) {
        if (dead.isPrimary()) {
            failOver(dead);
        }
        return reinstall(dead);
    }

    /// The same without a failover.
    Node reinstall(Node dead) {
        dead.up = false;
        dead.failed = true;
        lost.put(dead.id, dead);
        var blank =
                new Node(new NodeId(String.format("%040x", 0x100000 + lost.size())), dead.address);
        nodes.put(dead.address, blank);
        return blank;
    }

    /// The others drop the node from their tables, as after a recovery.
    public void forgetEverywhere(Node gone) {
        for (Node node : nodes.values()) {
            if (node.known.remove(gone.id)) {
                node.forgotten.put(gone.id, BAN_ROUNDS);
            }
        }
    }

    long greatestEpoch() {
        return nodes.values().stream().mapToLong(node -> node.epoch).max().orElse(0);
    }

    /// A node that was told to forget another one passes that on, even to nodes that have just accepted that one again.
    private void forgetAsOthersDid(Node node) {
        for (NodeId id : List.copyOf(node.known)) {
            Node other = byId(id);
            if (node.up && other.up && other.known.contains(node.id)) {
                for (var ban : other.forgotten.entrySet()) {
                    if (!ban.getKey().equals(node.id)
                            && !ban.getKey().equals(node.primary)
                            && node.known.remove(ban.getKey())) {
                        node.forgotten.put(ban.getKey(), ban.getValue());
                    }
                }
            }
        }
    }

    /// All nodes exchange gossip: introductions are completed, and of two claims to a slot the one with the greater epoch stays.
    void gossip() {
        beforeGossip.run();
        records.step();
        for (Node node : nodes.values()) {
            node.forgotten.replaceAll((_, rounds) -> rounds - 1);
            node.forgotten.values().removeIf(rounds -> rounds <= 0);
        }
        for (Node node : nodes.values()) {
            for (NodeId other : List.copyOf(node.handshakes)) {
                if (node.up && byId(other).up) {
                    node.handshakes.remove(other);
                    node.known.add(other);
                    byId(other).known.add(node.id);
                }
            }
        }
        for (Node node : nodes.values()) {
            for (NodeId other : List.copyOf(node.known)) {
                if (node.up && byId(other).up && byId(other).known.contains(node.id)) {
                    for (NodeId friend : List.copyOf(byId(other).known)) {
                        if (!friend.equals(node.id) && !node.forgotten.containsKey(friend)) {
                            node.known.add(friend);
                        }
                    }
                }
            }
        }
        nodes.values().forEach(this::forgetAsOthersDid);
        for (Node loser : nodes.values()) {
            for (Node winner : nodes.values()) {
                boolean beaten = winner.epoch > loser.epoch && winner.slots.intersects(loser.slots);
                if (beaten && winner.up && loser.up && loser.known.contains(winner.id)) {
                    loser.slots = loser.slots.minus(winner.slots);
                }
            }
        }
    }

    public List<ClusterNode> view(Node node) {
        var view = new ArrayList<ClusterNode>();
        view.add(line(node, node, true));
        for (NodeId other : node.known) {
            view.add(line(node, byId(other), false));
        }
        return view;
    }

    private ClusterNode line(Node viewer, Node node, boolean self) {
        int flags = node.isPrimary() ? NodeFlags.PRIMARY : NodeFlags.REPLICA;
        if (self) {
            flags |= NodeFlags.MYSELF;
        } else if (node.failed) {
            flags |= NodeFlags.FAIL;
        }
        var open = new ArrayList<OpenSlot>();
        if (self) {
            node.migrating.forEach((slot, peer) -> open.add(new OpenSlot.Migrating(slot, peer)));
            node.importing.forEach((slot, peer) -> open.add(new OpenSlot.Importing(slot, peer)));
        }
        var slots = self ? node.slots : node.slots.minus(claimedByGreater(viewer, node));
        return new ClusterNode(
                node.id,
                node.noAddress ? null : node.address,
                null,
                node.address.port() + 10_000,
                NodeFlags.of(flags),
                node.primary,
                node.epoch,
                node.up,
                slots,
                open);
    }

    /// {@return slots that, as `viewer` sees it, belong to another node than `node`, because that one's claim has a greater epoch}
    private SlotSet claimedByGreater(Node viewer, Node node) {
        var taken = SlotSet.EMPTY;
        for (Node other : nodes.values()) {
            if (other.epoch > node.epoch
                    && other.slots.intersects(node.slots)
                    && (other == viewer || viewer.known.contains(other.id))) {
                taken = taken.union(other.slots);
            }
        }
        return taken;
    }

    /// The node dies; one of its replicas, if any, takes over its slots with a new epoch and without its open slots.
    public void failOver(Node dead) {
        dead.up = false;
        dead.failed = true;
        nodes.values().stream()
                .filter(node -> dead.id.equals(node.primary) && node.up)
                .filter(node -> !dead.record().lossless || dead.record().members.contains(node.id))
                .min(Comparator.comparing(node -> node.id))
                .ifPresent(successor -> {
                    successor.primary = null;
                    successor.epoch = greatestEpoch() + 1;
                    successor.slots = dead.slots;
                    for (Node node : nodes.values()) {
                        if (dead.id.equals(node.primary)) {
                            node.primary = successor.id;
                        }
                    }
                    dead.slots = SlotSet.EMPTY;
                    dead.primary = successor.id;
                });
    }

    /// One write of a cluster client to a random key. It counts as acknowledged only if a node accepted it.
    void clientWrites(Random random) {
        String key = "key" + random.nextInt(200);
        int slot = Slot.ofKey(key.getBytes(StandardCharsets.UTF_8));
        Node at = null;
        for (Node node : nodes.values()) {
            boolean claims = node.slots.contains(slot) && node.up && node.isPrimary();
            if (claims && (at == null || node.epoch > at.epoch)) {
                at = node;
            }
        }
        if (at == null) {
            return;
        }
        NodeId target = at.migrating.get(slot);
        if (target != null && !at.data.keys(slot).containsKey(key)) {
            Node asked = byId(target);
            if (!asked.up || !(asked.importing.containsKey(slot) || asked.slots.contains(slot))) {
                return;
            }
            at = asked;
        }
        asyncWrites += at.record().lossless ? 0 : 1;
        String value = "v" + ++writes;
        at.data.slot(slot).put(key, value);
        acknowledged.put(key, value);
    }

    /// A running move of whole slots either arrives now, or fails because one of its ends has changed.
    void completeTransfer(Node source) {
        for (int i = 0; i < source.slotMigrations.size(); i++) {
            var transfer = source.slotMigrations.get(i);
            if (transfer.state() == NodeClient.MigrationStatus.State.RUNNING) {
                Node target = byId(transfer.target());
                SlotSet slots = transfer.slots();
                if (!target.importRefusal.isEmpty() && target.importRefusalsLeft-- > 0) {
                    source.slotMigrations.set(
                            i,
                            new NodeClient.MigrationStatus(
                                    slots,
                                    target.id,
                                    NodeClient.MigrationStatus.State.FAILED,
                                    target.importRefusal));
                    continue;
                }
                boolean arrives =
                        target.up
                                && target.isPrimary()
                                && source.isPrimary()
                                && source.slots.containsAll(slots);
                if (arrives && records.lateMigrations > 0) {
                    records.lateMigrations--;
                    source.record().undecidedRounds = 5;
                    source.record().decided = () -> transfer(source, target, slots);
                    arrives = false;
                } else if (arrives) {
                    transfer(source, target, slots);
                }
                source.slotMigrations.set(i, ended(transfer, arrives));
            }
        }
    }

    private void transfer(Node source, Node target, SlotSet slots) {
        slots.forEach(slot -> {
            Map<String, String> keys = source.data.bySlot.remove(slot);
            target.data.bySlot.compute(slot, (_, _) -> keys);
        });
        source.slots = source.slots.minus(slots);
        target.slots = target.slots.union(slots);
        target.epoch = greatestEpoch() + 1;
        if (source.slots.isEmpty() && !source.record().lossless) {
            for (Node node : nodes.values()) {
                if ((node == source || source.id.equals(node.primary))
                        && "yes".equals(node.configuration.get(REPLICA_MIGRATION))) {
                    node.primary = target.id;
                    node.data = target.data;
                }
            }
        }
    }

    static NodeClient.MigrationStatus ended(NodeClient.MigrationStatus transfer, boolean arrived) {
        return new NodeClient.MigrationStatus(
                transfer.slots(),
                transfer.target(),
                arrived
                        ? NodeClient.MigrationStatus.State.ARRIVED
                        : NodeClient.MigrationStatus.State.FAILED,
                "");
    }

    /// Lets every node support lossless mode, migrate whole slots, and store a configuration.
    public void runDunlin() {
        migratesAtomically = true;
        nodes.values()
                .forEach(node -> {
                    node.knowsLossless = true;
                    node.stored =
                            Objects.requireNonNullElse(node.stored, StoredConfiguration.EMPTY);
                });
    }

    /// Lets every node fetch the newest stored configuration, as real nodes do when they see it in a heartbeat.
    public void spreadStoredConfiguration() {
        nodes.values().stream()
                .flatMap(node -> Stream.ofNullable(node.stored))
                .max(Comparator.comparingLong(StoredConfiguration::version))
                .ifPresent(newest -> nodes.values().forEach(node -> node.stored = newest));
    }

    /// From now on, writes to these slots that were acknowledged may be missing.
    public void forgetWritesTo(SlotSet slots) {
        acknowledged
                .keySet()
                .removeIf(key -> slots.contains(Slot.ofKey(key.getBytes(StandardCharsets.UTF_8))));
    }

    /// {@return what is wrong: lost, doubled or stale keys, slots without or with two owners, open slots}
    public List<String> verify() {
        var wrong = new ArrayList<String>();
        if (!sentTooEarly.isEmpty()) {
            wrong.add("migrating before the other end was importing: " + sentTooEarly);
        }
        var owned = SlotSet.EMPTY;
        for (Node node : nodes.values()) {
            if (!node.up || !node.isPrimary()) {
                continue;
            }
            if (owned.intersects(node.slots)) {
                wrong.add("two owners: " + owned.intersect(node.slots));
            }
            owned = owned.union(node.slots);
            if (!node.migrating.isEmpty() || !node.importing.isEmpty()) {
                wrong.add("open at " + node.address + ": " + node.migrating + node.importing);
            }
            node.data.bySlot.forEach((slot, keys) -> {
                if (!keys.isEmpty() && !node.slots.contains(slot)) {
                    wrong.add("stray keys at " + node.address + ": " + keys);
                }
            });
        }
        if (!owned.equals(SlotSet.ALL)) {
            wrong.add("not owned: " + owned.complement());
        }
        acknowledged.forEach((key, value) -> {
            int slot = Slot.ofKey(key.getBytes(StandardCharsets.UTF_8));
            var found =
                    nodes.values().stream()
                            .filter(node -> node.up && node.isPrimary())
                            .filter(node -> node.slots.contains(slot))
                            .map(node -> node.data.keys(slot).get(key))
                            .toList();
            if (!found.equals(List.of(value))) {
                wrong.add(key + " is " + found + ", acknowledged " + value);
            }
        });
        return wrong;
    }
}
