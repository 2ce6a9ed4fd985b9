// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.scenario;

import dev.dunlin.benchmarks.scale.crowd.Crowd;
import dev.dunlin.benchmarks.scale.crowd.Draw;
import dev.dunlin.benchmarks.scale.data.CachedStrings;
import dev.dunlin.benchmarks.scale.data.Keys;
import dev.dunlin.benchmarks.scale.data.Model;
import dev.dunlin.benchmarks.scale.data.Pipeline;
import dev.dunlin.benchmarks.scale.data.Request;
import dev.dunlin.benchmarks.scale.data.Shape;
import dev.dunlin.benchmarks.scale.data.Strings;
import dev.dunlin.benchmarks.scale.pod.Pod;
import dev.dunlin.benchmarks.scale.pod.PodCluster;
import dev.dunlin.benchmarks.scale.pod.Sandbox;
import dev.dunlin.benchmarks.scale.pod.Waits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/// A cluster, and the data that it must hold.
///
/// Thread: the scenario's. The writing client owns the models while it runs.
public final class Testbed {
    /// The chart's default. The other two shards stay empty, and vote.
    static final int SHARDS = 3;

    private static final String REWRITE_MIN = "auto-aof-rewrite-min-size";
    private static final int NODES = 60;
    private static final int STEADY_KEYS = 50_000;
    private static final int STEADY_VALUE_BYTES = 1000;
    private static final int BATCHES_PER_SECOND = 100;
    private static final int STEADY_WRITES_PER_BATCH = 30;

    /// The rest of `maxmemory` is for the backlog and the clients, which count towards it.
    private static final double FULL_SHARE = 0.9;

    private interface Readers {
        /// @param evicts whether a string may be missing
        Pipeline open(boolean evicts) throws IOException;
    }

    final Sandbox sandbox;
    final PodCluster cluster;
    final double size;

    /// Empty, except in the group `pressure`.
    final Crowd crowd = new Crowd();

    /// One block in the first slot. A change of it shows when a copy has caught up.
    private final Model marker;

    private final Model steady;
    private final List<Model> dataSets = new ArrayList<>();

    /// Data sets whose keys may be evicted.
    private final List<Model> cached = new ArrayList<>();

    private long usedBytes;

    /// @param steadyKeys how many keys the steady writes use at full size
    /// @param prefix sets this cluster's keys apart from those that are restored into it
    Testbed(Sandbox sandbox, int shards, double size, int steadyKeys, String prefix)
            throws IOException, InterruptedException {
        this(sandbox, new PodCluster(sandbox, shards), size, steadyKeys, prefix);
    }

    private Testbed(Sandbox sandbox, PodCluster cluster, double size, int steadyKeys, String prefix)
            throws IOException {
        this.sandbox = sandbox;
        this.size = size;
        this.cluster = cluster;
        marker = fill(new Strings(prefix + "marker", 8), Shape.BLOCK_ITEMS, Long.MAX_VALUE);
        steady =
                fill(
                        new Strings(prefix + "steady", STEADY_VALUE_BYTES),
                        scaled(steadyKeys),
                        Long.MAX_VALUE);
    }

    /// {@return a cluster with only the keys of the steady writes}
    static Testbed small(Sandbox sandbox, double size) throws IOException, InterruptedException {
        var bed = new Testbed(sandbox, SHARDS, size, STEADY_KEYS, "");
        bed.cluster.applyDurability();
        return bed;
    }

    /// {@return a cluster whose first shard has a replica} It starts with the others, which saves time.
    static Testbed withReplica(Sandbox sandbox, double size, int steadyKeys)
            throws IOException, InterruptedException {
        var bed = new Testbed(sandbox, new PodCluster(sandbox, SHARDS, 1), size, steadyKeys, "");
        Pod replica = bed.cluster.primaries().getLast();
        bed.cluster.replicate(replica, bed.primary());
        bed.awaitCaughtUp(replica);
        bed.prepare(1);
        return bed;
    }

