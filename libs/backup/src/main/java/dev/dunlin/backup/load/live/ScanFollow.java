// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.live;

import dev.dunlin.backup.follow.CostlyKeyRules.LargeKey;
import dev.dunlin.backup.follow.KeySet;
import dev.dunlin.backup.follow.RoundRules.Scope;
import dev.dunlin.backup.load.Load;
import dev.dunlin.backup.load.check.LoadedLibraries;
import dev.dunlin.backup.load.live.FollowRules.Pace;
import dev.dunlin.backup.load.live.ShardFollower.Round;
import dev.dunlin.backup.load.model.OmissionKind;
import dev.dunlin.backup.load.replay.Input;
import dev.dunlin.backup.load.replay.Pass;
import dev.dunlin.backup.load.scan.KeyScan;
import dev.dunlin.backup.load.scan.SourceScan;
import dev.dunlin.backup.load.scan.Verdict;
import dev.dunlin.backup.load.write.Pipelines;
import dev.dunlin.backup.log.CommandText;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.source.ReadBudgetRules;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The steps of an import that scans a source, and copies changed keys again until the switch (ADR 107).
///
/// Thread: the caller's.
final class ScanFollow {
    private static final Duration ROUND_PERIOD = Duration.ofMillis(200);

    /// So long, the source must have no write at the end. A slower writer is not noticed.
    private static final Duration QUIET_TIME = Duration.ofSeconds(1);

    /// A failover that is only found at the end puts a whole scan into the pause.
    private static final Duration REDIAL_PERIOD = Duration.ofSeconds(10);

    /// So many large keys get a line of their own.
    private static final int NAMED_KEYS_MAX = 5;

    private final Set<String> namedKeys = new HashSet<>();
    private final ShardFollowers shards;
    private final KeySet copied;
    private final Load load;
    private final Pass pass;
    private final Progress progress;

    ScanFollow(ShardFollowers shards, KeySet copied, Load load, Pass pass, Progress progress) {
        this.shards = shards;
        this.copied = copied;
        this.load = load;
        this.pass = pass;
        this.progress = progress;
    }

    /// {@return an input for each shard, once all keys are on disk}
    static List<Input> download(ShardFollowers shards, Load load, Progress progress)
            throws IOException {
        while (shards.renew()) {
            for (ShardFollower shard : shards.all()) {
                if (shard.hidesWrites()) {
                    load.omit(OmissionKind.UNCONFIRMED, shard.shard().address().toString());
                }
            }
            progress.begin(
                    "scanning",
                    shards.all().stream()
                            .filter(shard -> !shard.isScanned())
                            .mapToLong(ShardFollower::keys)
                            .sum());
            var _ =
                    shards.each(shard -> {
                        shard.download();
                        return shard;
                    });
        }
        return shards.all().stream().map(ShardFollower::downloaded).toList();
    }

    /// Writes what was downloaded, and then the changes until `end` is due. {@return whether the target equals the source}
    Verdict run(List<Input> downloaded, Cutover end) throws IOException {
        var phase = load.begin("writing", downloaded);
        List<LoadedLibraries> libraries =
                LoadedLibraries.of(
                        shards.all().stream().map(ShardFollower::downloadedFunctions).toList());
        Parallel.map(
                shards.all(),
                SourceScan.SHARDS_AT_ONCE,
                shard -> {
                    shard.write(pass, copied, phase);
                    return shard;
                });
        keepUp(end);
        return finish(libraries);
    }

    private void keepUp(Cutover end) throws IOException {
        Pace told = Pace.CATCHING_UP;
        Duration previous = Duration.ZERO;
        Duration quiet;
        long writtenNs = System.nanoTime();
        long dialedNs = writtenNs;
        int scans = 0;
        boolean allowed = false;
        do {
            if (told == Pace.CATCHING_UP) {
                progress.begin("catching up", backlog());
                progress.detail(backlog() + " changed keys to copy");
            }
            if (since(dialedNs).compareTo(REDIAL_PERIOD) >= 0) {
                shards.redial();
                dialedNs = System.nanoTime();
            }
            long beganNs = System.nanoTime();
            List<Round> rounds = round(Scope.USUAL);
            load.requireKept(pass);
            if (worst(rounds) == Verdict.INEXACT) {
                writtenNs = System.nanoTime();
            }
            quiet = since(writtenNs);
            if (rounds.stream().anyMatch(Round::scanned)) {
                FollowRules.afterScans(++scans).ifPresent(progress::note);
                told = Pace.CATCHING_UP;
                previous = Duration.ZERO;
                continue;
            }
            scans = 0;
            Duration time = longest(rounds.stream().map(Round::time));
            Pace pace = FollowRules.pace(previous, time);
            previous = time;
            if (pace.compareTo(told) > 0) {
                told = pace;
                allowed = true;
                load.offerSwitch();
                end.allow();
                offerSwitch(pace, rounds);
            }
            if (told != Pace.CATCHING_UP) {
                report(rounds, quiet);
                rest(rounds, since(beganNs), end);
            }
        } while (!allowed || !end.isDue(quiet));
    }

