// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.replay;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.backup.load.model.LaterWrite;
import dev.dunlin.backup.load.write.Output;
import dev.dunlin.backup.load.write.Pipelines;
import dev.dunlin.backup.load.write.Target;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.server.Link;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.formats.rdb.ValueCommands;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// Saves each key of a temporary node just before the first write that is to be undone changes it (ADR 58).
///
/// The copies are in further databases, so the rest of the log runs as it did. At the end, they replace all other keys.
///
/// Thread: that of the replay.
public final class EarlierValues {
    /// The most databases that a cluster can have.
    public static final int FIRST_COPY_DATABASE = 1024;

    private static final long NAME_BYTES_MAX = 128 << 20;
    private static final int NAME_OVERHEAD_BYTES = 110;

    /// @param name one char for each byte
    public record Key(int database, String name) {
        Key(int database, byte[] name) {
            this(database, new String(name, ISO_8859_1));
        }

        public byte[] bytes() {
            return name.getBytes(ISO_8859_1);
        }
    }

    private final Target node;
    private final Pipelines out;
    private final boolean divisible;

    /// The keys that writes have named. Some did not exist yet, and so have no copy.
    private final Set<Key> named = new HashSet<>();

    /// The slots that undone flushes have emptied, by database or [Output#ALL_DATABASES]. Their keys are saved, but not named.
    private final Map<Integer, SlotSet> flushed = new HashMap<>();

    private final Map<Key, LaterWrite> later = new HashMap<>();

    private long nameBytes;

    /// Gets the keys that an undo changes.
    @FunctionalInterface
    public interface Visitor {
        void visit(Key key, LaterWrite later) throws IOException;
    }

    /// @param divisible whether the replay can be repeated with fewer slots
    public EarlierValues(Target node, Pipelines out, boolean divisible) {
        this.node = node;
        this.out = out;
        this.divisible = divisible;
    }

    void save(int database, byte[] key) throws IOException {
        if (named.add(new Key(database, key))) {
            count(key);
            send(database, key, "COPY", key, key, "DB", FIRST_COPY_DATABASE + database);
        }
    }

    /// Takes a write that is not undone.
    void noteWrite(int database, byte[] name, LaterWrite when) throws IOException {
        var key = new Key(database, name);
        int slot = Slot.ofKey(name);
        boolean mayBeSaved =
                named.contains(key)
                        || flushed.getOrDefault(database, SlotSet.EMPTY).contains(slot)
                        || flushed.getOrDefault(Output.ALL_DATABASES, SlotSet.EMPTY).contains(slot);
        if (mayBeSaved && later.putIfAbsent(key, when) == null) {
            count(name);
        }
    }

    /// Takes a flush that is not undone.
    void noteFlush(SlotSet slots, int database, LaterWrite when) {
        for (Key key : named) {
            if ((database == Output.ALL_DATABASES || database == key.database)
                    && slots.contains(Slot.ofKey(key.bytes()))) {
                later.putIfAbsent(key, when);
            }
        }
    }

    private void count(byte[] key) throws BackupException {
        nameBytes += (long) NAME_OVERHEAD_BYTES + key.length;
        if (nameBytes > NAME_BYTES_MAX) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "the writes name too many keys of one slot to undo them at once",
                    divisible
                            ? Link.MORE_MEMORY
                            : "undo them in steps, each with a narrower --match");
        }
    }

    /// Carries out a flush, which must not delete the copies.
    ///
    /// @param undone whether to save its keys
    void flush(SlotSet slots, int database, boolean undone) throws IOException {
        if (undone) {
            flushed.merge(database, slots, SlotSet::union);
        }
        forEachKey((number, key) -> {
            if (number < FIRST_COPY_DATABASE
                    && (database == Output.ALL_DATABASES || database == number)
                    && slots.contains(Slot.ofKey(key))) {
                if (undone && !named.contains(new Key(number, key))) {
                    send(number, key, "MOVE", key, FIRST_COPY_DATABASE + number);
                }
                send(number, key, "UNLINK", key);
            }
        });
    }

    /// Call it after the replay and before [#finish], while the node has both the saved keys and what the undone writes have left.
    public void forEachUndone(Visitor visitor) throws IOException {
        out.drain();
        for (Key key : named) {
            visitor.visit(key, later.getOrDefault(key, LaterWrite.NONE));
        }
        if (!flushed.isEmpty()) {
            forEachKey((number, name) -> {
                var key = new Key(number - FIRST_COPY_DATABASE, name);
                if (key.database >= 0 && !named.contains(key)) {
                    visitor.visit(key, later.getOrDefault(key, LaterWrite.NONE));
                }
            });
        }
    }

    /// Leaves only the saved keys in the node. {@return the keys that the writes have created}
    public Set<Key> finish() throws IOException {
        out.drain();
        // The databases come in rising order, so each is emptied before it gets its copies.
        for (int database : node.servers().info(node.shards().getFirst()).databases().keySet()) {
            out.sendToAll(
                    database,
                    database < FIRST_COPY_DATABASE
                            ? ValueCommands.words("FLUSHDB", "SYNC")
                            : ValueCommands.words(
                                    "SWAPDB", database, database - FIRST_COPY_DATABASE));
        }
        forEachKey((database, key) -> named.remove(new Key(database, key)));
        return named;
    }

    private void forEachKey(Target.KeyVisitor visitor) throws IOException {
        out.drain();
        node.forEachKey(node.shards().getFirst(), visitor);
    }

    private void send(int database, byte[] key, Object... command) throws IOException {
        out.send(database, Slot.ofKey(key), ValueCommands.words(command));
    }
}
