// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import static java.util.Objects.requireNonNull;

import dev.dunlin.backup.Backup;
import dev.dunlin.backup.BackupReport;
import dev.dunlin.backup.Catalog;
import dev.dunlin.backup.Retention;
import dev.dunlin.backup.feed.FeedRules;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Notices;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.Task;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.store.Store;
import dev.dunlin.base.feed.LogPosition;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Makes the base backups of an archive, and deletes those that retention has dropped.
///
/// Thread: the follower's. One backup or deletion at a time runs in the background.
final class Bases implements Closeable {
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(2);
    private static final Duration FAILURE_PAUSE = Duration.ofSeconds(30);

    /// A restore that has chosen a base has so long to read it.
    private static final Duration RETIRED_TIME = Duration.ofHours(6);

    private final Servers servers;
    private final Store store;
    private final Archiver.Options options;
    private final Notices notices;
    private final Progress quiet;

    private @Nullable BaseRules rules;
    private @Nullable Task<Backup.Made> backup;
    private volatile List<LogPosition> snapshots = List.of();
    private @Nullable Task<String> deletion;
    private Backup.@Nullable Made unannounced;
    private long nextTryNs = System.nanoTime();

    Bases(Servers servers, Store store, Archiver.Options options, Notices notices) {
        this.servers = servers;
        this.store = store;
        this.options = options;
        this.notices = notices;
        this.quiet = new Progress(notices::repeated);
    }

    /// {@return whether a backup that is still being written needs the log from here on}
    boolean needsLog() {
        return rules != null && rules.verdict() == BaseRules.Verdict.CONTINUES;
    }

    /// Called before each segment is closed. {@return its index, with the bases that have been added or dropped}
    ArchiveIndex update(ArchiveIndex index, FeedRules feeds) {
        long nowMs = System.currentTimeMillis();
        try {
            if (backup != null) {
                return checkBackup(backup, requireNonNull(rules), index, feeds);
            }
            if (deletion != null) {
                return checkDeletion(deletion, index);
            }
        } catch (IOException e) {
            notices.warn(e);
            end(BackupException.of(e).mayPass() ? RETRY_PAUSE : FAILURE_PAUSE);
            return index;
        }
        if (System.nanoTime() - nextTryNs < 0) {
            return index;
        }
        if (index.bases().isEmpty()
                || nowMs - index.bases().getLast().fromMs() >= options.basePeriod().toMillis()) {
            beginBackup(index, feeds);
        } else if (!index.retired().isEmpty()
                && nowMs - index.retired().getFirst().sinceMs()
                        >= Math.min(RETIRED_TIME.toMillis(), options.keep().toMillis())) {
            beginDeletion(index);
        }
        return index.retiringBefore(
                Math.min(nowMs, index.untilMs()) - options.keep().toMillis(), nowMs);
    }

    private void beginBackup(ArchiveIndex index, FeedRules feeds) {
        if (BaseRules.mayBegin(feeds)) {
            snapshots = List.of();
            rules = new BaseRules(feeds, index.sequence() + 1);
            backup =
                    new Task<>(() -> {
                        Backup.Made made =
                                Backup.takeBase(
                                        servers, store, quiet, positions -> snapshots = positions);
                        // Only what killed runs have left unfinished.
                        var _ =
                                new Catalog(store)
                                        .prune(
                                                new Retention(Integer.MAX_VALUE, Duration.ZERO),
                                                made.stored());
                        new BackupReport(servers, quiet).madeBase(store.address(""), made);
                        return made;
                    });
        }
    }

    private ArchiveIndex checkBackup(
            Task<Backup.Made> task, BaseRules check, ArchiveIndex index, FeedRules feeds)
            throws IOException {
        check.check(feeds, snapshots, index.sequence());
        if (!task.isDone()) {
            return index;
        }
        Backup.Made made = task.result();
        if (check.verdict() == BaseRules.Verdict.DISTURBED) {
            notices.repeated(
                    "a base backup is repeated, because a primary or the owner of a slot has changed at its start");
            end(RETRY_PAUSE);
            deletion = new Task<>(() -> delete(made.stored().name()));
            return index;
        }
        if (check.verdict() == BaseRules.Verdict.OPEN) {
            return index;
        }
        end(Duration.ZERO);
        unannounced = made;
        return index.withBase(check.base(made.stored().name()));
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

    private void beginDeletion(ArchiveIndex index) {
        String name = index.retired().getFirst().base().name();
        long needed =
                (index.retired().size() > 1
                                ? index.retired().get(1).base()
                                : index.bases().getFirst())
                        .firstSegment();
        deletion =
                new Task<>(() -> {
                    new ArchiveLog(store).deleteBefore(needed);
                    notices.info("deleting the base backup " + name + " and its log");
                    return delete(name);
                });
    }

    private String delete(String name) throws IOException {
        new Catalog(store).named(name).delete();
        return name;
    }

    private ArchiveIndex checkDeletion(Task<String> task, ArchiveIndex index) throws IOException {
        if (!task.isDone()) {
            return index;
        }
        String name = task.result();
        deletion = null;
        return index.withoutRetired(name);
    }

    private void end(Duration pause) {
        close();
        backup = null;
        rules = null;
        deletion = null;
        nextTryNs = System.nanoTime() + pause.toNanos();
    }

    @Override
    public void close() {
        if (backup != null) {
            backup.close();
        }
        if (deletion != null) {
            deletion.close();
        }
    }
}
