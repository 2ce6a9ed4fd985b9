// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.snapshot;

import dev.dunlin.base.feed.FeedMarks;
import dev.dunlin.base.receipt.Receipt;
import dev.dunlin.base.receipt.ReceiptRules;
import dev.dunlin.formats.codec.IntegerText;
import dev.dunlin.formats.rdb.LoadBatch;
import dev.dunlin.formats.rdb.LoadStep;
import dev.dunlin.formats.rdb.RdbRecord;
import dev.dunlin.formats.rdb.StreamPart;
import dev.dunlin.formats.rdb.StringRun;
import dev.dunlin.formats.rdb.Unsupported;
import dev.dunlin.formats.rdb.ValueSlice;
import dev.dunlin.node.replication.log.ReplicationId;
import dev.dunlin.node.replication.log.SnapshotCut;
import dev.dunlin.node.replication.log.StoredTime;
import dev.dunlin.node.type.LoadTarget;
import dev.dunlin.node.type.RepairLog;
import dev.dunlin.node.type.TypeMethods;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.KeySlot;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.MigratingSlots;
import dev.dunlin.store.keyspace.OpenSlots;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.NativeCopy;
import dev.dunlin.store.value.Values;
import dev.dunlin.store.value.json.JsonException;
import dev.dunlin.store.value.stream.StreamGroups;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Adds the content of an RDB file to the keyspace, batch by batch.
///
/// Thread: owned by the node's loop.
public final class KeyspaceLoader {
    private static final Logger LOG = LoggerFactory.getLogger(KeyspaceLoader.class);

    /// Loads expired keys too, because the commands of a primary or of an append-only file say when they are deleted.
    public static final long KEEP_EXPIRED = Long.MIN_VALUE;

    /// What to do when a key already exists.
    public enum Duplicates {
        /// Report an error, because the file is invalid.
        REFUSE,
        /// Replace the key.
        REPLACE
    }

    /// Decides which keys with strings are added.
    interface NewKeys {
        /// {@return whether to add the key; it does not exist then}
        boolean mayCome(
                Database database, int slot, long key, int keyBytes, long hash, long expireAtMs);
    }

    private final Keyspace keyspace;
    private final Values values;
    private final long expiredBeforeMs;
    private final Duplicates duplicates;
    private final StringRunLoader strings;
    private final ActiveTimes.Reader activeTimes = new ActiveTimes.Reader();
    private boolean duplicate;

    /// The key of the last step, if that has added a part of a stream.
    private LoadStep.@Nullable Key lastStream;

    private @Nullable ReplicationId historyId;
    private long historyOffset = -1;
    private int streamDatabase;
    private long usedMemoryThen;
    private boolean ofValkey;

    /// Whether the writer of the file has kept receipts, and the Unix time at which it had begun the file at the latest.
    private boolean hasAllReceipts;

    private long createdByMs;
    private StoredTime time = StoredTime.UNKNOWN;
    private long keys;
    private long keysExpired;

    public KeyspaceLoader(Keyspace keyspace, Values values) {
        this(keyspace, values, KEEP_EXPIRED);
    }

    /// @param expiredBeforeMs keys that expired before this Unix time in milliseconds are left out
    public KeyspaceLoader(Keyspace keyspace, Values values, long expiredBeforeMs) {
        this(keyspace, values, expiredBeforeMs, Duplicates.REFUSE);
    }

    public KeyspaceLoader(
            Keyspace keyspace, Values values, long expiredBeforeMs, Duplicates duplicates) {
        this.keyspace = keyspace;
        this.values = values;
        this.expiredBeforeMs = expiredBeforeMs;
        this.duplicates = duplicates;
        this.strings = new StringRunLoader(keyspace, this::mayCome);
    }

    /// {@return keys loaded so far}
    public long keys() {
        return keys;
    }

    /// {@return keys that were left out because they had expired}
    public long keysExpired() {
        return keysExpired;
    }

