// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.crowd;

import dev.dunlin.benchmarks.scale.data.Keys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/// Turns a seed into a draw. Sizes are for the default pod.
///
/// The first load and the event are taken in turn, so that the seeds from 1 to 40 have every pair once. The rest is random.
///
/// Thread: the caller's.
public final class DrawRules {
    /// 85% of the default pod's `maxmemory`.
    static final long DATA_BYTES_MAX = 1044L << 20;

    private static final int MB = 1_000_000;

    /// Just below a size class of Redis's allocator, so that both servers are about equally full.
    private static final int LARGE_BYTES = 98_000;

    /// The time over which a load spreads its rounds.
    private static final int WORK_MS = 8000;

    private static final List<Load.Kind> HEAVY =
            Arrays.stream(Load.Kind.values()).filter(kind -> kind != Load.Kind.FAST).toList();

    private final SplittableRandom random;

    private DrawRules(int seed) {
        random = new SplittableRandom(seed);
    }

    /// @param seed at least 1
    public static Draw draw(int seed) {
        return new DrawRules(seed).draw(seed - 1, Draw.Event.values());
    }

    private Draw draw(int turn, Draw.Event[] events) {
        List<Load.Kind> kinds = new ArrayList<>(HEAVY);
        List<Load> loads = new ArrayList<>();
        loads.add(load(kinds.remove(turn % HEAVY.size()), true));
        loads.add(load(Load.Kind.FAST, false));
        for (int more = oneOf(0, 1, 2, 3); more > 0; more--) {
            Load load = load(kinds.remove(random.nextInt(kinds.size())), false);
            if (loads.stream().mapToLong(Load::dataBytes).sum() + load.dataBytes()
                    <= DATA_BYTES_MAX) {
                loads.add(load);
            }
        }
        return new Draw(
                oneOf(0, 10, 25, 50, 75, 90),
                oneOf(440, 1950, 8000, 32_000),
                events[(turn + turn / HEAVY.size()) % events.length],
                oneOf(Keys.FIRST_SLOT, Keys.LAST_SLOT / 4, Keys.LAST_SLOT),
                oneOf(4000, 8000, 12_000),
                List.copyOf(loads));
    }

    /// @param first whether it is the first load, which starts with the event and is larger
    private Load load(Load.Kind kind, boolean first) {
        int startMs = first ? 0 : random.nextInt(2000);
        // What the clients ask for or send together. The largest does not fit into the pod.
        int bytes = MB * (first ? oneOf(200, 400, 600, 2100) : oneOf(30, 100, 200));
        return switch (kind) {
            case FAST ->
                    new Load(
                            kind,
                            oneOf(2, 4, 8),
                            WORK_MS / 100,
                            1,
                            8,
                            oneOf(8000, LARGE_BYTES, MB),
                            steady(startMs, 100));
            case SLOW -> slow(startMs, bytes);
            case EXPORT -> reads(kind, startMs, bytes, oneOf(3 * MB, 10 * MB));
            case PAUSED -> reads(kind, startMs, bytes, oneOf(0, 300_000));
            case PIPELINE -> {
                int clients = oneOf(1, 2);
                int itemBytes = bytes > 400 * MB ? 8000 : 1000;
                yield new Load(
                        kind,
                        clients,
                        1,
                        bytes / clients / itemBytes,
                        1000,
                        itemBytes,
                        steady(startMs, 0));
            }
            case UPLOAD -> {
                int clients = oneOf(50, 200, 1000);
                int seconds = oneOf(3, 6);
                yield new Load(
                        kind,
                        clients,
                        1,
                        1,
                        4,
                        bytes / clients,
                        new Load.Timing(
                                startMs, 1000, 0, seconds * 1000, bytes / clients / seconds));
            }
            case POP -> {
                int clients = oneOf(10, 40);
                int itemBytes = oneOf(8000, LARGE_BYTES);
                int batch = Math.min(bytes, 600 * MB) / clients / itemBytes;
                yield new Load(
                        kind,
                        clients,
                        1,
                        batch,
                        (clients + 1) * batch,
                        itemBytes,
                        new Load.Timing(startMs, oneOf(0, 500), 0, 4000, oneOf(MB, 5 * MB)));
            }
            case TRANSACTION -> {
                int itemBytes = oneOf(32_000, LARGE_BYTES);
                int items = (first ? 1070 * MB : bytes) / itemBytes;
                yield new Load(
                        kind,
                        1,
                        4,
                        Math.ceilDiv(items, oneOf(10, 1000)),
                        items,
                        itemBytes,
                        steady(startMs, 1000));
            }
            case REPLACE -> {
                int itemBytes = oneOf(300, 3000);
                int setBytes = oneOf(3, 10) * MB;
                int batch = oneOf(1, 1, 300 * MB / setBytes);
                int rounds = Math.ceilDiv(first ? oneOf(2400, 3000) : 500, setBytes / MB * batch);
                yield new Load(
                        kind,
                        1,
                        rounds,
                        batch,
                        setBytes / itemBytes,
                        itemBytes,
                        steady(startMs, WORK_MS / 2 / rounds));
            }
            case TRIM ->
                    new Load(
                            kind,
                            1,
                            4,
                            oneOf(5000, 50_000),
                            first ? 2_000_000 : 300_000,
                            16,
                            steady(startMs, WORK_MS / 4));
            case DOCUMENTS ->
                    new Load(
                            kind,
                            1,
                            WORK_MS / 10,
                            1,
                            first ? oneOf(150, 250) : 50,
                            oneOf(LARGE_BYTES, 800_000),
                            steady(startMs, 10));
        };
    }

    private Load slow(int startMs, int bytes) {
        int itemBytes = oneOf(100, 8000, 6 * MB);
        int hashBytes = MB * (itemBytes > MB ? oneOf(90, 240) : oneOf(8, 42, 88));
        return new Load(
                Load.Kind.SLOW,
                Math.clamp(bytes / hashBytes, 1, itemBytes > MB ? 2 : 50),
                1,
                1,
                hashBytes / itemBytes,
                itemBytes,
                new Load.Timing(startMs, oneOf(0, 2000, WORK_MS), 0, 4000, oneOf(MB, 10 * MB)));
    }

    private Load reads(Load.Kind kind, int startMs, int bytes, int bytesPerSecond) {
        int clients = oneOf(1, 1, 4);
        int itemBytes = oneOf(8000, LARGE_BYTES, MB);
        return new Load(
                kind,
                clients,
                1,
                bytes / clients / itemBytes,
                16,
                itemBytes,
                new Load.Timing(startMs, 0, 0, oneOf(4000, WORK_MS), bytesPerSecond));
    }

    private static Load.Timing steady(int startMs, int gapMs) {
        return new Load.Timing(startMs, 0, gapMs, 0, 0);
    }

    private int oneOf(int... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
