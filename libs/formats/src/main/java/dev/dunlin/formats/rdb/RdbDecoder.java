// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.formats.codec.IntegerText;
import dev.dunlin.formats.codec.Lzf;
import dev.dunlin.formats.memory.Blob;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads lengths, strings and floating-point numbers as RDB files encode them.
///
/// ```
/// 00llllll            length 0..63                       11000000 + i8     a string: the integer in decimal
/// 01llllll llllllll   length 0..16383                    11000001 + i16    the same
/// 10000000 + u32 BE   length                             11000010 + i32    the same
/// 10000001 + u64 BE   length                             11000011 + c u .. a string of u bytes, LZF in c bytes
/// ```
///
/// Thread: one reader.
final class RdbDecoder {
    private static final int LENGTH_32 = 0x80;
    private static final int LENGTH_64 = 0x81;
    private static final int STRING_INT8 = 0xc0;
    private static final int STRING_INT16 = 0xc1;
    private static final int STRING_INT32 = 0xc2;
    private static final int STRING_LZF = 0xc3;

    /// More than any writer needs for a double.
    private static final int SCORE_CHARS_MAX = 128;

    /// Keys and names stay on the Java heap, where a few copies must fit. Commands refuse longer ones too.
    private static final long NAME_BYTES_MAX = Runtime.getRuntime().maxMemory() / 5;

    /// A node below 1 GiB had a heap of 256 MB up to version 1.2.0, and must still load the names that it stored. Loading needs one copy.
    private static final long STORED_NAME_BYTES_MAX =
            Math.min(50L << 20, Runtime.getRuntime().maxMemory() / 2);

    /// What the field names of a file's [HashTemplates] may take of the Java heap.
    static final long FILE_TEMPLATE_BYTES_MAX = Runtime.getRuntime().maxMemory() / 8;

    /// The same for a payload. It is less, because many RESTORE commands can be under way.
    static final long PAYLOAD_TEMPLATE_BYTES_MAX = FILE_TEMPLATE_BYTES_MAX / 16;

    private final RdbInput input;
    private final RdbLimits limits;
    private final ReaderMemory memory = new ReaderMemory();

    /// The key whose value is being read; null in a payload, and between keys.
    private byte @Nullable [] key;

    private final byte[] digits = new byte[IntegerText.TEXT_BYTES_MAX];

    /// What was repaired in the current value.
    private final List<String> repairs = new ArrayList<>();

    private Consumer<String> onRepair = _ -> {};
    private boolean stored;

    RdbDecoder(RdbInput input, RdbLimits limits) {
        this.input = input;
        this.limits = limits;
    }

    RdbInput input() {
        return input;
    }

    ReaderMemory memory() {
        return memory;
    }

    byte @Nullable [] key() {
        return key;
    }

    void key(byte @Nullable [] current) {
        key = current;
        repairs.clear();
    }

    /// @param isStored whether a server has already stored the values; see [#inconsistent]
    /// @param listener gets each kind of repair once for a value
    void onRepair(boolean isStored, Consumer<String> listener) {
        stored = isStored;
        onRepair = listener;
    }

    boolean hasRepaired() {
        return !repairs.isEmpty();
    }

    /// Reports the repair of a state that ordinary commands create in Redis or in an earlier release.
    void repaired(String what) {
        if (!repairs.contains(what)) {
            repairs.add(what);
            onRepair.accept(what);
        }
    }

    /// Reports the repair of a state that only damaged input creates.
    ///
    /// @throws RdbFormatException if the value is new input of a client
    void inconsistent(String what) throws RdbFormatException {
        if (!stored) {
            throw corrupt(what);
        }
        repaired(what);
    }

    RdbFormatException unsupported(Unsupported data) {
        return new RdbFormatException(input.offset(), data.problem(key), data.nextStep());
    }

    RdbFormatException corrupt(String reason) {
        return input.corrupt(reason);
    }

    /// {@return a 64-bit field that is encoded as a length but may be any number}
    long readNumber() throws IOException {
        return readNumber(input.readByte());
    }

