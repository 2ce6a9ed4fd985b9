// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.primary;

import dev.dunlin.node.replication.log.ReplicationLog;
import dev.dunlin.node.replication.primary.KeptLogRules.Keep;
import dev.dunlin.node.replication.primary.KeptLogRules.Release;
import dev.dunlin.node.replication.sync.SpillHost;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the log that one follower may still need, as [KeptLogRules] says. To the [LogSpill], it is a reader that lags.
///
/// Thread: the node's loop.
public final class KeptLog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(KeptLog.class);

    /// A running follower confirms a time every few seconds, and a limit may apply again each time.
    private static final long WARNING_PERIOD_MS = 60_000;

    private final String follower;
    private final ReplicationLog log;
    private final LogSpill spill;
    private final SpillHost host;
    private KeptLogRules rules = new KeptLogRules();
    private @Nullable FeedReader position;
    private long backlogStart;
    private long nextWarningMs = Long.MIN_VALUE;

    /// @param follower its name in the node's log
    public KeptLog(String follower, ReplicationLog log, LogSpill spill, SpillHost host) {
        this.follower = follower;
        this.log = log;
        this.spill = spill;
        this.host = host;
    }

    /// @param untilMs the follower has all writes before this Unix time; 0 if there is no follower
    /// @param markedMs the latest time that the primary has marked since the last tick, or 0
    public void tick(long untilMs, long unixMs, long markedMs) {
        if (untilMs == 0 && position == null) {
            return;
        }
        if (log.backlogStart() != backlogStart) {
            // A full sync has replaced the log.
            backlogStart = log.backlogStart();
            rules = new KeptLogRules();
            close();
        }
        FeedReader kept = position;
        SyncFailure failure = kept == null ? null : kept.failure();
        if (failure != null) {
            release(
                    rules.release(
                            failure.reason() == SyncFailure.Reason.SPILL_LIMIT
                                    ? Release.SPILL_LIMIT
                                    : Release.DISK));
            return;
        }
        switch (rules.next(log.backlogActive() ? untilMs : 0, view(unixMs, markedMs))) {
            case Keep(long offset) -> moveTo(offset);
            case Release cause -> release(cause);
        }
    }

    private KeptLogRules.Log view(long unixMs, long markedMs) {
        return new KeptLogRules.Log(
                unixMs,
                markedMs,
                spill.firstKeepableOffset(),
                log.publishedOffset(),
                log.extendedBacklogBytes(),
                spill.limit().spillBytes(),
                spill.diskWorks() && host.diskBudget().hasRoom());
    }

    private void moveTo(long offset) {
        if (offset < spill.firstOffset()) {
            // The position is overrun, and learns that only when the log is published.
            release(rules.release(Release.DISK));
        } else if (position == null || position.offset() != offset) {
            FeedReader next = spill.keep(offset);
            close();
            position = next;
        }
    }

    private void release(Release cause) {
        if (position != null && cause != Release.NOT_NEEDED && host.steadyMs() >= nextWarningMs) {
            nextWarningMs = host.steadyMs() + WARNING_PERIOD_MS;
            LOG.warn(
                    "replication log no longer kept for a follower follower={} reason={} lag_bytes={}",
                    follower,
                    cause.name().toLowerCase(Locale.ROOT),
                    position.available());
        }
        close();
    }

    @Override
    public void close() {
        if (position != null) {
            position.close();
            position = null;
        }
    }
}