    /// {@return whether Valkey has written the file}
    public boolean isOfValkey() {
        return ofValkey;
    }

    public StoredTime time() {
        return time;
    }

    /// {@return how much memory the writer of the file used, in bytes; 0 when the file does not say}
    public long usedMemoryThen() {
        return usedMemoryThen;
    }

    /// {@return the replication id and offset that the data corresponds to, if the file contains them}
    public Optional<SnapshotCut> cut() {
        ReplicationId id = historyId;
        return id == null || historyOffset < 0
                ? Optional.empty()
                : Optional.of(new SnapshotCut(id, historyOffset, streamDatabase));
    }

    /// {@return `repl-stream-db` of the file, 0 when it has none}
    public int streamDatabase() {
        return streamDatabase;
    }

    /// Carries out the steps of a batch.
    ///
    /// @return why the data cannot be loaded, or null on success
    public @Nullable String apply(LoadBatch batch) {
        for (LoadStep step : batch.steps()) {
            String problem = apply(step);
            lastStream =
                    step instanceof LoadStep.Put(var key, ValueSlice.OfStream _, _)
                                    && !isExpired(key.expireAtMs())
                            ? key
                            : null;
            if (duplicate) {
                return "a duplicate key, or a duplicate element in a key";
            }
            if (problem != null) {
                return problem;
            }
        }
        if (batch.last() && !hasAllReceipts) {
            keyspace.receipts().raiseHorizon(ReceiptRules.horizonWithoutReceipts(createdByMs));
        }
        return null;
    }

    private boolean mayCome(
            Database database, int slot, long key, int keyBytes, long hash, long expireAtMs) {
        if (isExpired(expireAtMs)) {
            keysExpired++;
            return false;
        }
        return makesWay(database, slot, key, keyBytes, hash);
    }

    /// If the data has a replication history, replicas may continue from it. They must be notified
    /// of every deleted key, so expired keys are loaded, and deleted later.
    private boolean isExpired(long expireAtMs) {
        return expireAtMs != RdbRecord.Entry.NEVER
                && expireAtMs < expiredBeforeMs
                && historyId == null;
    }

    private @Nullable String apply(LoadStep step) {
        switch (step) {
            case LoadStep.Fact(String name, String value) when name.equals(Receipt.FIELD) -> {
                return putReceipt(value);
            }
            case LoadStep.Fact(String name, String value) -> note(name, value);
            case LoadStep.Function(byte[] source) -> {
                if (duplicates == Duplicates.REPLACE) {
                    keyspace.libraries().put(source);
                } else if (!keyspace.libraries().add(source)) {
                    return "a duplicate function library";
                }
            }
            case LoadStep.SizeHint(int db, long expected, long _) ->
                    keyspace.database(db).expect(expected);
            case LoadStep.ModuleDataSkipped(String module) ->
                    LOG.warn(
                            "module data is not loaded module={} data=\"{}\"",
                            module,
                            new RdbRecord.ModuleAux(module).description());
            case LoadStep.Repaired(var repair) -> RepairLog.report(repair);
            case LoadStep.PutStrings(StringRun run) -> strings.load(run);
            case LoadStep.Put put -> {
                return put(put);
            }
            case LoadStep.ModuleValue(LoadStep.Key key, String module) -> {
                if (!isExpired(key.expireAtMs())) {
                    return Unsupported.module(module).message(key.name());
                }
                keysExpired++;
            }
        }
        return null;
    }

    private @Nullable String putReceipt(String field) {
        try {
            keyspace.receipts().put(Receipt.decode(field.getBytes(StandardCharsets.ISO_8859_1)));
            return null;
        } catch (IllegalArgumentException damaged) {
            return damaged.getMessage();
        }
    }

