// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.compare;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.backup.load.model.KeyPattern;
import dev.dunlin.backup.load.write.TemporaryKeys;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.source.PartSize;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Scans one node, and compares its keys with the other side. A key that differs is a suspect, and is read again
/// between the pages of the scan until [SettleRules] has a verdict.
///
/// Thread: the caller's.
final class ShardPass {
    /// Beyond these, the scan waits for verdicts.
    private static final int SUSPECTS_MAX = 2000;

    private static final long SUSPECT_KEY_BYTES_MAX = 16 << 20;

    private static final int LOOKS_AT_ONCE = 512;
    private static final long SKEW_WARNING_MS = 1000;

    /// @param database that of the source
    private record Suspect(int database, String key, SettleRules rules) {}

    private record Readings(List<Reading> source, List<Reading> copy, long horizonMs) {}

    private final ScanOrderRules.Task task;
    private final Nodes source;
    private final Nodes copy;
    private final CompareOptions options;
    private final ReadRate rate;
    private final Findings findings;
    private final Progress progress;
    private final Consumer<Advice> warnings;
    private final boolean onlyDunlin;
    private final LongSummaryStatistics clockOffsetsMs;
    private final PriorityQueue<Suspect> suspects =
            new PriorityQueue<>(Comparator.comparingLong(suspect -> suspect.rules.dueMs()));
    private final SlotSet.Builder redirected = SlotSet.builder();
    private final long[] keysBySlot = new long[Slot.COUNT];
    private long suspectKeyBytes;
    private int laggingKeys;

    ShardPass(
            ScanOrderRules.Task task,
            Nodes source,
            Nodes copy,
            CompareOptions options,
            ReadRate rate,
            Findings findings,
            Progress progress,
            Consumer<Advice> warnings) {
        this.task = task;
        this.source = source;
        this.copy = copy;
        this.options = options;
        this.rate = rate;
        this.findings = findings;
        this.progress = progress;
        this.warnings = warnings;
        List<NodeReader> all = Stream.concat(source.all().stream(), copy.all().stream()).toList();
        this.onlyDunlin = all.stream().allMatch(NodeReader::isDunlin);
        this.clockOffsetsMs = all.stream().mapToLong(NodeReader::clockOffsetMs).summaryStatistics();
    }

    void run() throws IOException {
        long skewMs = clockOffsetsMs.getMax() - clockOffsetsMs.getMin();
        if (skewMs > SKEW_WARNING_MS) {
            warnings.accept(
                    Advice.of(
                            "the clocks of the servers differ by about "
                                    + Math.round(skewMs / 1000.0)
                                    + " s; keys and fields that have expired on one of them are not compared"));
        }
        NodeReader node = (task.ofSource() ? source : copy).of(task.slots().next(0));
        for (int database : databases(node)) {
            scan(node, database);
        }
        while (!suspects.isEmpty() && !isStopped()) {
            lookAgain(true);
        }
    }

    /// {@return whether it has given up, because so many keys wait for a side that lags}
    boolean isLagging() {
        return laggingKeys >= SUSPECTS_MAX / 2;
    }

    SlotSet redirected() {
        return redirected.build();
    }

    /// {@return how many keys of the source it has read in these slots}
    long keys(SlotSet slots) {
        long keys = 0;
        for (int slot = slots.next(0); slot >= 0; slot = slots.next(slot + 1)) {
            keys += keysBySlot[slot];
        }
        return keys;
    }

    private boolean isStopped() {
        return findings.isFull() || isLagging();
    }

    /// {@return the numbers that the source has for them}
    private Set<Integer> databases(NodeReader node) throws IOException {
        if (options.database() != null) {
            return Set.of(options.database());
        }
        var numbers = new TreeSet<>(node.info().databases().keySet());
        numbers.add(0);
        return numbers;
    }

    private int inCopy(int database) {
        return options.database() == null ? database : 0;
    }

    private void scan(NodeReader node, int database) throws IOException {
        var size = PartSize.ofNames(node.budget());
        String cursor = "0";
        do {
            Parallel.giveWay();
            NodeReader.Page page =
                    node.scan(task.ofSource() ? database : inCopy(database), cursor, size.count());
            cursor = page.cursor();
            size.adapt(size.count(), Replies.bytes(page.keys()));
            List<String> keys = page.keys().stream().filter(this::isChosen).toList();
            if (task.ofSource()) {
                compare(database, keys);
            } else {
                findExtra(database, keys);
            }
            progress.phase().done().add(page.keys().size());
            rate.afterKeys(page.keys().size());
            lookAgain(false);
            while (!isStopped()
                    && (suspects.size() >= SUSPECTS_MAX
                            || suspectKeyBytes >= SUSPECT_KEY_BYTES_MAX)) {
                lookAgain(true);
            }
        } while (!cursor.equals("0") && !isStopped());
    }

    /// A node also lists the keys of slots that it is importing, and the unfinished values of a restore or a MIGRATE.
    private boolean isChosen(String key) {
        int slot = Nodes.slot(key);
        byte[] name = Fingerprint.blob(key).array();
        KeyPattern pattern = options.keys();
        return task.slots().contains(slot)
                && !redirected.contains(slot)
                && !TemporaryKeys.isTemporary(name)
                && (pattern == null || pattern.matches(name));
    }

