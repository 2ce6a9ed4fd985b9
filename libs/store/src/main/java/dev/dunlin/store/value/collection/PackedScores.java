// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.collection;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.number.Decimal;
import dev.dunlin.formats.number.DoubleParser;
import dev.dunlin.formats.number.ScoreText;
import dev.dunlin.store.value.encoding.Listpack;
import dev.dunlin.store.value.encoding.ListpackElement;
import dev.dunlin.store.value.encoding.PackIndex;

/// A small sorted set in Redis's layout: a listpack of member, score, member, score, in order.
///
/// A score that is an integer is stored as one, any other as its shortest text, as in Redis 7.2. That is also its text in a
/// reply. Parsing it is the expensive step, so a search reads only a few of the scores that it passes.
///
/// Thread: belongs to one thread.
final class PackedScores {
    /// What a pair takes at most besides the text of its member: header and back length of the member, and the score.
    static final int PAIR_OVERHEAD_BYTES_MAX = 5 + 5 + ScoreText.BYTES_MAX + 2;

    private final PackIndex index;

    private final byte[] text = new byte[ScoreText.BYTES_MAX];

    /// Where a member that is stored as an integer is written out as text.
    private final long digits;

    private long memberAddress;
    private int memberBytes;

    /// @param digits native memory of at least 24 bytes
    /// @param index of the listpack that is searched
    PackedScores(long digits, PackIndex index) {
        this.index = index;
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

    /// Java can parse every score that has an exponent or many digits.
    private static double parseOther(long address, int bytes) {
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
        return index.placeInListpack(listpack, 2 * search(listpack, score, address, bytes, false));
    }

    /// {@return how many elements come before a score; those with the same score count only if `behindEqual`}
    int rank(long listpack, double score, boolean behindEqual) {
        return search(listpack, score, 0, 0, behindEqual);
    }

    /// @param member 0 if `behindEqual` decides about the elements with the same score
    /// @return how many pairs come before
    private int search(long listpack, double score, long member, int bytes, boolean behindEqual) {
        int low = 0;
        int high = Listpack.count(listpack) / 2;
        while (low < high) {
            int middle = (low + high) >>> 1;
            double other =
                    comparable(listpack, index.placeInListpack(listpack, 2 * middle + 1), score);
            if (other < score
                    || (other == score
                            && (member == 0
                                    ? behindEqual
                                    : compare(
                                                    listpack,
                                                    index.placeInListpack(listpack, 2 * middle),
                                                    member,
                                                    bytes)
                                            < 0))) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /// {@return a number that compares with `sought` as the score in an element does} The digits before the point mostly suffice.
    private static double comparable(long listpack, int element, double sought) {
        if (Listpack.isInteger(listpack, element)) {
            return Listpack.integer(listpack, element);
        }
        long text = Listpack.stringAddress(listpack, element);
        int bytes = Listpack.stringBytes(listpack, element);
        long whole = 0;
        for (int at = 0; at < bytes; at++) {
            int digit = Memory.getByte(text + at) - '0';
            if (digit < 0 || digit > 9) {
                // An exponent needs exactly one digit before the point.
                if (digit == '.' - '0' && at > 1 && (long) sought != whole) {
                    return whole;
                }
                break;
            }
            whole = whole * 10 + digit;
        }
        return parse(text, bytes);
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
