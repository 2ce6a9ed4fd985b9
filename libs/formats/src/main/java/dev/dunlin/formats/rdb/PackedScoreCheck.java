// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import dev.dunlin.formats.number.DoubleParser;
import dev.dunlin.formats.number.ScoreText;
import dev.dunlin.formats.number.Wide;
import java.util.Arrays;

/// Checks whether the listpack of a sorted set is in order, and has each score in the form that a node would give it.
///
/// A listpack that fails is not invalid. Its elements are then read one by one, which finds any damage.
///
/// Thread: that of the value's reader.
final class PackedScoreCheck {
    /// Decimals of up to so many digits are all different doubles, so each is the shortest text of its double.
    private static final int UNIQUE_DIGITS_MAX = 15;

    /// A score with up to so many decimals is always written without an exponent.
    private static final int PLAIN_PLACES_MAX = 6;

    private final PackedElements pairs;
    private final RdbDecoder decoder;
    private final byte[] written = new byte[ScoreText.BYTES_MAX];

    private PackedScoreCheck(PackedElements pairs, RdbDecoder decoder) {
        this.pairs = pairs;
        this.decoder = decoder;
    }

    /// @param pairs on the Java heap; afterwards it is at its start again
    static boolean passes(PackedElements pairs, RdbDecoder decoder) {
        int start = pairs.cursor;
        boolean passes = new PackedScoreCheck(pairs, decoder).isInOrder();
        pairs.cursor = start;
        return passes;
    }

    private boolean isInOrder() {
        int previous = -1;
        double previousScore = 0;
        for (int member = pairs.cursor; pairs.next(); member = pairs.cursor) {
            pairs.next();
            double score = pairs.isInteger() ? integerScore(pairs.integer()) : textScore();
            if (Double.isNaN(score)) {
                return false;
            }
            if (previous >= 0
                    && (score < previousScore
                            || (score == previousScore
                                    && Arrays.compareUnsigned(textAt(previous), textAt(member))
                                            >= 0))) {
                return false;
            }
            previous = member;
            previousScore = score;
        }
        return true;
    }

    private byte[] textAt(int element) {
        int cursor = pairs.cursor;
        pairs.cursor = element;
        pairs.next();
        pairs.cursor = cursor;
        return pairs.element().array();
    }

    private static double integerScore(long integer) {
        double score = (double) integer;
        return ScoreText.isInteger(score) && (long) score == integer ? score : Double.NaN;
    }

    /// {@return the score in the current element, or NaN if a node would write it in another way}
    private double textScore() {
        byte[] text = pairs.blob().array();
        int end = pairs.textIndex() + pairs.textBytes();
        boolean negative = text[pairs.textIndex()] == '-';
        int first = pairs.textIndex() + (negative ? 1 : 0);
        int point = -1;
        long whole = 0;
        long digits = 0;
        for (int at = first; at < end; at++) {
            int digit = text[at] - '0';
            if (digit >= 0 && digit <= 9) {
                digits = digits * 10 + digit;
            } else if (text[at] == '.' && point < 0) {
                point = at;
                whole = digits;
                digits = 0;
            } else {
                return otherScore();
            }
        }
        int count = end - first - 1;
        if (point <= first || count > Wide.PLACES_MAX) {
            return otherScore();
        }
        int places = end - point - 1;
        double size = DoubleParser.nearest(whole, digits, places);
        double score = negative ? -size : size;
        boolean surelyShortest =
                count <= UNIQUE_DIGITS_MAX
                        && places >= 1
                        && places <= PLAIN_PLACES_MAX
                        && text[end - 1] != '0'
                        && (text[first] != '0' || point == first + 1);
        return surelyShortest ? score : ifWrittenSo(score);
    }

    private double otherScore() {
        try {
            return ifWrittenSo(decoder.parseScore(pairs.element()));
        } catch (RdbFormatException _) {
            // It is thrown again when the elements are read.
            return Double.NaN;
        }
    }

    private double ifWrittenSo(double score) {
        int from = pairs.textIndex();
        boolean same =
                !ScoreText.isInteger(score)
                        && Arrays.equals(
                                written,
                                0,
                                ScoreText.write(score, written),
                                pairs.blob().array(),
                                from,
                                from + pairs.textBytes());
        return same ? score : Double.NaN;
    }
}
