// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.load;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.lang.foreign.MemorySegment;

/// Counts one connection's replies and rejects any that the command cannot have.
///
/// Replies may come in pieces of any size. The reader understands lines (`+:_,#`), bulks (`$`) and arrays
/// (`*~%`) of any depth. It checks the type of each reply, the length of a value if it is known, and the end of every
/// bulk, but neither the text of lines nor the content of arrays. An error is always wrong, even in an array.
public final class ReplyReader {
    /// The first bytes of all replies but errors.
    private static final String TYPES = "+:_,#$*~%";

    /// Bulks may be of any length, and nil.
    static final long ANY_LENGTH = -1;

    private static final int ERROR_TEXT_MAX = 200;

    private enum State {
        TYPE,
        LINE,
        LENGTH,
        BULK
    }

    private final String expectedTypes;
    private final long expectedBulkBytes;
    private State state = State.TYPE;
    private boolean array;
    private boolean map;
    private boolean nil;
    private long length;
    private long left;

    /// Number of values that the current reply still lacks; 0 between replies.
    private long open;

    /// @param expectedTypes the first bytes that a reply can have
    /// @param bulkBytes the length that every bulk must have, or [#ANY_LENGTH]
    ReplyReader(String expectedTypes, long bulkBytes) {
        this.expectedTypes = expectedTypes;
        this.expectedBulkBytes = bulkBytes;
    }

    /// {@return a reader that rejects only errors}
    public static ReplyReader ofAnyType() {
        return new ReplyReader(TYPES, ANY_LENGTH);
    }

    /// {@return how many replies ended within the first `bytes` bytes of `input`}
    ///
    /// @throws WrongReply at an error reply, or one of another type or length than expected
    public int read(MemorySegment input, int bytes) throws WrongReply {
        int ended = 0;
        int at = 0;
        while (at < bytes) {
            switch (state) {
                case TYPE -> {
                    begin(input, at, bytes);
                    at++;
                }
                case LINE -> {
                    at = lineEnd(input, at, bytes);
                    if (at < bytes) {
                        at++;
                        ended += valueEnded(0);
                    }
                }
                case LENGTH -> {
                    at = readLength(input, at, bytes);
                    if (state == State.TYPE) {
                        ended += valueEnded(array && !nil ? (map ? 2 : 1) * length : 0);
                    }
                }
                case BULK -> {
                    int step = (int) Math.min(left, bytes - at);
                    at += step;
                    left -= step;
                    if (left == 0) {
                        if (input.get(JAVA_BYTE, at - 1L) != '\n') {
                            throw new WrongReply("a bulk does not end where its length says");
                        }
                        ended += valueEnded(0);
                    }
                }
            }
        }
        return ended;
    }

    private void begin(MemorySegment input, int at, int bytes) throws WrongReply {
        byte type = input.get(JAVA_BYTE, at);
        if ((open == 0 ? expectedTypes : TYPES).indexOf(type) < 0) {
            throw unexpected(input, at, bytes);
        }
        if (open == 0) {
            open = 1;
        }
        length = 0;
        nil = false;
        map = type == '%';
        array = type == '*' || type == '~' || map;
        state = array || type == '$' ? State.LENGTH : State.LINE;
    }

    /// Notes that a value is complete, except for its elements.
    ///
    /// @return 1 when this completes the reply, else 0
    private int valueEnded(long elements) {
        open += elements - 1;
        state = State.TYPE;
        return open == 0 ? 1 : 0;
    }

    /// Reads the digits of a length. At their end the state is set to what comes next: the bytes of a bulk, or another value.
    private int readLength(MemorySegment input, int from, int bytes) throws WrongReply {
        int at = from;
        while (at < bytes) {
            byte b = input.get(JAVA_BYTE, at++);
            if (b >= '0' && b <= '9' && length < Integer.MAX_VALUE) {
                length = length * 10 + (b - '0');
            } else if (b == '\n') {
                lengthEnded();
                return at;
            } else if (b == '-') {
                nil = true;
            } else if (b != '\r') {
                throw new WrongReply("a length that is no number");
            }
        }
        return at;
    }

    private void lengthEnded() throws WrongReply {
        if (array || (nil && expectedBulkBytes == ANY_LENGTH)) {
            state = State.TYPE;
            return;
        }
        if (nil) {
            throw new WrongReply("a nil where a value was loaded before");
        }
        if (expectedBulkBytes != ANY_LENGTH && length != expectedBulkBytes) {
            throw new WrongReply("a value of " + length + " bytes instead of " + expectedBulkBytes);
        }
        left = length + 2;
        state = State.BULK;
    }

    private static int lineEnd(MemorySegment input, int from, int bytes) {
        int at = from;
        while (at < bytes && input.get(JAVA_BYTE, at) != '\n') {
            at++;
        }
        return at;
    }

    private WrongReply unexpected(MemorySegment input, int at, int bytes) {
        int end = Math.min(lineEnd(input, at, bytes), at + ERROR_TEXT_MAX);
        byte[] text = input.asSlice(at, end - at).toArray(JAVA_BYTE);
        return new WrongReply(
                "expected a reply of type '"
                        + expectedTypes
                        + "' and got: "
                        + new String(text, ISO_8859_1).strip());
    }
}
