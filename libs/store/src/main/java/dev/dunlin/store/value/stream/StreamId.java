// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.stream;

import static java.nio.charset.StandardCharsets.US_ASCII;

/// The id of a stream entry: milliseconds and a sequence number, both unsigned.
///
/// Mutable, so that code that works with ids can reuse a few objects instead of allocating new ones.
///
/// Thread: belongs to one thread.
public final class StreamId {
    private long ms;
    private long seq;

    public long ms() {
        return ms;
    }

    public long seq() {
        return seq;
    }

    public StreamId set(long milliseconds, long sequence) {
        ms = milliseconds;
        seq = sequence;
        return this;
    }

    public StreamId set(StreamId other) {
        return set(other.ms, other.seq);
    }

    /// Becomes the lowest id, which no entry can have.
    public StreamId setMin() {
        return set(0, 0);
    }

    /// Becomes the highest id.
    public StreamId setMax() {
        return set(-1, -1);
    }

    public boolean isMin() {
        return (ms | seq) == 0;
    }

    public boolean isMax() {
        return (ms & seq) == -1;
    }

    /// Becomes the next id.
    ///
    /// @return false when there is none; then it has become the lowest id
    public boolean increment() {
        seq++;
        if (seq == 0) {
            ms++;
            return ms != 0;
        }
        return true;
    }

    /// Becomes the previous id.
    ///
    /// @return false when there is none; then it has become the highest id
    public boolean decrement() {
        seq--;
        if (seq == -1) {
            ms--;
            return ms != -1;
        }
        return true;
    }

    /// {@return a negative number, 0 or a positive number, as this id is lower than, the same as, or higher than the other one}
    public int comparedTo(long milliseconds, long sequence) {
        return compare(ms, seq, milliseconds, sequence);
    }

    public int comparedTo(StreamId other) {
        return compare(ms, seq, other.ms, other.seq);
    }

    /// {@return a negative number, 0 or a positive number, as the left id is lower than, the same as, or higher than the right
    /// one}
    public static int compare(long leftMs, long leftSeq, long rightMs, long rightSeq) {
        int order = Long.compareUnsigned(leftMs, rightMs);
        return order != 0 ? order : Long.compareUnsigned(leftSeq, rightSeq);
    }

    /// {@return the text of an id}
    public static byte[] text(long milliseconds, long sequence) {
        return (Long.toUnsignedString(milliseconds) + "-" + Long.toUnsignedString(sequence))
                .getBytes(US_ASCII);
    }

    @Override
    public String toString() {
        return Long.toUnsignedString(ms) + "-" + Long.toUnsignedString(seq);
    }
}
