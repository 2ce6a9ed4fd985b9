// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import dev.dunlin.formats.memory.Blob;
import io.netty.buffer.ByteBuf;
import java.io.IOException;

/// A JSON document in RDB files and DUMP payloads: the module's id, one string, and the opcode for the end.
///
/// The string is JSON text in encoding 3, and CBOR in encoding 4, which Redis writes since 8.8. Dunlin writes
/// encoding 3, because Valkey and earlier versions of Redis cannot read 4.
public final class JsonRecord {
    public static final String TYPE_NAME = "ReJSON-RL";

    /// The id without the encoding, which is in its lowest bits.
    private static final long MODULE_ID = 0x45E2_5238_DF91_2C00L;

    private static final long ENCODING_MASK = 0x3ff;
    private static final int TEXT = 3;
    private static final int CBOR = 4;

    private JsonRecord() {}

    /// Appends a document whose text is in native memory, without the byte for [RdbType#MODULE].
    public static void write(RdbEncoder encoder, ByteBuf out, long address, int bytes) {
        begin(encoder, out);
        encoder.string(out, address, bytes);
        encoder.length(out, ModuleData.END);
    }

    /// Same for a document that was read. It is not compressed.
    static void write(RdbEncoder encoder, ByteBuf out, Blob text) {
        begin(encoder, out);
        encoder.length(out, text.bytes());
        out.writeBytes(text.view());
        encoder.length(out, ModuleData.END);
    }

    private static void begin(RdbEncoder encoder, ByteBuf out) {
        encoder.length(out, MODULE_ID | TEXT);
        encoder.length(out, ModuleData.STRING);
    }

    static boolean hasId(long id) {
        return (id & ~ENCODING_MASK) == MODULE_ID;
    }

    /// Reads a value whose id has been read. One in another encoding is skipped.
    static RdbValue read(RdbDecoder decoder, long id) throws IOException {
        long encoding = id & ENCODING_MASK;
        if (encoding != TEXT && encoding != CBOR) {
            ModuleData.skipValue(decoder);
            return new RdbValue.Opaque(TYPE_NAME + " in encoding " + encoding);
        }
        ModuleData.expect(decoder, ModuleData.STRING);
        Blob string = decoder.readBlob();
        ModuleData.expect(decoder, ModuleData.END);
        return new RdbValue.Json(encoding == TEXT ? string : CborText.of(string, decoder));
    }
}
