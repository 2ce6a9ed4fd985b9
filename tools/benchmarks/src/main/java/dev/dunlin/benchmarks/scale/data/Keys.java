// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.data;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.base.cluster.Slot;
import java.util.Random;

/// Names and values. All keys are in the first of three equal shards, so that only one shard of a cluster needs memory.
public final class Keys {
    /// Slot 0 has no keys. The shard keeps it, and so its vote, when all keys migrate.
    public static final int FIRST_SLOT = 1;

    public static final int LAST_SLOT = Slot.COUNT / 3;

    private static final int SLOT_STRIDE = 2003;
    private static final int NOISE_OFFSET_BITS = 20;
    private static final int PERIOD_BYTES = 1 << 16;
    private static final String[] TAGS = tags();
    private static final byte[] NOISE = noise();

    private Keys() {}

    /// {@return a key in [#FIRST_SLOT]}
    public static String named(String name) {
        return TAGS[FIRST_SLOT] + name;
    }

    /// {@return a key in slot 0, which must not be written}
    public static String inEmptySlot() {
        return TAGS[0];
    }

    public static String of(String prefix, int item) {
        return TAGS[slot(item)] + prefix + item;
    }

    /// {@return the slot of an item's key} The items of a block share it, so that one command can name them all.
    public static int slot(int item) {
        return FIRST_SLOT + (int) ((long) (item / Shape.BLOCK_ITEMS) * SLOT_STRIDE % LAST_SLOT);
    }

    /// {@return bytes that do not compress} A long value repeats after 64 KiB, which is beyond the window of LZF.
    public static byte[] value(int item, int version, int length) {
        int offset =
                (item * 0x9E3779B1 + version * 0x85EBCA6B) >>> (Integer.SIZE - NOISE_OFFSET_BITS);
        byte[] value = new byte[length];
        for (int at = 0; at < length; at += PERIOD_BYTES) {
            System.arraycopy(NOISE, offset, value, at, Math.min(PERIOD_BYTES, length - at));
        }
        return value;
    }

    private static byte[] noise() {
        byte[] noise = new byte[(1 << NOISE_OFFSET_BITS) + PERIOD_BYTES];
        new Random(1).nextBytes(noise);
        return noise;
    }

    private static String[] tags() {
        var tags = new String[Slot.COUNT];
        int found = 0;
        for (int i = 0; found < tags.length; i++) {
            String tag = "{" + Integer.toString(i, Character.MAX_RADIX) + "}";
            int slot = Slot.ofKey(tag.getBytes(ISO_8859_1));
            if (tags[slot] == null) {
                tags[slot] = tag;
                found++;
            }
        }
        return tags;
    }
}
