// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.formats.memory.Blob;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.math.BigDecimal;

/// The elements of an array with their indexes, in the order of the file, which may be any.
///
/// ```
/// count | 0, or 1 and the index of the last insertion | index | tag | value | index ...
///
/// tag 0, 3   a string; 3 is for up to 7 bytes
/// tag 1      i64
/// tag 2      f64, whose text always has a point and no exponent
/// ```
public final class ArrayElements implements RdbValue.Collection {
    /// The unsigned number that is no index.
    private static final long NO_INDEX = -1;

    private static final int STRING = 0;
    private static final int INTEGER = 1;
    private static final int FLOAT = 2;
    private static final int SHORT_STRING = 3;
    private static final int ELEMENT_BYTES_MIN = 3;

    private final RdbDecoder decoder;
    private final long count;
    private final long nextInsertion;
    private long left;
    private long index;
    private Blob value = Blob.EMPTY;

    ArrayElements(RdbDecoder decoder) throws IOException {
        this.decoder = decoder;
        this.count = decoder.readCount("array elements", ELEMENT_BYTES_MIN);
        long inserted = decoder.readNumber();
        if (inserted != 0 && inserted != 1) {
            throw decoder.corrupt("array: an insertion flag of " + inserted);
        }
        this.nextInsertion = inserted == 0 ? 0 : decoder.readNumber() + 1;
        this.left = count;
    }

    /// Writes what comes before the elements.
    ///
    /// @param nextInsertion see [#nextInsertion]
    public static void writeHead(RdbEncoder encoder, ByteBuf out, long count, long nextInsertion) {
        encoder.length(out, count);
        encoder.length(out, nextInsertion == 0 ? 0 : 1);
        if (nextInsertion != 0) {
            encoder.length(out, nextInsertion - 1);
        }
    }

    /// Writes an element that is in native memory. Redis finds the numbers among the strings when it loads them.
    public static void write(RdbEncoder encoder, ByteBuf out, long index, long value, int bytes) {
        encoder.length(out, index);
        encoder.length(out, STRING);
        encoder.string(out, value, bytes);
    }

    @Override
    public RdbType type() {
        return RdbType.ARRAY;
    }

    public long count() {
        return count;
    }

    /// {@return the index at which ARINSERT continues, unsigned}
    public long nextInsertion() {
        return nextInsertion;
    }

    @Override
    public boolean next() throws IOException {
        if (!nextIndex()) {
            return false;
        }
        value = readValue(readTag());
        return true;
    }

    private boolean nextIndex() throws IOException {
        if (left == 0) {
            return false;
        }
        left--;
        index = decoder.readNumber();
        if (index == NO_INDEX) {
            throw decoder.corrupt("array: the index " + Long.toUnsignedString(index));
        }
        return true;
    }

    private int readTag() throws IOException {
        return decoder.readSmallNumber("array element tag");
    }

    private Blob readValue(int tag) throws IOException {
        return switch (tag) {
            case STRING, SHORT_STRING -> decoder.readBlob();
            case INTEGER -> text(Long.toString(decoder.input().readLong()));
            case FLOAT -> text(floatText(decoder.readDouble()));
            default -> throw decoder.corrupt("array: an element with the tag " + tag);
        };
    }

    /// Redis stores a value as a float only if it prints that float as the same text.
    private String floatText(double number) throws RdbFormatException {
        if (!Double.isFinite(number)) {
            throw decoder.corrupt("array: a float that is not finite");
        }
        if (number == 0) {
            return Double.toString(number);
        }
        String plain =
                Math.abs(number) <= 0x1p62 && number == Math.rint(number)
                        ? Long.toString((long) number)
                        : BigDecimal.valueOf(number).stripTrailingZeros().toPlainString();
        return plain.contains(".") ? plain : plain + ".0";
    }

    private static Blob text(String text) {
        return Blob.of(text.getBytes(US_ASCII));
    }

    /// {@return the index of the current element, unsigned}
    public long index() {
        return index;
    }

    public Blob value() {
        return value;
    }

    /// Adds the index, and then the value.
    @Override
    public boolean addNext(ElementRun run) throws IOException {
        if (!nextIndex()) {
            return false;
        }
        run.addNumber(index);
        int tag = readTag();
        if (tag == STRING || tag == SHORT_STRING) {
            decoder.readInto(run);
        } else {
            run.add(readValue(tag));
        }
        return true;
    }
}
