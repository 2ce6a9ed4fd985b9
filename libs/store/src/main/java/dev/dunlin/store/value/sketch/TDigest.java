// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.sketch;

import static dev.dunlin.formats.sketch.SketchType.FIRST;
import static dev.dunlin.formats.sketch.TDigestLayout.COMPRESSION;
import static dev.dunlin.formats.sketch.TDigestLayout.MAX;
import static dev.dunlin.formats.sketch.TDigestLayout.MERGED;
import static dev.dunlin.formats.sketch.TDigestLayout.MERGED_WEIGHT;
import static dev.dunlin.formats.sketch.TDigestLayout.MERGES;
import static dev.dunlin.formats.sketch.TDigestLayout.MIN;
import static dev.dunlin.formats.sketch.TDigestLayout.NEW;
import static dev.dunlin.formats.sketch.TDigestLayout.NEW_WEIGHT;
import static dev.dunlin.formats.sketch.TDigestLayout.NODES;
import static dev.dunlin.formats.sketch.TDigestLayout.ROOM;
import static dev.dunlin.formats.sketch.TDigestLayout.roomFor;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.sketch.SketchType;
import dev.dunlin.store.keyspace.Keyspace;
import java.util.Arrays;
import java.util.Comparator;

/// A t-digest: estimates how numbers are distributed, best at both ends.
///
/// Numbers that lie near each other are merged into a node with their mean and their count, the
/// weight. New ones are only buffered, and merged when there is no more room or a query needs them.
/// Formulas and limits are those of RedisBloom.
///
/// [TDigestLayout] describes the fields.
///
/// Thread: owned by the node's loop.
public final class TDigest extends SketchValue {

    /// What the structure of RedisBloom takes besides the nodes, as TDIGEST.INFO reports it.
    private static final int REPORTED_HEADER_BYTES = 8;

    public TDigest(Keyspace keyspace) {
        super(keyspace, SketchType.T_DIGEST);
    }

    /// Prepares a value that was created with [TDigestLayout#bytesFor] bytes.
    public void initialize(long compression) {
        set(COMPRESSION, (double) compression);
        field(ROOM, roomFor(compression));
        clearFields();
    }

    /// Forgets all numbers.
    public void reset() {
        beforeChange();
        Memory.fill(value() + NODES, bytes() - NODES, (byte) 0);
        clearFields();
    }

    private void clearFields() {
        set(MIN, Double.MAX_VALUE);
        set(MAX, -Double.MAX_VALUE);
        field(MERGED, 0);
        field(NEW, 0);
        field(MERGES, 0);
        set(MERGED_WEIGHT, 0);
        set(NEW_WEIGHT, 0);
    }

    private double get(int number) {
        return Double.longBitsToDouble(field(number));
    }

    private void set(int number, double newValue) {
        field(number, Double.doubleToRawLongBits(newValue));
    }

    public long compression() {
        return (long) get(COMPRESSION);
    }

    public double min() {
        return get(MIN);
    }

    public double max() {
        return get(MAX);
    }

    public int room() {
        return (int) field(ROOM);
    }

    public int mergedNodes() {
        return (int) field(MERGED);
    }

    public int newNodes() {
        return (int) field(NEW);
    }

    public long merges() {
        return field(MERGES);
    }

    public long mergedWeight() {
        return (long) get(MERGED_WEIGHT);
    }

    public long newWeight() {
        return (long) get(NEW_WEIGHT);
    }

    /// {@return how many numbers were added}
    public long size() {
        // A digest of an earlier release can be heavier than a long.
        return mergedWeight() + Math.min(newWeight(), Long.MAX_VALUE - mergedWeight());
    }

    /// {@return the size in bytes that RedisBloom reports for such a digest}
    public long reportedBytes() {
        return REPORTED_HEADER_BYTES + 16L * room();
    }

    /// Adds the nodes of another digest.
    public void addAll(Nodes nodes) {
        beforeChange();
        long value = value();
        merge(value);
        for (int i = 0; i < nodes.means().length; i++) {
            add(value, nodes.means()[i], nodes.weights()[i]);
        }
    }

    /// Adds a number `weight` times.
    ///
    /// @return false if there is no room for it
    public boolean add(double number, double weight) {
        beforeChange();
        return add(value(), number, weight);
    }

