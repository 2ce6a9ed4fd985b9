// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.crowd;

import dev.dunlin.benchmarks.scale.data.Keys;
import dev.dunlin.benchmarks.scale.data.Shape;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

/// Turns a seed into a draw.
///
/// Each draw has a *flood*, whose clients need little data and want much memory at once, and a large load of another kind. These two, the limit, the
/// policy and the event are taken in turn. So the seeds from 1 to 30 have each large load once at each limit, and each flood twice: once in a cache.
/// The rest is random.
///
/// Sizes are written for a limit of 2 GiB. What clients send or ask for shrinks with the limit, and their data with `maxmemory` too.
///
/// Thread: the caller's.
public final class DrawRules {
    /// The data of the loads takes at most this share of `maxmemory`.
    static final double DATA_SHARE_MAX = 0.85;

    private static final List<Long> LIMITS_BYTES = List.of(256L << 20, 512L << 20, 2048L << 20);
    private static final int MB = 1_000_000;

    /// The data of the largest load, at full scale.
    private static final int DATA_BYTES_MAX = 1080 * MB;

    /// Three times the free memory of a full node of 2 GiB. A larger flood would only take longer.
    private static final int FLOOD_BYTES_MAX = 1100 * MB;

    /// Just below a size class of Redis's allocator, so that both servers are about equally full.
    private static final int LARGE_BYTES = 98_000;

    /// More strings would only take longer to write and to compare.
    private static final int STRINGS_MAX = 200_000;

    /// The time over which a load spreads its rounds.
    private static final int WORK_MS = 8000;

    /// Longer than a node waits for a client that makes no progress.
    private static final int LONG_READ_MS = 12_000;

    /// Every second one meets a cache. TRANSACTION must not, because a cache evicts keys with a TTL.
    static final List<Load.Kind> LARGE =
            List.of(
                    Load.Kind.SLOW,
                    Load.Kind.REPLACE,
                    Load.Kind.TRANSACTION,
                    Load.Kind.POP,
                    Load.Kind.UPLOAD,
                    Load.Kind.PIPELINE,
                    Load.Kind.TRIM,
                    Load.Kind.EXPORT,
                    Load.Kind.DOCUMENTS,
                    Load.Kind.PAUSED);

    static final List<Load.Kind> FLOODS =
            List.of(
                    Load.Kind.CLAIM_SCRIPT,
                    Load.Kind.BURST,
                    Load.Kind.HEAP,
                    Load.Kind.CLAIM_MULTI,
                    Load.Kind.BATCHES);

    private final SplittableRandom random;
    private final long limitBytes;
    private final long maxmemoryBytes;
    private final List<Load> loads = new ArrayList<>();

    private DrawRules(int seed, long maxmemoryBytes) {
        random = new SplittableRandom(seed);
        limitBytes = limitBytes(seed);
        this.maxmemoryBytes = maxmemoryBytes;
    }

    /// {@return the memory limit of the seed's nodes}
    public static long limitBytes(int seed) {
        return LIMITS_BYTES.get((seed - 1) % LIMITS_BYTES.size());
    }

    /// {@return whether the seed's nodes are caches, which evict keys with a TTL}
    public static boolean evicts(int seed) {
        return step(seed) % 2 == 1;
    }

    /// {@return whether the seed runs in lossless mode} Half of the seeds do, with each limit and policy.
    public static boolean isLossless(int seed) {
        return seed % 4 >= 2;
    }

    /// @param seed at least 1
    public static Draw draw(int seed, long maxmemoryBytes) {
        return new DrawRules(seed, maxmemoryBytes).draw(seed);
    }

    /// {@return how many earlier seeds have the same limit}
    private static int step(int seed) {
        return (seed - 1) / LIMITS_BYTES.size();
    }

