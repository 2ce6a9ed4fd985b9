// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.stream;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.store.value.stream.StreamGroups;
import dev.dunlin.store.value.stream.StreamId;
import dev.dunlin.store.value.stream.StreamValue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Deletes entries of a stream one by one, for one command, and logs that in words that every Redis understands: XACK and XDEL.
final class StreamDeletions {
    static final int DELETED = 1;
    static final int REFERENCED = 2;
    static final int MISSING = -1;

    private static final byte[] XDEL = "XDEL".getBytes(US_ASCII);
    private static final byte[] XACK = "XACK".getBytes(US_ASCII);

    private final CommandContext ctx;
    private final StreamValue stream;
    private final References rule;
    private final List<byte[]> deleted = new ArrayList<>();

    /// Ids that groups have forgotten, by the group's name.
    private final Map<String, List<byte[]>> forgotten = new LinkedHashMap<>();

    private final StreamId known = new StreamId();
    private boolean first;
    private boolean marksDeleted = true;
    private int count;

    StreamDeletions(CommandContext ctx, StreamValue stream, References rule) {
        this.ctx = ctx;
        this.stream = stream;
        this.rule = rule;
    }

    /// Says that the entries are trimmed. Redis does not count that for the highest deleted id. A primary does, because it logs XDEL.
    StreamDeletions trimming() {
        marksDeleted = !ctx.client().fromPrimary();
        return this;
    }

    /// {@return [#DELETED], [#REFERENCED] or [#MISSING]}
    int delete(StreamId id) {
        if (rule == References.ACKNOWLEDGED && isReferenced(id)) {
            return REFERENCED;
        }
        if (rule == References.DELETE) {
            // Groups may still have an entry pending that was deleted earlier.
            for (int group : stream.groups().sorted()) {
                forget(group, id);
            }
        }
        if (!stream.contains(id.ms(), id.seq())) {
            return MISSING;
        }
        first |= stream.firstId(known).comparedTo(id) == 0;
        if (marksDeleted && stream.maxDeletedId(known).comparedTo(id) < 0) {
            stream.setMaxDeletedId(id);
        }
        stream.delete(id.ms(), id.seq());
        count++;
        if (ctx.effects().listening()) {
            deleted.add(id.toString().getBytes(US_ASCII));
        }
        return DELETED;
    }

    private boolean isReferenced(StreamId id) {
        StreamGroups groups = stream.groups();
        for (int group : groups.sorted()) {
            if (groups.findDelivery(group, id.ms(), id.seq()) != StreamGroups.MISSING
                    || groups.lastId(group, known).comparedTo(id) < 0) {
                return true;
            }
        }
        return false;
    }

    /// Acknowledges an entry.
    ///
    /// @return whether the group had it pending
    boolean forget(int group, StreamId id) {
        StreamGroups groups = stream.groups();
        int delivery = groups.findDelivery(group, id.ms(), id.seq());
        if (delivery == StreamGroups.MISSING) {
            return false;
        }
        groups.acknowledge(group, delivery, id.ms(), id.seq());
        byte[] name = HeapRoom.copy(groups.nameAddress(group), groups.nameBytes(group));
        forgotten
                .computeIfAbsent(new String(name, ISO_8859_1), _ -> new ArrayList<>())
                .add(id.toString().getBytes(US_ASCII));
        return true;
    }

    int count() {
        return count;
    }

    /// {@return whether anything has changed, be it only what groups have pending}
    boolean hasChanged() {
        return count > 0 || !forgotten.isEmpty();
    }

    /// Completes the stream's own records after the last deletion.
    void end() {
        if (count > 0 && (first || stream.length() == 0)) {
            stream.findFirstId();
        }
    }

    /// Logs what was deleted, in place of the command.
    void log(byte[] key) {
        if (!ctx.effects().listening()) {
            return;
        }
        forgotten.forEach((group, ids) -> {
            byte[] name = group.getBytes(ISO_8859_1);
            ctx.effects().instead(command(List.of(XACK, key, name), ids));
        });
        if (!deleted.isEmpty()) {
            ctx.effects().instead(command(List.of(XDEL, key), deleted));
        }
    }

    private static byte[][] command(List<byte[]> start, List<byte[]> ids) {
        List<byte[]> words = new ArrayList<>(start);
        words.addAll(ids);
        return words.toArray(byte[][]::new);
    }
}
