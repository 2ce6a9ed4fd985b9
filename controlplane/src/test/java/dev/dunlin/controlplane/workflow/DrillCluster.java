// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static dev.dunlin.controlplane.workflow.DrillWrites.in;
import static dev.dunlin.controlplane.workflow.DrillWrites.slotOf;

import dev.dunlin.base.cluster.CopyAge;
import dev.dunlin.base.cluster.DataLineage;
import dev.dunlin.base.cluster.HistoryStamp;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.KnownCopy;
import dev.dunlin.base.cluster.LogPosition;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.RestartLoss;
import dev.dunlin.base.cluster.RestartLossRules;
import dev.dunlin.base.cluster.RestartLossRules.Role;
import dev.dunlin.base.cluster.SetAsideCopy;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotHold;
import dev.dunlin.base.cluster.SlotOrigin;
import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.controlplane.nodeclient.Reply;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A [FakeCluster] whose nodes each have their own data, and fail in untidy ways.
///
/// It is a model of what nodes do without the control plane: they elect, sync, and learn of their loss. [DrillWrites] describes the data.
final class DrillCluster {
    static final String BACKUP = "/backups";
    static final String ARCHIVE = "/archive";

    private static final Reply OK = new Reply.Text("OK");
    private static final long MINUTE_MS = 60_000;
    private static final int WRITE_BYTES = 40;

    /// Mistakes of the nodes that the drills must find.
    enum Bug {
        NONE,
        /// A node that has restarted says that its data is up to date.
        OLD_FILES_LOOK_NEW,
        /// No node remembers where a lost node was.
        LOST_NODES_ARE_FORGOTTEN,
        /// A node does not say what a recovery has loaded.
        LOADS_ARE_FORGOTTEN,
        /// A node says that its promotion has lost nothing.
        LOSSES_ARE_DENIED,
        /// A primary that has restarted does not ask what the replica that takes over has.
        SUCCESSORS_ARE_TRUSTED,
        /// Retention keeps only the newest backups.
        NO_BACKUP_IS_HELD
    }

    /// What one node has, in memory or in its files.
    static final class Disk {
        TreeSet<Integer> writes = new TreeSet<>();
        long timeMs;
        long epoch;
        boolean runs = true;
        boolean fromFiles;
        boolean loading;

        /// Whether it waits for a full sync, because its files are damaged. It exits if it is promoted.
        boolean damaged;

        DataLineage lineage = DataLineage.UNKNOWN;

        /// Whether its files are those of a replica.
        boolean wasReplica;

        /// Whether it has restarted or replicated since its last own write.
        boolean beginsAHistory = true;

        /// Whether it has got an older list of backups with its files.
        boolean forgotABackup;

        /// When it last ran FLUSHALL; 0 if it has not.
        long flushMs;

        SlotHold hold = SlotHold.NONE;
        final DrillRestarts restarts = new DrillRestarts();
        final Map<String, KnownCopy> known = new TreeMap<>();
        final Map<SetAsideCopy, Set<Integer>> setAside = new LinkedHashMap<>();

        int keys() {
            return DrillWrites.keys(writes).size();
        }

        Map.Entry<SetAsideCopy, Set<Integer>> setAside(String name) {
            return setAside.entrySet().stream()
                    .filter(kept -> kept.getKey().name().equals(name))
                    .findFirst()
                    .orElseThrow();
        }
    }

    /// A backup, or all that an archive has.
    record Stored(long timeMs, Set<Integer> writes, List<SlotOrigin> origins) {}

    final FakeCluster fake = new FakeCluster();
    final List<FakeCluster.Node> members = new ArrayList<>();
    final Map<String, Stored> stored = new TreeMap<>();
    final DrillPromotions promotions = new DrillPromotions();

    /// The nodes that were promoted with damaged files.
    final List<HostPort> exited = new ArrayList<>();

    final Bug bug;

    private final Map<FakeCluster.Node, Disk> disks = new LinkedHashMap<>();
    private final Set<NodeId> lost = new TreeSet<>();
    private final Map<FakeCluster.Node, KnownCopy> lastServed = new LinkedHashMap<>();
    private Map<FakeCluster.Node, SlotSet> owned = Map.of();
    private long nowMs = 1_800_000_000_000L;
    private int writes;
    private long offset;
    private boolean serves;

