// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.wire;

import dev.dunlin.clusterbus.model.KeptRecord;
import dev.dunlin.clusterbus.model.KeptRecordText;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;

/// The body of a [KeeperMessage]: `| kind 1 | nonce 8 | text |`. The kind is the first letter of its name, and the text is that of [KeptRecordText].
final class KeeperCodec {
    private static final int NONCE_AT = 1;
    private static final int TEXT_AT = NONCE_AT + Long.BYTES;

    private KeeperCodec() {}

    static void write(ByteBuf out, KeeperMessage message) {
        out.writeByte(message.kind().name().charAt(0));
        out.writeLong(message.nonce());
        out.writeCharSequence(KeptRecordText.format(message.kept()), StandardCharsets.ISO_8859_1);
    }

    static KeeperMessage read(ByteBuf frame, int at, int bytes, BusHeader header) throws Malformed {
        if (bytes < TEXT_AT) {
            throw new Malformed(DecodeFailure.WRONG_LENGTH);
        }
        KeeperMessage.Kind kind =
                switch (frame.getByte(at)) {
                    case 'P' -> KeeperMessage.Kind.PREPARE;
                    case 'S' -> KeeperMessage.Kind.STORE;
                    case 'R' -> KeeperMessage.Kind.REPLY;
                    default -> throw new Malformed(DecodeFailure.BAD_RECORD);
                };
        try {
            KeptRecord kept =
                    KeptRecordText.parse(Fields.text(frame, at + TEXT_AT, bytes - TEXT_AT));
            return new KeeperMessage(header, kind, kept, frame.getLong(at + NONCE_AT));
        } catch (IllegalArgumentException _) {
            throw new Malformed(DecodeFailure.BAD_RECORD);
        }
    }
}
