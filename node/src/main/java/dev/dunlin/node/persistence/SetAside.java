// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence;

import dev.dunlin.base.cluster.LogPosition;
import dev.dunlin.base.cluster.SetAsideCopy;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.disk.DiskBudget;
import dev.dunlin.node.disk.DiskClaim;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.persistence.aof.AofDirectory;
import dev.dunlin.node.persistence.api.AppendOnly.Done;
import dev.dunlin.node.persistence.api.PersistenceFacts;
import dev.dunlin.node.persistence.api.SetAsideCopies;
import dev.dunlin.node.persistence.aside.SetAsideRules;
import dev.dunlin.node.persistence.aside.SetAsideRules.Room;
import dev.dunlin.node.persistence.aside.SetAsideStore;
import dev.dunlin.node.persistence.aside.StoredCopy;
import dev.dunlin.node.persistence.snapshot.KeyspaceSnapshot;
import dev.dunlin.node.persistence.snapshot.SnapshotForm;
import dev.dunlin.node.replication.log.ReplicationId;
import dev.dunlin.node.replication.sync.DataFormat;
import dev.dunlin.store.keyspace.Keyspace;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sets the data in memory aside, as a snapshot, while the node goes on serving (ADR 68).
///
/// ```
/// measure the room -> wait for the next snapshot -> write it -> move it into the store
/// ```
///
/// Thread: owned by the node's loop.
public final class SetAside implements SetAsideCopies {
    private static final Logger LOG = LoggerFactory.getLogger(SetAside.class);

    /// What it needs to know of the node.
    public interface Host {
        boolean isLost();

        /// {@return whether the shard is lossless, and no operator has accepted a loss in it}
        boolean keepsAcknowledgedWrites();

        /// {@return whether the node has made its last writes itself, as a primary}
        boolean hasOwnWrites();

        /// {@return whether the node has started as a replica, with files from before it was in its shard}
        boolean hasFilesOfAnotherShard();

        /// {@return the slots of the node's shard; none without one}
        SlotSet shardSlots();

        ReplicationId history();

        /// {@return the position of the last write; null if the data belongs to no history}
        @Nullable LogPosition lastWrite();

        /// {@return the number of writes since the start}
        long changes();

        /// {@return the Unix time of the newest write that the data may have}
        long dataMs();
    }

    /// Equal versions have the same data.
    ///
    /// @param slots null for all data
    private record Version(ReplicationId history, long changes, @Nullable SlotSet slots) {}

    private static final class Attempt {
        private final String reason;

        /// Null for all data.
        private final @Nullable SlotSet slots;

        private final List<Done> waiting = new ArrayList<>();
        private @Nullable Room room;
        private @Nullable SnapshotJob job;

        Attempt(String reason, @Nullable SlotSet slots) {
            this.reason = reason;
            this.slots = slots;
        }
    }

    private final NodeLoop loop;
    private final Settings settings;
    private final Keyspace keyspace;
    private final Snapshots snapshots;
    private final LoadProgress progress;
    private final SetAsideFiles files;
    private final DiskBudget diskBudget;
    private final Host host;
    private final Executor background;
    private final ClaimedKeys claimedKeys;

    private @Nullable Attempt attempt;

    /// The data of the latest copy, and its name.
    private @Nullable Version kept;

    private String keptName = "";

    /// The data that has not fitted, and how much of it was written. It is not written again until there is more room.
    private @Nullable Version tooLarge;

    private long tooLargeBytes;

    public SetAside(
            NodeLoop loop,
            Settings settings,
            Keyspace keyspace,
            Snapshots snapshots,
            LoadProgress progress,
            SetAsideFiles files,
            DiskBudget diskBudget,
            Host host,
            Executor background) {
        this.loop = loop;
        this.settings = settings;
        this.keyspace = keyspace;
        this.snapshots = snapshots;
        this.progress = progress;
        this.files = files;
        this.diskBudget = diskBudget;
        this.host = host;
        this.background = background;
        claimedKeys = new ClaimedKeys(this, loop::steadyMs);
        progress.files().setAside(this::facts);
    }

    @Override
    public ClaimedKeys claimedKeys() {
        return claimedKeys;
    }

    private PersistenceFacts.SetAside facts() {
        return new PersistenceFacts.SetAside(attempt != null, files.lastProblem(), files.copies());
    }

    /// No client writes to a lost node or to claimed slots, and keys that expire there need no new copy.
    private Version version(@Nullable SlotSet slots) {
        return new Version(
                host.history(), host.isLost() || slots != null ? -1 : host.changes(), slots);
    }