    DrillCluster(int shards, boolean lossless, Bug bug) {
        this.bug = bug;
        for (int i = 0; i < (shards == 1 ? 3 : 2 * shards); i++) {
            FakeCluster.Node node = start();
            members.add(node);
            if (i < shards) {
                node.slots =
                        SlotSet.of(
                                new SlotRange(
                                        i * Slot.COUNT / shards,
                                        (i + 1) * Slot.COUNT / shards - 1));
                node.epoch = i + 1L;
                node.record().lossless = lossless;
                node.record().members.add(node.id);
            } else {
                node.primary = members.get(i % shards).id;
                node.data = members.get(i % shards).data;
            }
        }
        members.forEach(node ->
                members.stream()
                        .filter(other -> other != node)
                        .forEach(other -> node.known.add(other.id)));
        fake.hasClient = false;
        fake.moreCommands = this::answer;
        fake.acceptRestartLoss = node -> tell(node, RestartLossRules::accept);
        fake.beforeGossip = this::step;
        settle();
    }

    /// Starts a blank node.
    FakeCluster.Node start() {
        int number = fake.nodes.size() + 1;
        return start(
                new FakeCluster.Node(
                        new NodeId("%040x".formatted(number)),
                        new HostPort("192.0.2." + number, 6379)));
    }

    /// A blank node starts at the address of a stopped one, and the others forget that address.
    void reinstall(FakeCluster.Node node) {
        if (!node.noAddress) {
            node.noAddress = true;
            start(fake.reinstall(node));
        }
    }

    private FakeCluster.Node start(FakeCluster.Node node) {
        node.ownVoters = "all";
        node.ownAppendonly = true;
        node.loadAofDirectives();
        fake.nodes.put(node.address, node);
        disks.put(node, new Disk());
        fake.runDunlin();
        report(node);
        return node;
    }

    Disk disk(FakeCluster.Node node) {
        return Objects.requireNonNull(disks.get(node));
    }

    Disk diskAt(String address) {
        return disk(fake.at(Objects.requireNonNull(HostPort.parse(address))));
    }

    long nowMs() {
        return nowMs;
    }

    private void apply(FakeCluster.Node owner, int write) {
        Disk disk = disk(owner);
        disk.writes.add(write);
        promotions.acknowledged.add(write);
        advance(owner);
    }

    private void advance(FakeCluster.Node owner) {
        Disk disk = disk(owner);
        offset += WRITE_BYTES;
        List<LogPosition> histories = new ArrayList<>(disk.lineage.histories());
        String history =
                disk.beginsAHistory || histories.isEmpty()
                        ? new HistoryStamp(1, owner.epoch).newReplicationId(new Random(offset))
                        : histories.removeFirst().history();
        histories.addFirst(new LogPosition(history, offset));
        disk.beginsAHistory = false;
        disk.lineage = new DataLineage(histories, disk.lineage.recovered());
    }

    /// Clients write to every shard for a minute.
    void write() {
        write(MINUTE_MS);
    }

    void write(long durationMs) {
        nowMs += durationMs;
        for (int i = 0; i < DrillWrites.PER_ROUND; i++) {
            int write = ++writes;
            ownerOf(slotOf(write)).ifPresent(owner -> apply(owner, write));
        }
        settle();
    }

    /// A majority that is cut off from the operator goes on serving the shards whose primaries it has.
    void writeBehindTheCut(List<FakeCluster.Node> side) {
        for (int i = 0; i < 6; i++) {
            int write = ++writes;
            ownerOf(slotOf(write))
                    .filter(side::contains)
                    .ifPresent(owner -> {
                        apply(owner, write);
                        owner.record()
                                .members
                                .retainAll(side.stream().map(node -> node.id).toList());
                        side.stream()
                                .filter(node -> headOf(node) == owner)
                                .forEach(node -> copy(disk(owner), disk(node)));
                    });
        }
    }

    /// Makes a backup or an archive's base, and tells the nodes that run.
    void back(String place) {
        nowMs += 1000;
        archive(place);
        var copy =
                new KnownCopy(
                        place.equals(ARCHIVE) ? KnownCopy.Kind.ARCHIVE : KnownCopy.Kind.BACKUP,
                        place,
                        nowMs,
                        owners().map(node -> new KnownCopy.Part(node.slots, disk(node).keys()))
                                .toList());
        up().forEach(node -> disk(node).known.put(place, copy));
        if (place.equals(BACKUP)) {
            up().forEach(node -> tell(node, rules -> rules.backupMade(nowMs)));
            settle();
        }
    }