    private static boolean add(long value, double number, double weight) {
        long room = number(value, ROOM);
        if (number(value, MERGED) + number(value, NEW) >= room - 1) {
            merge(value);
        }
        long index = number(value, MERGED) + number(value, NEW);
        if (index >= room) {
            return false;
        }
        put(value, MIN, Double.doubleToRawLongBits(Math.min(real(value, MIN), number)));
        put(value, MAX, Double.doubleToRawLongBits(Math.max(real(value, MAX), number)));
        long mean = value + NODES + 8 * index;
        Memory.putLong(mean, Double.doubleToRawLongBits(number));
        Memory.putLong(mean + 8 * room, Double.doubleToRawLongBits(weight));
        put(value, NEW, number(value, NEW) + 1);
        put(value, NEW_WEIGHT, Double.doubleToRawLongBits(real(value, NEW_WEIGHT) + weight));
        return true;
    }

    /// The nodes of a digest, copied.
    ///
    /// @param size sum of all weights
    @SuppressWarnings("ArrayRecordComponent") // Handed over, and not compared.
    public record Nodes(double[] means, double[] weights, double size, double min, double max) {}

    /// {@return the merged nodes, in ascending order; merges new ones first}
    ///
    /// As in RedisBloom, a single number is not merged, so there are no nodes.
    public Nodes nodes() {
        beforeChange();
        merge();
        return firstNodes(mergedNodes());
    }

    /// {@return the same nodes as [#nodes], without changing the digest}
    public Nodes peekNodes() {
        return isMergeDue(value()) ? merged(value()) : firstNodes(mergedNodes());
    }

    /// Prepares for [#add]. A running snapshot may write the digest now, which merges it.
    ///
    /// @return whether a query or a snapshot has merged the digest since the last number was added
    public boolean beginAdding() {
        beforeChange();
        return newNodes() == 0 && mergedNodes() > 0;
    }

    /// {@return the same nodes for another digest, with a single number that is not merged}
    public Nodes allNodes() {
        beforeChange();
        merge();
        return firstNodes(mergedNodes() + newNodes());
    }

    private Nodes firstNodes(int count) {
        double[] means = doubles(value() + NODES, count);
        double[] weights = doubles(value() + NODES + 8L * room(), count);
        return new Nodes(means, weights, get(MERGED_WEIGHT), min(), max());
    }

    private void merge() {
        merge(value());
    }

    /// Merges what is new in the value at this address, so that it can be written to a file, which has only merged nodes. That
    /// includes a single number.
    public static void mergeToWrite(long value) {
        merge(value);
        if (number(value, NEW) > 0) {
            put(value, MERGED, number(value, NEW));
            put(value, MERGED_WEIGHT, number(value, NEW_WEIGHT));
            put(value, NEW, 0);
            put(value, NEW_WEIGHT, 0);
        }
    }

    private static long number(long value, int field) {
        return Memory.getLong(value + FIRST + 8L * field);
    }

    private static void put(long value, int field, long number) {
        Memory.putLong(value + FIRST + 8L * field, number);
    }

    private static double[] doubles(long address, int count) {
        double[] copy = new double[count];
        for (int i = 0; i < count; i++) {
            copy[i] = Double.longBitsToDouble(Memory.getLong(address + 8L * i));
        }
        return copy;
    }

    private static double real(long value, int field) {
        return Double.longBitsToDouble(number(value, field));
    }

    /// {@return whether there are new nodes to merge} As in RedisBloom, a single number is not merged.
    private static boolean isMergeDue(long value) {
        return number(value, NEW) > 0 && real(value, MERGED_WEIGHT) + real(value, NEW_WEIGHT) > 1;
    }

    private static void merge(long value) {
        if (!isMergeDue(value)) {
            return;
        }
        Nodes nodes = merged(value);
        long count = number(value, MERGED) + number(value, NEW);
        long meansAt = value + NODES;
        long weightsAt = meansAt + 8 * number(value, ROOM);
        Memory.fill(meansAt, 8 * count, (byte) 0);
        Memory.fill(weightsAt, 8 * count, (byte) 0);
        for (int i = 0; i < nodes.means().length; i++) {
            Memory.putLong(meansAt + 8L * i, Double.doubleToRawLongBits(nodes.means()[i]));
            Memory.putLong(weightsAt + 8L * i, Double.doubleToRawLongBits(nodes.weights()[i]));
        }
        put(value, MERGED, nodes.means().length);
        put(value, MERGED_WEIGHT, Double.doubleToRawLongBits(nodes.size()));
        put(value, NEW, 0);
        put(value, NEW_WEIGHT, 0);
        put(value, MERGES, number(value, MERGES) + 1);
    }

