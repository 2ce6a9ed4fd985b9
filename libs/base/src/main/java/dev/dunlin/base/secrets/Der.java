// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.secrets;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;

/// One value of ASN.1 in its distinguished encoding: just enough to give the JDK a key in the form
/// that it reads.
///
/// All methods throw [IllegalArgumentException] for bytes that are not what they should be.
final class Der {
    static final int INTEGER = 0x02;
    static final int OCTETS = 0x04;
    static final int NULL = 0x05;
    static final int IDENTIFIER = 0x06;
    static final int SEQUENCE = 0x30;

    private final int tag;
    private final byte[] content;

    private Der(int tag, byte[] content) {
        this.tag = tag;
        this.content = content;
    }

    static Der parse(byte[] bytes) {
        return next(ByteBuffer.wrap(bytes));
    }

    private static Der next(ByteBuffer in) {
        int tag = take(in, 1)[0] & 0xff;
        int length = take(in, 1)[0] & 0xff;
        if (length >= 0x80) {
            length = new BigInteger(1, take(in, length - 0x80)).intValue();
        }
        return new Der(tag, take(in, length));
    }

    private static byte[] take(ByteBuffer in, int count) {
        if (count < 0 || count > in.remaining()) {
            throw new IllegalArgumentException("a value is cut off");
        }
        byte[] bytes = new byte[count];
        in.get(bytes);
        return bytes;
    }

    /// {@return the encoding of a value whose content is `parts`, one after the other}
    static byte[] encode(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        var out = new ByteArrayOutputStream();
        out.write(tag);
        int lengthBytes = length < 0x100 ? 1 : length < 0x10000 ? 2 : 3;
        if (length >= 0x80) {
            out.write(0x80 + lengthBytes);
        }
        for (int i = lengthBytes - 1; i >= 0; i--) {
            out.write(length >> (8 * i));
        }
        Arrays.stream(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }

    /// {@return the value at `index` of a sequence}
    Der at(int index) {
        var in = ByteBuffer.wrap(content);
        for (int i = 0; i < index; i++) {
            next(in);
        }
        return next(in);
    }

    /// {@return the first value of a sequence that has this tag}
    Optional<Der> find(int wanted) {
        var in = ByteBuffer.wrap(content);
        while (in.hasRemaining()) {
            Der value = next(in);
            if (value.tag == wanted) {
                return Optional.of(value);
            }
        }
        return Optional.empty();
    }

    byte[] content() {
        return content;
    }

    /// {@return the content in hexadecimal, the form in which object identifiers are compared here}
    String hex() {
        return HexFormat.of().formatHex(content);
    }
}
