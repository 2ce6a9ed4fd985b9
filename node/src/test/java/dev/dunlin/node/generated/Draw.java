// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.generated;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;

/// The random choices of one series: numbers, sizes and strings, which are either usual or at a boundary.
///
/// A string has one char for each byte.
final class Draw {
    /// The powers of two at which an integer changes its encoding, loses precision or overflows.
    private static final List<Integer> BITS =
            List.of(
                    6, 7, 8, 12, 13, 15, 16, 23, 24, 31, 31, 32, 32, 48, 53, 60, 61, 62, 63, 63, 63,
                    63, 64);

    private final Random random;
    private final int boundaryPercent;
    private final int names;
    private final long seed;

    Draw(long seed) {
        this.seed = seed;
        // The first numbers of Random are alike for neighbouring seeds.
        random = new Random(new SplittableRandom(seed).nextLong());
        boundaryPercent = of(List.of(3, 10, 10, 30));
        names = of(List.of(4, 12, 150, 1500));
    }

    int below(int bound) {
        return random.nextInt(bound);
    }

    /// {@return a number that is the same for a topic all through the series}
    int constant(String topic, int bound) {
        return new SplittableRandom(31 * seed + topic.hashCode()).nextInt(bound);
    }

    boolean percent(int chance) {
        return below(100) < chance;
    }

    /// {@return whether the next value is to be an unusual one}
    boolean boundary() {
        return percent(boundaryPercent);
    }

    <T> T of(List<T> choices) {
        return choices.get(below(choices.size()));
    }

    /// {@return one of the words that are separated by spaces}
    String word(String choices) {
        return of(Arrays.asList(choices.split(" ", -1)));
    }

    /// {@return a power of two from 4 to 2^bitsMax, or a number next to it}
    int threshold(int bitsMax) {
        return (4 << below(bitsMax - 1)) + below(4) - 1;
    }

    String usualInteger() {
        return Integer.toString(
                percent(70) ? below(5) : percent(40) ? -1 - below(4) : below(names + 100));
    }

    String integer() {
        return boundary() ? boundaryInteger() : usualInteger();
    }

    String boundaryInteger() {
        BigInteger number =
                BigInteger.ONE
                        .shiftLeft(of(BITS))
                        .add(BigInteger.valueOf(of(List.of(-2, -1, -1, 0, 0, 1))));
        return (percent(30) ? number.negate() : number).toString();
    }

    String usualDecimal() {
        return percent(50) ? usualInteger() : Double.toString((below(2000) - 500) / 100.0);
    }

    String decimal() {
        return boundary() ? boundaryDecimal() : usualDecimal();
    }

    String boundaryDecimal() {
        return percent(20)
                ? boundaryInteger()
                : (percent(35) ? "-" : "")
                        + word(
                                "0 0.0 inf nan 1.7976931348623157e308 1.7e308 1e308 9e307 1e309 1e154 3.4028235e38 65504"
                                        + " 4.9e-324 2.2250738585072014e-308 1e-45 1e-9 0.9999999999999999 1e17 1e21 1e4000");
    }

    /// {@return the number in a name} Small ones come often, so that commands meet the same elements.
    int nameNumber() {
        return below(percent(40) ? 4 : names);
    }

    String string() {
        if (!boundary()) {
            return of(List.of("", "", "f", "m")) + nameNumber();
        }
        return switch (below(7)) {
            case 0 -> of(List.of("", " ", "007", "+1", "\0", "\r\n", "\u00ff"));
            case 1 -> boundaryInteger();
            case 2 -> decimal();
            case 3 -> bytes(threshold(8));
            default -> word("x y \0 \u00ff").repeat(threshold(percent(85) ? 8 : 16));
        };
    }

    private String bytes(int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return new String(bytes, ISO_8859_1);
    }
}
