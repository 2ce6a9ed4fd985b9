// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lettuce;

import io.lettuce.core.protocol.RedisCommand;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// A command in RESP. It is encoded only once, because a codec that encrypts gives other bytes each time, which the node would take for another command.
final class Encoded {
    private final String name;
    private final byte[] bytes;

    private Encoded(String name, byte[] bytes) {
        this.name = name;
        this.bytes = bytes;
    }

    static Encoded of(RedisCommand<?, ?, ?> command) {
        ByteBuf buffer = Unpooled.buffer(64);
        try {
            command.encode(buffer);
            return new Encoded(Commands.name(command), ByteBufUtil.getBytes(buffer));
        } finally {
            buffer.release();
        }
    }

    String name() {
        return name;
    }

    /// {@return the number of words, with the name}
    int count() {
        return lengthAt(0);
    }

    /// {@return the word at this index, or an empty text if there is none}
    String word(int index) {
        if (index >= count()) {
            return "";
        }
        int at = afterLine(0);
        for (int i = 0; i < index; i++) {
            at = afterLine(at) + lengthAt(at) + 2;
        }
        return new String(bytes, afterLine(at), lengthAt(at), StandardCharsets.US_ASCII);
    }

    void writeTo(ByteBuf out, List<String> prefix) {
        out.writeCharSequence("*" + (prefix.size() + count()) + "\r\n", StandardCharsets.US_ASCII);
        for (String word : prefix) {
            byte[] text = word.getBytes(StandardCharsets.UTF_8);
            out.writeCharSequence("$" + text.length + "\r\n", StandardCharsets.US_ASCII);
            out.writeBytes(text).writeByte('\r').writeByte('\n');
        }
        int start = afterLine(0);
        out.writeBytes(bytes, start, bytes.length - start);
    }

    private int lengthAt(int marker) {
        int length = 0;
        for (int i = marker + 1; bytes[i] != '\r'; i++) {
            length = 10 * length + bytes[i] - '0';
        }
        return length;
    }

    private int afterLine(int marker) {
        int at = marker;
        while (bytes[at] != '\n') {
            at++;
        }
        return at + 1;
    }
}
