// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.live;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import dev.dunlin.backup.follow.KeySet;
import dev.dunlin.backup.follow.NameSet;
import dev.dunlin.backup.follow.RoundRules;
import dev.dunlin.backup.load.model.OmissionKind;
import dev.dunlin.backup.load.replay.Input;
import dev.dunlin.backup.load.replay.Pass;
import dev.dunlin.backup.load.replay.PayloadSpool;
import dev.dunlin.backup.load.replay.Replay;
import dev.dunlin.backup.load.scan.KeyScan;
import dev.dunlin.backup.load.scan.Verdict;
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
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Connects the [RoundRules] of one primary with the source and the target. It is replaced after a failure of the source.
///
/// Thread: one at a time.
final class ShardFollower implements Closeable {
    /// What a round has found and done.
    ///
    /// @param verdict on the writes since the round before it
    /// @param time for the backlog
    /// @param sourceTime for how long the source has worked for it
    record Round(
            Verdict verdict,
            boolean scanned,
            Duration time,
            Duration sourceTime,
            RoundRules.Deferred deferred) {}

    private final Resources open = new Resources();
    private final TrackedShard source;
    private final RoundRules rules;
    private final Path scratch;
    private final Progress progress;
    private final boolean continues;
    private @Nullable PayloadSpool download;
    private @Nullable CopiedKeys copy;
    private byte[] downloadedFunctions = {};
    private boolean lastScanAnnounced;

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
            rules =
                    new RoundRules(
                            source,
                            source.backlog(),
                            NameSet.Storage.in(scratch),
                            KeyScan.BATCH_KEYS_MAX,
                            System::nanoTime);
        } catch (IOException e) {
            open.close();
            throw e;
        }
        this.continues = FollowRules.continues(followedIds, rules.mark().counters().info());
    }

    Shard shard() {
        return source.shard();
    }

    /// {@return how many keys the primary had when it was last asked}
    long keys() {
        return rules.mark().counters().info().keys();
    }

    String replicationId() {
        return rules.mark().replicationId();
    }

    boolean isScanned() {
        return rules.isScanned();
    }

    boolean hidesWrites() {
        return rules.mark().hidesSwaps();
    }

    boolean mayLackPadding() {
        return rules.mayLackPadding();
    }

    long backlog() {
        return source.backlog().size();
    }

    /// Makes the first scan, to disk, unless it has been made.
    void download() throws IOException {
        if (isScanned()) {
            return;
        }
        rules.beginScan();
        download = open.add(new PayloadSpool(shard(), scratch));
        downloadedFunctions =
                download.fill(rdb -> source.keys().dumpAll(rules.mark().counters(), rdb, progress));
        rules.endScan();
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

    private CopiedKeys copy(Pass pass, KeySet copied) throws IOException {
        if (copy == null) {
            Replay.Watcher watcher =
                    entry ->
                            rules.onWritten(
                                    entry.db(),
                                    new String(entry.key(), ISO_8859_1),
                                    FollowRules.changesSilently(entry.value()));
            copy = open.add(new CopiedKeys(pass, shard(), copied, scratch, watcher));
        }
        return copy;
    }

    Round round(Pass pass, KeySet copied, RoundRules.Scope scope) throws IOException {
        CopiedKeys target = copy(pass, copied);
        if (!isScanned() && !continues) {
            CopiedKeys.Swept found = target.countVanished(source.keys());
            FollowRules.requireCopiedKeys(shard(), found.copies(), found.vanished());
        }
        var copies = new Copies(pass, target);
        RoundRules.Round round = rules.round(copies, scope);
        if (rules.mark().counters().hasEvictedSince(round.before().counters())) {
            pass.tally().losses().add(OmissionKind.SOURCE_EVICTIONS, shard().address().toString());
        }
        RoundRules.Deferred deferred = rules.deferred();
        if (scope == RoundRules.Scope.USUAL && rules.mayLackPadding() && copies.needsPadding()) {
            announceLastScan();
            deferred = new RoundRules.Deferred(rules.scanTime(), deferred.largeKeys());
        }
        return new Round(
                FollowRules.verdict(round),
                round.scanned(),
                round.time(),
                source.keys().takeBusyTime(),
                deferred);
    }

    private void announceLastScan() {
        if (!lastScanAnnounced) {
            lastScanAnnounced = true;
            progress.note(
                    "note: clients of "
                            + shard().address()
                            + " may send BITFIELD, which can add zero bytes to a key without an announcement, so the pause includes another scan; --accept "
                            + OmissionKind.BITFIELD_PADDING
                            + " does without it");
        }
    }

    @Override
    public void close() throws IOException {
        try (open) {
            rules.close();
        }
    }

    private final class Copies implements RoundRules.Target {
        private final Pass pass;
        private final CopiedKeys target;

        Copies(Pass pass, CopiedKeys target) {
            this.pass = pass;
            this.target = target;
        }

        @Override
        public boolean takes(int database) {
            return pass.database(database) != Pass.LEFT_OUT;
        }

        @Override
        public boolean needsPadding() {
            return !pass.options().accepts(OmissionKind.BITFIELD_PADDING);
        }

        @Override
        public boolean canCopy(List<Integer> databases, String name) {
            byte[] key = KeyScan.bytes(name);
            return !pass.options().takes(key) || source.keys().canDump(databases, key);
        }

        @Override
        public long[] copy(List<Integer> databases, List<String> names) throws IOException {
            progress.phase().done().add(names.size());
            return target.copy(
                    source.keys(), databases, names.stream().map(KeyScan::bytes).toList());
        }

        @Override
        public Set<Integer> sweep(IntPredicate databases) throws IOException {
            CopiedKeys.Swept swept = target.deleteVanished(source.keys(), databases);
            if (swept.vanished() > 0) {
                progress.note(
                        "deleted the copies of keys that "
                                + shard().address()
                                + " no longer has: "
                                + swept.vanished());
            }
            return swept.databases();
        }

        @Override
        public void onScan(Optional<String> reason) {
            reason.ifPresent(
                    why -> progress.note("scanning " + shard().address() + " again: " + why));
            progress.begin("scanning " + shard().address(), keys());
        }
    }
}
