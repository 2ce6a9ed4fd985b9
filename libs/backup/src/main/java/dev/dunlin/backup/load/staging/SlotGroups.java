// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.staging;

import dev.dunlin.backup.load.model.DataSize;
import dev.dunlin.backup.load.model.KeyFilter;
import dev.dunlin.backup.load.replay.UsedSlots;
import dev.dunlin.backup.load.write.Output;
import dev.dunlin.backup.load.write.Target;
import dev.dunlin.backup.log.CommandText;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Reads a snapshot and its log, to find which slots can be replayed apart from each other, and how large they are.
///
/// Thread: any.
final class SlotGroups implements Output {
    /// Slots that commands of the log connect.
    ///
    /// @param bytes the length of their keys and values in the snapshot
    record Group(SlotSet slots, long bytes) {}

    private final Target node;
    private final @Nullable KeyFilter keys;
    private final SlotSet.Builder matching = SlotSet.builder();
    private SlotSet.Builder written = SlotSet.builder();
    private SlotSet.Builder cleared = SlotSet.builder();
    private final Map<Integer, DataSize> sizes = new HashMap<>();

    /// A forest, in which the slots of a group have the same root.
    private final int[] parents = IntStream.range(0, Slot.COUNT).toArray();

    /// @param node knows the keys of commands
    /// @param keys those that are wanted; null for all. Slots with excluded keys are replayed too, so that these are counted
    SlotGroups(Target node, @Nullable KeyFilter keys) {
        this.node = node;
        this.keys = keys;
    }

    @Override
    public synchronized void sketch(int slot, long bytes) {
        sizes.computeIfAbsent(slot, _ -> new DataSize()).addSketch(bytes);
    }

    @Override
    public synchronized void rebuild(int database, int slot, List<byte[]> command) {
        written.add(slot);
        sizes.computeIfAbsent(slot, _ -> new DataSize()).addRebuilding(command);
        if (!CommandText.name(command).equals("XGROUP")) {
            note(command.get(1));
        }
    }

    @Override
    public synchronized void send(int database, int slot, List<byte[]> command) throws IOException {
        written.add(slot);
        List<byte[]> named = node.keys(CommandText.name(command), command);
        named.forEach(this::note);
        if (!named.isEmpty()) {
            UsedSlots.of(command, named).forEach(other -> parents[root(other)] = root(slot));
        }
    }

    private void note(byte[] key) {
        int slot = Slot.ofKey(key);
        if (keys != null) {
            keys.noteExisted(key);
        }
        if (!matching.contains(slot) && (keys == null || keys.includes(key))) {
            matching.add(slot);
        }
    }

    private int root(int slot) {
        int root = slot;
        while (parents[root] != root) {
            parents[root] = parents[parents[root]];
            root = parents[root];
        }
        return root;
    }

    @Override
    public void sendToAll(int database, List<byte[]> command) {
        // It acts on each slot by itself.
    }

    @Override
    public synchronized void clear(SlotSet slots, int database) {
        cleared.addAll(slots);
    }

    /// {@return the slots whose keys were deleted since the last call}
    synchronized SlotSet takeCleared() {
        SlotSet slots = cleared.build();
        cleared = SlotSet.builder();
        return slots;
    }

    /// {@return the slots that were written to since the last call}
    synchronized SlotSet takeWritten() {
        SlotSet slots = written.build();
        written = SlotSet.builder();
        return slots;
    }

    /// {@return the groups that have ever had a wanted key in one of these slots}
    synchronized List<Group> neededFor(SlotSet slots) {
        Map<Integer, List<Integer>> byRoot = new LinkedHashMap<>();
        matching.build()
                .intersect(slots)
                .forEach(slot -> byRoot.putIfAbsent(root(slot), new ArrayList<>()));
        SlotSet.ALL.forEach(slot -> {
            List<Integer> members = byRoot.get(root(slot));
            if (members != null) {
                members.add(slot);
            }
        });
        return byRoot.values().stream().map(this::groupOf).toList();
    }

    private Group groupOf(List<Integer> slots) {
        return new Group(
                SlotSet.of(slots.stream().mapToInt(Integer::intValue).toArray()),
                slots.stream()
                        .map(sizes::get)
                        .filter(Objects::nonNull)
                        .mapToLong(DataSize::bytes)
                        .sum());
    }
}
