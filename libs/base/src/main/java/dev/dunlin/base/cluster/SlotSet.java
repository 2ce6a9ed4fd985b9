// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import dev.dunlin.base.Invariant;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// An immutable set of slots.
///
/// The wire form is 2,048 bytes in which slot `s` is bit `s & 7`, counted from the least
/// significant, of byte `s >> 3`. That is the little-endian form of the longs kept here.
public final class SlotSet {
    /// Length of the wire form.
    public static final int BYTES = Slot.COUNT / Byte.SIZE;

    /// No slot.
    public static final SlotSet EMPTY = new SlotSet(new long[0]);

    /// Every slot.
    public static final SlotSet ALL = EMPTY.complement();

    private static final int WORDS = Slot.COUNT / Long.SIZE;

    /// Never written after construction. The last word is not zero, so equal sets have equal arrays.
    private final long[] words;

    private final int count;

    /// Takes ownership of `words`.
    private SlotSet(long[] words) {
        int length = words.length;
        while (length > 0 && words[length - 1] == 0) {
            length--;
        }
        this.words = length == words.length ? words : Arrays.copyOf(words, length);
        int bits = 0;
        for (long word : this.words) {
            // Slots come in ranges, so most words are empty or full.
            if (word != 0) {
                bits += word == -1 ? Long.SIZE : Long.bitCount(word);
            }
        }
        this.count = bits;
    }

    /// {@return the set of these slots}
    public static SlotSet of(int... slots) {
        var builder = builder();
        for (int slot : slots) {
            builder.add(slot);
        }
        return builder.build();
    }

    /// {@return the slots of `range`}
    public static SlotSet of(SlotRange range) {
        return builder().add(range).build();
    }

    /// {@return the set whose wire form is the first [#BYTES] bytes of `bytes`}
    public static SlotSet fromBytes(byte[] bytes) {
        Invariant.check(bytes.length >= BYTES, "a slot bitmap has 2048 bytes", bytes.length);
        var words = new long[WORDS];
        ByteBuffer.wrap(bytes, 0, BYTES).order(ByteOrder.LITTLE_ENDIAN).asLongBuffer().get(words);
        return new SlotSet(words);
    }

    /// {@return an empty builder}
    public static Builder builder() {
        return EMPTY.toBuilder();
    }

    /// {@return a builder that starts with the slots of this set}
    public Builder toBuilder() {
        return new Builder(Arrays.copyOf(words, WORDS));
    }

