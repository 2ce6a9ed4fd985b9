// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.backup.configuration.ServerConfiguration;
import dev.dunlin.backup.load.model.CopyVerdict;
import dev.dunlin.backup.load.model.KeyCount;
import dev.dunlin.backup.load.model.LoadLosses;
import dev.dunlin.backup.load.model.OmissionKind;
import dev.dunlin.backup.load.write.DeferredExpiry;
import dev.dunlin.backup.log.CommandText;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.BlockInput;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.Resources;
import dev.dunlin.backup.server.NodeDisks;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.backup.server.ShardSnapshots;
import dev.dunlin.backup.server.Snapshot;
import dev.dunlin.backup.server.StandbyShards;
import dev.dunlin.backup.store.Store;
import dev.dunlin.base.Digests;
import dev.dunlin.base.cluster.KnownCopy;
import dev.dunlin.base.cluster.LogPosition;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.config.StoredConfiguration;
import dev.dunlin.base.retention.Census;
import dev.dunlin.base.retention.ListedBackup;
import dev.dunlin.formats.rdb.RdbRecord;
import java.io.IOException;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// Makes a backup.
///
/// Thread: the caller's, which waits for one thread per shard.
public final class Backup {
    /// A backup that was just made.
    public record Made(
            StoredBackup stored,
            List<KnownCopy.Part> parts,
            List<Integer> keysBySlot,
            List<CopyVerdict.Item> omissions) {
        public long keys() {
            return parts.stream().mapToLong(KnownCopy.Part::keys).sum();
        }
    }

    /// What a backup has of its cluster besides the data. It is read before the snapshots begin.
    ///
    /// @param losses the settings and users that the nodes do not show; later also what the snapshots lack
    private record Source(
            ClusterTag cluster,
            Optional<StoredConfiguration> configuration,
            long archiveSegment,
            LoadLosses losses) {
        static Source read(
                Servers servers, List<Shard> shards, long archiveSegment, Progress progress)
                throws IOException {
            var losses = new LoadLosses();
            return new Source(
                    ClusterTag.of(servers, shards.stream().map(Shard::address).toList()),
                    ServerConfiguration.forBackup(
                            servers,
                            shards,
                            why -> losses.add(OmissionKind.SETTINGS, why),
                            progress),
                    archiveSegment,
                    losses);
        }
    }

    private final Store store;
    private final String folder;
    private final Map<String, String> sums = new ConcurrentSkipListMap<>();

    private Backup(Store store, String folder) {
        this.store = store;
        this.folder = folder;
    }

    /// Adds a backup to the store. One that fails is deleted.
    ///
    /// @param accepted with [OmissionKind#MISSING_SLOTS], shards without a primary that answers, and slots that a standby is copying, are left out
    public static Made take(
            Servers servers, Store store, Set<OmissionKind> accepted, Progress progress)
            throws IOException {
        boolean partial = accepted.contains(OmissionKind.MISSING_SLOTS);
        Servers.Attempt<List<Shard>> shards = () -> shards(servers, partial);
        // This also finds a wrong bucket or key before the nodes start their snapshots.
        if (StoredBackup.at(store, "").exists()) {
            throw new BackupException(
                    BackupException.Kind.USAGE,
                    store.address("") + " is a backup itself",
                    "name its parent directory");
        }
        // A connection that fails from the start is not worth a second attempt.
        Source source =
                servers.withRetries(
                        progress,
                        () -> Source.read(servers, shards.run(), Manifest.NO_ARCHIVE, progress));
        new CopyVerdict(source.losses().all(), accepted).requireAccepted();
        try (var open = new Resources()) {
            store.reserve()
                    .ifPresent(reserve ->
                            reserve.protectNodes(open.add(new NodeDisks(servers))::dataBytesOn));
            return attemptTwice(servers, shards, source, store, progress);
        }
    }

