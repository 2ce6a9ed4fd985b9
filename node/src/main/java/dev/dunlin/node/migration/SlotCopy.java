// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import static java.util.Objects.requireNonNull;

import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.text.Phrase;
import dev.dunlin.formats.replication.RequestLimit;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.KeyName;
import dev.dunlin.node.command.services.SliceStep;
import dev.dunlin.node.persistence.snapshot.SlicedDump;
import dev.dunlin.node.replication.sync.DataFormat;
import dev.dunlin.store.keyspace.ValueType;
import dev.dunlin.store.offheap.Entry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// Which keys of leaving slots the target lacks: those that the walk has not reached, and those that have changed since they were sent.
///
/// A long value goes in slices if the target takes them, and later only its changes are sent ([SlicedKeys]).
///
/// Any other long value that changes would be sent in every round, and at last while all clients of the slots wait. The same holds for one
/// that is replaced again and again. So it is deferred until the other keys have caught up. Then only clients that write to it wait, from
/// when it is read until the migration ends.
///
/// Thread: owned by the node's loop.
final class SlotCopy {
    /// How often a value in slices may begin again before it is deferred.
    private static final int RESTARTS_MAX = 2;

    private final CommandContext context;
    private final MigrationSourceRules rules;
    private final DataFormat format;
    private final SlotWalk walk;
    private final ChangedKeys changed;
    private final ReceiptCopy receipts;

    /// The keys that were found to be long, and those of them that are put off, due, and kept from changing.
    private final ChangedKeys longKeys;

    private final Set<KeyName> putOff = new LinkedHashSet<>();
    private final SequencedSet<KeyName> due = new LinkedHashSet<>();
    private final Set<KeyName> frozen = new HashSet<>();
    private @Nullable LongKey current;
    private final SlicedKeys sliced = new SlicedKeys();
    private final ChangeBudget budget = new ChangeBudget();
    private final Map<KeyName, Integer> restarts = new HashMap<>();

    /// Null until the target has answered the probe, which precedes the first long value.
    private @Nullable TargetLimit limit;

    private boolean probing;

    /// Whether the last batch of [#continueLong] went to changed keys.
    private boolean servedChanges;

