// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.check;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.backup.server.Link;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.formats.rdb.ValueCommands;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import java.util.Set;

/// Estimates how a node's memory is divided among its slots, from the sizes of some keys of each. Slots can differ much, because a hash tag puts keys of
/// one kind into one slot.
///
/// Thread: the caller's.
final class SlotMemory {
    /// Of one database, unless that leaves fewer than [#SLOT_KEYS_MIN] for a slot.
    private static final int SAMPLE_KEYS = 32_768;

    private static final int SLOT_KEYS_MIN = 4;
    private static final int KEYS_AT_ONCE = 1024;
    private static final int SLOTS_AT_ONCE = 1024;

    private record Counted(int slot, long keys) {}

    private final Link link;
    private final SlotSet part;
    private double partBytes;
    private double allBytes;
    private boolean refused;

    private SlotMemory(Link link, SlotSet part) {
        this.link = link;
        this.part = part;
    }

    /// {@return the share of the memory of the `owned` slots that `part` takes} It is empty if the node refuses to tell.
    ///
    /// @param dataBytes the memory of all keys. A sample can miss a few large ones, so what it does not explain counts as outside `part`
    static OptionalDouble share(
            Link link, Set<Integer> databases, SlotSet owned, SlotSet part, long dataBytes)
            throws IOException {
        var memory = new SlotMemory(link, part);
        for (int database : databases) {
            link.call("SELECT", database);
            memory.measure(memory.count(owned));
        }
        return memory.refused || memory.allBytes == 0
                ? OptionalDouble.empty()
                : OptionalDouble.of(
                        memory.partBytes / Math.max((double) dataBytes, memory.allBytes));
    }

    /// {@return the slots that have keys}
    private List<Counted> count(SlotSet slots) throws IOException {
        List<Counted> counted = new ArrayList<>();
        for (int next = slots.next(0); next >= 0; ) {
            List<Integer> asked = new ArrayList<>();
            for (; next >= 0 && asked.size() < SLOTS_AT_ONCE; next = slots.next(next + 1)) {
                link.send(ValueCommands.words("CLUSTER", "COUNTKEYSINSLOT", next));
                asked.add(next);
            }
            link.flush();
            for (int slot : asked) {
                long keys = number();
                if (keys > 0) {
                    counted.add(new Counted(slot, keys));
                }
            }
        }
        return counted;
    }

    private void measure(List<Counted> slots) throws IOException {
        int keys = Math.clamp(SAMPLE_KEYS / Math.max(1, slots.size()), SLOT_KEYS_MIN, KEYS_AT_ONCE);
        int step = KEYS_AT_ONCE / keys;
        for (int i = 0; i < slots.size() && !refused; i += step) {
            List<Counted> batch = slots.subList(i, Math.min(slots.size(), i + step));
            add(batch, sample(batch, keys));
        }
    }

    private List<List<?>> sample(List<Counted> slots, int keys) throws IOException {
        for (Counted counted : slots) {
            link.send(ValueCommands.words("CLUSTER", "GETKEYSINSLOT", counted.slot(), keys));
        }
        link.flush();
        List<List<?>> samples = new ArrayList<>();
        for (int i = 0; i < slots.size(); i++) {
            Object reply = link.reply();
            refused |= reply instanceof Link.Refusal;
            samples.add(reply instanceof List<?> names ? names : List.of());
        }
        return samples;
    }

    private void add(List<Counted> slots, List<List<?>> samples) throws IOException {
        for (List<?> sample : samples) {
            for (Object key : sample) {
                link.send(
                        ValueCommands.words(
                                "MEMORY", "USAGE", key.toString().getBytes(ISO_8859_1)));
            }
        }
        link.flush();
        for (int i = 0; i < slots.size(); i++) {
            int sampled = samples.get(i).size();
            for (int key = 0; key < sampled; key++) {
                double bytes = (double) number() * slots.get(i).keys() / sampled;
                allBytes += bytes;
                partBytes += part.contains(slots.get(i).slot()) ? bytes : 0;
            }
        }
    }

    /// {@return the next reply; 0 for a refusal, and for a key that is gone}
    private long number() throws IOException {
        Object reply = link.reply();
        refused |= reply instanceof Link.Refusal;
        return reply instanceof String text && !text.isEmpty() ? Long.parseLong(text) : 0;
    }
}
