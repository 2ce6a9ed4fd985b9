// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.vector;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.keyspace.VectorLayout;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;

/// Distances from one vector to the elements of a set, and their order.
///
/// Most distances are only compared, so an estimate is enough unless two of them are close. Then the exact distances decide. Every
/// result is therefore that of exact distances (ADR 130).
///
/// Thread: owned by the node's loop; keeps its memory between uses.
final class ElementDistances {
    private final Allocator allocator;
    private final VectorDistance measure = new VectorDistance();

    /// The inverted bits of exact distances by element, so that many equal vectors cost one each.
    private final IdMap known = new IdMap();

    /// Estimates that differ by this much are in the right order. 0 while estimates are exact.
    private float doubt;

    ElementDistances(Allocator allocator) {
        this.allocator = allocator;
    }

    /// Chooses the vector set whose value is at `value`.
    void open(long value) {
        measure.shape(
                Memory.getByte(value + VectorLayout.QUANTIZATION),
                Memory.getInt(value + VectorLayout.DIMENSION));
        doubt = VectorLayout.hasLongVector(value) ? 0 : 2 * measure.estimateError();
    }

    /// {@return whether estimates may differ from exact distances}
    boolean isEstimating() {
        return doubt > 0;
    }

    long content(int ref) {
        return Entry.value(allocator.address(ref));
    }

    /// Measures from this vector on, which is stored like those of the set.
    void from(long vector, float range) {
        known.clear();
        measure.from(vector, range);
        if (doubt > 0 && VectorDistance.isLong(vector, measure.dimension())) {
            doubt = 0;
        }
    }

    /// Measures from this element on.
    void from(int ref) {
        known.clear();
        long content = content(ref);
        measure.from(content + VectorLayout.VECTOR, VectorLayout.range(content));
    }

    float estimate(int ref) {
        return estimateAt(content(ref));
    }

    /// Same as [#estimate], for a caller that has the element's [#content].
    float estimateAt(long content) {
        return doubt > 0 ? measure.estimate(content + VectorLayout.VECTOR) : exactAt(content);
    }

    private float exactAt(long content) {
        return measure.to(content + VectorLayout.VECTOR, VectorLayout.range(content));
    }

    float exact(int ref) {
        return exactAt(content(ref));
    }

    /// {@return the exact distance of an element that has been estimated}
    float exact(int ref, float estimate) {
        if (doubt == 0) {
            return estimate;
        }
        int bits = known.get(ref);
        if (bits == Allocator.NULL) {
            bits = ~Float.floatToIntBits(exact(ref));
            known.add(ref, bits);
        }
        return Float.intBitsToFloat(~bits);
    }

    /// {@return a distance that is no greater than the exact one}
    float lowest(float estimate) {
        return estimate - doubt;
    }

    /// {@return whether the order of two estimates is in doubt}
    boolean areClose(float left, float right) {
        return Math.abs(left - right) < doubt;
    }

    /// {@return the exact distance, or the estimate if both are less than `limit`}
    float exactFrom(float limit, int ref) {
        float estimate = estimate(ref);
        return estimate + doubt < limit ? estimate : exact(ref, estimate);
    }

    /// {@return whether the left element has the lower distance}
    boolean isNearer(int left, float leftEstimate, int right, float rightEstimate) {
        return areClose(leftEstimate, rightEstimate)
                ? exact(left, leftEstimate) < exact(right, rightEstimate)
                : leftEstimate < rightEstimate;
    }

    /// Same as [#areClose(float, float)] for items of a [DistanceHeap].
    boolean itemsAreClose(long left, long right) {
        return doubt > 0 && areClose(DistanceHeap.distance(left), DistanceHeap.distance(right));
    }

    /// {@return an item of a [DistanceHeap] with its exact distance}
    long exactItem(long item) {
        int ref = DistanceHeap.ref(item);
        return DistanceHeap.item(exact(ref, DistanceHeap.distance(item)), ref);
    }

    /// {@return whether the left item of a [DistanceHeap] comes first}
    boolean isBefore(long left, long right) {
        return itemsAreClose(left, right) ? exactItem(left) < exactItem(right) : left < right;
    }

    long heapBytes() {
        return known.heapBytes() + measure.heapBytes();
    }
}
