// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.upkeep;

import dev.dunlin.node.command.stats.KeyspaceStats;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.eviction.DefragEffort;
import dev.dunlin.node.eviction.ResidentRules;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.observe.LatencyMonitor;
import dev.dunlin.store.keyspace.Defragmenter;
import dev.dunlin.store.keyspace.Keyspace;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Returns memory that is unused in and between slabs to the operating system. It does so when there is
/// much of it, in slices with pauses.
///
/// ```
/// watch   -> move      the waste has exceeded a limit
/// move    -> release   all blocks of the slabs to be emptied have been moved, or cannot be
/// release -> watch     all free pages have been returned
/// ```
///
/// If most of those slabs could not be emptied, the next round is delayed, because their blocks cannot be moved.
///
/// Above `maxmemory`, each growth of resident memory adds steps to the next turn ([ResidentRules]). The allocator reports the growth, so this holds for every
/// source of writes: clients, a primary, a migration or a file.
///
/// Thread: owned by the node's loop.
public final class Defragmentation {
    private static final Logger LOG = LoggerFactory.getLogger(Defragmentation.class);

    private static final long SLICE_NS = 300_000;

    /// How many blocks to visit before the clock is read again.
    private static final int STEP_VISITS = 64;

    /// How many runs of free pages to return before the clock is read again. Each takes a system call.
    private static final int STEP_RUNS = 8;

    /// The growth that one step of returning pages makes up for. It returns at least twice as much.
    private static final long RELEASE_STEP_BYTES = 16 << 10;

    /// The most steps that growth adds to one turn: some tens of milliseconds.
    private static final int CATCH_UP_STEPS_MAX = 4096;

    private static final long WARNING_PAUSE_MS = 600_000;

    private static final long NANOS_PER_MILLI = 1_000_000;

    /// Blocks are moved only if that is expected to free at least one part in this many of the used memory.
    private static final int GAIN_PART_MIN = 50;

    private static final long PAUSE_MS_MIN = 2_000;
    private static final long PAUSE_MS_MAX = 600_000;

    /// How long freed pages are kept for reuse at most.
    private static final long KEEP_MS = 1_000;

    private enum State {
        WATCH,
        MOVE,
        RELEASE
    }

    private final NodeLoop loop;
    private final Settings settings;
    private final Keyspace keyspace;
    private final Defragmenter defragmenter;
    private final KeyspaceStats stats;
    private final LatencyMonitor latency;

    private State state = State.WATCH;
    private boolean asked;
    private int percent;
    private long residentBefore;
    private long leavingBytes;
    private long startedNs;
    private long pauseMs = PAUSE_MS_MIN;
    private long notBeforeMs;
    private boolean sliceScheduled;
    private long keepUntilMs = Long.MIN_VALUE;

    private ResidentRules rules;

    /// Whether this round, or the next, must keep up with growth.
    private boolean lagging;

    /// The growth for which no steps have been taken yet.
    private long growthBytes;

    private long moveStepBytes;
    private boolean catchUpScheduled;
    private long nextWarningMs = Long.MIN_VALUE;

    public Defragmentation(
            NodeLoop loop,
            Settings settings,
            Keyspace keyspace,
            KeyspaceStats stats,
            LatencyMonitor latency) {
        this.loop = loop;
        this.settings = settings;
        this.keyspace = keyspace;
        this.defragmenter = new Defragmenter(keyspace);
        this.stats = stats;
        this.latency = latency;
        this.rules = new ResidentRules(settings.get(Directives.MAX_MEMORY));
        settings.onChange(
                () -> rules = new ResidentRules(settings.get(Directives.MAX_MEMORY)),
                Directives.MAX_MEMORY);
        keyspace.allocator().onGrowth(this::grown);
    }

    /// Called on every tick.
    public void tick() {
        if (loop.steadyMs() >= keepUntilMs) {
            keepUntilMs = loop.steadyMs() + KEEP_MS;
            keyspace.allocator().keepFreed(ResidentRules.KEPT_BYTES_MAX);
        }
        percent = effort();
        stats.defragPercent = state == State.MOVE ? percent : 0;
        if (state == State.MOVE && percent == 0) {
            defragmenter.end();
        }
        if (state == State.WATCH && percent > 0 && loop.steadyMs() >= notBeforeMs) {
            begin();
        }
    }

    /// Returns free pages to the operating system, whatever the settings say.
    public void purge() {
        asked = true;
        if (state == State.WATCH) {
            begin();
        }
    }

    private int effort() {
        if (!settings.get(Directives.ACTIVE_DEFRAG)) {
            return 0;
        }
        int configured =
                new DefragEffort(
                                settings.get(Directives.DEFRAG_IGNORE_BYTES),
                                settings.get(Directives.DEFRAG_THRESHOLD_LOWER),
                                settings.get(Directives.DEFRAG_THRESHOLD_UPPER),
                                settings.get(Directives.DEFRAG_CYCLE_MIN),
                                settings.get(Directives.DEFRAG_CYCLE_MAX))
                        .percent(keyspace.usedBytes(), keyspace.allocator().residentBytes());
        return lagging ? Math.max(1, configured) : configured;
    }

