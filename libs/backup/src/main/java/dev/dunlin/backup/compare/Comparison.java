// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.compare;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.SlotSet;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// One run of `clusterctl compare`. It scans a node at a time, and repeats what a migration or a failure has disturbed.
///
/// Thread: the caller's. The threads that read nodes add warnings.
public final class Comparison {
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);
    private static final int WARNINGS_MAX = 20;

    private final Servers source;
    private final Servers copy;
    private final boolean ofReplicas;
    private final CompareOptions options;
    private final Progress progress;
    private final ReadRate rate;
    private final Findings findings;
    private final ScanOrderRules coverage = new ScanOrderRules();
    private final Set<Advice> warnings = new LinkedHashSet<>();
    private long keys;

    /// @param source null to compare the primaries of `copy` with their replicas
    public Comparison(
            @Nullable Servers source, Servers copy, CompareOptions options, Progress progress) {
        this.ofReplicas = source == null;
        this.source = source == null ? copy : source;
        this.copy = copy;
        this.options = options;
        this.progress = progress;
        this.rate = new ReadRate(options, progress);
        this.findings = new Findings(options.limit());
    }

    public Report run() throws IOException {
        // A seed may be the node that fails.
        for (Servers servers : List.of(copy, source)) {
            servers.withRetries(progress, servers::learnMembers);
        }
        List<CopyPair> pairs = pairs();
        requireReplica(pairs);
        progress.begin("comparing", 2 * sourceKeys(pairs));
        try (Readers ofSource = readers(source, false);
                Readers ofCopy = readers(copy, ofReplicas)) {
            Optional<ScanOrderRules.Task> task = coverage.next(pairs);
            while (task.isPresent() && !findings.isFull()) {
                ShardPass pass = scan(task.get(), ofSource, ofCopy);
                pairs = afterScan(task.get(), pass, pairs);
                task = coverage.next(pairs);
            }
        }
        if (keys == 0 && !findings.isFull()) {
            warn("no key of the source was compared; check the addresses, --match and --database");
        }
        return new Report(
                keys,
                findings.isFull(),
                findings.counts(),
                findings.listed(),
                findings.isFull() ? List.of() : coverage.gaps(pairs),
                List.copyOf(warnings));
    }

    private List<CopyPair> pairs() throws IOException {
        return ofReplicas
                ? CopyPairs.ofReplicas(copy, progress)
                : CopyPairs.ofClusters(source, copy, progress);
    }

    private static void requireReplica(List<CopyPair> pairs) throws BackupException {
        if (pairs.stream().allMatch(pair -> pair.copy().isEmpty())) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "there is no replica to compare: " + pairs.getFirst().obstacle(),
                    "name a primary that has replicas, or another copy with --from HOST:PORT");
        }
    }

    private long sourceKeys(List<CopyPair> pairs) throws IOException {
        long total = 0;
        for (CopyPair pair : pairs) {
            for (Shard shard : pair.copy().isEmpty() ? List.<Shard>of() : pair.source()) {
                total += source.info(shard).keys();
            }
        }
        return total;
    }

    private Readers readers(Servers servers, boolean asReplicas) {
        return new Readers(servers, asReplicas, rate, options.wholeBytesMax(), this::warn);
    }

    /// {@return null if a node or a connection has failed}
    private @Nullable ShardPass scan(ScanOrderRules.Task task, Readers ofSource, Readers ofCopy)
            throws IOException {
        try {
            var pass =
                    new ShardPass(
                            task,
                            ofSource.connect(task.pair().source(), task.slots()),
                            ofCopy.connect(task.pair().copy(), task.slots()),
                            options,
                            rate,
                            findings,
                            progress,
                            this::warn);
            pass.run();
            return pass;
        } catch (BackupException e) {
            String reason = passing(e);
            coverage.failed(task.pair(), reason);
            progress.note("note: the scan of " + task.node().address() + " has failed: " + reason);
            ofSource.close();
            ofCopy.close();
            Parallel.pause(RETRY_PAUSE);
            return null;
        }
    }

    /// {@return the pairs as they are now}
    private List<CopyPair> afterScan(
            ScanOrderRules.Task task, @Nullable ShardPass pass, List<CopyPair> before)
            throws IOException {
        if (pass != null && (findings.isFull() || pass.isLagging())) {
            keys += pass.keys(task.slots());
            coverage.abandon(task.pair(), SettleRules.LAGGING);
            return before;
        }
        List<CopyPair> now;
        try {
            now = pairs();
        } catch (BackupException e) {
            String reason = passing(e);
            if (e.kind() == BackupException.Kind.LOST) {
                coverage.failed(task.pair(), reason);
            } else {
                before.forEach(pair -> coverage.abandon(pair, reason));
            }
            return before;
        }
        if (pass != null) {
            SlotSet done = coverage.finished(task, pass.redirected(), now);
            keys += pass.keys(done);
            if (!pass.redirected().isEmpty()) {
                // The nodes need a moment to agree on the new owner.
                Parallel.pause(RETRY_PAUSE);
            }
        }
        return now;
    }

    /// {@return the message of a failure that may pass} Any other is thrown.
    private static String passing(BackupException failure) throws IOException {
        // An interrupt closes the socket, and looks like a lost connection.
        Parallel.giveWay();
        if (!failure.mayPass()) {
            throw failure;
        }
        return String.valueOf(failure.getMessage());
    }

    private void warn(String text) {
        warn(Advice.of(text));
    }

    private synchronized void warn(Advice text) {
        if (warnings.size() < WARNINGS_MAX && warnings.add(text)) {
            progress.note(Advice.of("warning: ", text));
        }
    }
}
