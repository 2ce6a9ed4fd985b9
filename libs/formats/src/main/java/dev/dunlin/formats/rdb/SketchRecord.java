// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import dev.dunlin.base.Invariant;
import dev.dunlin.formats.memory.Blob;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.sketch.BloomFilterLayout;
import dev.dunlin.formats.sketch.CountMinSketchLayout;
import dev.dunlin.formats.sketch.CuckooFilterLayout;
import dev.dunlin.formats.sketch.SketchType;
import dev.dunlin.formats.sketch.TDigestLayout;
import dev.dunlin.formats.sketch.TopKLayout;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Translates a [SketchType]'s value between its form in memory and that in RDB files, where RedisBloom reads and writes it: a
/// number for the type, then each field behind an opcode, and an opcode for the end.
public final class SketchRecord {
    /// The room that a buffer has at first, and at least after it has grown.
    private static final int FIRST_BYTES = 512;

    /// Appends a string of a value.
    public interface Strings {
        void write(long address, int bytes);
    }

    private SketchRecord() {}

    /// Appends a value that is in native memory, without the byte for [RdbType#MODULE]. A t-digest must have only merged nodes.
    public static void write(RdbEncoder encoder, ByteBuf out, long value) {
        write(encoder, out, value, (address, bytes) -> encoder.string(out, address, bytes));
    }

    /// Same as [#write(RdbEncoder, ByteBuf, long)], but leaves the strings to the caller.
    public static void write(RdbEncoder encoder, ByteBuf out, long value, Strings strings) {
        SketchType type = SketchType.ofCode(Memory.getByte(value));
        encoder.length(out, type.moduleId());
        long first = value + 1;
        long at = first;
        for (SketchType.Part part : type.parts()) {
            long start = at;
            for (long left = times(part, first); left > 0; left--) {
                at = write(encoder, out, part.fields(), at, strings);
            }
            if (part.roomField() >= 0) {
                at = start + 8 * Memory.getLong(first + 8L * part.roomField());
            }
        }
        encoder.length(out, ModuleData.END);
    }

    private static long times(SketchType.Part part, long first) {
        return part.countField() < 0 ? 1 : Memory.getLong(first + 8L * part.countField());
    }

    private static long write(
            RdbEncoder encoder, ByteBuf out, String fields, long from, Strings strings) {
        long at = from;
        for (int i = 0; i < fields.length(); i++) {
            int opcode = opcode(fields.charAt(i));
            encoder.length(out, opcode);
            long field = Memory.getLong(at);
            at += 8;
            switch (opcode) {
                case ModuleData.DOUBLE -> out.writeLongLE(field);
                case ModuleData.STRING -> {
                    strings.write(at, (int) field);
                    at += field;
                }
                default -> encoder.length(out, field);
            }
        }
        return at;
    }

    /// Reads a value whose type has been read, and checks it.
    static Blob read(RdbDecoder decoder, SketchType type) throws IOException {
        ByteBuf value = Unpooled.buffer(FIRST_BYTES);
        value.writeByte(type.code());
        for (SketchType.Part part : type.parts()) {
            long times = part.countField() < 0 ? 1 : field(value, part.countField());
            if (times < 0 || times > decoder.input().remainingMax()) {
                throw decoder.corrupt("a count of " + Long.toUnsignedString(times));
            }
            long unused = part.roomField() < 0 ? 0 : field(value, part.roomField()) - times;
            if (unused < 0 || unused > SketchType.BYTES_MAX / 8) {
                throw decoder.corrupt("room for " + Long.toUnsignedString(unused) + " more");
            }
            for (; times > 0; times--) {
                value = read(decoder, part.fields(), value);
            }
            value = withRoom(decoder, value, unused * 8);
            value.writeZero((int) unused * 8);
        }
        ModuleData.expect(decoder, ModuleData.END);
        Blob bytes =
                value.hasArray()
                        ? Blob.ofStart(value.array(), value.writerIndex())
                        : Blob.of(value);
        if (type == SketchType.T_DIGEST) {
            TDigestLayout.addSingle(bytes.view());
        }
        if (!isValid(type, bytes.view())) {
            throw decoder.corrupt("a " + type.typeName() + " whose fields do not fit together");
        }
        if (type == SketchType.T_DIGEST && TDigestLayout.repair(bytes.view())) {
            decoder.repaired("a t-digest with a rounded weight or an overflowed mean");
        }
        if (type == SketchType.CUCKOO_FILTER && CuckooFilterLayout.repair(bytes.view())) {
            decoder.inconsistent(CuckooFilterLayout.ODD_EXPANSION);
        }
        return bytes;
    }

    private static long field(ByteBuf value, int number) {
        return value.getLongLE(1 + 8 * number);
    }

    private static boolean isValid(SketchType type, ByteBuffer value) {
        return switch (type) {
            case BLOOM_FILTER -> BloomFilterLayout.isValid(value);
            case COUNT_MIN_SKETCH -> CountMinSketchLayout.isValid(value);
            case TOP_K -> TopKLayout.isValid(value);
            case CUCKOO_FILTER -> CuckooFilterLayout.isValid(value);
            case T_DIGEST -> TDigestLayout.isValid(value);
        };
    }

    /// {@return the value with the fields appended, which may have moved to another buffer}
    private static ByteBuf read(RdbDecoder decoder, String fields, ByteBuf before)
            throws IOException {
        ByteBuf value = before;
        for (int i = 0; i < fields.length(); i++) {
            int opcode = opcode(fields.charAt(i));
            ModuleData.expect(decoder, opcode);
            value = withRoom(decoder, value, Long.BYTES);
            switch (opcode) {
                case ModuleData.DOUBLE -> value.writeLongLE(decoder.input().readLong());
                case ModuleData.STRING -> value = readString(decoder, value);
                default -> value.writeLongLE(decoder.readNumber());
            }
        }
        return value;
    }

    private static ByteBuf readString(RdbDecoder decoder, ByteBuf value) throws IOException {
        RdbValue string = decoder.readStringValue();
        if (string instanceof LongString pieces) {
            ByteBuf longer = withRoom(decoder, value.writeLongLE(pieces.bytes()), pieces.bytes());
            pieces.appendTo(longer);
            return longer;
        }
        byte[] bytes = ((RdbValue.StringBytes) string).bytes();
        return withRoom(decoder, value.writeLongLE(bytes.length), bytes.length).writeBytes(bytes);
    }

    private static ByteBuf withRoom(RdbDecoder decoder, ByteBuf value, long more)
            throws RdbFormatException {
        // In releases up to 1.1.0, the names in a top-k list could exceed the limit.
        if (decoder.checkedBytes(value.writerIndex() + more) > SketchType.BYTES_MAX
                && value.getByte(0) != SketchType.TOP_K.code()) {
            throw decoder.unsupported(Unsupported.LONG_SKETCH);
        }
        if (more <= value.writableBytes()) {
            return value;
        }
        ByteBuf grown = decoder.memory().growString(value, more);
        // Not the next power of two, because most of a sketch is one string.
        return grown.hasArray()
                ? grown.capacity(
                        Math.max(2 * grown.writerIndex(), grown.writerIndex() + (int) more)
                                + FIRST_BYTES)
                : grown;
    }

    private static int opcode(char field) {
        return switch (field) {
            case 'u' -> ModuleData.UNSIGNED;
            case 'd' -> ModuleData.DOUBLE;
            case 's' -> ModuleData.STRING;
            default -> throw Invariant.broken("field " + field);
        };
    }
}
