// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.warmup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.base.cluster.Slot;
import java.io.IOException;
import java.util.BitSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Migrates slots from one scratch node to another, each time a new one.
///
/// Thread: one owner.
final class MigrationExercise implements AutoCloseable {
    private static final int BATCHES = 6;
    private static final int KEYS_PER_BATCH = 10;
    private static final int LONG_STRING_BYTES = 4 << 20;
    private static final int LONG_HASH_FIELDS = 10_000;

    private final ScratchNode source;
    private final ScratchNode target;
    private final ScratchClient atSource;
    private final ScratchClient atTarget;
    private final BitSet moved = new BitSet();
    private int tag;

    MigrationExercise(ScratchNode source, ScratchNode target) throws IOException {
        this.source = source;
        this.target = target;
        this.atSource = source.connect();
        this.atTarget = target.connect();
    }

    /// Migrates a slot as redis-cli does.
    void keyByKey() throws IOException {
        int slot = fillSlot();
        String setSlot = "CLUSTER SETSLOT " + slot;
        atTarget.ask(setSlot + " IMPORTING " + source.id());
        atSource.ask(setSlot + " MIGRATING " + target.id());
        for (int batch = 0; batch < BATCHES; batch++) {
            atSource.ask("CLUSTER GETKEYSINSLOT " + slot + " " + KEYS_PER_BATCH);
            // The two spaces enclose the empty key that KEYS requires.
            atSource.ask(
                    "MIGRATE 127.0.0.1 "
                            + target.port()
                            + "  0 30000 AUTH "
                            + target.password()
                            + " KEYS"
                            + keys(batch, ""));
        }
        atTarget.ask(setSlot + " NODE " + target.id());
        atSource.ask(setSlot + " NODE " + target.id());
    }

    /// Moves some slots as clusterctl does. The last one also has values that are sent in slices.
    void whole(int slots) throws IOException {
        int[] filled = new int[slots];
        var ranges = new StringBuilder();
        for (int i = 0; i < slots; i++) {
            filled[i] = fillSlot();
            ranges.append(" " + filled[i] + " " + filled[i]);
        }
        atSource.ask(
                "SETRANGE {" + tag + "}text " + LONG_STRING_BYTES + " end",
                "HSET {"
                        + tag
                        + "}hash"
                        + (" ######## " + "#".repeat(40)).repeat(LONG_HASH_FIELDS));
        atSource.ask(
                "CLUSTER MIGRATESLOTS SLOTSRANGE" + ranges + " NODE " + target.id(),
                "CLUSTER GETSLOTMIGRATIONS");
        for (int slot : filled) {
            atSource.await("CLUSTER COUNTKEYSINSLOT " + slot, 0);
        }
    }

    private int fillSlot() throws IOException {
        int slot;
        do {
            slot = Slot.ofKey(Integer.toString(++tag).getBytes(UTF_8));
        } while (moved.get(slot));
        moved.set(slot);
        for (int batch = 0; batch < BATCHES; batch++) {
            atSource.ask("MSET" + keys(batch, " " + "#".repeat(1 + 20 * batch)));
        }
        return slot;
    }

    /// {@return the keys of a batch, each with a space before it and `suffix` after it}
    private String keys(int batch, String suffix) {
        return IntStream.range(0, KEYS_PER_BATCH)
                .mapToObj(i -> " {" + tag + "}" + batch + ":" + i + suffix)
                .collect(Collectors.joining());
    }

    @Override
    public void close() throws IOException {
        atSource.close();
        atTarget.close();
    }
}
