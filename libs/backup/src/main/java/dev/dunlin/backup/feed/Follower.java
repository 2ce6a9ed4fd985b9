// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.feed;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Notices;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Resources;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.feed.FeedState;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Reads all feeds of a cluster into a [Sink].
///
/// Thread: the one that calls [#advance]. Connections have threads of their own, which only fill files and wake this one.
public final class Follower implements Closeable {
    /// The writes of this time go to the sink together, unless more are ready.
    private static final Duration ROUND_PERIOD = Duration.ofMillis(10);

    private static final Duration IDLE_PERIOD = Duration.ofMillis(50);
    private static final Duration REPORT_PERIOD = Duration.ofMillis(50);

    /// A feed that no primary of a whole cluster has had for so long is gone. Answers of different nodes differ in age.
    private static final Duration ABSENCE_MAX = Duration.ofSeconds(2);

    private final ClusterWatch source;
    private final FeedRules rules;
    private final Sink sink;
    private final ScratchSpace scratch;
    private final Notices notices;
    private final Map<String, FeedInput> inputs = new LinkedHashMap<>();
    private final Semaphore work = new Semaphore(0);

    private Map<String, NodeReport> primaries = Map.of();
    private long reportNs = System.nanoTime() - REPORT_PERIOD.toNanos();

    /// Since when the cluster has been whole, with the same feeds.
    private long steadyNs = System.nanoTime();

    /// @param scratch the directory for temporary files
    public Follower(
            ClusterWatch source, FeedRules rules, Sink sink, Path scratch, Notices notices) {
        this.source = source;
        this.rules = rules;
        this.sink = sink;
        this.scratch = new ScratchSpace(scratch, source.servers());
        this.notices = notices;
    }

    /// Runs until it is interrupted, or the sink fails.
    public void run() throws IOException {
        while (true) {
            advance();
        }
    }

    /// Passes on what has arrived, and waits a moment if that was all.
    public void advance() throws IOException {
        long beganNs = System.nanoTime();
        work.drainPermits();
        if (beganNs - reportNs >= REPORT_PERIOD.toNanos()) {
            reportNs = beganNs;
            findFeeds(source.report());
            sink.onReports(rules, source());
        }
        boolean more = false;
        boolean marked = false;
        for (var input : inputs.entrySet()) {
            if (sink.isFull()) {
                sink.flush(rules, marked);
            }
            more |= advance(input.getValue(), primaries.get(input.getKey()));
            marked |= input.getValue().takeMarked();
        }
        sink.flush(rules, marked);
        if (more) {
            Parallel.giveWay();
            return;
        }
        try {
            Thread.sleep(ROUND_PERIOD.minusNanos(System.nanoTime() - beganNs));
            boolean _ = work.tryAcquire(IDLE_PERIOD.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            throw Parallel.interrupted();
        }
    }

    private static boolean advance(FeedInput input, @Nullable NodeReport primary)
            throws IOException {
        try {
            return input.advance(primary);
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new BackupException(
                    BackupException.Kind.FAILED,
                    "a record of the source's log cannot be read: " + e.getMessage(),
                    "use the clusterctl of the nodes' release");
        }
    }

    private void findFeeds(PrimaryReports report) {
        Map<String, NodeReport> now = new HashMap<>(report.feeds());
        now.values().removeIf(primary -> !sink.accepts(primary.state()));
        if (!report.isWhole() || !now.keySet().equals(primaries.keySet())) {
            steadyNs = System.nanoTime();
        }
        primaries = now;
        now.keySet().forEach(id -> inputs.computeIfAbsent(id, _ -> new FeedInput(id, this)));
        if (isSteady()) {
            inputs.entrySet()
                    .removeIf(
                            input -> !now.containsKey(input.getKey()) && input.getValue().isIdle());
            rules.retain(inputs.keySet());
        }
    }

    private boolean isSteady() {
        return System.nanoTime() - steadyNs > ABSENCE_MAX.toNanos();
    }

    LossRules.Source source() {
        Map<String, FeedState> logs = new HashMap<>();
        primaries.forEach((id, primary) -> {
            if (primary.feed().serves()) {
                logs.put(id, primary.state());
            }
        });
        // The reports may be older than the last call that has held this thread.
        return new LossRules.Source(
                logs,
                reportNs - steadyNs > ABSENCE_MAX.toNanos() && logs.size() == primaries.size());
    }

    /// {@return whether it is worth waiting for a feed any longer}
    boolean mayProgress(String feed, long waitingSinceNs, Duration silenceMax) {
        FeedInput input = inputs.get(feed);
        long waitedNs = System.nanoTime() - waitingSinceNs;
        if (input == null) {
            return waitedNs < (isSteady() ? ABSENCE_MAX : silenceMax).toNanos();
        }
        return Math.min(waitedNs, System.nanoTime() - input.progressNs()) < silenceMax.toNanos();
    }

    boolean isLoading() {
        return inputs.values().stream().anyMatch(FeedInput::isLoading);
    }

    void copied() {
        inputs.values().forEach(FeedInput::slotsCopiedElsewhere);
    }

    /// Any thread.
    void wake() {
        if (work.availablePermits() == 0) {
            work.release();
        }
    }

    FeedRules rules() {
        return rules;
    }

    Sink sink() {
        return sink;
    }

    Notices notices() {
        return notices;
    }

    Servers servers() {
        return source.servers();
    }

    ScratchSpace scratch() {
        return scratch;
    }

    @Override
    public void close() throws IOException {
        try (scratch;
                var open = new Resources()) {
            inputs.values().forEach(open::add);
        }
    }
}
