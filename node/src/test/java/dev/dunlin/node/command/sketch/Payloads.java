// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.sketch;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.formats.codec.Crc64;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/// Damaged DUMP payloads, and commands that read and change sketches.
public final class Payloads {
    /// Version and checksum.
    static final int FOOTER_BYTES = 10;

    private Payloads() {}

    /// {@return copies of a payload, each with a bit changed in another byte and with the right checksum}
    ///
    /// @param step the distance between the changed bytes
    public static List<String> damaged(String payload, int step) {
        List<String> copies = new ArrayList<>();
        for (int i = 1; i < payload.length() - FOOTER_BYTES; i += step) {
            byte[] changed = payload.getBytes(ISO_8859_1);
            changed[i] ^= (byte) (1 << i % 8);
            seal(changed);
            copies.add(new String(changed, ISO_8859_1));
        }
        return copies;
    }

    /// Makes the checksum of a payload right again.
    private static void seal(byte[] payload) {
        int end = payload.length - Crc64.BYTES;
        ByteBuffer.wrap(payload)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(end, Crc64.update(Crc64.START, payload, 0, end));
    }

    /// {@return commands that go through all of a value, whatever its type}
    static List<List<String>> uses(String key) {
        return List.of(
                List.of("BF.MEXISTS", key, "a", "b"),
                List.of("BF.MADD", key, "c", "d"),
                List.of("BF.SCANDUMP", key, "0"),
                List.of("BF.SCANDUMP", key, "1"),
                List.of("CMS.INCRBY", key, "a", "1"),
                List.of("CMS.QUERY", key, "a", "b"),
                List.of("TOPK.INCRBY", key, "a", "1", "new", "5", "b", "2"),
                List.of("TOPK.LIST", key, "WITHCOUNT"),
                List.of("CF.INSERT", key, "ITEMS", "a", "b", "new"),
                List.of("CF.DEL", key, "a"),
                List.of("CF.COMPACT", key),
                List.of("TDIGEST.ADD", key, "1", "2", "3"),
                List.of("TDIGEST.CDF", key, "2"),
                List.of("TDIGEST.TRIMMED_MEAN", key, "0.1", "0.9"),
                List.of("DUMP", key));
    }

    /// {@return commands that change the keys of `sketches.txt`}
    static List<List<String>> changes(int step) {
        String item = Integer.toString(step % 100 * step);
        return List.of(
                List.of("BF.ADD", "bloom", item),
                List.of("BF.ADD", "chain", item),
                List.of("CMS.INCRBY", "counts", item, "3"),
                List.of("TOPK.INCRBY", "top", item, "3"),
                List.of("TDIGEST.ADD", "digest", item),
                List.of("CF.ADD", "cuckoo", item),
                List.of("CF.DEL", "cuckoo", Integer.toString(step)));
    }
}