    private boolean lacksCopy() {
        return !keyspace.isEmpty()
                && !(version(null).equals(kept)
                        && files.copies().stream().anyMatch(copy -> copy.name().equals(keptName)));
    }

    @Override
    public void save(String reason) {
        save(reason, _ -> {});
    }

    /// @param onDone may be called at once
    void save(String reason, Done onDone) {
        if (attempt != null && attempt.slots != null) {
            attempt.waiting.add(_ -> save(reason, onDone));
        } else if (attempt != null) {
            attempt.waiting.add(onDone);
        } else if (reason.equals(SetAsideCopy.DAMAGED) && progress.files().damage() != null) {
            attempt = new Attempt(reason, null);
            attempt.waiting.add(onDone);
            giveUpRepair();
        } else if (lacksCopy() && !isOff(reason)) {
            begin(new Attempt(reason, null), onDone);
        } else {
            files.ended(null);
            onDone.accept(null);
        }
    }

    /// Sets the keys of some slots aside. A copy that is being written may lack their last writes, so it ends first.
    ///
    /// @param onDone may be called at once
    void saveSlots(String reason, SlotSet slots, Done onDone) {
        if (attempt != null) {
            attempt.waiting.add(_ -> saveSlots(reason, slots, onDone));
        } else if (!withKeys(slots).isEmpty() && !isOff(reason)) {
            begin(new Attempt(reason, slots), onDone);
        } else {
            files.ended(null);
            onDone.accept(null);
        }
    }

    private void begin(Attempt begun, Done onDone) {
        begun.waiting.add(onDone);
        attempt = begun;
        DiskClaim claim = diskBudget.claim(SetAsideRules.diskUse(begun.reason));
        files.run(
                store -> {
                    Room room = store.room(claim);
                    return () -> measured(begun, room);
                },
                this::end);
    }

    /// Takes all data files away, so that the node is like one that has restarted empty, and may lead.
    private void giveUpRepair() {
        boolean appendOnly = settings.get(Directives.APPEND_ONLY);
        AofDirectory log = files.appendOnly();
        Path dump = DumpSaver.dumpFile(settings);
        files.run(
                store -> {
                    // The dump goes first. After a crash in between, it would be loaded in place of
                    // the newer files.
                    if (Files.exists(dump)) {
                        if (DumpVerifier.isDamaged(dump)) {
                            store.link(SetAsideCopy.DAMAGED, List.of(dump), null);
                        } else {
                            UnloadedDump.keep(dump, store);
                        }
                        store.disk().delete(dump);
                        store.disk().syncDirectory(store.home());
                    }
                    if (appendOnly && !log.isEmpty()) {
                        log.moveAside(store, SetAsideCopy.DAMAGED);
                    }
                    return () -> {
                        LOG.warn(
                                "this node no longer waits for a repair, and goes on without data");
                        progress.files().repaired();
                        end(null);
                    };
                },
                this::end);
    }

    private boolean isOff(String reason) {
        if (files.rules().isOff()) {
            LOG.warn("data is not set aside, because set-aside-max-size is 0 reason={}", reason);
        }
        return files.rules().isOff();
    }

    @Override
    public boolean mustSaveLostData() {
        return host.isLost() && (attempt != null || (lacksCopy() && !isOff(SetAsideCopy.LOST)));
    }

    @Override
    public void saveLostData(Done onDone) {
        save(SetAsideCopy.LOST, onDone);
    }

    /// Lets a copy that is being written end.
    ///
    /// @param onDone may be called at once
    void awaitCopy(Done onDone) {
        if (attempt == null) {
            onDone.accept(null);
        } else {
            attempt.waiting.add(onDone);
        }
    }

    private void measured(Attempt current, Room room) {
        if (room.bytes() == 0
                || (version(current.slots).equals(tooLarge) && room.bytes() < tooLargeBytes)) {
            end(room.refusal());
            return;
        }
        current.room = room;
        snapshots.reserve(Snapshots.Use.SET_ASIDE);
        advance();
    }

    /// Called at each tick.
    public void tick() {
        files.tick(host.shardSlots());
        claimedKeys.tick();
        advance();
    }

    private void advance() {
        Attempt current = attempt;
        Room room = current == null ? null : current.room;
        if (current == null || room == null) {
            return;
        }
        if (current.job != null) {
            if (current.job.bytes() > room.bytes()) {
                current.job.cancel();
            }
        } else if (progress.isDataMissing()) {
            snapshots.giveBack(Snapshots.Use.SET_ASIDE);
            end("the node has begun to load other data");
        } else if (snapshots.mayOpen(Snapshots.Use.SET_ASIDE)) {
            write(current, room);
        }
    }