    private void tell(FakeCluster.Node node, Consumer<RestartLossRules> news) {
        news.accept(disk(node).restarts.rules);
        report(node);
    }

    void flush() {
        nowMs += 1000;
        owners().forEach(node -> {
            disk(node).writes.clear();
            disk(node).flushMs = nowMs;
            advance(node);
        });
        promotions.acknowledged.clear();
        settle();
    }

    /// The members that run are killed, and start with whole files.
    void restartAll() {
        List<FakeCluster.Node> running = up().toList();
        running.forEach(node -> stop(node, true));
        running.forEach(node -> disk(node).runs = true);
        settle();
    }

    /// What `restore --only-missing` and `set-aside merge` do.
    void addMissing(Set<Integer> source, SlotSet slots, long copyMs) {
        Set<Integer> kept = DrillWrites.keys(in(source, slots));
        kept.retainAll(DrillWrites.keys(served()));
        in(source, slots).stream()
                .filter(write -> !kept.contains(DrillWrites.keyOf(write)))
                .forEach(write -> apply(ownerOf(slotOf(write)).orElseThrow(), write));
        up().forEach(node -> tell(node, rules -> rules.restored(slots, copyMs, kept.size())));
        settle();
    }

    boolean reportsALoss() {
        return up().anyMatch(node -> !RestartLoss.of(node.moreInfo).isEmpty());
    }

    boolean hadAFalseAlarm() {
        return disks.values().stream().anyMatch(disk -> disk.restarts.falseAlarm);
    }

    /// The place gets all that is served.
    void archive(String place) {
        List<SlotOrigin> origins =
                owners().flatMap(node ->
                                Stream.ofNullable(disk(node).lineage.position())
                                        .map(at -> new SlotOrigin(node.slots, "feed", at)))
                        .toList();
        stored.put(place, new Stored(nowMs, served(), origins));
    }

    Set<Integer> served() {
        return owners().flatMap(node -> in(disk(node).writes, node.slots).stream())
                .collect(Collectors.toSet());
    }

    /// {@return whether clients can use every slot}
    boolean servesAll() {
        return serves && up().allMatch(node -> disk(node).hold.slots().isEmpty());
    }

    /// What `recover --from` does after its plan. {@return whether it got to the end}
    boolean load(String place, SlotHold hold, boolean interrupted) {
        Stored source = Objects.requireNonNull(stored.get(place));
        Set<Integer> wanted = in(source.writes(), hold.slots());
        owners().forEach(node -> {
            Set<Integer> has = disk(node).writes;
            has.removeAll(in(has, hold.slots()));
            in(wanted, node.slots).stream()
                    .sorted()
                    .limit(interrupted ? 1 : Long.MAX_VALUE)
                    .forEach(has::add);
            if (!interrupted && bug != Bug.LOADS_ARE_FORGOTTEN) {
                noteLoad(disk(node), source, hold.slots().intersect(node.slots));
            }
            // Its replicas get the deletions too.
            up().filter(other -> other != node && headOf(other) == node)
                    .forEach(other -> copy(disk(node), disk(other)));
        });
        if (!interrupted) {
            up().forEach(node -> disk(node).hold = new SlotHold(hold.serial(), SlotSet.EMPTY));
            up().forEach(node ->
                    tell(node, rules -> rules.restored(hold.slots(), source.timeMs(), 0)));
        }
        settle();
        return !interrupted;
    }

    private static void noteLoad(Disk disk, Stored source, SlotSet slots) {
        Stream<SlotOrigin> kept =
                disk.lineage.recovered().stream().map(origin -> origin.within(slots.complement()));
        Stream<SlotOrigin> loaded = source.origins().stream().map(origin -> origin.within(slots));
        disk.lineage =
                new DataLineage(
                        disk.lineage.histories(),
                        Stream.concat(kept, loaded)
                                .filter(origin -> !origin.slots().isEmpty())
                                .toList());
    }

