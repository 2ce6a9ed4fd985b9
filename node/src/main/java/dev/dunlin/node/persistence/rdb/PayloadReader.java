// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.rdb;

import dev.dunlin.node.offheap.Memory;
import dev.dunlin.node.persistence.codec.Crc64;
import dev.dunlin.node.persistence.codec.Lzf;
import java.io.IOException;

/// Reads a [DumpPayload] where it has arrived, in native memory, and no more of it at a time than it is asked for.
///
/// Thread: one reader.
public final class PayloadReader implements RdbSource {
    /// Copying a payload of this length costs less than the buffer for reading it in place.
    private static final int COPIED_BYTES_MAX = 4096;

    private final int bytes;
    private long address;
    private int summed;
    private long crc = Crc64.START;
    private int position;

    public PayloadReader(long address, int bytes) {
        this.address = address;
        this.bytes = bytes;
    }

    /// Says where the payload is now.
    public void movedTo(long newAddress) {
        address = newAddress;
    }

    /// Takes more bytes into the checksum.
    ///
    /// @return whether it has all
    public boolean sum(int bytesMax) {
        int left = Math.max(0, bytes - Crc64.BYTES - summed);
        int step = Math.min(left, bytesMax);
        crc = Crc64.update(crc, address + summed, step);
        summed += step;
        return step == left;
    }

    /// {@return whether version and checksum are right, once [#sum] has all}
    public boolean isIntact() {
        return bytes >= DumpPayload.FOOTER_BYTES
                && RdbReader.reads(version())
                && Memory.getLong(address + summed) == crc;
    }

    private int version() {
        return Memory.getShort(address + bytes - DumpPayload.FOOTER_BYTES) & 0xffff;
    }

    private int typeCode() {
        return Memory.getByte(address) & 0xff;
    }

    /// {@return whether every server since Redis 7.0 knows its version and type}
    public boolean isCommon() {
        return version() <= RdbWriter.VERSION && typeCode() <= RdbType.STREAM_2.code();
    }

    public boolean isString() {
        return typeCode() == RdbType.STRING.code();
    }

    /// {@return the most that can come out of it, if all is compressed}
    public long plainBytesMax() {
        return (long) bytes * Lzf.EXPANSION_MAX;
    }

    /// {@return the value of an intact payload, from its beginning; reading on may still find it invalid}
    public RdbValue open(RdbLimits limits) throws IOException {
        if (bytes <= COPIED_BYTES_MAX) {
            byte[] copy = new byte[bytes];
            Memory.copyOut(address, copy, 0, bytes);
            return DumpPayload.decode(copy, 0, bytes, limits);
        }
        position = 0;
        var decoder = new RdbDecoder(new RdbInput(this, false), limits);
        RdbType type = RdbType.ofCode(decoder.input().readByte(), version());
        if (type == null) {
            throw decoder.corrupt("unknown type " + typeCode());
        }
        return type == RdbType.STRING
                ? decoder.readStringValue()
                : new ValueParser(decoder).parse(type);
    }

    /// {@return whether reading has failed because a string is longer than the limits allow}
    public static boolean isOverLimit(IOException failure) {
        return failure instanceof RdbFormatException format
                && format.reason().endsWith(" are allowed");
    }

    @Override
    public int read(byte[] target, int index, int bytesMax) {
        int step = (int) Math.min(remaining(), bytesMax);
        Memory.copyOut(address + position, target, index, step);
        position += step;
        return step == 0 ? -1 : step;
    }

    @Override
    public long remaining() {
        return (long) bytes - DumpPayload.FOOTER_BYTES - position;
    }
}
