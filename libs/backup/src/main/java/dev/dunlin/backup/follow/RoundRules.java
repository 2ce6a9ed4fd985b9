// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.follow;

import dev.dunlin.backup.follow.CostlyKeyRules.LargeKey;
import dev.dunlin.backup.run.BackupException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;

/// Keeps the copies of one primary's keys up to date, round by round. It reaches the servers only through [Source] and [Target], so a
/// simulation can change the source between any two steps. It is of no use after either has failed.
///
/// An announcement has a name, but no database. Two rules make that enough:
///
/// 1. A round takes the whole backlog first, and asks for the source's databases afterwards. So a key is either in one of those, or has
///    changed once more and waits for the next round.
/// 2. A round copies each name in all those databases, and in all in which the target has copies.
///
/// Thread: one at a time.
public final class RoundRules {
    /// One primary. Names have one char per byte.
    public interface Source {
        /// Returns when the backlog has all changes from before the call.
        void drain() throws IOException;

        /// {@return its counters} The calls of commands are read before the rest.
        Counters counters() throws IOException;

        /// {@return its config epoch} Only the node of a cluster is asked.
        String epoch() throws IOException;

        /// Passes on at least the names that exist during the whole scan.
        void scan(int database, Pages pages) throws IOException;
    }

    /// Takes the names of a page of a scan.
    @FunctionalInterface
    public interface Pages {
        /// {@return whether the scan goes on}
        boolean accept(List<String> names) throws IOException;
    }

    /// The copies of the primary's keys. Databases have the source's numbers. Each key that it writes is passed to [#onWritten].
    public interface Target {
        boolean takes(int database);

        /// {@return whether it needs what [Counters#BITFIELD] changes silently, which only a scan in the last round finds}
        boolean needsPadding();

        /// {@return whether the source has room for another copy of a large key} If not, the user is told.
        boolean canCopy(List<Integer> databases, String name);

        /// Makes the keys of these names what they are on the source now. {@return the size of each name's values}
        long[] copy(List<Integer> databases, List<String> names) throws IOException;

        /// Deletes the copies of keys that the source no longer has. {@return those of the databases that still have copies}
        Set<Integer> sweep(IntPredicate databases) throws IOException;

        /// Announces that all keys are copied, for this reason unless it is the first time.
        void onScan(Optional<String> reason);
    }

    /// What a round copies besides the backlog.
    public enum Scope {
        /// The costly keys that are due.
        USUAL,
        /// Everything that may have changed. The writers should have stopped.
        LAST,
        /// Everything that was announced. It follows the last round, and its marks show whether the writers had stopped.
        CONFIRMING
    }

    /// What a round has found and done. Unless it has scanned, the target has all announced changes up to `after`, but for costly keys.
    ///
    /// @param before of the round or scan before it
    /// @param time for the backlog, without the costly keys
    public record Round(Mark before, Mark after, boolean scanned, Duration time) {}

    /// What the last round must copy besides the backlog.
    ///
    /// @param largeKeys those that keep changing
    public record Deferred(Duration time, List<LargeKey> largeKeys) {}

    /// So many pages of a database are searched for a key that is older than a flush.
    private static final int WITNESS_PAGES_MAX = 6;

    private final Source source;
    private final Backlog backlog;
    private final NameSet.Storage storage;
    private final int batchNamesMax;
    private final LongSupplier clockNs;
    private final CostlyKeyRules costly = new CostlyKeyRules();

    /// Invariant: once `scanned`, it has all databases in which the target has copies.
    private final SortedSet<Integer> databases = new TreeSet<>();

    /// The keys that can change without an announcement.
    private NameSet silent;

    private Mark mark;
    private boolean scanned;
    private boolean mayLackPadding;
    private long scanBeganNs;
    private Duration scanTime = Duration.ZERO;

    public RoundRules(
            Source source,
            Backlog backlog,
            NameSet.Storage storage,
            int batchNamesMax,
            LongSupplier clockNs)
            throws IOException {
        this.source = source;
        this.backlog = backlog;
        this.storage = storage;
        this.batchNamesMax = batchNamesMax;
        this.clockNs = clockNs;
        this.silent = new NameSet(storage);
        this.mark = readMark();
    }

    /// {@return the primary when it was last asked}
    public Mark mark() {
        return mark;
    }

    public boolean isScanned() {
        return scanned;
    }

    /// {@return whether a BITFIELD may have changed a key silently since the last scan began}
    public boolean mayLackPadding() {
        return mayLackPadding;
    }

    /// {@return how long the last scan took}
    public Duration scanTime() {
        return scanTime;
    }

    /// Call it before a scan of the databases of the new [#mark], and [#endScan] afterwards. A round does both if it must scan.
    public void beginScan() throws IOException {
        takeChanges().close();
        mayLackPadding = false;
        scanBeganNs = clockNs.getAsLong();
        silent.close();
        silent = new NameSet(storage);
        databases.clear();
        costly.onScan();
    }

    public void endScan() {
        scanned = true;
        scanTime = Duration.ofNanos(clockNs.getAsLong() - scanBeganNs);
        costly.onSilentKeysCopied(0, 0, clockNs.getAsLong());
    }