    private void note(String name, String value) {
        switch (name) {
            case "repl-stream-db" -> {
                long number = IntegerText.parseOr(value, -1);
                streamDatabase = number > 0 && number < keyspace.databases() ? (int) number : 0;
            }
            case "repl-id" -> historyId = ReplicationId.parse(value).orElse(null);
            case "repl-offset" -> historyOffset = IntegerText.parseOr(value, -1);
            case MigratingSlots.NAME -> keyspace.moving().read(value);
            case ActiveTimes.NAME -> {
                if (lastStream != null) {
                    withKey(lastStream, false, to -> activeTimes.read(value, groups(to)));
                }
            }
            case OpenSlots.NAME -> keyspace.openSlots().read(value);
            case FeedMarks.STATE, FeedMarks.POSITION -> keyspace.feed().read(name, value);
            case MigratingSlots.REDIS_TASK -> keyspace.moving().readRedisTask(value, _ -> true);
            case Receipt.HORIZON_FIELD -> {
                hasAllReceipts = true;
                keyspace.receipts().raiseHorizon(IntegerText.parseOr(value, 0));
            }
            case "ctime" -> {
                time = StoredTime.ofCreation(value);
                createdByMs = TimeUnit.SECONDS.toMillis(IntegerText.parseOr(value, 0) + 1);
            }
            case StoredTime.AUX -> time = StoredTime.parse(value);
            case "valkey-ver" -> ofValkey = true;
            case "used-mem" -> usedMemoryThen = Math.max(0, IntegerText.parseOr(value, -1));
            default -> {}
        }
    }

    /// {@return why the value cannot be loaded, or null}
    private @Nullable String put(LoadStep.Put step) {
        if (isExpired(step.key().expireAtMs())) {
            keysExpired += step.first() ? 1 : 0;
            return null;
        }
        try {
            withKey(step.key(), step.first(), to -> load(to, step.slice()));
            return null;
        } catch (JsonException invalid) {
            return new Unsupported(
                            "has invalid or oversized JSON (" + invalid.reason() + ")",
                            "change or delete the key on the source")
                    .message(step.key().name());
        }
    }

    private void load(LoadTarget to, ValueSlice slice) {
        duplicate |= !TypeMethods.loadAny(to, slice);
        if (slice instanceof ValueSlice.OfStream(StreamPart.Facts _)) {
            activeTimes.beginStream();
        } else if (slice instanceof ValueSlice.OfStream(StreamPart.Consumer consumer)) {
            activeTimes.add(values.streamBuilder().consumer(groups(to), consumer));
        }
    }

    private StreamGroups groups(LoadTarget stream) {
        return stream.open(values.streams()).groups();
    }

    private static long expiry(LoadStep.Key key) {
        return key.expireAtMs() == RdbRecord.Entry.NEVER ? Database.NO_EXPIRY : key.expireAtMs();
    }

    /// {@return whether a key may be added, because it does not exist or was deleted for that}
    private boolean makesWay(Database database, int slot, long address, int bytes, long hash) {
        int old = database.find(slot, address, bytes, hash);
        if (old == Allocator.NULL) {
            keys++;
            return true;
        }
        if (duplicates == Duplicates.REPLACE) {
            database.delete(slot, old, hash);
            return true;
        }
        duplicate = true;
        return false;
    }

    /// @param first whether the key must be a new one
    private void withKey(LoadStep.Key key, boolean first, Consumer<LoadTarget> use) {
        byte[] name = key.name();
        try (var copy = new NativeCopy(keyspace.allocator(), name)) {
            long address = copy.address();
            Database database = keyspace.database(key.db());
            int slot = database.slots() == 1 ? 0 : KeySlot.of(address, name.length);
            long hash = keyspace.hash(address, name.length);
            if (!first || makesWay(database, slot, address, name.length, hash)) {
                int ref = first ? Allocator.NULL : database.find(slot, address, name.length, hash);
                var at =
                        new LoadTarget.Key(database, slot, address, name.length, hash, expiry(key));
                use.accept(new LoadTarget(keyspace.allocator(), values, at, ref, _ -> {}));
                database.restoredAccess(
                        slot, address, name.length, hash, key.idleSeconds(), key.frequency());
            }
        }
    }
}
