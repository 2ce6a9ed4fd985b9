// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/// What FUNCTION DUMP returns, and FUNCTION RESTORE accepts: the texts of all libraries, as a dump file has them, and the footer of a
/// [DumpPayload].
///
/// Thread: stateless.
public final class FunctionPayload {
    private static final int ARRAY_BYTES = 24;

    private FunctionPayload() {}

    public static byte[] write(List<byte[]> texts) {
        ByteBuf out = Unpooled.buffer();
        var encoder = new RdbEncoder(true);
        for (byte[] text : texts) {
            out.writeByte(RdbOpcode.FUNCTION);
            encoder.string(out, text, 0, text.length);
        }
        DumpPayload.seal(out, 0);
        byte[] payload = new byte[out.readableBytes()];
        out.readBytes(payload);
        return payload;
    }

    /// {@return the texts in a payload}
    ///
    /// @param requireRoom gets the memory that the texts take so far, after each one, and may throw
    /// @throws RdbFormatException when it is damaged, or contains anything else
    public static List<byte[]> read(byte[] payload, LongConsumer requireRoom)
            throws RdbFormatException {
        if (!DumpPayload.isIntact(payload, 0, payload.length)) {
            throw new RdbFormatException(0, "DUMP payload version or checksum are wrong");
        }
        try {
            var input = new RdbInput(payload, 0, payload.length - DumpPayload.FOOTER_BYTES);
            var decoder = new RdbDecoder(input, RdbLimits.DEFAULT);
            List<byte[]> texts = new ArrayList<>();
            long bytes = 0;
            while (input.remainingMax() > 0) {
                if (input.readByte() != RdbOpcode.FUNCTION) {
                    throw new RdbFormatException(0, "given type is not a function");
                }
                texts.add(decoder.readString());
                bytes += ARRAY_BYTES + (long) texts.getLast().length;
                requireRoom.accept(bytes);
            }
            return texts;
        } catch (RdbFormatException e) {
            throw e;
        } catch (IOException e) {
            throw new java.io.UncheckedIOException("memory cannot fail", e);
        }
    }
}