    /// Takes a key that the target gets.
    public void onWritten(int database, String name, boolean changesSilently) throws IOException {
        databases.add(database);
        if (changesSilently && !silent.add(name)) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "the names of one shard's streams and sketches take more than 1 GiB",
                    "stop the writers, and import into an empty target with --scan alone");
        }
    }

    /// Copies the changes from before the call.
    public Round round(Target target, Scope scope) throws IOException {
        Mark before = mark;
        try (Backlog.Changes changes = takeChanges()) {
            Optional<String> gap = gap(before, changes);
            if (gap.isEmpty() && scope == Scope.LAST && mayLackPadding && target.needsPadding()) {
                gap = Optional.of("BITFIELD can change a key without an announcement");
            }
            if (!scanned || gap.isPresent()) {
                scan(target, gap);
                return new Round(before, mark, true, Duration.ZERO);
            }
            long beganNs = clockNs.getAsLong();
            if (changes.flushed()) {
                sweepFlushed(target, changes.names());
            }
            changes.names()
                    .forEachBatch(
                            batchNamesMax,
                            names ->
                                    copy(
                                            target,
                                            names.stream()
                                                    .filter(name -> !costly.defer(name))
                                                    .toList()));
            Duration time = Duration.ofNanos(clockNs.getAsLong() - beganNs);
            copyCostlyKeys(target, scope);
            return new Round(before, mark, false, time);
        }
    }

    public Deferred deferred() throws IOException {
        Duration time = costly.silentKeysTime();
        List<LargeKey> changing = new ArrayList<>();
        for (LargeKey key : costly.largeKeys()) {
            if (costly.isDeferred(key.name()) || backlog.mayHave(key.name())) {
                changing.add(key);
                time = silent.contains(key.name()) ? time : time.plus(key.time());
            }
        }
        return new Deferred(time, changing);
    }

    /// The order is that of the first rule.
    private Backlog.Changes takeChanges() throws IOException {
        source.drain();
        Backlog.Changes changes = backlog.take();
        try {
            Mark before = mark;
            mark = readMark();
            mayLackPadding |= mark.mayHaveRunBitfieldSince(before);
            return changes;
        } catch (IOException e) {
            changes.close();
            throw e;
        }
    }

    private Mark readMark() throws IOException {
        long announced = backlog.announcements();
        Counters counters = source.counters();
        String epoch = counters.info().number("cluster_enabled") == 0 ? "" : source.epoch();
        source.drain();
        return new Mark(counters, epoch, announced, backlog.announcements());
    }

    /// {@return why only a scan finds all changes}
    private Optional<String> gap(Mark before, Backlog.Changes changes) {
        if (changes.overflowed()) {
            return Optional.of("its backlog of changed keys is full");
        }
        // The node of a cluster announces the removal of some slots in the same way.
        if (changes.flushed() && mark.isCluster()) {
            return Optional.of("a database was flushed");
        }
        return mark.gapSince(before);
    }

    private void scan(Target target, Optional<String> reason) throws IOException {
        beginScan();
        target.onScan(reason);
        databases.addAll(target.sweep(_ -> true));
        for (int database : mark.counters().databases()) {
            if (target.takes(database)) {
                source.scan(
                        database,
                        names -> {
                            var _ = target.copy(List.of(database), names);
                            return true;
                        });
            }
        }
        endScan();
    }

    /// A flush only deletes keys, so it needs no scan. But its announcement does not say which database it has emptied.
    private void sweepFlushed(Target target, NameSet announced) throws IOException {
        Set<Integer> suspects = new TreeSet<>();
        for (int database : databases) {
            if (!hasOlderKey(database, announced)) {
                suspects.add(database);
            }
        }
        if (!suspects.isEmpty()) {
            databases.removeAll(suspects);
            databases.addAll(target.sweep(suspects::contains));
        }
    }

    /// {@return whether a database has a key that was not written since the last round began} No flush has emptied it since then.
    private boolean hasOlderKey(int database, NameSet announced) throws IOException {
        class Search implements Pages {
            int pages;
            boolean found;

            @Override
            public boolean accept(List<String> names) throws IOException {
                source.drain();
                for (String name : names) {
                    found |= !announced.contains(name) && !backlog.mayHave(name);
                }
                return !found && ++pages < WITNESS_PAGES_MAX;
            }
        }
        var search = new Search();
        source.scan(database, search);
        return search.found;
    }

    private void copyCostlyKeys(Target target, Scope scope) throws IOException {
        long beganNs = clockNs.getAsLong();
        if (scope == Scope.LAST
                || (scope == Scope.USUAL && costly.areSilentKeysDue(silent.size(), beganNs))) {
            try (NameSet listed = silent) {
                silent = new NameSet(storage);
                listed.forEachBatch(batchNamesMax, names -> copy(target, names));
            }
            long nowNs = clockNs.getAsLong();
            costly.onSilentKeysCopied(silent.size(), nowNs - beganNs, nowNs);
        }
        copy(target, scope == Scope.USUAL ? dueLargeKeys(target) : costly.deferred());
    }

    /// Only the last copy is needed, so a key without room waits. All are checked in each round, so that the user knows before the pause.
    private List<String> dueLargeKeys(Target target) {
        List<Integer> copied = List.copyOf(databases);
        Set<String> possible = new HashSet<>(costly.deferred());
        possible.removeIf(name -> !target.canCopy(copied, name));
        return costly.due(clockNs.getAsLong()).stream().filter(possible::contains).toList();
    }

    /// This is the second rule.
    private void copy(Target target, List<String> names) throws IOException {
        var all = new TreeSet<>(databases);
        all.addAll(mark.counters().databases());
        all.removeIf(database -> !target.takes(database));
        if (names.isEmpty() || all.isEmpty()) {
            return;
        }
        long beganNs = clockNs.getAsLong();
        long[] bytes = target.copy(List.copyOf(all), names);
        long nowNs = clockNs.getAsLong();
        double nsPerByte = (nowNs - beganNs) / (LongStream.of(bytes).sum() + 1.0);
        for (int i = 0; i < bytes.length; i++) {
            costly.onCopied(names.get(i), bytes[i], (long) (bytes[i] * nsPerByte), nowNs);
        }
    }

    /// Releases its files.
    public void close() throws IOException {
        silent.close();
    }
}
