// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.collection;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.number.Decimal;
import dev.dunlin.formats.number.DoubleParser;
import dev.dunlin.formats.number.ScoreText;
import dev.dunlin.store.value.encoding.Listpack;
import dev.dunlin.store.value.encoding.ListpackElement;

/// A small sorted set in Redis's layout: a listpack of member, score, member, score, in order.
///
/// A score that is an integer is stored as one, any other as its shortest text, as in Redis 7.2. That is also its text in a
/// reply. Parsing it is the expensive step, so a search reads only a few of the scores that it passes.
///
/// Thread: belongs to one thread.
final class PackedScores {
    /// What a pair takes at most besides the text of its member: header and back length of the member, and the score.
    static final int PAIR_OVERHEAD_BYTES_MAX = 5 + 5 + ScoreText.BYTES_MAX + 2;

    /// A search first looks at one in so many pairs, then at one in a quarter of that, and so on.
    private static final int FIRST_STRIDE = 16;

    private final byte[] text = new byte[ScoreText.BYTES_MAX];

    /// Where a member that is stored as an integer is written out as text.
    private final long digits;

    private long memberAddress;
    private int memberBytes;

    /// How many pairs come before the place that the last search has found.
    private int passed;

    /// @param digits native memory of at least 24 bytes
    PackedScores(long digits) {
        this.digits = digits;
    }

    /// Sets `element` to a score.
    void score(ListpackElement element, double score) {
        if (ScoreText.isInteger(score)) {
            element.ofInteger((long) score);
        } else {
            element.ofBytes(text, 0, ScoreText.write(score, text));
        }
    }

    /// {@return the score in an element of a listpack}
    static double score(long listpack, int element) {
        return Listpack.isInteger(listpack, element)
                ? Listpack.integer(listpack, element)
                : parse(
                        Listpack.stringAddress(listpack, element),
                        Listpack.stringBytes(listpack, element));
    }

    /// Reads a text that [ScoreText] has written.
    private static double parse(long address, int bytes) {
        double simple = DoubleParser.parseShort(address, bytes);
        return Double.isNaN(simple) ? parseOther(address, bytes) : simple;
    }

    /// Java can parse every score, except for infinities (`inf`).
    private static double parseOther(long address, int bytes) {
        if (Memory.getByte(address + bytes - 1) == 'f') {
            return Memory.getByte(address) == '-'
                    ? Double.NEGATIVE_INFINITY
                    : Double.POSITIVE_INFINITY;
        }
        byte[] copy = new byte[bytes];
        Memory.copyOut(address, copy, 0, bytes);
        return Double.parseDouble(new String(copy, ISO_8859_1));
    }

    /// Makes the text of a member available in [#memberAddress] and [#memberBytes].
    void member(long listpack, int element) {
        if (Listpack.isInteger(listpack, element)) {
            memberAddress = digits;
            memberBytes =
                    (int) (Decimal.write(digits, Listpack.integer(listpack, element)) - digits);
        } else {
            memberAddress = Listpack.stringAddress(listpack, element);
            memberBytes = Listpack.stringBytes(listpack, element);
        }
    }

    long memberAddress() {
        return memberAddress;
    }

    int memberBytes() {
        return memberBytes;
    }

    /// {@return the first element at or after this score and member, or the end when there is none}
    int place(long listpack, double score, long address, int bytes) {
        return search(listpack, score, address, bytes, false);
    }

    /// {@return how many elements come before a score; those with the same score count only if `behindEqual`}
    int rank(long listpack, double score, boolean behindEqual) {
        search(listpack, score, 0, 0, behindEqual);
        return passed;
    }

    /// @param member 0 if `behindEqual` decides about the elements with the same score
    private int search(long listpack, double score, long member, int bytes, boolean behindEqual) {
        int at = Listpack.first(listpack);
        int pairs = Listpack.count(listpack) / 2;
        int before = 0;
        int stride = FIRST_STRIDE;
        while (stride > 0) {
            if (stride > pairs - before) {
                stride /= 4;
                continue;
            }
            int probe = Listpack.skipExisting(listpack, at, 2 * (stride - 1));
            int scoreAt = Listpack.next(listpack, probe);
            double other = score(listpack, scoreAt);
            if (other < score
                    || (other == score
                            && (member == 0
                                    ? behindEqual
                                    : compare(listpack, probe, member, bytes) < 0))) {
                at = Listpack.next(listpack, scoreAt);
                before += stride;
            } else {
                pairs = before + stride - 1;
            }
        }
        passed = before;
        return at;
    }

    /// {@return how many elements come before a member when only members are compared; the member itself counts only if
    /// `behindEqual`}
    int rank(long listpack, long address, int bytes, boolean behindEqual) {
        int rank = 0;
        int at = Listpack.first(listpack);
        while (!Listpack.isEnd(listpack, at)) {
            int order = compare(listpack, at, address, bytes);
            if (order > 0 || (order == 0 && !behindEqual)) {
                return rank;
            }
            rank++;
            at = Listpack.next(listpack, Listpack.next(listpack, at));
        }
        return rank;
    }

    private int compare(long listpack, int element, long address, int bytes) {
        member(listpack, element);
        return Memory.compare(memberAddress, memberBytes, address, bytes);
    }
}
