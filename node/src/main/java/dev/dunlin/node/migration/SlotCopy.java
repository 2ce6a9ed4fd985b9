// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.KeyName;
import dev.dunlin.node.persistence.snapshot.SlicedDump;
import dev.dunlin.node.replication.DataFormat;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Entry;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// Which keys of leaving slots the target lacks: those that the walk has not reached, and those that have changed since they were sent.
///
/// A long value that changes would be sent in every round, and at last while all clients of the
/// slots wait. So it is deferred until the other keys have caught up. Then only clients that write
/// to it wait, from when it is read until the migration ends.
///
/// Thread: owned by the node's loop.
final class SlotCopy {
    private final CommandContext context;
    private final MigrationSourceRules rules;
    private final DataFormat format;
    private final SlotWalk walk;
    private final ChangedKeys changed;

    /// The keys that were found to be long, and those of them that are put off, due, and kept from changing.
    private final ChangedKeys longKeys;

    private final Set<KeyName> putOff = new LinkedHashSet<>();
    private final SequencedSet<KeyName> due = new LinkedHashSet<>();
    private final Set<KeyName> frozen = new HashSet<>();
    private @Nullable LongKey current;

    /// The database that the connection has selected.
    private int selected;

    /// @param nameBytesMax how much memory the names of changed keys may take
    /// @param format [DataFormat#REDIS] when the target is a Redis
    SlotCopy(
            CommandContext context,
            SlotSet slots,
            MigrationSourceRules rules,
            long nameBytesMax,
            DataFormat format) {
        this.format = format;
        this.context = context;
        this.rules = rules;
        this.walk = new SlotWalk(context.keyspace(), slots);
        this.changed = new ChangedKeys(nameBytesMax);
        this.longKeys = new ChangedKeys(nameBytesMax / 4);
    }

    SlotWalk walk() {
        return walk;
    }

    int changedKeys() {
        return changed.size();
    }

    /// {@return the keys that must not be written}
    Set<KeyName> frozen() {
        return frozen;
    }

    void changed(KeyName key) {
        LongKey read =
                current != null && current.isBeingRead() && current.name().equals(key)
                        ? current
                        : null;
        if (rules.putsOffLongKeys() && longKeys.contains(key)) {
            putOff.add(key);
            rules.longKeyChanged();
            if (read != null) {
                close();
            }
        } else if (read != null) {
            read.changed();
        } else if (!due.contains(key) && !changed.add(key)) {
            rules.fail("Too many keys have changed during the migration");
        }
    }

    /// Adds the next keys of the walk.
    void copy(KeyBatch batch) {
        IntConsumer visitor = ref -> visit(batch, ref);
        do {
            if (!walk.next(visitor)) {
                rules.copied();
                return;
            }
        } while (due.isEmpty() && !batch.isFull() && !rules.state().isLast());
    }

    private void visit(KeyBatch batch, int ref) {
        if (batch.hasExpired(ref)) {
            return;
        }
        requireReadable(ref);
        if (SlicedDump.isLong(context.keyspace(), ref)) {
            due.add(walk.name(ref));
        } else {
            select(batch, walk.database());
            batch.copy(walk.slot(), ref, format);
        }
    }

    /// Adds keys that have changed.
    void resend(KeyBatch batch) {
        for (KeyName key = changed.poll();
                key != null;
                key = due.isEmpty() && !batch.isFull() ? changed.poll() : null) {
            rules.resent(1);
            select(batch, key.database());
            int ref = batch.find(key);
            if (ref == CommandContext.MISSING) {
                batch.command(List.of(CommandContext.DEL, key.name()));
                continue;
            }
            requireReadable(ref);
            if (SlicedDump.isLong(context.keyspace(), ref)) {
                due.add(key);
            } else {
                batch.copy(Slot.ofKey(key.name()), ref, format);
            }
        }
    }

    /// Begins with the long keys that were put off.
    void resendLong(KeyBatch batch) {
        due.addAll(putOff);
        putOff.clear();
        continueLong(batch);
    }

    /// {@return whether [#continueLong] must fill the next batch}
    boolean hasLong() {
        return current != null || !due.isEmpty();
    }

    void continueLong(KeyBatch batch) {
        LongKey key = current != null ? current : begin(due.removeFirst());
        select(batch, key.name().database());
        int ref = key.isBeingRead() ? batch.find(key.name()) : CommandContext.MISSING;
        if (ref != CommandContext.MISSING) {
            requireReadable(ref);
        }
        switch (key.advance(batch)) {
            case MORE -> {
                return;
            }
            case GONE -> batch.command(List.of(CommandContext.DEL, key.name().name()));
            case TOO_LONG -> rules.fail(LongKey.TOO_LONG_TEXT);
            case SENT -> {}
        }
        close();
    }

    private LongKey begin(KeyName name) {
        // Without room for its name, it is sent again like a short key.
        if (longKeys.add(name) && !rules.putsOffLongKeys()) {
            frozen.add(name);
        }
        current = new LongKey(context, name, KeyBatch.Mode.COPY, format);
        return current;
    }

    /// Redis does not report a command that fails during an import, so it gets only the types that every build of it has.
    private void requireReadable(int ref) {
        if (format != DataFormat.REDIS) {
            return;
        }
        long entry = context.entry(ref);
        int kind = Entry.kind(entry);
        if (!ValueKind.isString(kind)
                && !ValueKind.isHash(kind)
                && !ValueKind.isList(kind)
                && !ValueKind.isSet(kind)
                && !ValueKind.isSortedSet(kind)
                && !ValueKind.isStream(kind)) {
            rules.fail(
                    "A key of type "
                            + ValueKind.typeName(entry)
                            + " cannot migrate atomically to Redis; use clusterctl or redis-cli --cluster reshard");
        }
    }

    private void select(KeyBatch batch, int database) {
        if (database != 0 && format == DataFormat.REDIS) {
            rules.fail(
                    "The slots have keys in database "
                            + database
                            + ", which a Redis cluster lacks");
        }
        if (database != selected) {
            selected = database;
            batch.select(database);
        }
    }

    /// Frees the payload of a long value.
    void close() {
        if (current != null) {
            current.close();
            current = null;
        }
    }
}
