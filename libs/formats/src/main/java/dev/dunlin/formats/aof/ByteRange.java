// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.aof;

/// A part of a file, from `start` to before `end`.
public record ByteRange(long start, long end) {
    public static final ByteRange NONE = new ByteRange(0, 0);

    public boolean isEmpty() {
        return end <= start;
    }

    public boolean contains(long offset) {
        return offset >= start && offset < end;
    }

    /// {@return the smallest range that contains both}
    public ByteRange span(ByteRange other) {
        if (isEmpty() || other.isEmpty()) {
            return isEmpty() ? other : this;
        }
        return new ByteRange(Math.min(start, other.start), Math.max(end, other.end));
    }

    /// {@return the part of it below `limit`}
    public ByteRange below(long limit) {
        return isEmpty() || limit <= start ? NONE : new ByteRange(start, Math.min(end, limit));
    }
}