    /// {@return the wire form}
    public byte[] toBytes() {
        var bytes = new byte[BYTES];
        ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).asLongBuffer().put(words);
        return bytes;
    }

    public boolean contains(int slot) {
        return slot >> 6 < words.length && (words[slot >> 6] & 1L << slot) != 0;
    }

    /// {@return how many slots are in the set}
    public int count() {
        return count;
    }

    public boolean isEmpty() {
        return count == 0;
    }

    /// {@return the smallest slot in the set that is `from` or greater, or -1}
    public int next(int from) {
        for (int i = from >> 6; i < words.length; i++) {
            long present = words[i] & (i == from >> 6 ? -1L << from : -1L);
            if (present != 0) {
                return i * Long.SIZE + Long.numberOfTrailingZeros(present);
            }
        }
        return -1;
    }

    /// Calls `action` for each slot, ascending.
    public void forEach(IntConsumer action) {
        for (int slot = next(0); slot >= 0; slot = next(slot + 1)) {
            action.accept(slot);
        }
    }

    /// {@return whether the two sets have a slot in common}
    public boolean intersects(SlotSet other) {
        for (int i = sharedWords(other) - 1; i >= 0; i--) {
            if ((words[i] & other.words[i]) != 0) {
                return true;
            }
        }
        return false;
    }

    /// {@return whether every slot of `other` is in this set}
    public boolean containsAll(SlotSet other) {
        return other.minus(this).isEmpty();
    }

    public SlotSet union(SlotSet other) {
        if (words.length < other.words.length) {
            return other.union(this);
        }
        if (other.isEmpty() || equals(other)) {
            return this;
        }
        long[] result = words.clone();
        for (int i = 0; i < other.words.length; i++) {
            result[i] |= other.words[i];
        }
        return new SlotSet(result);
    }

    public SlotSet minus(SlotSet other) {
        if (!intersects(other)) {
            return this;
        }
        long[] result = words.clone();
        for (int i = sharedWords(other) - 1; i >= 0; i--) {
            result[i] &= ~other.words[i];
        }
        return new SlotSet(result);
    }

    public SlotSet intersect(SlotSet other) {
        if (!intersects(other)) {
            return EMPTY;
        }
        var result = new long[sharedWords(other)];
        for (int i = 0; i < result.length; i++) {
            result[i] = words[i] & other.words[i];
        }
        return new SlotSet(result);
    }

    /// {@return the slots that are not in this set}
    public SlotSet complement() {
        long[] result = Arrays.copyOf(words, WORDS);
        for (int i = 0; i < result.length; i++) {
            result[i] = ~result[i];
        }
        return new SlotSet(result);
    }

    public SlotSet with(int slot) {
        return contains(slot) ? this : toBuilder().add(slot).build();
    }

    public SlotSet without(int slot) {
        return contains(slot) ? toBuilder().remove(slot).build() : this;
    }

    /// {@return the maximal ranges of the set, ascending; empty for the empty set}
    public List<SlotRange> ranges() {
        var ranges = new ArrayList<SlotRange>();
        int first = next(0);
        while (first >= 0) {
            int end = nextAbsent(first);
            ranges.add(new SlotRange(first, end - 1));
            first = next(end);
        }
        return ranges;
    }

    /// {@return the first slot from `from` on that is not in the set, or [Slot#COUNT]}
    public int nextAbsent(int from) {
        for (int i = from >> 6; i < words.length; i++) {
            long absent = ~words[i] & (i == from >> 6 ? -1L << from : -1L);
            if (absent != 0) {
                return i * Long.SIZE + Long.numberOfTrailingZeros(absent);
            }
        }
        return Math.clamp(from, words.length * Long.SIZE, Slot.COUNT);
    }

    private int sharedWords(SlotSet other) {
        return Math.min(words.length, other.words.length);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof SlotSet set
                        && count == set.count
                        && Arrays.equals(words, set.words));
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(words);
    }

    /// {@return the slots in a text like that of [#toString]}
    ///
    /// @throws IllegalArgumentException when it is not one
    public static SlotSet parse(String text) {
        if (text.isEmpty()) {
            return EMPTY;
        }
        Builder slots = builder();
        for (String range : text.split(" ", -1)) {
            if (!range.isEmpty()) {
                int dash = range.indexOf('-');
                int first = Integer.parseInt(dash < 0 ? range : range.substring(0, dash));
                int last = dash < 0 ? first : Integer.parseInt(range.substring(dash + 1));
                slots.add(new SlotRange(first, last));
            }
        }
        return new SlotSet(slots.words);
    }

    /// {@return the ranges, separated by spaces, as `CLUSTER NODES` prints them}
    @Override
    public String toString() {
        var text = new StringBuilder();
        for (SlotRange range : ranges()) {
            text.append(text.isEmpty() ? "" : " ").append(range);
        }
        return text.toString();
    }

    /// A mutable set of slots from which a [SlotSet] is built. Thread: one owner.
    public static final class Builder {
        private final long[] words;

        private Builder(long[] words) {
            this.words = words;
        }

        public Builder add(int slot) {
            words[checked(slot) >> 6] |= 1L << slot;
            return this;
        }

        public Builder add(SlotRange range) {
            for (int i = range.first() >> 6; i <= range.last() >> 6; i++) {
                words[i] |= mask(range, i);
            }
            return this;
        }

        public Builder addAll(SlotSet set) {
            for (int i = 0; i < set.words.length; i++) {
                words[i] |= set.words[i];
            }
            return this;
        }

        public Builder remove(int slot) {
            words[checked(slot) >> 6] &= ~(1L << slot);
            return this;
        }

        public Builder remove(SlotRange range) {
            for (int i = range.first() >> 6; i <= range.last() >> 6; i++) {
                words[i] &= ~mask(range, i);
            }
            return this;
        }

        public Builder removeAll(SlotSet set) {
            for (int i = 0; i < set.words.length; i++) {
                words[i] &= ~set.words[i];
            }
            return this;
        }

        public boolean contains(int slot) {
            return (words[checked(slot) >> 6] & 1L << slot) != 0;
        }

        /// {@return the set as it is now; the builder can still be used afterwards}
        public SlotSet build() {
            return new SlotSet(words.clone());
        }

        /// {@return the bits of a range in one of the words that it touches}
        private static long mask(SlotRange range, int word) {
            long fromFirst = word == range.first() >> 6 ? -1L << range.first() : -1L;
            long toLast = word == range.last() >> 6 ? -1L >>> ~range.last() : -1L;
            return fromFirst & toLast;
        }

        private static int checked(int slot) {
            if (!Slot.valid(slot)) {
                throw new IllegalArgumentException("not a slot: " + slot);
            }
            return slot;
        }
    }
}
