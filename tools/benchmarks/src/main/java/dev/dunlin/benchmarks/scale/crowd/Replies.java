// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.crowd;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Reads replies without keeping them, because those of a crowd take gigabytes.
///
/// Thread: one.
final class Replies {
    private static final int BUFFER_BYTES = 32 << 10;

    /// What the replies to one round had.
    ///
    /// @param bulkBytes the length of all bulk strings
    /// @param numbers the first four bytes of each bulk string, if they were asked for
    /// @param errors the first error of each code
    record Summary(long bulkBytes, List<Integer> numbers, List<String> errors) {}

    private final InputStream in;
    private final Throttle throttle;
    private final boolean keepsNumbers;
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private final List<Integer> numbers = new ArrayList<>();
    private final List<String> errors = new ArrayList<>();
    private int position;
    private int end;

    Replies(InputStream in, Throttle throttle, boolean keepsNumbers) {
        this.in = in;
        this.throttle = throttle;
        this.keepsNumbers = keepsNumbers;
    }

    Summary read(int replies) throws IOException {
        numbers.clear();
        errors.clear();
        long bulkBytes = 0;
        for (long left = replies; left > 0; left--) {
            byte type = next();
            switch (type) {
                case '*' -> left += length();
                case '$' -> bulkBytes += bulk();
                case '-' -> error(line());
                case '+', ':' -> line();
                default -> throw new IOException("a reply begins with the byte " + type);
            }
        }
        return new Summary(bulkBytes, List.copyOf(numbers), List.copyOf(errors));
    }

    private void error(String error) {
        String code = error.split(" ", 2)[0];
        if (errors.stream().noneMatch(known -> known.startsWith(code))) {
            errors.add(error);
        }
    }

    private int bulk() throws IOException {
        int length = length();
        if (length == 0) {
            // No value is empty, so this is nil, which has no second line.
            return 0;
        }
        int left = length;
        if (keepsNumbers) {
            numbers.add(ByteBuffer.wrap(new byte[] {next(), next(), next(), next()}).getInt());
            left -= Integer.BYTES;
        }
        while (left > end - position) {
            left -= end - position;
            fill();
        }
        position += left;
        if (next() != '\r' || next() != '\n') {
            throw new IOException("a bulk string does not end after " + length + " bytes");
        }
        return length;
    }

    /// {@return the length of an array or a bulk string; 0 for nil}
    private int length() throws IOException {
        int length = 0;
        for (byte digit = next(); digit != '\n'; digit = next()) {
            if (digit == '-') {
                line();
                return 0;
            }
            length = digit == '\r' ? length : 10 * length + digit - '0';
        }
        return length;
    }

    private String line() throws IOException {
        var line = new StringBuilder();
        for (byte next = next(); next != '\n'; next = next()) {
            line.append((char) next);
        }
        return line.toString().strip();
    }

    private byte next() throws IOException {
        if (position == end) {
            fill();
        }
        return buffer[position++];
    }

    private void fill() throws IOException {
        position = 0;
        end = in.read(buffer);
        if (end < 0) {
            throw new EOFException(
                    "the server closed the connection"
                            + (errors.isEmpty() ? "" : " after " + errors));
        }
        throttle.moved(end);
    }
}
