// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load;

import static java.util.Objects.requireNonNull;

import dev.dunlin.backup.load.FollowRules.Mark;
import dev.dunlin.backup.load.FollowRules.Refresh;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.Resources;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.backup.source.ReadBudget;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Keeps the copies of one primary's keys up to date, round by round. It is replaced after a failure of the source.
///
/// Thread: one at a time.
final class ShardFollower implements Closeable {
    /// What a round has found and done.
    ///
    /// @param verdict on the writes since the round before it
    /// @param time for the backlog
    record Round(Verdict verdict, boolean scanned, Duration time) {}

    private final Resources open = new Resources();
    private final TrackedShard source;
    private final Path scratch;
    private final Progress progress;
    private final boolean continues;

    /// Those in which the target may have copies. An announcement does not name its database.
    private final SortedSet<Integer> databases = new TreeSet<>();

    private Mark mark;
    private @Nullable PayloadSpool download;
    private @Nullable ShardCopy copy;
    private byte[] downloadedFunctions = {};
    private boolean scanned;
    private Refresh refresh = Refresh.NONE;
    private long refreshedNs = System.nanoTime();

    /// @param followedIds the replication ids of the primaries whose keys were copied before
    ShardFollower(
            Servers servers,
            ReadBudget budget,
            Shard shard,
            Set<String> followedIds,
            Path scratch,
            Progress progress)
            throws IOException {
        this.source = open.add(new TrackedShard(servers, budget, shard, scratch, progress));
        this.scratch = scratch;
        this.progress = progress;
        try {
            mark = source.mark();
        } catch (IOException e) {
            open.close();
            throw e;
        }
        this.continues = FollowRules.continues(followedIds, mark.counters().info());
    }

    Shard shard() {
        return source.shard();
    }

    /// {@return how many keys the primary had when it was last asked}
    long keys() {
        return mark.counters().info().keys();
    }

    String replicationId() {
        return mark.counters().info().text("master_replid");
    }

    boolean isScanned() {
        return scanned;
    }

    long backlog() {
        return source.backlog().size();
    }

    /// {@return how long its silent keys took when they were last copied}
    Duration silentKeysTime() {
        return refresh.time();
    }

    /// Makes the first scan, to disk, unless it has been made.
    void download() throws IOException {
        if (!scanned) {
            beginScan();
            download = open.add(new PayloadSpool(shard(), scratch));
            downloadedFunctions =
                    download.fill(
                            rdb -> source.keys().dumpAll(mark.counters().info(), rdb, progress));
            scanned = true;
        }
    }

    Input downloaded() {
        return requireNonNull(download);
    }

    byte[] downloadedFunctions() {
        return downloadedFunctions;
    }

    /// {@return the reply to FUNCTION DUMP; empty if the primary refuses it}
    byte[] functions() throws IOException {
        return source.keys().functions();
    }

    /// Writes the first scan to the target.
    void write(Pass pass, KeySet copied, Progress.Phase phase) throws IOException {
        try (PayloadSpool file = requireNonNull(download)) {
            copy(pass, copied).write(file, phase);
        }
    }

    private ShardCopy copy(Pass pass, KeySet copied) throws IOException {
        if (copy == null) {
            copy = open.add(new ShardCopy(pass, shard(), copied, scratch));
        }
        return copy;
    }

    /// Copies all announced changes from before the call.
    ///
    /// @param all whether to copy the keys that change silently too
    Round round(Pass pass, KeySet copied, boolean all) throws IOException {
        ShardCopy target = copy(pass, copied);
        source.drain();
        // The mark is read later, so it lists the databases of these keys.
        long changed = backlog();
        Mark before = mark;
        mark = source.mark();
        Optional<String> gap = source.backlog().gap().or(() -> FollowRules.gap(before, mark));
        if (!scanned || gap.isPresent()) {
            gap.ifPresent(why -> progress.note("scanning " + shard().address() + " again: " + why));
            scan(pass, target);
            return new Round(Verdict.INEXACT, true, Duration.ZERO);
        }
        databases.addAll(KeyScan.databases(mark.counters().info()));
        long beganNs = System.nanoTime();
        copyAll(pass, target, changed, source.backlog()::take);
        var round = new Round(FollowRules.verdict(before, mark), false, since(beganNs));
        if (all
                || FollowRules.refreshesSilentKeys(
                        target.silentKeys(), refresh, since(refreshedNs))) {
            copySilentKeys(pass, target);
        }
        return round;
    }

    private void beginScan() throws IOException {
        source.backlog().clear();
        mark = source.mark();
        databases.clear();
        databases.addAll(KeyScan.databases(mark.counters().info()));
    }

    private void scan(Pass pass, ShardCopy target) throws IOException {
        beginScan();
        target.takeSilentKeys().close();
        refresh = Refresh.NONE;
        if (!scanned && !continues) {
            ShardCopy.Swept found = target.countVanished(source.keys());
            FollowRules.requireCopiedKeys(shard(), found.copies(), found.vanished());
        }
        long deleted = target.deleteVanished(source.keys()).vanished();
        if (deleted > 0) {
            progress.note(
                    "deleted the copies of keys that "
                            + shard().address()
                            + " no longer has: "
                            + deleted);
        }
        Progress.Phase phase = progress.begin("scanning " + shard().address(), keys());
        for (int database : taken(pass)) {
            source.keys()
                    .forEachBatch(
                            database,
                            keys -> {
                                phase.done().add(keys.size());
                                target.copy(source.keys(), List.of(database), keys);
                                return true;
                            });
        }
        scanned = true;
    }

    private void copySilentKeys(Pass pass, ShardCopy target) throws IOException {
        long beganNs = System.nanoTime();
        try (SilentKeys keys = target.takeSilentKeys()) {
            copyAll(pass, target, keys.size(), keys::take);
        }
        refresh = new Refresh(target.silentKeys(), since(beganNs));
        refreshedNs = System.nanoTime();
    }

    /// @param names gives at most so many
    private void copyAll(
            Pass pass, ShardCopy target, long total, Parallel.Task<Integer, List<byte[]>> names)
            throws IOException {
        for (long left = total; left > 0; left -= KeyScan.BATCH_KEYS_MAX) {
            List<byte[]> keys = names.run((int) Math.min(KeyScan.BATCH_KEYS_MAX, left));
            target.copy(source.keys(), taken(pass), keys);
            progress.phase().done().add(keys.size());
        }
    }

    private List<Integer> taken(Pass pass) {
        return databases.stream().filter(each -> pass.database(each) != Pass.LEFT_OUT).toList();
    }

    private static Duration since(long ns) {
        return Duration.ofNanos(System.nanoTime() - ns);
    }

    @Override
    public void close() throws IOException {
        open.close();
    }
}
