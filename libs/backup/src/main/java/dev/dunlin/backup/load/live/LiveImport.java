// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.live;

import dev.dunlin.backup.follow.Counters;
import dev.dunlin.backup.follow.KeySet;
import dev.dunlin.backup.load.Load;
import dev.dunlin.backup.load.model.Approval;
import dev.dunlin.backup.load.model.CopyVerdict;
import dev.dunlin.backup.load.model.LoadCounts;
import dev.dunlin.backup.load.model.OmissionKind;
import dev.dunlin.backup.load.replay.Input;
import dev.dunlin.backup.load.replay.Pass;
import dev.dunlin.backup.load.replay.ServerInput;
import dev.dunlin.backup.load.scan.CounterReader;
import dev.dunlin.backup.load.scan.ScanCoverage;
import dev.dunlin.backup.load.scan.ScanRules;
import dev.dunlin.backup.load.scan.SourceScan;
import dev.dunlin.backup.load.scan.Verdict;
import dev.dunlin.backup.load.write.ExpiryHold;
import dev.dunlin.backup.load.write.Target;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.Resources;
import dev.dunlin.backup.server.ServerInfo;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.backup.server.ShardSnapshots;
import dev.dunlin.base.cluster.HostPort;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Imports from a running server or cluster. Unless it scans, it looks like one more replica of each primary.
///
/// Thread: the caller's, which watches those of the [ServerInput]s.
public final class LiveImport {
    private static final Duration POLL_PERIOD = Duration.ofMillis(20);
    private static final Duration ROUND_PERIOD = Duration.ofMillis(200);
    private static final Duration IN_SYNC_DELAY_MAX = Duration.ofSeconds(1);
    private static final Duration STALL_MAX = Duration.ofMinutes(3);

    @FunctionalInterface
    private interface Endless {
        void run() throws IOException;
    }

    private final Servers source;
    private final Load load;
    private final Approval approval;
    private final Path scratch;
    private final Progress progress;
    private final List<Future<?>> running = new CopyOnWriteArrayList<>();

    /// The last INFO of each primary that is followed, by its run id.
    private final Map<String, ServerInfo> observed = new HashMap<>();

    private final Set<String> evicting = new TreeSet<>();

    /// @param scratch the folder for temporary files
    public LiveImport(
            Servers source, Load load, Approval approval, Path scratch, Progress progress) {
        this.source = source;
        this.load = load;
        this.approval = approval;
        this.scratch = scratch;
        this.progress = progress;
    }

    /// Copies the data as it is now.
    public LoadCounts copy() throws IOException {
        requireApart(load.target());
        try (var open = new Resources()) {
            var reader = new CounterReader();
            Map<Shard, Counters> before = new LinkedHashMap<>();
            for (Shard shard : source.withRetries(progress, source::shards)) {
                before.put(shard, source.ask(shard.address(), reader::read));
            }
            List<ServerInput> inputs = ServerInput.download(source, scratch, open, progress);
            Load.Checked data = load.check(load.target(), inputs, approval);
            // The snapshot is consistent, but clients that switch to it would lose their later
            // writes.
            for (var shard : before.entrySet()) {
                HostPort address = shard.getKey().address();
                if (ScanRules.verdict(shard.getValue(), source.ask(address, reader::read))
                        == Verdict.INEXACT) {
                    data.trial()
                            .tally()
                            .losses()
                            .add(OmissionKind.SOURCE_WRITES, address.toString());
                }
            }
            return load.run(data);
        }
    }

    /// Copies the keys one by one, from a source that forbids replication.
    public LoadCounts scan() throws IOException {
        requireApart(load.target());
        var coverage = new ScanCoverage(source, progress);
        try (var open = new Resources()) {
            SourceScan scan =
                    SourceScan.download(source, load.readBudget(), scratch, open, progress);
            Load.Checked data = load.check(load.target(), scan.inputs(), approval);
            coverage.check(data.trial());
            load.requireAccepted(data);
            // The source has been read by now, and the user may still want this copy.
            data.trial().tally().losses().addAll(scan.losses());
            if (scan.losses().all().isEmpty()) {
                progress.note(
                        "the source has counted no write during the scan; later writes are not copied");
            }
            return load.run(data);
        }
    }