    private static void copy(Disk from, Disk to) {
        to.writes = new TreeSet<>(from.writes);
        to.lineage = from.lineage;
    }

    /// @param killed whether its process ends, so that connections are refused
    void stop(FakeCluster.Node node, boolean killed) {
        Disk disk = disk(node);
        disk.runs = false;
        if (killed) {
            disk.fromFiles = true;
            disk.beginsAHistory = true;
            disk.restarts.killed(disk);
        }
        disk.wasReplica = !node.isPrimary();
        node.up = false;
        node.timesOut = !killed;
    }

    /// Gives a stopped node older files, or none.
    void putBack(
            FakeCluster.Node node,
            Set<Integer> writes,
            DataLineage lineage,
            long timeMs,
            Map<String, KnownCopy> known) {
        Disk disk = disk(node);
        disk.writes = new TreeSet<>(writes);
        disk.timeMs = timeMs;
        disk.lineage = lineage;
        disk.forgotABackup = !Objects.equals(disk.known.get(BACKUP), known.get(BACKUP));
        disk.known.clear();
        disk.known.putAll(known);
        node.record().members.remove(node.id);
    }

    /// Time passes until the nodes have done all that they can.
    void settle() {
        for (int i = 0; i < 4; i++) {
            fake.gossip();
        }
    }

    void endLoading() {
        up().forEach(node -> disk(node).loading = false);
    }

    /// {@return the present members, also those that are down}
    Stream<FakeCluster.Node> listed() {
        return disks.keySet().stream().filter(this::isMember);
    }

    private Stream<FakeCluster.Node> up() {
        return listed().filter(node -> disk(node).runs);
    }

    private boolean isMember(FakeCluster.Node node) {
        return (members.contains(node) || !node.known.isEmpty())
                && !lost.contains(node.id)
                && !isRemoved(node);
    }

    private boolean isRemoved(FakeCluster.Node node) {
        return node.noAddress
                && fake.nodes.values().stream()
                        .noneMatch(other ->
                                other.up
                                        && !lost.contains(other.id)
                                        && other.known.contains(node.id));
    }

    Stream<FakeCluster.Node> owners() {
        return up().filter(node -> !node.slots.isEmpty());
    }

    private Optional<FakeCluster.Node> ownerOf(int slot) {
        return disks.keySet().stream().filter(node -> node.slots.contains(slot)).findFirst();
    }

    private FakeCluster.Node headOf(FakeCluster.Node node) {
        return node.primary == null ? node : fake.byId(node.primary);
    }

    private void step() {
        nowMs += 100;
        followSlots();
        for (FakeCluster.Node node : disks.keySet()) {
            if (disk(node).runs && disk(node).damaged && !node.slots.isEmpty()) {
                exited.add(node.address);
                stop(node, true);
            }
            node.up = disk(node).runs;
            node.declaredLost = node.up && lost.contains(node.id);
            node.failed = !node.up || node.declaredLost;
            if (lost.contains(node.id)
                    && node.slots.isEmpty()
                    && up().noneMatch(other -> node.id.equals(other.primary))) {
                fake.forgetEverywhere(node);
            }
        }
        loaded().forEach(this::compareAfterStart);
        // A node that is down has not got a change of the setting.
        boolean allVote = up().noneMatch(node -> node.voters().equals("primaries"));
        List<FakeCluster.Node> voters =
                disks.keySet().stream()
                        .filter(this::isMember)
                        .filter(node -> allVote || !node.slots.isEmpty())
                        .toList();
        boolean majority = 2 * voters.stream().filter(node -> node.up).count() > voters.size();
        if (majority) {
            List.copyOf(disks.keySet()).stream()
                    .filter(node -> !node.slots.isEmpty() && !lost.contains(node.id))
                    .forEach(this::elect);
        }
        serves =
                majority
                        && owners().filter(this::mayLead).mapToInt(node -> node.slots.count()).sum()
                                == Slot.COUNT;
        up().forEach(node -> promotions.observe(node, disk(node)));
        up().forEach(this::sync);
        loaded().forEach(node ->
                disk(node)
                        .restarts
                        .tick(roleOf(node), disk(node), headOf(node), disk(headOf(node)), nowMs));
        owned = disks.keySet().stream().collect(Collectors.toMap(node -> node, node -> node.slots));
        disks.keySet().forEach(this::report);
    }

