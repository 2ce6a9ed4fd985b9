// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import dev.dunlin.formats.codec.Crc64;
import dev.dunlin.formats.memory.MappedBuffer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/// What DUMP returns, and RESTORE and MIGRATE accept: one value without its key.
///
/// ```
/// | type | value ... | u16 RDB version | u64 CRC-64 of all before |
/// ```
///
/// A payload gets the oldest version that has its type, but at least version 10, which Redis accepts since 7.0.
/// They are read up to version 15, and those of Valkey 9.0 to 9.2.
///
/// Thread: stateless. Nothing here blocks, because a payload is completely in memory.
public final class DumpPayload {
    private static final int VERSION_BYTES = 2;

    public static final int FOOTER_BYTES = VERSION_BYTES + Crc64.BYTES;
    private static final VarHandle I64 =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private DumpPayload() {}

    /// Appends the footer to a payload that begins at `start` in the buffer and contains a type and a value, as
    /// [RdbEncoder] writes them.
    public static void seal(ByteBuf out, int start) {
        out.writeShortLE(versionOf(out.getByte(start)));
        out.writeLongLE(Crc64.update(Crc64.START, out, start, out.writerIndex() - start));
    }

    /// Same, for a payload that begins with the byte `type` and has the checksum `crc` so far.
    public static void sealSummed(ByteBuf out, int type, long crc) {
        int end = out.writerIndex();
        out.writeShortLE(versionOf(type));
        out.writeLongLE(Crc64.update(crc, out, end, VERSION_BYTES));
    }

    private static int versionOf(int type) {
        if (type >= RdbType.STREAM_5.code()) {
            return RdbWriter.VERSION_REDIS_8_8;
        }
        if (type == RdbType.STREAM_4.code()) {
            return RdbReader.VERSION_REDIS_8_6;
        }
        if (type == RdbType.HASH_TIMED_VALKEY.code()) {
            return RdbReader.VERSION_VALKEY;
        }
        return type == RdbType.HASH_METADATA.code()
                ? RdbWriter.VERSION_WITH_FIELD_TTLS
                : RdbWriter.VERSION;
    }

    /// {@return the payload of a value that has been read, which the caller must release}
    public static ByteBuf of(RdbValue.Sketch value) {
        ByteBuf memory = MappedBuffer.allocate(value.bytes().bytes());
        try {
            value.bytes().copyTo(memory.memoryAddress());
            ByteBuf out = MappedBuffer.longest().writeByte(RdbType.MODULE.code());
            SketchRecord.write(new RdbEncoder(true), out, memory.memoryAddress());
            seal(out, 0);
            return out;
        } finally {
            memory.release();
        }
    }

    /// Same for a JSON document, in the encoding that all servers read.
    public static ByteBuf of(RdbValue.Json value) {
        ByteBuf out = value.text().isNative() ? MappedBuffer.longest() : Unpooled.buffer();
        JsonRecord.write(new RdbEncoder(false), out.writeByte(RdbType.MODULE.code()), value.text());
        seal(out, 0);
        return out;
    }

    /// {@return the payload of a value that is in a file, without being decoded; the caller must release it}
    ///
    /// @param offset where the value begins, behind its type and key
    static ByteBuf of(Path file, RdbType type, long offset, long bytes) throws IOException {
        if (bytes > RdbLimits.STRING_BYTES_MAX - FOOTER_BYTES - 1) {
            throw new IOException("a value of " + bytes + " bytes is too long for a command");
        }
        ByteBuf out = MappedBuffer.allocate((int) bytes + FOOTER_BYTES + 1);
        out.writeByte(type.code());
        try (FileChannel from = FileChannel.open(file)) {
            while (out.writerIndex() <= bytes) {
                int done = out.writerIndex() - 1;
                if (out.writeBytes(from, offset + done, (int) bytes - done) < 0) {
                    throw new EOFException("the file has become shorter");
                }
            }
        } catch (IOException e) {
            out.release();
            throw e;
        }
        seal(out, 0);
        return out;
    }

    /// {@return whether version and checksum are right; if not, RESTORE says "DUMP payload version or checksum are wrong"}
    public static boolean isIntact(byte[] payload, int index, int bytes) {
        if (bytes < FOOTER_BYTES) {
            return false;
        }
        int version = version(payload, index, bytes);
        long stated = (long) I64.get(payload, index + bytes - Crc64.BYTES);
        return RdbReader.reads(version)
                && stated == Crc64.update(Crc64.START, payload, index, bytes - Crc64.BYTES);
    }

    static int version(byte[] payload, int index, int bytes) {
        int footer = index + bytes - FOOTER_BYTES;
        return (payload[footer] & 0xff) | ((payload[footer + 1] & 0xff) << 8);
    }

    /// Reads the value of a payload that is intact. When this returns, all of it was checked and reading the value cannot fail,
    /// so the old value of the key may be deleted. The array must not change while the value is in use.
    ///
    /// Bytes between the value and the footer are ignored, as in Redis.
    ///
    /// @throws RdbFormatException when the value is invalid or has no elements; RESTORE then replies "Bad data format"
    public static RdbValue decode(byte[] payload, int index, int bytes, RdbLimits limits)
            throws RdbFormatException {
        try {
            RdbValue check = parse(payload, index, bytes, limits);
            if (ValueParser.isEmpty(check)
                    || (check instanceof RdbValue.ListElements list && !list.next())) {
                throw new RdbFormatException(0, "a collection without elements");
            }
            check.drain();
            return parse(payload, index, bytes, limits);
        } catch (RdbFormatException e) {
            throw e;
        } catch (IOException e) {
            throw new UncheckedIOException("memory cannot fail", e);
        }
    }

    private static RdbValue parse(byte[] payload, int index, int bytes, RdbLimits limits)
            throws IOException {
        var input = new RdbInput(payload, index, bytes - FOOTER_BYTES);
        var decoder = new RdbDecoder(input, limits);
        return readValue(decoder, version(payload, index, bytes), false);
    }

    /// Reads the first byte of a payload, and starts to read its value.
    ///
    /// @param inPieces whether a string may be a [LongString]
    static RdbValue readValue(RdbDecoder decoder, int version, boolean inPieces)
            throws IOException {
        int layout = RdbReader.layoutOf(version);
        int code = decoder.input().readByte();
        if (RdbReader.isKeyMetadata(code, layout)) {
            throw decoder.unsupported(Unsupported.KEY_METADATA);
        }
        if (HashTemplates.isHash(code, layout)) {
            return new HashTemplates(decoder, RdbDecoder.PAYLOAD_TEMPLATE_BYTES_MAX).readHash(code);
        }
        RdbType type = RdbType.ofCode(code, layout);
        if (type == null) {
            throw new UnknownRecords(decoder, version, layout).inPayload(code);
        }
        return type == RdbType.STRING && inPieces
                ? decoder.readStringValue()
                : new ValueParser(decoder).parse(type);
    }
}
