// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.json;

import static dev.dunlin.store.value.json.JsonLayout.POWERS_OF_TEN;
import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.formats.memory.Memory;

/// Reads a number of JSON text. An integer that fits into 64 bits stays one. Any other becomes the nearest double.
///
/// Thread: that of its [JsonParser].
final class NumberParser {
    private static final long TENTH_OF_UNSIGNED_MAX = Long.divideUnsigned(-1L, 10);

    private final JsonScanner text;
    private final BodyWriter writer;

    /// The digits so far, as an unsigned integer.
    private long digits;

    private boolean overflowed;

    NumberParser(JsonScanner text, BodyWriter writer) {
        this.text = text;
        this.writer = writer;
    }

    /// {@return the word of the number at the scanner's position}
    int parse(JsonLimits limits) {
        long start = text.address();
        boolean negative = text.take('-');
        digits = 0;
        overflowed = false;
        if (!text.take('0')) {
            addDigits();
        }
        int places = text.take('.') ? addDigits() : 0;
        if (text.take('e') || text.take('E')) {
            if (!text.take('+')) {
                text.take('-');
            }
            addDigits();
            return nearestDouble(start, limits);
        }
        if (overflowed) {
            return nearestDouble(start, limits);
        }
        if (places == 0 && !negative) {
            return digits < 0 ? writer.number(JsonLayout.UNSIGNED, digits) : writer.integer(digits);
        }
        if (places == 0 && -digits < 0) {
            return writer.integer(-digits);
        }
        if (digits >>> 53 != 0 || places >= POWERS_OF_TEN.length) {
            return nearestDouble(start, limits);
        }
        // Both operands are exact, so their quotient is the nearest double.
        double value = digits / POWERS_OF_TEN[places];
        return writer.decimal(negative ? -value : value);
    }

    /// {@return how many digits there were}
    private int addDigits() {
        int count = 0;
        long sum = digits;
        for (int digit = text.peek() - '0'; digit >= 0 && digit <= 9; digit = text.peek() - '0') {
            if (Long.compareUnsigned(sum, TENTH_OF_UNSIGNED_MAX) >= 0) {
                overflowed |= sum != TENTH_OF_UNSIGNED_MAX || digit > 5;
            }
            sum = sum * 10 + digit;
            count++;
            text.skip();
        }
        if (count == 0) {
            throw text.error("invalid number");
        }
        digits = sum;
        return count;
    }

    private int nearestDouble(long start, JsonLimits limits) {
        int bytes = (int) (text.address() - start);
        if (bytes > limits.numberBytesMax()) {
            throw text.error("number longer than " + limits.numberBytesMax() + " bytes");
        }
        byte[] copy = new byte[bytes];
        Memory.copyOut(start, copy, 0, bytes);
        double value = Double.parseDouble(new String(copy, US_ASCII));
        if (Double.isInfinite(value)) {
            throw text.error("number out of range");
        }
        return writer.decimal(value);
    }
}