    /// The long key of the last batch, if that had no other keys.
    private @Nullable KeyName underWay;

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
        this.limit = format == DataFormat.REDIS ? TargetLimit.UNKNOWN : null;
        this.walk = new SlotWalk(context.keyspace(), slots);
        this.changed = new ChangedKeys(nameBytesMax);
        this.receipts =
                new ReceiptCopy(
                        context.keyspace().receipts(),
                        slots,
                        rules,
                        nameBytesMax / 2,
                        format == DataFormat.REDIS);
        this.longKeys = new ChangedKeys(nameBytesMax / 4);
    }

    SlotWalk walk() {
        return walk;
    }

    ReceiptCopy receipts() {
        return receipts;
    }

    /// {@return how many keys and receipts have changed since they were sent}
    int changedKeys() {
        return changed.size() + sliced.changedCount() + receipts.changedCount();
    }

    /// {@return whether a changed key needs many batches} This looks up each of the [#changedKeys].
    boolean hasLongChange() {
        return sliced.hasLongChange() || changed.anyMatch(this::isLongAndUnsent);
    }

    private boolean isLongAndUnsent(KeyName key) {
        int ref =
                context.finder()
                        .findByName(context.keyspace().database(key.database()), key.name());
        return ref != CommandContext.MISSING
                && !sliced.contains(key)
                && SlicedDump.isLong(context.keyspace(), ref);
    }

    SlicedKeys sliced() {
        return sliced;
    }

    /// {@return whether [#holdsWrites] is true for any key}
    boolean holdsWrites() {
        return !frozen.isEmpty() || !sliced.throttled().isEmpty();
    }

    boolean holdsWrites(KeyName key) {
        return frozen.contains(key) || sliced.throttled().contains(key);
    }

    /// {@return whether the next answer is that to a question which older servers refuse}
    boolean isProbing() {
        return probing || receipts.isAsking();
    }

    boolean targetTakesSlices() {
        return limit != null && limit.takesSlices();
    }

    /// The target has answered the last batch.
    void answered(long number) {
        receipts.answered(number);
        if (probing) {
            probing = false;
            limit = new TargetLimit(new RequestLimit(number));
        }
        underWay = current == null ? null : underWay;
    }

    /// {@return the end of a message that names the long key under way, or an empty text}
    String keyUnderWay() {
        return underWay == null ? "" : TargetLimit.naming(underWay);
    }

    void changed(KeyName key) {
        LongKey read =
                current != null && current.isBeingRead() && current.name().equals(key)
                        ? current
                        : null;
        if (sliced.changed(key)) {
            return;
        }
        if (rules.putsOffLongKeys() && longKeys.contains(key) && !mayRestart(key)) {
            putOff(key);
            if (read != null) {
                closeCurrent();
            }
        } else if (read != null) {
            read.changed();
        } else if (!due.contains(key) && !changed.add(key)) {
            rules.fail(Phrase.TOO_MANY_CHANGES + " have changed during the migration");
        }
    }

    private void putOff(KeyName key) {
        putOff.add(key);
        rules.longKeyChanged();
    }

    private boolean mayRestart(KeyName key) {
        return restarts.getOrDefault(key, Integer.MAX_VALUE) <= RESTARTS_MAX;
    }

    /// Adds the next keys of the walk, or after them the next receipts.
    void copy(KeyBatch batch) {
        if (receipts.ask(batch) || !resendSliced(batch)) {
            return;
        }
        IntConsumer visitor = ref -> visit(batch, ref);
        do {
            if (!walk.next(visitor)) {
                if (receipts.copy(batch) && !rules.state().isLast()) {
                    rules.copied();
                }
                return;
            }
        } while (due.isEmpty() && !batch.isFull() && !rules.state().isLast());
    }

    private void visit(KeyBatch batch, int ref) {
        if (batch.hasExpired(ref) || (!restarts.isEmpty() && sliced.contains(walk.name(ref)))) {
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
        if (!resendSliced(batch)) {
            return;
        }
        receipts.resend(batch);
        int dueBefore = due.size();
        for (KeyName key = changed.poll();
                key != null;
                key = due.size() == dueBefore && !batch.isFull() ? changed.poll() : null) {
            rules.resent(1);
            if (!sliced.changed(key)) {
                resend(batch, key);
            }
        }
    }

    private void resend(KeyBatch batch, KeyName key) {
        select(batch, key.database());
        int ref = batch.find(key);
        if (ref == CommandContext.MISSING) {
            batch.command(List.of(CommandContext.DEL, key.name()));
            return;
        }
        requireReadable(ref);
        if (SlicedDump.isLong(context.keyspace(), ref)) {
            due.add(key);
        } else {
            batch.copy(Slot.ofKey(key.name()), ref, format);
        }
    }

    /// Adds the changes of values that the target had completely. {@return whether more may be added}
    private boolean resendSliced(KeyBatch batch) {
        while (sliced.changedCount() > 0 && !sliced.isSending() && !batch.isFull()) {
            rules.resent(1);
            advance(sliced.nextChanged(), batch);
        }
        return !sliced.isSending() && !rules.state().isLast();
    }

    private void advance(SlicedKey key, KeyBatch batch) {
        select(batch, key.name().database());
        switch (sliced.advance(key, batch)) {
            case OUTDATED -> {
                restarts.merge(key.name(), 1, Integer::sum);
                changed(key.name());
            }
            case TOO_LONG -> rules.fail(requireNonNull(limit).refusal(key.name()));
            case PIECE, MORE, CAUGHT_UP -> {}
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
        return current != null || !due.isEmpty() || sliced.hasUnfinished();
    }

    void continueLong(KeyBatch batch) {
        if (limit == null) {
            probing = true;
            batch.probe(due.getFirst());
            return;
        }
        // Changes get every second batch, or they would pile up during a very long value.
        servedChanges =
                !servedChanges
                        && current == null
                        && !sliced.isSending()
                        && sliced.hasUnfinished()
                        && changedKeys() > 0;
        if (servedChanges) {
            resend(batch);
            return;
        }
        if (current == null && !sliced.hasUnfinished()) {
            begin(batch, due.removeFirst(), limit);
        }
        if (current != null) {
            underWay = current.name();
            continueWhole(current, batch);
        } else if (sliced.hasUnfinished()) {
            underWay = sliced.nextUnfinished().name();
            advance(sliced.nextUnfinished(), batch);
        }
    }

    private void continueWhole(LongKey key, KeyBatch batch) {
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
            case TOO_LONG -> rules.fail(requireNonNull(limit).refusal(key.name()));
            case SENT -> {}
        }
        closeCurrent();
    }

    private void begin(KeyBatch batch, KeyName name, TargetLimit known) {
        if (sliced.contains(name)) {
            return;
        }
        int ref = batch.find(name);
        // Without room for its name, it is sent again like a short key.
        boolean remembered = longKeys.add(name);
        SlicedKey key =
                ref != CommandContext.MISSING
                                && (remembered
                                        ? SlicedDump.isLong(context.keyspace(), ref)
                                        : SlicedDump.isVeryLong(context.keyspace(), ref))
                        ? SlicedKey.of(context, name, ref, SliceStep.APPLY, known, budget)
                        : null;
        if (key == null) {
            restarts.remove(name);
            current = new LongKey(context, name, KeyBatch.Mode.COPY, format, known);
        } else {
            restarts.putIfAbsent(name, 0);
            sliced.add(key);
        }
        if (remembered && !rules.putsOffLongKeys() && !mayRestart(name)) {
            frozen.add(name);
        }
    }

    /// Redis does not report a command that fails during an import, so it gets only the types that every build of it has.
    private void requireReadable(int ref) {
        if (format != DataFormat.REDIS) {
            return;
        }
        long entry = context.entry(ref);
        boolean readable =
                switch (ValueType.of(Entry.kind(entry))) {
                    case STRING, HASH, LIST, SET, SORTED_SET, STREAM -> true;
                    case ARRAY, SKETCH, VECTOR_SET, JSON -> false;
                };
        if (!readable) {
            rules.fail(
                    "A key of type "
                            + ValueType.typeName(entry)
                            + " cannot migrate atomically to Redis; use clusterctl or redis-cli --cluster reshard"
                            + TargetLimit.naming(walk.name(ref)));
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

    /// Frees what the long values hold.
    void close() {
        closeCurrent();
        sliced.close();
    }

    private void closeCurrent() {
        if (current != null) {
            current.close();
            current = null;
        }
    }
}