    private static Made attemptTwice(
            Servers servers,
            Servers.Attempt<List<Shard>> shards,
            Source source,
            Store store,
            Progress progress)
            throws IOException {
        try {
            return attempt(servers, shards, ShardSnapshots.Content.DATA, source, store, progress);
        } catch (BackupException e) {
            if (e.kind() != BackupException.Kind.LOST) {
                throw e;
            }
            progress.note(
                    "warning: "
                            + e.getMessage()
                            + "; retrying once, with snapshots that the nodes first save to disk");
            return attempt(
                    servers, shards, ShardSnapshots.Content.SAVED_DATA, source, store, progress);
        }
    }

    /// {@return what [#take] would add now} It only reads the nodes' counts.
    public static ListedBackup planned(
            Servers servers, boolean partial, long clockAheadMs, Progress progress)
            throws IOException {
        return servers.withRetries(
                progress,
                () -> {
                    List<Shard> shards = shards(servers, partial);
                    List<Map.Entry<SlotSet, Map<Integer, Long>>> keys = new ArrayList<>();
                    for (Shard shard : shards) {
                        keys.add(Map.entry(shard.slots(), servers.info(shard).databases()));
                    }
                    boolean whole =
                            shards.stream()
                                    .map(Shard::slots)
                                    .reduce(SlotSet.EMPTY, SlotSet::union)
                                    .equals(SlotSet.ALL);
                    Instant now = Instant.now();
                    return new ListedBackup(
                            Catalog.folderAt(now, !whole).replace("/", ""),
                            now.toEpochMilli(),
                            clockAheadMs,
                            whole ? ListedBackup.State.WHOLE : ListedBackup.State.PARTIAL,
                            ClusterTag.of(servers, shards.stream().map(Shard::address).toList())
                                    .id(),
                            Census.of(Census.UNKNOWN_BYTES, keys),
                            Optional.empty());
                });
    }

    private static List<Shard> shards(Servers servers, boolean partial) throws IOException {
        return StandbyShards.complete(
                servers, partial ? servers.survivingShards() : servers.shards(), partial);
    }

    /// Adds a backup of all shards for an archive. Its snapshots do not slow clients down, however slow the store is.
    ///
    /// @param firstSegment see [StoredBackup#archiveSegment]
    /// @param onStart gets the positions of the snapshots as soon as they have begun
    public static Made takeBase(
            Servers servers,
            Store store,
            long firstSegment,
            Progress progress,
            Consumer<List<LogPosition>> onStart)
            throws IOException {
        Source source = Source.read(servers, servers.shards(), firstSegment, progress);
        try (ShardSnapshots snapshots =
                ShardSnapshots.take(servers, ShardSnapshots.Content.FOR_FOLLOWER, progress)) {
            onStart.accept(snapshots.snapshots().stream().map(Snapshot::position).toList());
            return store(snapshots, source, store, progress);
        }
    }

    private static Made attempt(
            Servers servers,
            Servers.Attempt<List<Shard>> shards,
            ShardSnapshots.Content content,
            Source source,
            Store store,
            Progress progress)
            throws IOException {
        try (ShardSnapshots clusterSnapshot =
                ShardSnapshots.take(servers, shards, content, progress)) {
            return store(clusterSnapshot, source, store, progress);
        }
    }

    private static Made store(
            ShardSnapshots snapshots, Source source, Store store, Progress progress)
            throws IOException {
        var backup =
                new Backup(
                        store,
                        Catalog.folderAt(Instant.now(), !snapshots.slots().equals(SlotSet.ALL)));
        try {
            return backup.write(snapshots, source, progress);
        } catch (IOException e) {
            backup.discard(progress);
            throw e;
        }
    }

