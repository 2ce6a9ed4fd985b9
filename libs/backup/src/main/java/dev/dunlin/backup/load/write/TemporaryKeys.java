// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.write;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.backup.log.CommandText;
import dev.dunlin.base.cluster.Slot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;

/// Names the keys under which one writer builds values before they get their real names. A node uses the same form for MIGRATE.
///
/// Thread: any.
public final class TemporaryKeys {
    /// How long such a key outlives its last piece, if its writer is killed.
    public static final Duration TTL = Duration.ofMinutes(5);

    private static final String MARK = "dunlin-partial:";
    private static final int ID_CHARS = 36;
    private static final Pattern NAME =
            Pattern.compile(MARK + "\\{\\d{1,6}}[0-9a-f-]{" + ID_CHARS + "}\\z");

    /// So much of a key is enough for the patterns of an ACL.
    private static final int PREFIX_BYTES_MAX = 256;

    /// For each slot, a number whose text is a key of that slot. It is computed at its first use.
    private static final class Tags {
        static final int[] BY_SLOT = new int[Slot.COUNT];

        static {
            for (int tag = 1, found = 0; found < Slot.COUNT; tag++) {
                int slot = Slot.ofKey(Integer.toString(tag).getBytes(ISO_8859_1));
                if (BY_SLOT[slot] == 0) {
                    BY_SLOT[slot] = tag;
                    found++;
                }
            }
        }

        private Tags() {}
    }

    private final String id = UUID.randomUUID().toString();

    /// {@return a name in this slot} It matches none of the patterns with which an application scans for its keys.
    public byte[] inSlot(int slot) {
        return name("", slot);
    }

    /// {@return a name in the slot of a key that begins like it} It is for a user who may write only keys with some prefixes.
    byte[] beside(byte[] key) {
        int slot = Slot.ofKey(key);
        String prefix = new String(key, 0, Math.min(key.length, PREFIX_BYTES_MAX), ISO_8859_1);
        byte[] name = name(prefix + ":", slot);
        // A brace that begins no hash tag in the key would spoil that of the name.
        return Slot.ofKey(name) == slot
                ? name
                : name(prefix.substring(0, prefix.indexOf('{')), slot);
    }

    private byte[] name(String prefix, int slot) {
        return (prefix + MARK + "{" + Tags.BY_SLOT[slot] + "}" + id).getBytes(ISO_8859_1);
    }

    /// {@return a command that rebuilds a part of a value, for a key of this name}
    public static List<byte[]> renamed(List<byte[]> piece, byte[] name) {
        List<byte[]> command = new ArrayList<>(piece);
        command.set(CommandText.name(piece).equals("XGROUP") ? 2 : 1, name);
        return command;
    }

    /// {@return whether any writer may have made this name}
    public static boolean isTemporary(byte[] key) {
        return key.length > ID_CHARS
                && key[key.length - ID_CHARS - 1] == '}'
                && NAME.matcher(new String(key, ISO_8859_1)).find();
    }
}