    private Stream<FakeCluster.Node> loaded() {
        return up().filter(node -> !disk(node).loading);
    }

    private void compareAfterStart(FakeCluster.Node node) {
        Disk disk = disk(node);
        disk.restarts.start(disk, nowMs);
        if (disk.fromFiles && bug != Bug.SUCCESSORS_ARE_TRUSTED) {
            loaded().filter(other -> node.id.equals(other.primary))
                    .forEach(replica -> disk.restarts.compare(replica.id, disk(replica)));
        }
    }

    private Role roleOf(FakeCluster.Node node) {
        if (node.record().lossless || headOf(node).slots.isEmpty()) {
            return Role.OTHER;
        }
        return !node.isPrimary() ? Role.REPLICA : serves ? Role.SERVING : Role.WAITING;
    }

    /// Slots that leave a primary for another shard take their keys along.
    private void followSlots() {
        owned.forEach((source, before) -> {
            if (source.up && source.isPrimary() && !lost.contains(source.id)) {
                for (int write : in(disk(source).writes, before.minus(source.slots))) {
                    ownerOf(slotOf(write)).ifPresent(target -> apply(target, write));
                    up().filter(node -> headOf(node) == source)
                            .forEach(node -> disk(node).writes.remove(write));
                }
            }
        });
    }

    private boolean mayLead(FakeCluster.Node node) {
        return node.up
                && !disk(node).loading
                && !disk(node).damaged
                && (!node.record().lossless || node.record().members.contains(node.id));
    }

    /// A replica that has restarted does not run for election, unless a restarted primary finds it ahead or it is in the in-sync set.
    private void elect(FakeCluster.Node primary) {
        FakeRecords.Shard record = primary.record();
        if (record.lossless && !fake.records.hasKeepers(record)) {
            return;
        }
        up().filter(node -> node != primary && headOf(node) == primary && mayLead(node))
                .filter(node ->
                        mayLead(primary)
                                ? disk(primary).fromFiles
                                        && disk(node).writes.size() > disk(primary).writes.size()
                                : !(primary.up && disk(primary).loading)
                                        && (record.lossless || !disk(node).fromFiles))
                .max(Comparator.comparingInt(node -> disk(node).writes.size()))
                .ifPresent(node -> {
                    node.slots = primary.slots;
                    node.epoch = fake.greatestEpoch() + 1;
                    primary.slots = SlotSet.EMPTY;
                    disks.keySet().stream()
                            .filter(other -> headOf(other) == primary)
                            .toList()
                            .forEach(other -> other.primary = node.id);
                    node.primary = null;
                });
    }

    private void sync(FakeCluster.Node node) {
        Disk disk = disk(node);
        FakeCluster.Node primary = headOf(node);
        node.linkUp = serves && !disk.loading;
        if (!node.linkUp) {
            return;
        }
        if (node != primary) {
            // Only the writes of a primary that an election has replaced are discarded without a
            // copy.
            Set<Integer> theirs = disk(primary).writes;
            if (!theirs.containsAll(in(disk.writes, primary.slots))
                    && (disk.wasReplica || 2 * theirs.size() < disk.writes.size())) {
                setAside(node, SetAsideCopy.REPLACED);
            }
            copy(disk(primary), disk);
            disk.damaged = false;
            disk.beginsAHistory = true;
        } else {
            lastServed.put(node, copyOf(KnownCopy.Kind.LAST_SERVED, node, nowMs, disk.keys()));
        }
        disk.epoch = primary.epoch;
        disk.timeMs = nowMs;
        disk.fromFiles = false;
    }

    private KnownCopy copyOf(KnownCopy.Kind kind, FakeCluster.Node node, long timeMs, long keys) {
        return new KnownCopy(
                kind,
                node.address.toString(),
                timeMs,
                List.of(new KnownCopy.Part(headOf(node).slots, keys)));
    }

    private void setAside(FakeCluster.Node node, String reason) {
        Disk disk = disk(node);
        if (!disk.writes.isEmpty()) {
            String name = reason + "-" + (disk.setAside.size() + 1);
            disk.setAside.put(
                    new SetAsideCopy(
                            name,
                            reason,
                            nowMs,
                            disk.timeMs,
                            disk.keys(),
                            1,
                            DrillWrites.slotsOf(disk.writes).union(headOf(node).slots),
                            disk.lineage.position()),
                    Set.copyOf(disk.writes));
        }
    }

