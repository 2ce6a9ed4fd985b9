// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.replay;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.backup.log.CommandText;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import java.util.List;

/// Finds the slots that a logged command reads or changes, if there are several. Pure.
public final class UsedSlots {
    private UsedSlots() {}

    /// {@return their set; empty if the command stays in one slot}
    ///
    /// @param keys those that the command names
    public static SlotSet of(List<byte[]> command, List<byte[]> keys) {
        int first = Slot.ofKey(keys.getFirst());
        if (CommandText.name(command).equals("SORT") && hasPatternOutside(command, first)) {
            return SlotSet.ALL;
        }
        return keys.stream().allMatch(key -> Slot.ofKey(key) == first)
                ? SlotSet.EMPTY
                : SlotSet.of(keys.stream().mapToInt(Slot::ofKey).toArray());
    }

    /// The patterns of BY and GET stay in a slot only by a hash tag without `*`.
    private static boolean hasPatternOutside(List<byte[]> sort, int slot) {
        for (int i = 2; i + 1 < sort.size(); i++) {
            String pattern = new String(sort.get(i + 1), ISO_8859_1);
            int star = pattern.indexOf('*');
            int tagEnd = pattern.indexOf('}');
            if (List.of("BY", "GET").contains(CommandText.word(sort, i))
                    && star >= 0
                    && (tagEnd < 0 || tagEnd > star || Slot.ofKey(sort.get(i + 1)) != slot)) {
                return true;
            }
        }
        return false;
    }
}