    private void grown(long bytes) {
        lagging =
                settings.get(Directives.ACTIVE_DEFRAG)
                        && (lagging
                                || rules.defragLags(
                                        keyspace.usedBytes(),
                                        keyspace.allocator().residentBytes()));
        if (lagging) {
            growthBytes += bytes;
            scheduleCatchUp();
        }
    }

    /// {@return the growth at which the next step is due}
    private long stepBytes() {
        return switch (state) {
            case WATCH -> rules.growthBetweenRoundsBytes();
            case MOVE -> moveStepBytes;
            case RELEASE -> RELEASE_STEP_BYTES;
        };
    }

    private void scheduleCatchUp() {
        if (!catchUpScheduled && growthBytes >= stepBytes()) {
            catchUpScheduled = true;
            loop.submitNextTurn(this::catchUp);
        }
    }

    private void catchUp() {
        long startNs = System.nanoTime();
        for (int i = 0; i < CATCH_UP_STEPS_MAX && growthBytes >= stepBytes(); i++) {
            growthBytes -= stepBytes();
            if (state == State.WATCH) {
                percent = effort();
                begin();
            } else {
                step();
            }
        }
        note(System.nanoTime() - startNs);
        catchUpScheduled = false;
        scheduleCatchUp();
    }

    private void begin() {
        residentBefore = keyspace.allocator().residentBytes();
        startedNs = System.nanoTime();
        stats.defragSinceNs = startedNs;
        leavingBytes = percent > 0 ? defragmenter.begin() : 0;
        if (leavingBytes < keyspace.usedBytes() / GAIN_PART_MIN) {
            defragmenter.end();
            leavingBytes = 0;
        }
        state = defragmenter.isRunning() ? State.MOVE : State.RELEASE;
        moveStepBytes = rules.growthPerStepBytes(defragmenter.estimateVisits() / STEP_VISITS);
        if (!sliceScheduled) {
            sliceScheduled = true;
            loop.submitNextTurn(this::slice);
        }
    }

    private void slice() {
        long startNs = System.nanoTime();
        long spentNs = 0;
        while (state != State.WATCH && spentNs < SLICE_NS) {
            step();
            spentNs = System.nanoTime() - startNs;
        }
        note(spentNs);
        if (state == State.WATCH) {
            sliceScheduled = false;
            return;
        }
        // Pause so that the work takes only its share of the time. After MEMORY PURGE that is half,
        // because the operator wants the memory back soon.
        long share = asked ? 50 : Math.max(1, percent);
        loop.submitAfter(
                Math.max(1, spentNs * (100 - share) / share / NANOS_PER_MILLI), this::slice);
    }

    private void step() {
        if (state == State.MOVE) {
            move();
        } else if (keyspace.allocator().releaseFree(STEP_RUNS)) {
            ended();
        }
    }

    private void move() {
        long hits = defragmenter.hits();
        long misses = defragmenter.misses();
        long keyHits = defragmenter.keyHits();
        long keyMisses = defragmenter.keyMisses();
        if (defragmenter.step(STEP_VISITS)) {
            state = State.RELEASE;
        }
        stats.defragHits += defragmenter.hits() - hits;
        stats.defragMisses += defragmenter.misses() - misses;
        stats.defragKeyHits += defragmenter.keyHits() - keyHits;
        stats.defragKeyMisses += defragmenter.keyMisses() - keyMisses;
    }

    private void ended() {
        state = State.WATCH;
        stats.defragNs += System.nanoTime() - startedNs;
        stats.defragSinceNs = 0;
        boolean futile = defragmenter.leftBytes() > leavingBytes / 2;
        pauseMs = futile ? Math.min(PAUSE_MS_MAX, pauseMs * 2) : PAUSE_MS_MIN;
        notBeforeMs = loop.steadyMs() + pauseMs;
        asked = false;
        lagging = false;
        growthBytes = 0;
        if (futile) {
            warnIfExceeded();
        }
        LOG.debug(
                "defragmented used={} resident={} resident_before={} emptied={} not_emptied={} ms={}",
                keyspace.usedBytes(),
                keyspace.allocator().residentBytes(),
                residentBefore,
                leavingBytes - defragmenter.leftBytes(),
                defragmenter.leftBytes(),
                (System.nanoTime() - startedNs) / NANOS_PER_MILLI);
    }

    private void warnIfExceeded() {
        long resident = keyspace.allocator().residentBytes();
        if (rules.isExceeded(keyspace.usedBytes(), resident) && loop.steadyMs() >= nextWarningMs) {
            nextWarningMs = loop.steadyMs() + WARNING_PAUSE_MS;
            LOG.warn(
                    "defragmentation cannot keep resident memory near maxmemory; if this lasts, restart the node or lower maxmemory used={} resident={} maxmemory={}",
                    keyspace.usedBytes(),
                    resident,
                    rules.maxMemoryBytes());
        }
    }

    private void note(long spentNs) {
        latency.addIfSlow(
                "active-defrag-cycle",
                spentNs,
                settings.get(Directives.LATENCY_MONITOR_THRESHOLD),
                loop.unixMs());
    }
}