    private void compare(int database, List<String> keys) throws IOException {
        Readings both = read(database, keys);
        for (int i = 0; i < keys.size(); i++) {
            Reading first = both.source.get(i);
            Reading second = both.copy.get(i);
            keysBySlot[Nodes.slot(keys.get(i))] += first instanceof Reading.Value ? 1 : 0;
            if (isShifted(first) || isShifted(second)) {
                warnings.accept(
                        Advice.of(
                                "some TTLs are shifted by an import, and were compared without the shift;"
                                        + " if no import is running, run ",
                                isShifted(first)
                                        ? clusterctl("import --release-times").forOtherCluster()
                                        : clusterctl("import --release-times")));
            }
            if (!DifferenceRules.between(first, second, options.ttlToleranceMs(), both.horizonMs)
                    .isEmpty()) {
                suspect(database, keys.get(i));
            }
        }
    }

    private static boolean isShifted(Reading reading) {
        return reading instanceof Reading.Value value && value.shifted();
    }

    private void findExtra(int database, List<String> keys) throws IOException {
        List<Boolean> found = source.ask(keys, (node, share) -> node.exist(database, share));
        for (int i = 0; i < keys.size(); i++) {
            if (!found.get(i)) {
                suspect(database, keys.get(i));
            }
        }
    }

    /// Reads both sides at the same time, so that few writes fall in between.
    private Readings read(int database, List<String> keys) throws IOException {
        long horizonMs = System.currentTimeMillis() + clockOffsetsMs.getMax();
        List<List<Reading>> both =
                Parallel.map(
                        List.of(true, false),
                        2,
                        isSource -> {
                            int number = isSource ? database : inCopy(database);
                            return (isSource ? source : copy)
                                    .ask(
                                            keys,
                                            (node, share) -> node.read(number, share, horizonMs));
                        });
        return new Readings(both.getFirst(), both.getLast(), horizonMs);
    }

    private void suspect(int database, String key) {
        var rules =
                new SettleRules(
                        steadyMs(),
                        options.settle().toMillis(),
                        options.ttlToleranceMs(),
                        onlyDunlin);
        add(new Suspect(database, key, rules));
    }

    private void add(Suspect suspect) {
        suspects.add(suspect);
        suspectKeyBytes += suspect.key.length();
    }

    /// Looks at the suspects that are due.
    ///
    /// @param waits whether to wait for the first
    private void lookAgain(boolean waits) throws IOException {
        progress.detail(suspects.isEmpty() ? "" : "keys that are read again: " + suspects.size());
        if (waits) {
            Parallel.pause(
                    Duration.ofMillis(Math.max(0, suspects.element().rules.dueMs() - steadyMs())));
        }
        long nowMs = steadyMs();
        List<Suspect> due = new ArrayList<>();
        while (due.size() < LOOKS_AT_ONCE
                && !suspects.isEmpty()
                && suspects.element().rules.dueMs() <= nowMs) {
            due.add(suspects.remove());
            suspectKeyBytes -= due.getLast().key.length();
        }
        for (var group :
                due.stream().collect(Collectors.groupingBy(Suspect::database)).entrySet()) {
            look(group.getKey(), group.getValue());
        }
        rate.afterKeys(due.size());
    }

    private void look(int database, List<Suspect> due) throws IOException {
        List<String> keys = due.stream().map(Suspect::key).toList();
        List<NodePosition> ofSource = source.ask(keys, ShardPass::positions);
        List<NodePosition> ofCopy = copy.ask(keys, ShardPass::positions);
        long nowMs = steadyMs();
        Readings both = read(database, keys);
        for (int i = 0; i < due.size(); i++) {
            Suspect suspect = due.get(i);
            var first = new SettleRules.Side(ofSource.get(i), both.source.get(i));
            var second = new SettleRules.Side(ofCopy.get(i), both.copy.get(i));
            if (first.reading() == Reading.None.MOVED || second.reading() == Reading.None.MOVED) {
                redirected.add(Nodes.slot(suspect.key));
                continue;
            }
            suspect.rules
                    .look(nowMs, both.horizonMs, first, second)
                    .ifPresentOrElse(
                            verdict -> report(suspect, verdict, first.reading(), second.reading()),
                            () -> add(suspect));
        }
    }

    private static List<NodePosition> positions(NodeReader node, List<String> keys)
            throws IOException {
        return Collections.nCopies(keys.size(), NodePosition.of(node.info()));
    }

    private void report(
            Suspect suspect, SettleRules.Verdict verdict, Reading first, Reading second) {
        if (verdict.outcome() == Outcome.EQUAL) {
            return;
        }
        laggingKeys += verdict.isLagging() ? 1 : 0;
        String key = suspect.key;
        int slot = Nodes.slot(key);
        findings.add(
                task.pair().name(),
                key,
                new Report.Finding(
                        verdict.outcome(),
                        suspect.database,
                        key.substring(0, Math.min(key.length(), Report.Finding.KEY_BYTES_MAX)),
                        key.length(),
                        (first instanceof Reading.Value ? first : second)
                                        instanceof Reading.Value value
                                ? value.type()
                                : "none",
                        verdict.aspects(),
                        verdict.reason(),
                        source.of(slot).name(),
                        copy.of(slot).name()));
    }

    private static long steadyMs() {
        return System.nanoTime() / 1_000_000;
    }
}
