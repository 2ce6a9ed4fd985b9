// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Locale;

/// Joins the [DumpPayload]s of one Redis or Valkey into an RDB file, without decoding them. The file has no checksum.
///
/// Thread: one.
public final class PayloadFile {
    private final OutputStream out;
    private final RdbEncoder encoder = new RdbEncoder(false);
    private final ByteBuf prefix = Unpooled.buffer();
    private int version = 1;

    /// @param out gets all of the file but its [#header]
    public PayloadFile(OutputStream out) {
        this.out = out;
    }

    public void selectDb(int db) {
        RdbWriter.selectDb(encoder, prefix, db);
    }

    /// @param payload the reply to FUNCTION DUMP
    public void functions(byte[] payload) throws IOException {
        readVersion(payload, 0);
        write(payload, 0);
    }

    /// @param expireAtMs or [RdbRecord.Entry#NEVER]
    public void entry(byte[] key, long expireAtMs, byte[] payload) throws IOException {
        readVersion(payload, 1);
        if (RdbReader.isKeyMetadata(payload[0] & 0xff, RdbReader.layoutOf(version))) {
            throw new RdbFormatException(0, "it has metadata of a module");
        }
        if (expireAtMs != RdbRecord.Entry.NEVER) {
            prefix.writeByte(RdbOpcode.EXPIRE_AT_MS).writeLongLE(expireAtMs);
        }
        encoder.string(prefix.writeByte(payload[0]), key, 0, key.length);
        write(payload, 1);
    }

    private void readVersion(byte[] payload, int bodyBytesMin) throws RdbFormatException {
        if (payload.length < bodyBytesMin + DumpPayload.FOOTER_BYTES) {
            throw new RdbFormatException(0, "the payload is too short");
        }
        version = Math.max(version, DumpPayload.version(payload, 0, payload.length));
    }

    private void write(byte[] payload, int from) throws IOException {
        prefix.readBytes(out, prefix.readableBytes()).clear();
        out.write(payload, from, payload.length - DumpPayload.FOOTER_BYTES - from);
    }

    public void end() throws IOException {
        out.write(RdbOpcode.EOF);
        out.write(new byte[Long.BYTES]);
        out.flush();
    }

    /// {@return the first bytes of the file} They are known only at its end, because the payloads have the version.
    public byte[] header() {
        String magic =
                version >= RdbReader.VERSION_VALKEY
                        ? String.format(Locale.ROOT, "VALKEY%03d", version)
                        : String.format(Locale.ROOT, "REDIS%04d", version);
        return magic.getBytes(US_ASCII);
    }
}