    /// {@return all nodes of the value at this address, as they would be after a merge} The value does not change.
    ///
    /// Two neighbours become one node if that one's weight is small enough for its place: heavy nodes are allowed in the middle.
    public static Nodes merged(long value) {
        double size = real(value, MERGED_WEIGHT) + real(value, NEW_WEIGHT);
        int count = (int) (number(value, MERGED) + number(value, NEW));
        double[] means = doubles(value + NODES, count);
        double[] weights = doubles(value + NODES + 8 * number(value, ROOM), count);
        if (!isMergeDue(value)) {
            return new Nodes(means, weights, size, real(value, MIN), real(value, MAX));
        }
        NodeSort.sort(means, weights);
        double normalizer = real(value, COMPRESSION) / (2 * Math.PI * size * Math.log(size));
        int last = 0;
        double before = 0;
        for (int i = 1; i < count; i++) {
            double together = weights[last] + weights[i];
            double limit = together * normalizer;
            double from = before / size;
            double to = (before + together) / size;
            if (limit <= from * (1 - from) && limit <= to * (1 - to)) {
                weights[last] += weights[i];
                means[last] = mean(means[last], means[i], weights[i], weights[last]);
            } else {
                before += weights[last];
                last++;
                weights[last] = weights[i];
                means[last] = means[i];
            }
        }
        return new Nodes(
                Arrays.copyOf(means, last + 1),
                Arrays.copyOf(weights, last + 1),
                // Above 2^53, `size` is rounded differently.
                before + weights[last],
                real(value, MIN),
                real(value, MAX));
    }

    /// {@return the mean of two nodes, rounded as in RedisBloom unless that overflows}
    private static double mean(double low, double high, double highWeight, double bothWeights) {
        double mean = low + (high - low) * highWeight / bothWeights;
        if (Double.isFinite(mean)) {
            return mean;
        }
        double share = highWeight / bothWeights;
        return Math.max(low, Math.min(high, low * (1 - share) + high * share));
    }

    /// Sorts nodes by their means. Nodes with the same mean must come in the order that RedisBloom gives them, because it decides
    /// which are merged.
    private static final class NodeSort {
        /// Above this, many equal numbers would take too long, and their order matters little.
        private static final int QUICK_MAX = 8192;

        private final double[] means;
        private final double[] weights;

        private NodeSort(double[] means, double[] weights) {
            this.means = means;
            this.weights = weights;
        }

        static void sort(double[] means, double[] weights) {
            if (means.length <= QUICK_MAX) {
                new NodeSort(means, weights).quick(0, means.length - 1);
                return;
            }
            Integer[] order = new Integer[means.length];
            Arrays.setAll(order, i -> i);
            double[] oldMeans = means.clone();
            double[] oldWeights = weights.clone();
            Arrays.sort(order, Comparator.comparingDouble(i -> oldMeans[i]));
            for (int i = 0; i < order.length; i++) {
                means[i] = oldMeans[order[i]];
                weights[i] = oldWeights[order[i]];
            }
        }

        /// Quicksort with the middle as pivot. Only the shorter part is a call of its own, so the stack stays short.
        private void quick(int first, int last) {
            int from = first;
            int to = last;
            while (from < to) {
                if (to - from == 1) {
                    if (means[from] > means[to]) {
                        swap(from, to);
                    }
                    return;
                }
                int pivot = partition(from, to);
                if (pivot - from < to - pivot) {
                    quick(from, pivot - 1);
                    from = pivot + 1;
                } else {
                    quick(pivot + 1, to);
                    to = pivot - 1;
                }
            }
        }

        private int partition(int from, int to) {
            int middle = (from + to) / 2;
            double pivot = means[middle];
            swap(middle, to);
            int next = from;
            for (int i = from; i < to; i++) {
                if (means[i] < pivot) {
                    swap(next, i);
                    next++;
                }
            }
            swap(next, to);
            return next;
        }

        private void swap(int left, int right) {
            double mean = means[left];
            double weight = weights[left];
            means[left] = means[right];
            weights[left] = weights[right];
            means[right] = mean;
            weights[right] = weight;
        }
    }
}
