// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.array;

import dev.dunlin.formats.memory.Memory;
import java.util.BitSet;

/// Excludes most texts that a regular expression does not match, in one pass that is much cheaper than the matcher.
///
/// It is Glushkov's automaton, with a bit for each place in the expression that matches a byte or a boundary. It may pass too much but
/// never too little: it does not count repetitions or check word boundaries, and after 64 places, they share their bits.
///
/// Thread: one object for each expression.
final class RegexFilter {
    /// A part of the expression.
    ///
    /// @param first the places with which a match of it can begin
    /// @param last those with which it can end
    /// @param optional whether a match can do without any place
    record Ends(long first, long last, boolean optional) {
        static final Ends EMPTY = new Ends(0, 0, true);
        static final Ends NOTHING = new Ends(0, 0, false);

        Ends or(Ends other) {
            return new Ends(first | other.first, last | other.last, optional || other.optional);
        }
    }

    private final long[] placesOfByte = new long[256];
    private final long[] followers = new long[Long.SIZE];
    private long placesOfAnyByte;
    private long starts;
    private long ends;
    private int places;

    /// {@return a new place that matches these bytes}
    Ends anyOf(BitSet members) {
        Ends place = place();
        placesOfAnyByte |= place.first;
        for (int c = members.nextSetBit(0); c >= 0 && c < 256; c = members.nextSetBit(c + 1)) {
            placesOfByte[c] |= place.first;
        }
        return place;
    }

    /// {@return a new place that matches the start of the text}
    Ends start() {
        Ends place = place();
        starts |= place.first;
        return place;
    }

    /// {@return a new place that matches the end of the text}
    Ends end() {
        Ends place = place();
        ends |= place.first;
        return place;
    }

    private Ends place() {
        long bit = 1L << (places++ % Long.SIZE);
        return new Ends(bit, bit, false);
    }

    Ends sequence(Ends left, Ends right) {
        connect(left, right);
        return new Ends(
                left.first | (left.optional ? right.first : 0),
                right.last | (right.optional ? left.last : 0),
                left.optional && right.optional);
    }

    /// @param optional whether it may be left out
    /// @param often whether it may come more than once
    Ends repetition(Ends part, boolean optional, boolean often) {
        if (often) {
            connect(part, part);
        }
        return optional ? part.or(Ends.EMPTY) : part;
    }

    private void connect(Ends left, Ends right) {
        for (long rest = left.last; rest != 0; rest &= rest - 1) {
            followers[Long.numberOfTrailingZeros(rest)] |= right.first;
        }
    }

    /// {@return false if the text has no match of the whole expression}
    boolean mayMatch(Ends whole, long address, int bytes) {
        if (whole.optional) {
            return true;
        }
        boolean anchored = (whole.first & placesOfAnyByte) == 0;
        long reached = withBoundaries(whole, 0, bytes == 0 ? starts | ends : starts);
        for (int i = 0; i < bytes && (reached & whole.last) == 0; i++) {
            if (anchored && reached == 0) {
                // No match has begun, and none can begin with a later byte.
                break;
            }
            reached = next(whole, reached) & placesOfByte[Memory.getByte(address + i) & 0xFF];
        }
        return (withBoundaries(whole, reached, ends) & whole.last) != 0;
    }

    /// {@return the places that can come after these} A match can begin anywhere.
    private long next(Ends whole, long reached) {
        long next = whole.first;
        for (long rest = reached; rest != 0; rest &= rest - 1) {
            next |= followers[Long.numberOfTrailingZeros(rest)];
        }
        return next;
    }

    /// Adds the places that match here without a byte.
    private long withBoundaries(Ends whole, long reached, long boundaries) {
        long all = reached;
        for (long more = boundaries; more != 0; all |= more) {
            more = next(whole, all) & boundaries & ~all;
        }
        return all;
    }
}
