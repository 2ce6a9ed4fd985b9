// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.formats.memory.Blob;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/// Translates a document from CBOR (RFC 8949) to JSON text. It reads the items that JSON has, and the
/// little-endian typed arrays of RFC 8746. A float of any width becomes the double with exactly its value.
///
/// Strings are not checked for UTF-8 here, because the parser of the text does that.
///
/// Thread: one reader.
final class CborText {
    private static final int DEPTH_MAX = 512;

    // The major types.
    private static final int UNSIGNED = 0;
    private static final int NEGATIVE = 1;
    private static final int BYTES = 2;
    private static final int TEXT = 3;
    private static final int ARRAY = 4;
    private static final int MAP = 5;
    private static final int TAG = 6;
    private static final int SIMPLE = 7;

    /// In place of a count: the container ends at a [#BREAK].
    private static final int INDEFINITE = 31;

    private static final byte BREAK = (byte) 0xff;

    /// The elements of a typed array. The tag for bfloat16 is Redis's own.
    private enum Element {
        U8(64, 1),
        U16(69, 2),
        U32(70, 4),
        U64(71, 8),
        I8(72, 1),
        I16(77, 2),
        I32(78, 4),
        I64(79, 8),
        F16(84, 2),
        F32(85, 4),
        F64(86, 8),
        BF16(65_536, 2);

        final int tag;
        final int bytes;

        Element(int tag, int bytes) {
            this.tag = tag;
            this.bytes = bytes;
        }
    }

    private final ByteBuffer in;
    private final RdbDecoder decoder;
    private ByteBuf out = Unpooled.buffer();

    private CborText(Blob cbor, RdbDecoder decoder) {
        this.in = cbor.view();
        this.decoder = decoder;
    }

    /// {@return the text, which is as long valid as a string of the decoder, and has the same limit}
    static Blob of(Blob cbor, RdbDecoder decoder) throws RdbFormatException {
        var text = new CborText(cbor, decoder);
        text.item(0);
        text.check(!text.in.hasRemaining(), "bytes after its end");
        return Blob.of(text.out);
    }

    private void item(int depth) throws RdbFormatException {
        int head = next();
        switch (head >> 5) {
            case UNSIGNED -> append(Long.toUnsignedString(argument(head)));
            case NEGATIVE -> {
                long complement = argument(head);
                check(complement >= 0, "an integer of more than 64 bits");
                append(Long.toString(~complement));
            }
            case TEXT -> string(length(head));
            case ARRAY, MAP -> container(head, depth + 1);
            case TAG -> typedArray(element(argument(head)));
            case SIMPLE -> append(simple(head));
            default -> throw corrupt("a byte string without a tag");
        }
    }

    private void container(int head, int depth) throws RdbFormatException {
        check(depth <= DEPTH_MAX, "more than " + DEPTH_MAX + " levels");
        boolean isMap = head >> 5 == MAP;
        boolean counted = (head & 31) != INDEFINITE;
        int count = counted ? length(head) : 0;
        append(isMap ? "{" : "[");
        for (int i = 0; counted ? i < count : !takeBreak(); i++) {
            append(i == 0 ? "" : ",");
            if (isMap) {
                int name = next();
                check(name >> 5 == TEXT, "a name that is no text");
                string(length(name));
                append(":");
            }
            item(depth);
        }
        append(isMap ? "}" : "]");
    }

    private boolean takeBreak() throws RdbFormatException {
        boolean found = in.hasRemaining() && in.get(in.position()) == BREAK;
        if (found) {
            next();
        }
        return found;
    }

    private void string(int bytes) throws RdbFormatException {
        append("\"");
        for (int i = 0; i < bytes; i++) {
            byte c = in.get();
            if (c == '"' || c == '\\') {
                room(2).writeByte('\\').writeByte(c);
            } else if (c >= 0 && c < ' ') {
                append("\\u00" + HexFormat.of().toHexDigits(c));
            } else {
                room(1).writeByte(c);
            }
        }
        append("\"");
    }

    private String simple(int head) throws RdbFormatException {
        return switch (head & 31) {
            case 20 -> "false";
            case 21 -> "true";
            case 22 -> "null";
            case 25 -> decimal(Float.float16ToFloat((short) argument(head)));
            case 26 -> decimal(Float.intBitsToFloat((int) argument(head)));
            case 27 -> decimal(Double.longBitsToDouble(argument(head)));
            default -> throw corrupt("the simple value " + (head & 31));
        };
    }

    private Element element(long tag) throws RdbFormatException {
        for (Element element : Element.values()) {
            if (element.tag == tag) {
                return element;
            }
        }
        throw corrupt("the tag " + Long.toUnsignedString(tag));
    }

    private void typedArray(Element element) throws RdbFormatException {
        int head = next();
        check(head >> 5 == BYTES, "a typed array without bytes");
        int bytes = length(head);
        check(bytes % element.bytes == 0, "a typed array with a part of an element");
        append("[");
        for (int at = 0; at < bytes; at += element.bytes) {
            append(at == 0 ? "" : ",");
            append(number(element));
        }
        append("]");
    }

    private String number(Element element) throws RdbFormatException {
        return switch (element) {
            case U8 -> Integer.toString(in.get() & 0xff);
            case U16 -> Integer.toString(in.getShort() & 0xffff);
            case U32 -> Integer.toUnsignedString(in.getInt());
            case U64 -> Long.toUnsignedString(in.getLong());
            case I8 -> Integer.toString(in.get());
            case I16 -> Integer.toString(in.getShort());
            case I32 -> Integer.toString(in.getInt());
            case I64 -> Long.toString(in.getLong());
            case F16 -> decimal(Float.float16ToFloat(in.getShort()));
            case F32 -> decimal(in.getFloat());
            case F64 -> decimal(in.getDouble());
            case BF16 -> decimal(Float.intBitsToFloat(in.getShort() << 16));
        };
    }

    private String decimal(double value) throws RdbFormatException {
        check(Double.isFinite(value), "a number that is not finite");
        return Double.toString(value);
    }

    /// {@return a count of bytes or items, for which the input has room}
    private int length(int head) throws RdbFormatException {
        long length = argument(head);
        check(length >= 0 && length <= in.remaining(), "a length beyond its end");
        return (int) length;
    }

    /// {@return the unsigned number in an item's first byte, or in the 1, 2, 4 or 8 bytes after it}
    private long argument(int head) throws RdbFormatException {
        int small = head & 31;
        if (small < 24) {
            return small;
        }
        check(small < 28, "an item without a length");
        long value = 0;
        for (int left = 1 << (small - 24); left > 0; left--) {
            value = (value << 8) | next();
        }
        return value;
    }

    private int next() throws RdbFormatException {
        check(in.hasRemaining(), "an early end");
        return in.get() & 0xff;
    }

    private void append(String ascii) throws RdbFormatException {
        room(ascii.length()).writeCharSequence(ascii, US_ASCII);
    }

    private ByteBuf room(long bytes) throws RdbFormatException {
        decoder.checkedBytes(out.writerIndex() + bytes);
        out = decoder.memory().growString(out, bytes);
        return out;
    }

    private void check(boolean holds, String otherwise) throws RdbFormatException {
        if (!holds) {
            throw corrupt(otherwise);
        }
    }

    private RdbFormatException corrupt(String what) {
        return decoder.corrupt("a JSON document in CBOR with " + what);
    }
}