    private void offerSwitch(Pace pace, List<Round> rounds) {
        progress.begin("following", 0);
        progress.note(
                (pace == Pace.IN_SYNC
                                ? "in sync"
                                : "the backlog does not shrink, because keys change as fast as they are copied")
                        + "; "
                        + expectedPause(rounds)
                        + "; to switch, stop the writers of the source, then press Ctrl-C or send SIGTERM");
    }

    private void report(List<Round> rounds, Duration quiet) {
        String pause = expectedPause(rounds);
        Optional<LargeKey> largest =
                rounds.stream()
                        .flatMap(round -> round.deferred().largeKeys().stream())
                        .max(Comparator.comparing(LargeKey::time));
        if (largest.isPresent()) {
            LargeKey key = largest.orElseThrow();
            String name = CommandText.shown(KeyScan.bytes(key.name()));
            pause += ", of which " + seconds(key.time()) + " for " + name;
            if (namedKeys.size() < NAMED_KEYS_MAX && namedKeys.add(name)) {
                progress.note(
                        "the large key "
                                + name
                                + " keeps changing, so it is copied only rarely until the switch; "
                                + pause);
            }
        }
        progress.detail(
                "backlog "
                        + backlog()
                        + " keys; "
                        + pause
                        + "; last write "
                        + quiet.toSeconds()
                        + " s ago");
    }

    /// Waits until the busiest primary has had its share of the time, or the user asks for the switch.
    private static void rest(List<Round> rounds, Duration elapsed, Cutover end) throws IOException {
        Duration busy = Collections.max(rounds.stream().map(Round::sourceTime).toList());
        Duration rest = ReadBudgetRules.restAfterRound(busy, elapsed);
        long beganNs = System.nanoTime();
        do {
            Parallel.pause(ROUND_PERIOD);
        } while (since(beganNs).compareTo(rest) < 0 && !end.isDue(Duration.ZERO));
    }

    /// Copies the rest, and then looks for writes since its beginning. A signal may come from anywhere, so it does not prove that the
    /// writers have stopped.
    private Verdict finish(List<LoadedLibraries> firstLibraries) throws IOException {
        progress.begin("copying the last changes", 0);
        List<LoadedLibraries> libraries = firstLibraries;
        while (true) {
            round(Scope.LAST);
            Optional<List<byte[]>> functions = shards.each(ShardFollower::functions);
            Optional<List<Round>> last = Optional.empty();
            if (functions.isPresent()) {
                List<LoadedLibraries> now = LoadedLibraries.of(functions.orElseThrow());
                replaceLibraries(libraries, now);
                libraries = now;
                Parallel.pause(QUIET_TIME);
                last = shards.each(shard -> shard.round(pass, copied, Scope.CONFIRMING));
                shards.redial();
            }
            if (!shards.renew() && last.isPresent()) {
                shards.all().stream()
                        .filter(ShardFollower::mayLackPadding)
                        .forEach(shard ->
                                pass.tally()
                                        .losses()
                                        .add(
                                                OmissionKind.BITFIELD_PADDING,
                                                shard.shard().address().toString()));
                return worst(last.orElseThrow());
            }
        }
    }

    /// {@return a round of each shard, during which the source has kept its primaries and slots}
    private List<Round> round(Scope scope) throws IOException {
        while (true) {
            Optional<List<Round>> rounds = shards.each(shard -> shard.round(pass, copied, scope));
            if (!shards.renew() && rounds.isPresent()) {
                return rounds.orElseThrow();
            }
        }
    }

    private void replaceLibraries(List<LoadedLibraries> before, List<LoadedLibraries> now)
            throws IOException {
        List<List<byte[]>> commands = LoadedLibraries.changes(before, now);
        if (commands.isEmpty() || !pass.options().takesFunctions()) {
            return;
        }
        LoadedLibraries.conflicts(
                        shards.all().stream()
                                .map(shard -> shard.shard().address().toString())
                                .toList(),
                        now,
                        pass.tally().losses())
                .forEach(progress::note);
        try (var out = new Pipelines(pass.target())) {
            for (List<byte[]> command : commands) {
                out.sendToAll(0, command);
            }
            out.drain();
        }
    }

    private long backlog() {
        return shards.all().stream().mapToLong(ShardFollower::backlog).sum();
    }

    private static String expectedPause(List<Round> rounds) {
        return "expected pause "
                + seconds(
                        FollowRules.expectedPause(
                                longest(rounds.stream().map(Round::time)),
                                longest(rounds.stream().map(round -> round.deferred().time())),
                                ROUND_PERIOD.plus(QUIET_TIME)));
    }

    private static String seconds(Duration time) {
        return String.format(Locale.ROOT, "%.1f s", time.toMillis() / 1000.0);
    }

    /// {@return how long all shards take for these times, of which some pass at once}
    private static Duration longest(Stream<Duration> times) {
        List<Duration> all = times.toList();
        Duration sum = all.stream().reduce(Duration.ZERO, Duration::plus);
        return Stream.concat(all.stream(), Stream.of(sum.dividedBy(SourceScan.SHARDS_AT_ONCE)))
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    private static Verdict worst(List<Round> rounds) {
        return rounds.stream().map(Round::verdict).max(Comparator.naturalOrder()).orElseThrow();
    }

    private static Duration since(long ns) {
        return Duration.ofNanos(System.nanoTime() - ns);
    }
}