    private long readNumber(int lead) throws IOException {
        if (lead < 0x40) {
            return lead;
        }
        if (lead < 0x80) {
            return ((lead & 0x3fL) << 8) | input.readByte();
        }
        return switch (lead) {
            case LENGTH_32 -> Integer.reverseBytes(input.readInt()) & 0xffffffffL;
            case LENGTH_64 -> Long.reverseBytes(input.readLong());
            default -> throw corrupt("length expected, found byte " + lead);
        };
    }

    /// {@return how many items follow, each of which takes at least `bytesMin` bytes; more than the input
    /// can contain are an error}
    long readCount(String what, int bytesMin) throws IOException {
        long count = readNumber();
        if (count < 0 || count > input.remainingMax() / bytesMin) {
            throw corrupt(
                    Long.toUnsignedString(count)
                            + " "
                            + what
                            + " announced, "
                            + input.remainingMax()
                            + " bytes left");
        }
        return count;
    }

    /// {@return a number that must fit a non-negative int}
    int readSmallNumber(String what) throws IOException {
        long number = readNumber();
        if (number < 0 || number > Integer.MAX_VALUE) {
            throw corrupt(what + " " + Long.toUnsignedString(number));
        }
        return (int) number;
    }

    /// {@return the value of a key that is a string}
    RdbValue readStringValue() throws IOException {
        if (input.remainingMax() == RdbSource.UNKNOWN) {
            // Memory for the whole string is taken at its first piece, so its length must be true.
            return new RdbValue.StringBytes(readString());
        }
        int lead = input.readByte();
        if (lead == LENGTH_32) {
            int bytes = checkedBytes(readNumber(lead));
            return bytes < LongString.BYTES_MIN
                    ? new RdbValue.StringBytes(input.readBytes(bytes))
                    : LongString.plain(input, bytes);
        }
        if (lead == STRING_LZF) {
            int packedBytes = checkedBytes(readNumber());
            int bytes = readPlainBytes(packedBytes);
            return bytes < LongString.BYTES_MIN
                    ? new RdbValue.StringBytes(readCompressed(packedBytes, bytes))
                    : LongString.compressed(input, packedBytes, bytes);
        }
        return new RdbValue.StringBytes(readString(lead));
    }

    /// {@return a string of any length; [ReaderMemory] says how long it is valid}
    Blob readBlob() throws IOException {
        RdbValue value = readStringValue();
        if (!(value instanceof LongString pieces)) {
            return Blob.of(((RdbValue.StringBytes) value).bytes());
        }
        ByteBuf whole = memory.forString(pieces.bytes());
        pieces.appendTo(whole);
        return Blob.of(whole);
    }

    /// Same as [#readBlob], but adds the string to a run. Short strings and integers need no object for that.
    void readInto(ElementRun run) throws IOException {
        int lead = input.peekByte();
        if (lead >= STRING_INT8 && lead <= STRING_INT32) {
            run.addText(readInteger(input.readByte()));
        } else if (lead >= 0x40
                || lead > limits.stringBytesMax()
                || !input.addAfterByte(lead, run)) {
            run.add(readBlob());
        }
    }

    /// {@return a key or a name, on the Java heap}
    byte[] readString() throws IOException {
        return readString(input.readByte());
    }

    private byte[] readString(int lead) throws IOException {
        return switch (lead) {
            case STRING_INT8, STRING_INT16, STRING_INT32 -> decimal(readInteger(lead));
            case STRING_LZF -> {
                int packedBytes = checkedBytes(readNumber());
                yield readCompressed(packedBytes, readPlainBytes(packedBytes));
            }
            default -> {
                if (lead > STRING_LZF) {
                    throw corrupt("string expected, found byte " + lead);
                }
                int bytes = checkedBytes(readNumber(lead));
                input.expect(bytes);
                requireHeap(0, bytes);
                yield input.readBytes(bytes);
            }
        };
    }

    private int readInteger(int lead) throws IOException {
        if (lead == STRING_INT8) {
            return (byte) input.readByte();
        }
        return lead == STRING_INT16 ? input.readShort() : input.readInt();
    }

