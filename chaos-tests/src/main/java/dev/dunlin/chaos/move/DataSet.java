// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.move;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;

/// What the slots hold whose move is measured.
public enum DataSet {
    /// 300 slots with 18,000 strings of 64 bytes.
    FEW(300, 18_000),
    /// 300 slots with 600,000 such strings.
    MANY(300, 600_000),
    /// One slot with three strings of 50 MB and a hash of 500,000 fields.
    LARGE(1, 4);

    private static final int PAIRS = 20;
    private static final int FIELDS = 500_000;
    private static final int STRING_BYTES = 50_000_000;

    final int slots;
    final int keys;

    DataSet(int slots, int keys) {
        this.slots = slots;
        this.keys = keys;
    }

    void load(AdminClient node) {
        var random = new SplittableRandom(1);
        List<String> tags = AdminClient.tags(slots);
        if (this != LARGE) {
            node.callAll(
                    keys / PAIRS, i -> pairs(List.of("MSET"), tags.get(i % slots) + i, random));
            return;
        }
        node.callAll(
                FIELDS / PAIRS,
                i -> pairs(List.of("HSET", tags.getFirst() + "hash"), "field" + i, random));
        String value = text(STRING_BYTES, random);
        node.callAll(keys - 1, i -> new String[] {"SET", tags.getFirst() + i, value});
    }

    private static String[] pairs(List<String> command, String prefix, SplittableRandom random) {
        List<String> words = new ArrayList<>(command);
        for (int i = 0; i < PAIRS; i++) {
            words.add(prefix + ":" + i);
            words.add(text(64, random));
        }
        return words.toArray(String[]::new);
    }

    /// {@return text that can hardly be compressed}
    static String text(int bytes, SplittableRandom random) {
        byte[] noise = new byte[bytes / 4 * 3];
        random.nextBytes(noise);
        return Base64.getEncoder().encodeToString(noise);
    }
}
