// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.Slot;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The slots that the primary of this data set migrates key by key. The set reaches replicas through the log and dump files, in order
/// with the keys. So a replica knows that a missing key may be at the target, also after it has taken over.
///
/// As text, `5>id` is a migrating slot, `5<id` an importing one, and `5` one that is no longer open.
///
/// Thread: owned by the node's loop.
public final class OpenSlots {
    /// Its name in files, and the beginning of the words that change it in the log.
    public static final String NAME = "open-slots";

    private static final Pattern WORD = Pattern.compile("([0-9]{1,5})(?:([<>])(.*))?");

    /// @param peer the target of a migrating slot, or the source of an importing one
    public record Mark(boolean migrating, NodeId peer) {}

    private final Map<Integer, Mark> marks = new TreeMap<>();

    public Map<Integer, Mark> marks() {
        return Collections.unmodifiableMap(marks);
    }

    /// {@return the node to which the slot migrates, or null}
    public @Nullable NodeId targetOf(int slot) {
        Mark mark = marks.isEmpty() ? null : marks.get(slot);
        return mark != null && mark.migrating ? mark.peer : null;
    }

    /// @param mark null closes the slot
    public void set(int slot, @Nullable Mark mark) {
        if (mark == null) {
            marks.remove(slot);
        } else {
            marks.put(slot, mark);
        }
    }

    public boolean isEmpty() {
        return marks.isEmpty();
    }

    public void clear() {
        marks.clear();
    }

    /// {@return the state of these slots as text}
    public String text(Collection<Integer> slots) {
        var text = new StringJoiner(" ");
        for (int slot : slots) {
            Mark mark = marks.get(slot);
            text.add(
                    mark == null
                            ? Integer.toString(slot)
                            : slot + (mark.migrating ? ">" : "<") + mark.peer);
        }
        return text.toString();
    }

    /// Applies what [#text] has returned on another node. Other words are ignored.
    public void read(String text) {
        for (String word : text.split(" ", -1)) {
            Matcher parts = WORD.matcher(word);
            if (parts.matches() && Integer.parseInt(parts.group(1)) < Slot.COUNT) {
                NodeId peer = parts.group(2) == null ? null : NodeId.parse(parts.group(3));
                set(
                        Integer.parseInt(parts.group(1)),
                        peer == null ? null : new Mark(parts.group(2).equals(">"), peer));
            }
        }
    }
}
