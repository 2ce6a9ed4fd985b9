// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.compare;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.backup.run.Parallel;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The nodes of one side, during one scan. A key goes to the node that had its slot at the start.
///
/// Thread: one. It asks several nodes in parallel.
final class Nodes {
    /// Each may hold a whole value in the memory of this process.
    private static final int AT_ONCE = 3;

    /// What to ask one node about its keys.
    @FunctionalInterface
    interface Question<T> {
        /// {@return an answer for each key}
        List<T> ask(NodeReader node, List<String> keys) throws IOException;
    }

    private final NodeReader[] bySlot = new NodeReader[Slot.COUNT];
    private final List<NodeReader> all = new ArrayList<>();

    static int slot(String key) {
        return Slot.ofKey(key.getBytes(ISO_8859_1));
    }

    void add(NodeReader node, SlotSet slots) {
        all.add(node);
        slots.forEach(slot -> bySlot[slot] = node);
    }

    List<NodeReader> all() {
        return all;
    }

    /// @param slot one that was added
    NodeReader of(int slot) {
        return bySlot[slot];
    }

    /// {@return an answer for each key, in their order}
    <T> List<T> ask(List<String> keys, Question<T> question) throws IOException {
        List<NodeReader> owners = keys.stream().map(key -> of(slot(key))).toList();
        Map<NodeReader, List<String>> shares = new LinkedHashMap<>();
        for (int i = 0; i < keys.size(); i++) {
            shares.computeIfAbsent(owners.get(i), _ -> new ArrayList<>()).add(keys.get(i));
        }
        Map<NodeReader, Iterator<T>> answers = new HashMap<>();
        Parallel.map(
                        List.copyOf(shares.entrySet()),
                        AT_ONCE,
                        share ->
                                Map.entry(
                                        share.getKey(),
                                        question.ask(share.getKey(), share.getValue())))
                .forEach(answer -> answers.put(answer.getKey(), answer.getValue().iterator()));
        return owners.stream()
                .map(node -> Objects.requireNonNull(answers.get(node)).next())
                .toList();
    }
}
