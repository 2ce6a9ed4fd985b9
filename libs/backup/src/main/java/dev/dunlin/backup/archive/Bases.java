// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import dev.dunlin.backup.Backup;
import dev.dunlin.backup.BackupReport;
import dev.dunlin.backup.StoredBackup;
import dev.dunlin.backup.feed.FeedRules;
import dev.dunlin.backup.run.Notices;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.store.Store;
import dev.dunlin.base.cluster.LogPosition;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Makes the base backups of an archive: on schedule, and when the newest one or its log is damaged.
///
/// Thread: the follower's. One backup at a time runs in the background.
final class Bases implements Closeable {
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(2);

    private final Servers servers;
    private final Store store;
    private final Notices notices;
    private final Progress quiet;
    private final BaseSchedule schedule;
    private final Chore<Backup.Made> backup;
    private final Chore<Boolean> discarding;

    /// Not null from the start of a backup until it is in the index or given up.
    private @Nullable BaseRules rules;

    private volatile List<LogPosition> snapshots = List.of();
    private Optional<Backup.Made> written = Optional.empty();
    private Backup.@Nullable Made unannounced;

    Bases(Servers servers, Store store, Duration period, Notices notices) {
        this.servers = servers;
        this.store = store;
        this.notices = notices;
        this.quiet = new Progress(notices::repeated);
        this.schedule = new BaseSchedule(period);
        this.backup = new Chore<>("bases", "the base backup", notices);
        this.discarding = new Chore<>("discard", "deleting an unusable base backup", notices);
    }

    /// {@return whether a backup that is still being written needs the log from here on}
    boolean needsLog() {
        return rules != null && rules.verdict() == BaseRules.Verdict.CONTINUES;
    }

    /// Called before each segment is closed. {@return its index, with a base that has become usable}
    ArchiveIndex update(ArchiveIndex index, FeedRules feeds, long nowMs) {
        var _ = discarding.poll();
        if (rules != null) {
            return checkBackup(rules, index, feeds, nowMs);
        }
        if (backup.isFree()
                && !discarding.isRunning()
                && schedule.isDue(index, nowMs)
                && BaseRules.mayBegin(feeds)) {
            long firstSegment = index.sequence() + 1;
            snapshots = List.of();
            written = Optional.empty();
            rules = new BaseRules(feeds, firstSegment);
            backup.begin(() -> take(firstSegment));
        }
        return index;
    }

    private Backup.Made take(long firstSegment) throws IOException {
        Backup.Made made =
                Backup.takeBase(
                        servers, store, firstSegment, quiet, positions -> snapshots = positions);
        new BackupReport(servers, quiet).madeBase(store.address(""), made);
        return made;
    }

    private ArchiveIndex checkBackup(
            BaseRules check, ArchiveIndex index, FeedRules feeds, long nowMs) {
        check.check(feeds, snapshots, index.sequence());
        written = written.or(backup::poll);
        if (backup.isRunning()
                || (written.isPresent() && check.verdict() == BaseRules.Verdict.OPEN)) {
            return index;
        }
        rules = null;
        if (written.isEmpty()) {
            return index;
        }
        Backup.Made made = written.get();
        if (check.verdict() == BaseRules.Verdict.DISTURBED) {
            notices.repeated(
                    "a base backup is repeated, because a primary or the owner of a slot has changed at its start");
            backup.pause(RETRY_PAUSE);
            discarding.begin(() -> discard(made.stored()));
            return index;
        }
        unannounced = made;
        schedule.onMade(index, nowMs);
        return index.withBase(check.base(made.stored().name()));
    }

    private boolean discard(StoredBackup unusable) {
        try {
            unusable.delete();
        } catch (IOException e) {
            notices.repeated(
                    "warning: " + unusable.name() + " is left to retention: " + e.getMessage());
        }
        return true;
    }

    /// Called when the store has a segment. Scripts wait for this line, so a kill after it must not lose the base.
    void onStored(ArchiveIndex index) {
        Backup.Made made = unannounced;
        if (made != null && index.restoresFrom(made.stored().name())) {
            unannounced = null;
            notices.info(
                    "made the base backup "
                            + made.stored().address()
                            + " with "
                            + made.keys()
                            + " keys");
        }
    }

    @Override
    public void close() {
        backup.close();
        discarding.close();
    }
}