    static Testbed manyNodes(Sandbox sandbox, double size)
            throws IOException, InterruptedException {
        int shards = Math.max(SHARDS, (int) Math.round(NODES * size / 2));
        var bed =
                new Testbed(
                        sandbox, new PodCluster(sandbox, shards, shards), size, STEADY_KEYS, "");
        List<Pod> replicas = bed.cluster.primaries().subList(shards, 2 * shards);
        for (int i = 0; i < shards; i++) {
            Pod replica = replicas.get(i);
            bed.cluster.replicate(replica, bed.cluster.primaries().get(i));
            Waits.until(replica + " is in sync", replica::isInSync);
        }
        bed.cluster.awaitAgreement();
        bed.cluster.applyDurability();
        return bed;
    }

    /// {@return a set-up with so many items at full size, or as many as fit}
    static Group.SetUp filledWith(Shape shape, int items) {
        return (sandbox, size) -> {
            var bed = new Testbed(sandbox, SHARDS, size, STEADY_KEYS, "");
            bed.withoutFiles(
                    () -> bed.dataSets.add(bed.fill(shape, bed.scaled(items), bed.fullBytes())));
            bed.usedBytes = bed.primary().number("memory", "used_memory");
            bed.cluster.applyDurability();
            return bed;
        };
    }

    /// {@return `used_memory` after the data set was written; 0 without one}
    public long usedBytes() {
        return usedBytes;
    }

    /// {@return how many keys or elements of the data set have fitted}
    public int items() {
        return Stream.concat(dataSets.stream(), cached.stream()).mapToInt(Model::items).sum();
    }

    Pod primary() {
        return cluster.primary();
    }

    int scaled(int count) {
        return (int) Math.max(1, Math.round(count * size));
    }

    /// {@return the `used_memory` at which filling stops}
    long fullBytes() throws IOException {
        return (long) (primary().number("memory", "maxmemory") * FULL_SHARE * size);
    }

    Model fill(Shape shape, int itemsMax, long usedBytesMax) throws IOException {
        try (var pipeline = cluster.pipeline(false)) {
            return Model.fill(pipeline, shape, itemsMax, usedBytesMax);
        }
    }

    /// Writes the data of a crowd, and then strings until the node is as full as drawn.
    void load(Draw draw) throws IOException, InterruptedException {
        withoutSnapshots(() -> {
            crowd.add(
                    draw.loads().stream().map(load -> load.scaled(size)).toList(),
                    primary().port());
            long drawnBytes = (long) (draw.maxmemoryBytes() * size * draw.fullPercent() / 100);
            int items = draw.stringsIn(drawnBytes - primary().number("memory", "used_memory"));
            var strings = new Strings("k", draw.valueBytes());
            if (items > 0 && draw.evicts()) {
                cached.add(fill(new CachedStrings(strings), items, Long.MAX_VALUE));
            } else if (items > 0) {
                dataSets.add(fill(strings, items, fullBytes()));
            }
        });
        usedBytes = primary().number("memory", "used_memory");
        cluster.applyDurability();
    }

    /// Fills the first shard while it only appends to its files. As after a rewrite, the next one is due when a file has doubled.
    private void withoutSnapshots(Waits.Action filling) throws IOException, InterruptedException {
        List<Pod> shard = Stream.concat(Stream.of(primary()), cluster.replicas().stream()).toList();
        String rewriteBytesMin = "";
        String savePoints = "";
        for (Pod pod : shard) {
            rewriteBytesMin = pod.configure(REWRITE_MIN, "1000gb");
            savePoints = pod.configure("save", "");
        }
        filling.run();
        for (Pod replica : cluster.replicas()) {
            awaitCaughtUp(replica);
        }
        for (Pod pod : shard) {
            long doubledBytes = 2 * pod.number("persistence", "aof_current_size");
            pod.configure(
                    REWRITE_MIN,
                    Long.toString(Math.max(doubledBytes, Long.parseLong(rewriteBytesMin))));
            pod.configure("save", savePoints);
        }
    }

    /// Fills the first shard faster, with one rewrite at the end instead of many.
    private void withoutFiles(Waits.Action filling) throws IOException, InterruptedException {
        List<Pod> shard = Stream.concat(Stream.of(primary()), cluster.replicas().stream()).toList();
        String appendOnly = "";
        String savePoints = "";
        for (Pod pod : shard) {
            appendOnly = pod.configure("appendonly", "no");
            savePoints = pod.configure("save", "");
        }
        filling.run();
        for (Pod replica : cluster.replicas()) {
            awaitCaughtUp(replica);
        }
        for (Pod pod : shard) {
            pod.configure("appendonly", appendOnly);
        }
        for (Pod pod : shard) {
            FileWork.awaitRewrite(pod);
            pod.configure("save", savePoints);
        }
    }

