// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.live;

import dev.dunlin.backup.follow.Mark;
import dev.dunlin.backup.follow.RoundRules;
import dev.dunlin.backup.load.scan.ScanRules;
import dev.dunlin.backup.load.scan.Verdict;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.server.ServerInfo;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.formats.rdb.RdbValue;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The decisions of an import that follows a source by tracking (ADR 107).
final class FollowRules {
    /// So often in a row, a scan may be repeated because the source has failed or changed.
    private static final int REPEATS_MAX = 20;

    private static final Duration REPEAT_PAUSE = Duration.ofMillis(250);
    private static final Duration REPEAT_PAUSE_MAX = Duration.ofSeconds(30);
    private static final Duration IN_SYNC_ROUND_MAX = Duration.ofSeconds(1);

    /// After so many scans in a row, the user learns how to end them.
    private static final int SCANS_BEFORE_ADVICE = 3;

    private static final String END_SCANS =
            "stop what causes them until the switch, such as a job that flushes or swaps databases; or stop all writers, and import into an empty target with --scan alone";

    /// How the copy keeps up with the source's writers.
    enum Pace {
        CATCHING_UP,
        /// Waiting does not shorten the pause any more.
        BEHIND,
        IN_SYNC
    }

    private FollowRules() {}

    /// {@return whether a value can change without an announcement} Consumer groups, XSETID and CMS.INCRBY make none. All sketches count,
    /// because each version of their module decides that for itself.
    static boolean changesSilently(RdbValue value) {
        return value instanceof RdbValue.StreamParts || value instanceof RdbValue.Sketch;
    }

    /// Throws unless a connection leads to the primary of this shard. One name can lead to several servers, and a replica lags.
    static void requirePrimary(Shard shard, ServerInfo info) throws BackupException {
        if (info.text("role").equals("slave")) {
            throw new BackupException(
                    BackupException.Kind.UNSETTLED,
                    shard.address() + " is a replica, which may lack the latest writes",
                    "name the primary");
        }
        if (!info.text("run_id").equals(shard.runId())) {
            throw Servers.unsettled("another server answers at " + shard.address());
        }
        ScanRules.requireScannable(shard.address().toString(), info);
    }

    /// {@return whether the source had no writers between the round before and this one} A scan takes too long to tell.
    static Verdict verdict(RoundRules.Round round) {
        return round.scanned() ? Verdict.INEXACT : verdict(round.before(), round.after());
    }

    /// {@return whether a copy is exact that has all changes up to the first moment} That takes a source without writers up to the second.
    static Verdict verdict(Mark before, Mark after) {
        long announced = after.announcedBefore() - before.announcedAfter();
        if (announced > Math.max(0, after.counters().removals() - before.counters().removals())) {
            return Verdict.INEXACT;
        }
        Verdict counted = ScanRules.verdict(before.counters(), after.counters());
        return counted == Verdict.EXACT && after.hidesSwaps() ? Verdict.UNKNOWN : counted;
    }

    /// Throws if the shards that take the place of others have less than half of their keys. A scan would then delete what may be the
    /// only copy. Zero would be too low a limit, because clients at once write to a server that has restarted empty.
    ///
    /// @param gone the last number of keys of each shard that is replaced
    static void requireData(Map<Shard, Long> gone, Map<Shard, Long> come) throws BackupException {
        for (Shard shard : come.keySet()) {
            List<Shard> same =
                    gone.keySet().stream()
                            .filter(old -> old.slots().equals(shard.slots()))
                            .toList();
            // Keys may have moved between all shards whose slots have changed.
            long before =
                    same.isEmpty()
                            ? keysOfChanged(gone, come)
                            : gone.getOrDefault(same.getFirst(), 0L);
            long now = same.isEmpty() ? keysOfChanged(come, gone) : come.getOrDefault(shard, 0L);
            if (2 * now < before) {
                throw lostData(shard, now + " of " + before + " keys");
            }
        }
    }

    /// {@return whether a primary continues a replication stream that was followed} If not, it may have restarted empty, and new keys
    /// can hide that from [#requireData].
    static boolean continues(Set<String> replicationIds, ServerInfo primary) {
        return Stream.of("master_replid", "master_replid2")
                .map(primary::text)
                .anyMatch(id -> !id.isEmpty() && replicationIds.contains(id));
    }

    /// Throws if a primary lacks most of the keys that the target has copies of.
    static void requireCopiedKeys(Shard shard, long copies, long vanished) throws BackupException {
        if (2 * vanished > copies) {
            throw lostData(shard, (copies - vanished) + " of the " + copies + " copied keys");
        }
    }

    private static BackupException lostData(Shard shard, String keys) {
        return new BackupException(
                BackupException.Kind.PRECONDITION,
                "the source has come back at "
                        + shard.address()
                        + " with "
                        + keys
                        + ", so it may have lost its data",
                "keep the target, whose copies may be the only ones; if the source is right, import into an empty target");
    }

    private static long keysOfChanged(Map<Shard, Long> shards, Map<Shard, Long> others) {
        return shards.entrySet().stream()
                .filter(shard ->
                        others.keySet().stream()
                                .noneMatch(other -> other.slots().equals(shard.getKey().slots())))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    /// {@return how long to wait before the next try} Throws if there have been too many.
    ///
    /// @param repeats how many tries have failed in a row
    static Duration pauseAfter(int repeats, BackupException last) throws BackupException {
        if (repeats > REPEATS_MAX) {
            throw new BackupException(
                    last.kind(),
                    "the scan was repeated " + REPEATS_MAX + " times in vain: " + last.getMessage(),
                    last.advice());
        }
        Duration pause = REPEAT_PAUSE.multipliedBy(1L << (repeats - 1));
        return pause.compareTo(REPEAT_PAUSE_MAX) < 0 ? pause : REPEAT_PAUSE_MAX;
    }

    /// A round copies what has changed during the round before it.
    ///
    /// @param previous zero if there was none since the last scan
    static Pace pace(Duration previous, Duration round) {
        if (round.compareTo(IN_SYNC_ROUND_MAX) <= 0) {
            return Pace.IN_SYNC;
        }
        return previous.isZero() || round.compareTo(previous) < 0 ? Pace.CATCHING_UP : Pace.BEHIND;
    }

    /// {@return a warning, if one is due after so many scans without a usual round in between} Throws if there have been too many.
    static Optional<String> afterScans(int inARow) throws BackupException {
        String what =
                "the source had to be scanned " + inARow + " times in a row, for the reasons above";
        if (inARow >= REPEATS_MAX) {
            throw new BackupException(BackupException.Kind.PRECONDITION, what, END_SCANS);
        }
        return inARow == SCANS_BEFORE_ADVICE
                ? Optional.of("warning: " + what + ", so the import cannot catch up; " + END_SCANS)
                : Optional.empty();
    }

    /// {@return how long writers would have to pause} The present round ends, and two more follow.
    ///
    /// @param waits before these rounds, together
    static Duration expectedPause(Duration round, Duration costlyKeys, Duration waits) {
        return round.multipliedBy(2).plus(waits).plus(costlyKeys);
    }
}