    private Draw draw(int seed) {
        int step = step(seed);
        int cycle = step / LARGE.size();
        Load.Kind flood =
                FLOODS.get((step + (seed - 1) % LIMITS_BYTES.size() + cycle) % FLOODS.size());
        Load.Kind large = LARGE.get(step % LARGE.size());
        loads.add(load(flood, true));
        loads.add(load(Load.Kind.FAST, false));
        loads.add(load(large, true));

        List<Load.Kind> others = new ArrayList<>(LARGE);
        others.addAll(FLOODS);
        others.removeAll(List.of(flood, large));
        if (evicts(seed)) {
            others.remove(Load.Kind.TRANSACTION);
        }
        for (int more = oneOf(0, 1, 2); more > 0; more--) {
            Load load = load(others.remove(random.nextInt(others.size())), false);
            if (load.dataBytes() <= dataBytesLeft()) {
                loads.add(load);
            }
        }
        Draw.Event[] events = Draw.Event.values();
        return new Draw(
                limitBytes,
                maxmemoryBytes,
                evicts(seed),
                evicts(seed) ? Draw.OVERFULL_PERCENT : oneOf(0, 25, 50, 75, 90, 90, 90, 90, 90, 90),
                valueBytes(),
                events[(seed - 1 + step / 2 + cycle) % events.length],
                oneOf(Keys.FIRST_SLOT, Keys.LAST_SLOT / 4, Keys.LAST_SLOT),
                oneOf(4000, 8000, 12_000),
                Collections.unmodifiableList(loads));
    }

    /// A block of these strings is one request, and the step in which a node fills. So it is at most a 64th of `maxmemory`.
    private int valueBytes() {
        return Math.clamp(
                oneOf(440, 1950, 8000, 32_000),
                (int) (maxmemoryBytes / STRINGS_MAX),
                (int) (maxmemoryBytes / 64 / Shape.BLOCK_ITEMS));
    }

    /// @param leads whether it is the flood or the large load, which start with the event
    private Load load(Load.Kind kind, boolean leads) {
        int startMs = leads ? 0 : random.nextInt(2000);
        // What the clients ask for or send together. The largest does not fit into the pod.
        int bytes = MB * (leads ? oneOf(200, 400, 600, 2100) : oneOf(30, 100, 200));
        int floodBytes =
                leads ? (int) Math.min(limitBytes * oneOf(1, 2), FLOOD_BYTES_MAX) : traffic(bytes);
        return switch (kind) {
            case FAST ->
                    new Load(
                            kind,
                            oneOf(2, 4, 8),
                            WORK_MS / 100,
                            1,
                            8,
                            oneOf(8000, LARGE_BYTES, traffic(MB)),
                            steady(startMs, 100));
            case SLOW -> slow(startMs, traffic(bytes));
            case EXPORT -> reads(kind, startMs, traffic(bytes), oneOf(3 * MB, 10 * MB));
            case PAUSED -> reads(kind, startMs, traffic(bytes), oneOf(0, 300_000));
            case PIPELINE -> {
                int clients = oneOf(1, 2);
                int itemBytes = bytes > 400 * MB ? 8000 : 1000;
                yield new Load(
                        kind,
                        clients,
                        1,
                        traffic(bytes) / clients / itemBytes,
                        data(1000),
                        itemBytes,
                        steady(startMs, 0));
            }
            case UPLOAD -> {
                int clients = oneOf(50, 200, 1000);
                int seconds = oneOf(3, 6);
                int itemBytes = traffic(bytes) / clients;
                yield new Load(
                        kind,
                        clients,
                        1,
                        1,
                        2,
                        itemBytes,
                        new Load.Timing(startMs, 1000, 0, seconds * 1000, itemBytes / seconds));
            }
            case POP -> {
                int clients = oneOf(10, 40);
                int itemBytes = oneOf(8000, LARGE_BYTES);
                int batch = Math.max(1, data(Math.min(bytes, 600 * MB)) / clients / itemBytes);
                yield new Load(
                        kind,
                        clients,
                        1,
                        batch,
                        (clients + 1) * batch,
                        itemBytes,
                        new Load.Timing(
                                startMs, oneOf(0, 500), 0, 4000, traffic(oneOf(MB, 5 * MB))));
            }
            case TRANSACTION -> {
                int itemBytes = oneOf(32_000, LARGE_BYTES);
                int items = data(leads ? 1070 * MB : bytes) / itemBytes;
                yield new Load(
                        kind,
                        1,
                        4,
                        Math.ceilDiv(items, oneOf(20, 1000)),
                        items,
                        itemBytes,
                        steady(startMs, 1000));
            }
            case REPLACE -> {
                int itemBytes = oneOf(300, 3000);
                int setMb = oneOf(3, 10);
                int batch = oneOf(1, 1, 300 / setMb);
                int rounds = Math.ceilDiv(leads ? oneOf(2400, 3000) : 500, setMb * batch);
                yield new Load(
                        kind,
                        1,
                        rounds,
                        batch,
                        traffic(setMb * MB) / itemBytes,
                        itemBytes,
                        steady(startMs, WORK_MS / 2 / rounds));
            }
            case TRIM -> {
                int items = data(leads ? 2_000_000 : 300_000);
                yield new Load(
                        kind,
                        1,
                        4,
                        data(oneOf(5000, 50_000)),
                        items,
                        16,
                        steady(startMs, WORK_MS / 4));
            }
            case DOCUMENTS ->
                    new Load(
                            kind,
                            1,
                            WORK_MS / 10,
                            1,
                            data(leads ? oneOf(150, 250) : 50),
                            oneOf(LARGE_BYTES, 800_000),
                            steady(startMs, 10));
            case HEAP ->
                    new Load(
                            kind,
                            2,
                            leads ? 8 : 2,
                            1,
                            1,
                            Math.min(traffic(10 * MB), 7 * MB),
                            steady(startMs, 100));
            case CLAIM_SCRIPT, CLAIM_MULTI -> {
                int replyBytes = traffic(oneOf(15, 30) * MB);
                int slowMs = oneOf(4000, WORK_MS, LONG_READ_MS);
                yield new Load(
                        kind,
                        Math.ceilDiv(floodBytes, replyBytes),
                        1,
                        replyBytes / LARGE_BYTES,
                        1,
                        LARGE_BYTES,
                        new Load.Timing(startMs, 0, 0, slowMs, replyBytes / (slowMs / 1000)));
            }
            case BURST -> {
                int clients = oneOf(200, 400, 800);
                yield new Load(kind, clients, 1, 1, 2, floodBytes / clients, together(startMs));
            }
            case BATCHES -> {
                int clients = oneOf(100, 200);
                int itemBytes = 10_000;
                // Several rounds show whether the clients take turns.
                int rounds = limitBytes < FLOOD_BYTES_MAX ? 2 : 1;
                int batch = Math.ceilDiv(floodBytes / clients, itemBytes);
                yield new Load(kind, clients, rounds, batch, 100, itemBytes, together(startMs));
            }
        };
    }