    private void report(FakeCluster.Node node) {
        Disk disk = disk(node);
        node.rejoining = !serves;
        if (disk.loading || !node.linkUp) {
            fake.records.lagging.add(node.id);
        } else {
            fake.records.lagging.remove(node.id);
        }
        boolean looksNew = bug == Bug.OLD_FILES_LOOK_NEW;
        Map<String, String> info = node.moreInfo;
        info.clear();
        info.put("server_time_usec", nowMs + "000");
        info.put("loading", disk.loading ? "1" : "0");
        info.put("db0", "keys=" + disk.keys());
        info.put("file_awaiting_repair", disk.damaged ? "1" : "0");
        info.put(DataLineage.FIELD, disk.lineage.encode());
        info.putAll(promotions.reportOf(node));
        if (bug == Bug.LOSSES_ARE_DENIED) {
            info.replace("promotion_loss", "none");
        }
        info.put("data_epoch", Long.toString(disk.writes.isEmpty() ? -2 : disk.epoch));
        info.put("data_offset", Integer.toString(disk.writes.size()));
        info.put(CopyAge.TIME_FIELD, Long.toString(looksNew ? nowMs : disk.timeMs));
        info.put(CopyAge.FROM_FILES_FIELD, disk.fromFiles && !looksNew ? "1" : "0");
        info.put(SlotHold.SERIAL_FIELD, Long.toString(disk.hold.serial()));
        info.put(SlotHold.SLOTS_FIELD, disk.hold.slots().toString());
        Stored archive = stored.get(ARCHIVE);
        if (archive != null && !disk.writes.isEmpty()) {
            // The archiver's reports are part of the data.
            info.put(
                    "archive_lag_ms",
                    Long.toString(nowMs - Math.min(archive.timeMs(), disk.timeMs)));
        }
        Stream.concat(
                        disk.known.values().stream(),
                        serves || disk.fromFiles ? Stream.of() : lastServed.values().stream())
                .forEach(copy -> info.put(KnownCopy.FIELD_PREFIX + info.size(), copy.toString()));
        info.putAll(disk.restarts.rules.fields());
        disk.setAside
                .keySet()
                .forEach(
                        copy -> info.put(SetAsideCopy.FIELD_PREFIX + info.size(), copy.toString()));
    }

    private @Nullable Reply answer(FakeCluster.Node node, List<String> words) {
        String command = String.join(" ", words);
        if (command.startsWith("CLUSTER DURABILITY DECLARE-LOST")) {
            FakeCluster.Node gone = fake.byId(new NodeId(words.get(3)));
            if (gone.up && !lost.contains(gone.id)) {
                return new Reply.Failed(
                        "ERR Node " + gone.id + " answers on the cluster bus, so it is not lost");
            }
            lost.add(gone.id);
            if (!gone.slots.isEmpty()) {
                disk(node).restarts.rules.primaryLost(nowMs);
            }
            if (bug != Bug.LOST_NODES_ARE_FORGOTTEN && node.known.contains(gone.id)) {
                disk(node)
                        .known
                        .put(gone.id.value(), copyOf(KnownCopy.Kind.LOST_NODE, gone, nowMs, -1));
            }
        } else if (command.startsWith("CLUSTER DURABILITY HOLD-SLOTS")) {
            disk(node).hold =
                    new SlotHold(Long.parseLong(words.get(3)), SlotSet.parse(words.get(4)));
        } else if (command.startsWith("CLUSTER DELSLOTSRANGE")) {
            for (int i = 2; i < words.size(); i += 2) {
                SlotSet slots = SlotSet.parse(words.get(i) + "-" + words.get(i + 1));
                disks.keySet().forEach(owner -> owner.slots = owner.slots.minus(slots));
            }
        } else if (command.equals("CLUSTER BUMPEPOCH")) {
            node.epoch = fake.greatestEpoch() + 1;
        } else if (command.startsWith("SETASIDE SAVE")) {
            setAside(node, words.get(2));
            disk(node).damaged = false;
        } else {
            return null;
        }
        report(node);
        return OK;
    }
}