    /// {@return a string of one char per byte, for names and numbers}
    String readText() throws IOException {
        return new String(readString(), ISO_8859_1);
    }

    private int readPlainBytes(int packedBytes) throws IOException {
        int bytes = checkedBytes(readNumber());
        if (bytes > (long) packedBytes * Lzf.EXPANSION_MAX) {
            throw corrupt(bytes + " bytes cannot come out of " + packedBytes + " compressed ones");
        }
        return bytes;
    }

    private void requireHeap(int packedBytes, int plainBytes) throws RdbFormatException {
        int bytes = Math.max(packedBytes, plainBytes);
        if (bytes > NAME_BYTES_MAX
                && !(stored && (long) packedBytes + plainBytes <= STORED_NAME_BYTES_MAX)) {
            throw new RdbFormatException(
                    input.offset(),
                    "a key or name of " + bytes + " bytes needs a Java heap of five times that",
                    "raise DUNLIN_HEAP");
        }
    }

    private byte[] readCompressed(int packedBytes, int bytes) throws IOException {
        input.expect(packedBytes);
        requireHeap(packedBytes, bytes);
        ByteBuffer packed = input.borrowBytes(packedBytes);
        byte[] plain = new byte[bytes];
        int from = packed.arrayOffset() + packed.position();
        Lzf.Outcome outcome = Lzf.decompress(packed.array(), from, packedBytes, plain, 0, bytes);
        return switch (outcome) {
            case OK -> plain;
            case INPUT_TRUNCATED -> throw corrupt("compressed string: input ends early");
            case OUTPUT_OVERFLOW ->
                    throw corrupt("compressed string: more than " + bytes + " bytes");
            case OUTPUT_SHORT -> throw corrupt("compressed string: less than " + bytes + " bytes");
            case REFERENCE_BEFORE_START ->
                    throw corrupt("compressed string: reference before its start");
        };
    }

    int checkedBytes(long bytes) throws RdbFormatException {
        if (bytes < 0 || bytes > limits.stringBytesMax()) {
            throw corrupt(
                    "a string of "
                            + Long.toUnsignedString(bytes)
                            + " bytes, "
                            + limits.stringBytesMax()
                            + " are allowed");
        }
        return (int) bytes;
    }

    private byte[] decimal(long value) {
        return Arrays.copyOf(digits, IntegerText.write(value, digits, 0));
    }

    /// {@return a number that is stored as eight bytes, IEEE 754}
    double readDouble() throws IOException {
        return Double.longBitsToDouble(input.readLong());
    }

    /// {@return a number that is stored as text after its length, like the scores of old sorted sets}
    double readTextDouble() throws IOException {
        int bytes = input.readByte();
        return switch (bytes) {
            case 253 -> Double.NaN;
            case 254 -> Double.POSITIVE_INFINITY;
            case 255 -> Double.NEGATIVE_INFINITY;
            default -> parseScore(Blob.of(input.readBytes(bytes)));
        };
    }

    /// {@return the number in a score's text, parsed like C's `strtod` does, but without hexadecimal}
    double parseScore(Blob text) throws RdbFormatException {
        if (text.isNative()) {
            throw corrupt("score expected, found " + text.bytes() + " bytes of other text");
        }
        String number = new String(text.array(), ISO_8859_1);
        return switch (number) {
            case "inf", "+inf" -> Double.POSITIVE_INFINITY;
            case "-inf" -> Double.NEGATIVE_INFINITY;
            default -> parseFinite(number);
        };
    }

    private double parseFinite(String number) throws RdbFormatException {
        if (number.length() <= SCORE_CHARS_MAX && isDecimal(number)) {
            try {
                return Double.parseDouble(number);
            } catch (NumberFormatException e) {
                // Reported below, with the offset.
            }
        }
        throw corrupt("score expected, found " + number.length() + " bytes of other text");
    }

    private static boolean isDecimal(String number) {
        for (int i = 0; i < number.length(); i++) {
            char c = number.charAt(i);
            if ((c < '0' || c > '9') && "+-.eE".indexOf(c) < 0) {
                return false;
            }
        }
        return true;
    }
}