    private Load slow(int startMs, int bytes) {
        int itemBytes = oneOf(100, 8000, 6 * MB);
        boolean huge = itemBytes > MB;
        int hashBytes = data(MB * (huge ? oneOf(90, 240) : oneOf(8, 42, 88)));
        itemBytes = huge ? data(itemBytes) : itemBytes;
        return new Load(
                Load.Kind.SLOW,
                Math.clamp(bytes / hashBytes, 1, huge ? 2 : 50),
                1,
                1,
                hashBytes / itemBytes,
                itemBytes,
                new Load.Timing(
                        startMs, oneOf(0, 2000, WORK_MS), 0, 4000, traffic(oneOf(MB, 10 * MB))));
    }

    private Load reads(Load.Kind kind, int startMs, int bytes, int bytesPerSecond) {
        int clients = oneOf(1, 1, 4);
        int itemBytes = oneOf(8000, LARGE_BYTES, traffic(MB));
        return new Load(
                kind,
                clients,
                1,
                bytes / clients / itemBytes,
                16,
                itemBytes,
                new Load.Timing(startMs, 0, 0, oneOf(4000, WORK_MS), bytesPerSecond));
    }

    /// {@return a size that shrinks with the limit}
    private int traffic(int atFullScale) {
        return (int) (atFullScale * limitBytes / LIMITS_BYTES.getLast());
    }

    /// {@return a size or count that shrinks with the limit, and further if little of `maxmemory` is left}
    private int data(int atFullScale) {
        long fitting = atFullScale * dataBytesLeft() / DATA_BYTES_MAX;
        // A further load that is still too large is left out.
        return Math.clamp(fitting, Math.ceilDiv(traffic(atFullScale), 8), traffic(atFullScale));
    }

    private long dataBytesLeft() {
        return (long) (maxmemoryBytes * DATA_SHARE_MAX)
                - loads.stream().mapToLong(Load::dataBytes).sum();
    }

    private static Load.Timing steady(int startMs, int gapMs) {
        return new Load.Timing(startMs, 0, gapMs, 0, 0);
    }

    /// Each client pauses after its first bytes, so that all have begun before any ends.
    private static Load.Timing together(int startMs) {
        return new Load.Timing(startMs, 0, 0, 1000, 0);
    }

    private int oneOf(int... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