    /// Same, and copies changed keys again until `end` is due.
    public LoadCounts scanAndFollow(Cutover end) throws IOException {
        return load.recorder().record(() -> scanUntil(end));
    }

    private LoadCounts scanUntil(Cutover end) throws IOException {
        Target target = load.target();
        requireApart(target);
        var coverage = new ScanCoverage(source, progress);
        Pass pass;
        Verdict verdict;
        try (Servers impatient = source.impatient();
                var shards = new ShardFollowers(impatient, load.readBudget(), scratch, progress);
                var copied = new KeySet(scratch)) {
            List<Input> inputs = ScanFollow.download(shards, load, progress);
            Load.Checked data = load.checkToFollow(target, inputs, approval);
            coverage.check(data.trial());
            load.requireAccepted(data);
            // TTLs need no hold, because each copy of a key is whole.
            pass = load.prepare(load.approved(data));
            verdict = new ScanFollow(shards, copied, load, pass, progress).run(inputs, end);
        }
        return conclude(pass, verdict);
    }

    /// Copies the data, and then all writes until `end` is due.
    public LoadCounts follow(Cutover end) throws IOException {
        return load.recorder().record(() -> followUntil(end));
    }

    private LoadCounts followUntil(Cutover end) throws IOException {
        Target target = load.target();
        requireApart(target);
        source.learnMembers();
        for (Shard shard : source.withRetries(progress, source::shards)) {
            observe(shard);
        }
        Pass pass;
        boolean atRest;
        Instant began = Instant.now();
        try (var open = new Resources();
                var expiry = new ExpiryHold();
                ShardSnapshots clusterSnapshot =
                        ShardSnapshots.take(
                                source, ShardSnapshots.Content.DATA_AND_WRITES, progress);
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            try {
                List<ServerInput> inputs =
                        ServerInput.download(
                                clusterSnapshot,
                                scratch,
                                open,
                                progress,
                                input -> {
                                    start(threads, () -> input.receiveWrites(source, progress));
                                    start(threads, input::acknowledge);
                                });
                Pass trial = load.approved(load.checkToFollow(target, inputs, approval));
                pause(Duration.ZERO);
                pass = load.prepareForLog(trial, expiry);
                expiry.advance(began);
                var phase = load.begin("writing", inputs);
                inputs.forEach(input -> start(threads, () -> input.follow(pass, phase, progress)));
                while (!inputs.stream().allMatch(ServerInput::isLoaded)) {
                    pause(POLL_PERIOD);
                }
                keepUp(inputs, pass, expiry, end);
                atRest = finish(inputs, pass.tally());
                expiry.requireUnbroken();
            } finally {
                threads.shutdownNow();
            }
        }
        evicting.forEach(
                server -> pass.tally().losses().add(OmissionKind.SOURCE_EVICTIONS, server));
        return conclude(pass, atRest ? Verdict.EXACT : Verdict.INEXACT);
    }

    private LoadCounts conclude(Pass pass, Verdict verdict) throws IOException {
        verdict.addTo(pass.tally().losses(), source.name());
        load.confirm(pass);
        if (verdict == Verdict.EXACT) {
            // Restoring the TTLs can take long, and clients need not wait for it.
            CopyVerdict copy = load.verdict(pass.tally());
            progress.note(
                    copy.passes()
                            ? "the target has every write up to now: clients can switch now"
                            : "warning: the target has every write up to now, but lacks "
                                    + copy.missing());
        }
        load.releaseTimes(pass);
        return pass.tally();
    }

    private void requireApart(Target target) throws IOException {
        for (Shard shard : source.withRetries(progress, source::shards)) {
            ServerInfo info = source.info(shard);
            for (Shard other : target.shards()) {
                // A replica has the replication id of its primary.
                if (target.servers()
                        .info(other)
                        .text("master_replid")
                        .equals(info.text("master_replid"))) {
                    throw new BackupException(
                            BackupException.Kind.USAGE,
                            "the source " + shard.address() + " belongs to the target",
                            "--from names the old server, and --seed the new one");
                }
            }
        }
    }