    /// {@return how many keys the cluster must hold} The keys of a cache are read for that.
    long keys() throws IOException {
        try (var evicting = cluster.pipeline(true)) {
            return expected().stream().mapToLong(Model::keys).sum()
                    + crowd.keys()
                    + Model.countEqualKeys(evicting, cached);
        }
    }

    /// {@return what the cluster must hold now}
    List<Model> expected() {
        return Stream.concat(Stream.of(marker, steady), dataSets.stream())
                .map(Model::copy)
                .toList();
    }

    /// {@return the rate of the steady clients} It is the same at full size and at a tenth, and falls with smaller sizes.
    int batchesPerSecond() {
        return Math.min(BATCHES_PER_SECOND, scaled(10 * BATCHES_PER_SECOND));
    }

    /// {@return 30 KB of SETs, and one change of the data set}
    List<Request> nextWrites() {
        return Stream.of(Collections.nCopies(STEADY_WRITES_PER_BATCH, steady), dataSets, cached)
                .flatMap(List::stream)
                .map(Model::nextChange)
                .toList();
    }

    /// Adds or removes replicas of the first shard, and waits until no node writes a snapshot.
    void prepare(int replicas) throws IOException, InterruptedException {
        while (cluster.replicas().size() > replicas) {
            cluster.removeLastReplica();
        }
        for (Pod replica : cluster.join(replicas - cluster.replicas().size())) {
            cluster.replicate(replica, primary());
            awaitCaughtUp(replica);
        }
        cluster.awaitAgreement();
        for (Pod pod : cluster.pods().reversed()) {
            pod.awaitNoSnapshot();
        }
    }

    /// Waits until a replica or a standby has every write that the first shard has acknowledged so far.
    void awaitCaughtUp(Pod copy) throws IOException, InterruptedException {
        try (var pipeline = new Pipeline(_ -> primary().port(), false)) {
            pipeline.send(List.of(marker.nextChange()));
            pipeline.finish();
        }
        List<Request> reads = marker.read(0);
        Waits.until(
                copy + " has caught up",
                () -> {
                    try (var pipeline = readerOf(copy, false)) {
                        pipeline.send(reads);
                        pipeline.finish();
                        return true;
                    }
                });
    }

    /// Compares all data of the primaries.
    void compare() throws IOException {
        compare(cluster::pipeline, expected(), cached, crowd);
    }

    /// Compares all data of a replica or a standby.
    void compareCopy(Pod copy) throws IOException, InterruptedException {
        awaitCaughtUp(copy);
        compare(copy, expected(), cached, crowd);
    }

    static void compare(Pod pod, List<Model> expected) throws IOException {
        compare(pod, expected, List.of(), new Crowd());
    }

    private static void compare(Pod pod, List<Model> expected, List<Model> cached, Crowd crowd)
            throws IOException {
        try {
            compare(evicts -> readerOf(pod, evicts), expected, cached, crowd);
        } catch (IOException e) {
            throw new IOException(pod + ": " + e.getMessage(), e);
        }
    }

    private static void compare(
            Readers readers, List<Model> expected, List<Model> cached, Crowd crowd)
            throws IOException {
        try (var evicting = readers.open(true);
                var exact = readers.open(false)) {
            // A cache may evict further keys while they are read.
            long cachedKeys = Model.countEqualKeys(evicting, cached);
            crowd.compare(exact);
            Model.compare(exact, expected, crowd.keys(), cachedKeys);
        }
    }

    private static Pipeline readerOf(Pod pod, boolean evicts) throws IOException {
        var pipeline = new Pipeline(_ -> pod.port(), evicts);
        if (pod.number("cluster", "cluster_enabled") == 1) {
            pipeline.send(List.of(Request.of(Keys.FIRST_SLOT, "READONLY")));
        }
        return pipeline;
    }
}
