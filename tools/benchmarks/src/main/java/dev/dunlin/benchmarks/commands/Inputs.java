// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.commands;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.benchmarks.load.Documents;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.SplittableRandom;

/// The values of the placeholders at one place of one operation. They depend only on these fields, so all servers get
/// the same requests, and a later step can undo an earlier one. Text has one char per byte.
///
/// @param operation number of the operation, or of the key while data is loaded
/// @param index number of the repetition
/// @param repetitions how many there are in this operation
record Inputs(long seed, Data data, int operation, int index, int repetitions) {
    /// A prime above any size, so its multiples visit every element once before any comes again.
    private static final long STRIDE = 2_654_435_761L;

    private static final int VALUE_BYTES = 16;
    private static final int COORDINATE_STEPS = 1_000_000;

    Inputs(long seed, Data data, int operation) {
        this(seed, data, operation, 0, 1);
    }

    /// {@return the inputs of one of `count` repetitions within this one}
    Inputs repetition(int number, int count) {
        return new Inputs(seed, data, operation, index * count + number, repetitions * count);
    }

    /// {@return the text of a placeholder}
    ///
    /// @param argument an expression, or empty for the placeholder's default
    String text(String name, String argument) {
        return switch (name) {
            case "=" -> Long.toString(evaluate(argument));
            case "i", "j", "n", "r" -> Long.toString(evaluate(name));
            case "k" ->
                    "key:" + (argument.isEmpty() ? key() : evaluate(argument) % data.keyCount());
            case "m" -> member(element(argument));
            case "x" -> member(data.size() + position());
            case "d" -> Long.toString(integer(element(argument)));
            case "f" -> Double.toString(element(argument) + random(element(argument)).nextDouble());
            case "lon" -> degrees(13, random(element(argument)));
            case "lat" -> degrees(52, random(element(argument)).split());
            case "v" -> letters(argument.isEmpty() ? VALUE_BYTES : (int) evaluate(argument));
            case "bytes" -> bytes((int) evaluate(argument));
            case "vector" -> vector((int) evaluate(argument));
            case "json" -> Documents.order((int) evaluate(argument), fresh().nextLong());
            default -> throw new IllegalArgumentException("no placeholder $" + name);
        };
    }

    /// {@return the value of an expression such as `r+9%n`} It is evaluated from left to right.
    long evaluate(String expression) {
        long value = 0;
        char operator = '+';
        for (int at = 0; at < expression.length(); ) {
            int end = at + 1;
            while (end < expression.length() && Character.isDigit(expression.charAt(end))) {
                end++;
            }
            long operand =
                    switch (expression.charAt(at)) {
                        case 'i' -> index;
                        case 'j' -> operation;
                        case 'n' -> data.size();
                        case 'r' -> pick();
                        default -> Long.parseLong(expression, at, end, 10);
                    };
            value =
                    switch (operator) {
                        case '+' -> value + operand;
                        case '-' -> value - operand;
                        case '*' -> value * operand;
                        case '/' -> value / operand;
                        case '%' -> value % operand;
                        default -> throw new IllegalArgumentException("no operator " + operator);
                    };
            operator = end < expression.length() ? expression.charAt(end) : '+';
            at = end + 1;
        }
        return value;
    }

    private int key() {
        return operation % data.keyCount();
    }

    private long position() {
        return (long) operation * repetitions + index;
    }

    private long pick() {
        return (position() * STRIDE + Math.floorMod(seed, data.size())) % data.size();
    }

    private long element(String argument) {
        return argument.isEmpty() ? pick() : evaluate(argument);
    }

    /// Names have 6 to 15 bytes, and their order is unrelated to their numbers.
    private String member(long element) {
        var random = random(element);
        return "m" + letters(random, random.nextInt(3, 10)) + ":" + Long.toString(element, 36);
    }

    /// Different elements have different integers.
    private long integer(long element) {
        return element * 1000 + random(element).nextInt(1, 1000);
    }

    private static String degrees(int from, SplittableRandom random) {
        return from
                + "."
                + Integer.toString(COORDINATE_STEPS + random.nextInt(COORDINATE_STEPS))
                        .substring(1);
    }

    private String letters(int length) {
        return letters(fresh(), length);
    }

    private static String letters(SplittableRandom random, int length) {
        byte[] text = new byte[length];
        random.nextBytes(text);
        for (int i = 0; i < length; i++) {
            text[i] = (byte) ('a' + (text[i] & 0xff) % 26);
        }
        return new String(text, ISO_8859_1);
    }

    private String bytes(int length) {
        byte[] bytes = new byte[length];
        fresh().nextBytes(bytes);
        return new String(bytes, ISO_8859_1);
    }

    private String vector(int components) {
        var random = fresh();
        var floats = ByteBuffer.allocate(components * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        while (floats.hasRemaining()) {
            floats.putFloat((float) random.nextGaussian());
        }
        return new String(floats.array(), ISO_8859_1);
    }

    /// {@return the random numbers of one element of this key}
    private SplittableRandom random(long element) {
        return new SplittableRandom((seed * STRIDE + key()) * STRIDE + element);
    }

    /// {@return the random numbers of this place}
    private SplittableRandom fresh() {
        return random(-1 - position() * repetitions);
    }
}