    private void write(Attempt current, Room room) {
        KeyspaceSnapshot snapshot =
                snapshots.open(
                        Snapshots.Use.SET_ASIDE,
                        SnapshotForm.forFile(
                                        null,
                                        true,
                                        DataFormat.of(settings.get(Directives.RDB_FORMAT)),
                                        keyspace.libraries().sources())
                                .withSlots(current.slots));
        var cut =
                new Cut(
                        version(current.slots),
                        host.dataMs(),
                        snapshot.keysTotal(),
                        current.slots != null ? current.slots : slotsWithKeys(),
                        host.lastWrite());
        SetAsideStore store = files.store();
        var target =
                new SnapshotTarget(
                        store.home(), store.partName(), store.completeName(), true, true);
        current.job =
                SnapshotJob.start(
                        snapshot,
                        target,
                        loop.eventLoop(),
                        background,
                        outcome -> written(current.reason, room, cut, outcome));
    }

    /// What was true when the snapshot began.
    private record Cut(
            Version version,
            long dataMs,
            long keys,
            SlotSet slots,
            @Nullable LogPosition position) {}

    private SlotSet slotsWithKeys() {
        if (!settings.get(Directives.CLUSTER_ENABLED)) {
            return SlotSet.ALL;
        }
        return host.shardSlots().union(withKeys(SlotSet.ALL));
    }

    private SlotSet withKeys(SlotSet among) {
        var slots = SlotSet.builder();
        among.forEach(slot -> {
            if (keyspace.slotSize(slot) > 0) {
                slots.add(slot);
            }
        });
        return slots.build();
    }

    private void written(String reason, Room room, Cut cut, SnapshotJob.Outcome outcome) {
        loop.turn();
        snapshots.sweep();
        switch (outcome) {
            case SnapshotJob.Outcome.Done(long bytes) when bytes <= room.bytes() ->
                    files.run(
                            store -> {
                                String name =
                                        store.adopt(
                                                reason,
                                                cut.dataMs(),
                                                cut.keys(),
                                                cut.slots(),
                                                cut.position());
                                return () -> {
                                    kept = cut.version();
                                    keptName = name;
                                    end(null);
                                };
                            },
                            this::end);
            case SnapshotJob.Outcome.Failed(String problem) -> end(problem);
            case SnapshotJob.Outcome.Done _, SnapshotJob.Outcome.Cancelled _ -> {
                tooLarge = cut.version();
                tooLargeBytes = room.bytes() + 1;
                files.run(
                        store -> {
                            store.deleteUnfinished();
                            return () -> end(room.refusal());
                        },
                        this::end);
            }
        }
    }

    private void end(@Nullable String problem) {
        Attempt ended = attempt;
        attempt = null;
        if (problem != null && !problem.equals(files.lastProblem())) {
            LOG.warn("the data cannot be set aside, so nothing replaces it reason=\"{}\"", problem);
        }
        files.ended(problem);
        if (ended != null) {
            ended.waiting.forEach(done -> done.accept(problem));
        }
    }

    @Override
    public void files(
            String copy, Consumer<Map<String, Long>> onFiles, Consumer<String> onProblem) {
        files.run(
                store -> {
                    var sizes = new LinkedHashMap<String, Long>();
                    for (Path file : store.find(copy).files()) {
                        sizes.put(StoredCopy.name(file), Files.size(file));
                    }
                    return () -> onFiles.accept(sizes);
                },
                onProblem);
    }

    @Override
    public void read(
            String copy,
            String file,
            long offset,
            Consumer<byte[]> onBytes,
            Consumer<String> onProblem) {
        files.run(
                store -> {
                    byte[] part = store.find(copy).read(file, offset, READ_BYTES_MAX);
                    return () -> onBytes.accept(part);
                },
                onProblem);
    }

    @Override
    public void noteMerge(
            String copy,
            boolean whole,
            String clusterId,
            Runnable onStored,
            Consumer<String> onProblem) {
        files.run(
                store -> {
                    store.noteMerge(copy, whole, clusterId);
                    return onStored;
                },
                onProblem);
    }

    @Override
    public void delete(String copy, Runnable onDeleted, Consumer<String> onProblem) {
        files.run(
                store -> {
                    store.delete(copy);
                    return onDeleted;
                },
                onProblem);
    }

    /// Drops the copy that is being written, because the node is closing.
    public void close() {
        if (attempt != null && attempt.job != null) {
            attempt.job.cancel();
        }
        files.close();
    }
}
