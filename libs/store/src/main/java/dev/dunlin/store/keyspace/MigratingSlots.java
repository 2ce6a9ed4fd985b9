// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

import dev.dunlin.base.cluster.SlotSet;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntPredicate;

/// The slots that are migrated atomically (CLUSTER MIGRATESLOTS or MIGRATION), so that two nodes have their
/// keys. Those of the slot's owner count; the others are copies, which must be deleted when the
/// migration is over, by whichever node has this data set then.
///
/// That is why the set belongs to the data set. It is in dump files, in the append-only file, and in the stream to replicas.
///
/// Thread: owned by the node's loop.
public final class MigratingSlots {
    /// Its name in files, and the beginning of the words that change it in the log.
    public static final String NAME = "moving-slots";

    /// The field in which a dump file of Redis names the migration that is under way.
    public static final String REDIS_TASK = "cluster-asm-task";

    private static final int VALKEY_IMPORTS_MAX = 1024;

    private SlotSet slots = SlotSet.EMPTY;

    /// The imports of a Valkey primary by name, because it announces their end by name only.
    private final Map<String, SlotSet> valkeyImports = new HashMap<>();

    public SlotSet slots() {
        return slots;
    }

    public void slots(SlotSet now) {
        slots = now;
    }

    /// {@return the set as text, such as `0-5 8`}
    public String text() {
        return slots.toString();
    }

    /// Takes over what [#text] has returned on another node. Anything else is ignored, because it comes from another program.
    public void read(String text) {
        try {
            slots = SlotSet.parse(text);
        } catch (IllegalArgumentException notOurs) {
            // Then this data set has no such slots.
        }
    }

    /// Applies what a Redis primary says about its CLUSTER MIGRATION: `id:source:target:operation:state:slots`. Other text is ignored.
    ///
    /// @param hasKeys whether a slot has keys. The copies of an ended migration stay in the set until TRIMSLOTS deletes them
    public void readRedisTask(String text, IntPredicate hasKeys) {
        String[] fields = text.split(":", -1);
        if (fields.length < 6) {
            return;
        }
        SlotSet named;
        try {
            named = SlotSet.parse(fields[5]);
        } catch (IllegalArgumentException unknownForm) {
            return;
        }
        boolean completed = fields[4].equals("completed");
        if (!completed && !fields[4].equals("failed") && !fields[4].equals("canceled")) {
            slots = slots.union(named);
            return;
        }
        boolean leavesCopies = completed != fields[3].equals("import");
        var settled = SlotSet.builder();
        named.forEach(slot -> {
            if (!leavesCopies || !hasKeys.test(slot)) {
                settled.add(slot);
            }
        });
        slots = slots.minus(settled.build());
    }

    /// A Valkey primary has begun to import these slots.
    public void valkeyImportBegun(String name, SlotSet imported) {
        if (valkeyImports.size() < VALKEY_IMPORTS_MAX) {
            valkeyImports.put(name, imported);
            slots = slots.union(imported);
        }
    }

    /// A Valkey primary has taken the slots, or has given up. The name is unknown if this node has restarted since the import began.
    public void valkeyImportEnded(String name) {
        valkeyImports.remove(name);
        slots = valkeyImports.values().stream().reduce(SlotSet.EMPTY, SlotSet::union);
    }

    void clear() {
        slots = SlotSet.EMPTY;
        valkeyImports.clear();
    }
}