    private Made write(ShardSnapshots clusterSnapshot, Source source, Progress progress)
            throws IOException {
        var phase = progress.begin("backing up", clusterSnapshot.keys());
        Map<Snapshot, Manifest.ShardFile> files = new LinkedHashMap<>();
        for (Snapshot snapshot : clusterSnapshot.snapshots()) {
            Shard shard = snapshot.shard();
            files.put(
                    snapshot,
                    new Manifest.ShardFile(
                            "shard-" + files.size() + ".rdb",
                            shard.slots().toString(),
                            shard.address().toString(),
                            snapshot.position().offset(),
                            snapshot.databases()));
        }
        put(
                StoredBackup.MANIFEST,
                new Manifest(
                                Manifest.FORMAT,
                                source.cluster().id(),
                                source.cluster().name(),
                                clusterSnapshot.keys(),
                                List.copyOf(files.values()),
                                source.archiveSegment(),
                                clusterSnapshot.clockAheadMs())
                        .toBytes());
        if (source.configuration().isPresent()) {
            put(
                    StoredBackup.CONFIGURATION,
                    source.configuration().get().text().getBytes(ISO_8859_1));
        }
        var keysBySlot = new AtomicIntegerArray(Slot.COUNT);
        List<KnownCopy.Part> parts =
                Parallel.map(
                        List.copyOf(files.entrySet()),
                        files.size(),
                        each -> {
                            Snapshot snapshot = each.getKey();
                            SlotSet slots = snapshot.shard().slots();
                            int[] keys =
                                    file(
                                            each.getValue().file(),
                                            out ->
                                                    snapshot.copy(
                                                            out,
                                                            phase,
                                                            false,
                                                            record ->
                                                                    noteShift(
                                                                            record,
                                                                            source.losses())));
                            slots.forEach(slot -> keysBySlot.set(slot, keys[slot]));
                            return new KnownCopy.Part(
                                    slots, IntStream.of(keys).asLongStream().sum());
                        });
        var lines = new StringBuilder();
        sums.forEach((name, sum) -> lines.append(sum).append("  ").append(name).append('\n'));
        put(StoredBackup.SUMS, lines.toString().getBytes(UTF_8));
        if (!clusterSnapshot.slots().equals(SlotSet.ALL)) {
            source.losses()
                    .add(
                            OmissionKind.MISSING_SLOTS,
                            SlotSet.ALL.minus(clusterSnapshot.slots()).toString());
        }
        return new Made(
                StoredBackup.at(store, folder),
                parts,
                IntStream.range(0, Slot.COUNT).mapToObj(keysBySlot::get).toList(),
                source.losses().all());
    }

    private static void noteShift(RdbRecord record, LoadLosses losses) {
        if (record instanceof RdbRecord.Entry entry
                && DeferredExpiry.isShifted(entry.expireAtMs())) {
            losses.add(
                    OmissionKind.SHIFTED_TTLS,
                    CommandText.escaped(entry.key(), KeyCount.NAME_BYTES_MAX));
        }
    }

    private void put(String name, byte[] content) throws IOException {
        file(
                name,
                out -> {
                    out.accept(content, 0, content.length);
                    return name;
                });
    }

    private <T> T file(String name, Parallel.Task<BlockInput.Tap, T> writer) throws IOException {
        MessageDigest sum = Digests.sha256();
        try (Store.Upload upload =
                name.equals(StoredBackup.CONFIGURATION)
                        ? store.writePrivate(folder + name)
                        : store.write(folder + name)) {
            T result =
                    writer.run((bytes, index, count) -> {
                        sum.update(bytes, index, count);
                        upload.write(bytes, index, count);
                    });
            upload.commit();
            sums.put(name, HexFormat.of().formatHex(sum.digest()));
            return result;
        }
    }

    private void discard(Progress progress) {
        if (sums.isEmpty()) {
            return;
        }
        try {
            StoredBackup.at(store, folder).delete();
        } catch (IOException e) {
            progress.note(
                    "warning: the unfinished backup "
                            + store.address(folder)
                            + " is left behind: "
                            + e.getMessage());
        }
    }
}