    private void keepUp(List<ServerInput> inputs, Pass pass, ExpiryHold expiry, Cutover end)
            throws IOException {
        LoadCounts tally = pass.tally();
        progress.begin("catching up", 0);
        Duration delay;
        do {
            delay = catchUp(inputs);
            load.requireKept(pass);
        } while (delay.compareTo(IN_SYNC_DELAY_MAX) > 0);
        progress.begin("following", 0);
        load.offerSwitch();
        end.allow();
        progress.note(
                "in sync; to switch, stop the writers of the source, then press Ctrl-C or send SIGTERM");
        long commands = tally.commands().sum();
        long writtenNs = System.nanoTime();
        while (!end.isDue(since(writtenNs))) {
            pause(ROUND_PERIOD);
            Instant asked = Instant.now();
            delay = catchUp(inputs);
            expiry.advance(asked);
            if (tally.commands().sum() != commands) {
                load.requireKept(pass);
                commands = tally.commands().sum();
                writtenNs = System.nanoTime();
            }
            progress.detail(
                    commands
                            + " writes, the last "
                            + since(writtenNs).toSeconds()
                            + " s ago; "
                            + delay.toMillis()
                            + " ms behind");
        }
    }

    /// Copies the rest. {@return whether clients have stopped writing} A signal may come from
    /// anywhere, so it does not prove that.
    private boolean finish(List<ServerInput> inputs, LoadCounts tally) throws IOException {
        catchUp(inputs);
        long writes = tally.ofClients().sum();
        pause(ROUND_PERIOD);
        catchUp(inputs);
        if (source.redial(progress::note)) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    source.name() + " now leads to another server, whose writes were not copied",
                    "import from that server into an empty target");
        }
        return tally.ofClients().sum() == writes;
    }

    /// Waits until the target has all that the source has now. {@return how long that took}
    private Duration catchUp(List<ServerInput> inputs) throws IOException {
        Map<ServerInput, Long> goals = source.withRetries(progress, () -> offsets(inputs));
        long beganNs = System.nanoTime();
        long movedNs = beganNs;
        long before = 0;
        while (true) {
            long behind =
                    goals.entrySet().stream()
                            .mapToLong(
                                    goal -> Math.max(0, goal.getValue() - goal.getKey().applied()))
                            .sum();
            if (behind == 0) {
                return since(beganNs);
            }
            if (behind != before) {
                before = behind;
                movedNs = System.nanoTime();
            }
            if (since(movedNs).compareTo(STALL_MAX) > 0) {
                throw new BackupException(
                        BackupException.Kind.FAILED,
                        "the replication stream from the source has stopped",
                        "see the log of the source");
            }
            if (since(beganNs).compareTo(IN_SYNC_DELAY_MAX) > 0) {
                progress.detail("more than " + since(beganNs).toSeconds() + " s behind");
            }
            pause(POLL_PERIOD);
        }
    }

    /// {@return how far the log of each shard is now}
    private Map<ServerInput, Long> offsets(List<ServerInput> inputs) throws IOException {
        List<Shard> shards = source.shards();
        Map<ServerInput, Long> offsets = new LinkedHashMap<>();
        for (ServerInput input : inputs) {
            Shard primary = input.primaryIn(shards);
            input.requirePrimary(primary);
            offsets.put(input, observe(primary).offset());
        }
        source.requireUnchanged(shards);
        return offsets;
    }

    /// {@return the INFO of a primary} The log does not tell an eviction from another deletion, so only that shows it.
    private ServerInfo observe(Shard primary) throws IOException {
        ServerInfo info = source.info(primary);
        ServerInfo before = observed.put(primary.runId(), info);
        if (before != null && info.hasEvictedSince(before)) {
            evicting.add(primary.address().toString());
        }
        return info;
    }

    private void start(ExecutorService threads, Endless work) {
        running.add(
                threads.submit(() -> {
                    work.run();
                    return work;
                }));
    }

    /// Waits, and throws what has ended one of the threads.
    private void pause(Duration time) throws IOException {
        Parallel.pause(time);
        for (Future<?> task : running) {
            if (task.isDone()) {
                Parallel.result(task);
            }
        }
    }

    private static Duration since(long ns) {
        return Duration.ofNanos(System.nanoTime() - ns);
    }
}
