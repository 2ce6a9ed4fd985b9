// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import dev.dunlin.formats.codec.Crc64;
import dev.dunlin.formats.memory.Memory;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads a [DumpPayload] where it has arrived, in native memory, and no more of it at a time than it is asked for.
///
/// Thread: one reader.
public final class PayloadReader implements RdbSource {
    /// Copying a payload of this length costs less than the buffer for reading it in place.
    private static final int COPIED_BYTES_MAX = 64 << 10;

    private final int bytes;
    private final boolean newerVersions;
    private boolean stored;
    private Consumer<String> onRepair = _ -> {};
    private long address;
    private int summed;
    private long crc = Crc64.START;
    private int position;
    private @Nullable RdbDecoder decoder;

    /// @param newerVersions see [RdbLimits]
    public PayloadReader(long address, int bytes, boolean newerVersions) {
        this.newerVersions = newerVersions;
        this.address = address;
        this.bytes = bytes;
    }

    /// Sets who gets the [Repair#what] of each repair.
    ///
    /// @param isStored whether a server has already stored the value; otherwise an inconsistent one is refused
    public void onRepair(boolean isStored, Consumer<String> listener) {
        stored = isStored;
        onRepair = listener;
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
                && (newerVersions || RdbReader.reads(version()))
                && Memory.getLong(address + summed) == crc;
    }

    /// {@return whether the version is right and the checksum is 0, once [#sum] has all} Redis leaves the checksum out when it
    /// migrates whole slots, and passes those payloads on to its replicas and its append-only file.
    public boolean hasNoChecksum() {
        return bytes >= DumpPayload.FOOTER_BYTES
                && (newerVersions || RdbReader.reads(version()))
                && Memory.getLong(address + summed) == 0;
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

    /// {@return the value of an intact payload, from its beginning; reading on may still find it invalid}
    public RdbValue open(RdbLimits limits) throws IOException {
        close();
        position = 0;
        RdbInput input;
        if (bytes <= COPIED_BYTES_MAX) {
            byte[] copy = new byte[bytes];
            Memory.copyOut(address, copy, 0, bytes);
            input = new RdbInput(copy, 0, bytes - DumpPayload.FOOTER_BYTES);
        } else {
            input = new RdbInput(this, false);
        }
        decoder = new RdbDecoder(input, limits);
        decoder.onRepair(stored, onRepair);
        return DumpPayload.readValue(decoder, version(), true);
    }

    /// Frees the long elements of the value that was opened last.
    public void close() {
        if (decoder != null) {
            decoder.memory().free();
        }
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
