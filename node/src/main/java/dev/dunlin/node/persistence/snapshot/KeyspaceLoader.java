// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.snapshot;

import dev.dunlin.base.Invariant;
import dev.dunlin.base.feed.FeedMarks;
import dev.dunlin.formats.memory.Blob;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.rdb.LoadBatch;
import dev.dunlin.formats.rdb.LoadStep;
import dev.dunlin.formats.rdb.RdbRecord;
import dev.dunlin.formats.rdb.RdbType;
import dev.dunlin.formats.rdb.StreamPart;
import dev.dunlin.formats.rdb.StringRun;
import dev.dunlin.formats.rdb.Unsupported;
import dev.dunlin.node.replication.ReplicationId;
import dev.dunlin.node.replication.SnapshotCut;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.KeySlot;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.MigratingSlots;
import dev.dunlin.store.keyspace.OpenSlots;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.NativeCopy;
import dev.dunlin.store.value.Values;
import dev.dunlin.store.value.array.ArrayValue;
import dev.dunlin.store.value.collection.HashValue;
import dev.dunlin.store.value.collection.OpenValue;
import dev.dunlin.store.value.collection.SetValue;
import dev.dunlin.store.value.collection.SortedSetValue;
import dev.dunlin.store.value.encoding.Pack;
import dev.dunlin.store.value.json.JsonDocument;
import dev.dunlin.store.value.json.JsonException;
import dev.dunlin.store.value.json.JsonParser;
import dev.dunlin.store.value.stream.StreamValue;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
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
            LoadStep.Key key = step.keyOrNull();
            if (key != null && isExpired(key.expireAtMs())) {
                keysExpired += step.isFirst() ? 1 : 0;
                lastStream = null;
                continue;
            }
            String problem = apply(step);
            lastStream = step instanceof LoadStep.PutStream ? key : null;
            if (duplicate) {
                return "a duplicate key, or a duplicate element in a key";
            }
            if (problem != null) {
                return problem;
            }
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
            case LoadStep.PutStrings(StringRun run) -> strings.load(run);
            case LoadStep.PutString(LoadStep.Key key, byte[] value) ->
                    put(key, ValueKind.STRING, Blob.of(value));
            case LoadStep.PutPacked(LoadStep.Key key, RdbType type, Blob blob) -> {
                switch (type) {
                    case SET_INTSET -> putIntset(key, blob.array());
                    case HASH_LISTPACK -> putHash(key, blob.array());
                    case MODULE -> put(key, ValueKind.SKETCH, blob);
                    default -> throw Invariant.broken("type " + type);
                }
            }
            case LoadStep.PutPiece piece -> put(piece);
            case LoadStep.PutElements elements -> put(elements);
            case LoadStep.PutStream(LoadStep.Key key, StreamPart part, boolean first) ->
                    put(key, first, values.streams(), stream -> addPart(stream, part));
            case LoadStep.PutJson(LoadStep.Key key, Blob text) -> {
                return putDocument(key, text);
            }
            case LoadStep.ModuleValue(LoadStep.Key key, String module) -> {
                return Unsupported.module(module).message(key.name());
            }
        }
        return null;
    }

    private void note(String name, String value) {
        switch (name) {
            case "repl-stream-db" -> {
                long number = number(value);
                streamDatabase = number > 0 && number < keyspace.databases() ? (int) number : 0;
            }
            case "repl-id" -> historyId = ReplicationId.parse(value).orElse(null);
            case "repl-offset" -> historyOffset = number(value);
            case MigratingSlots.NAME -> keyspace.moving().read(value);
            case ActiveTimes.NAME -> {
                if (lastStream != null) {
                    put(
                            lastStream,
                            false,
                            values.streams(),
                            stream -> activeTimes.read(value, stream.groups()));
                }
            }
            case OpenSlots.NAME -> keyspace.openSlots().read(value);
            case FeedMarks.STATE, FeedMarks.POSITION -> keyspace.feed().read(name, value);
            case MigratingSlots.REDIS_TASK -> keyspace.moving().readRedisTask(value, _ -> true);
            case "valkey-ver" -> ofValkey = true;
            case "used-mem" -> usedMemoryThen = Math.max(0, number(value));
            default -> {}
        }
    }

    /// {@return the number, or -1}
    private static long number(String value) {
        try {
            return Long.parseLong(value);
        } catch (NumberFormatException notANumber) {
            return -1;
        }
    }

    private void put(LoadStep.Key key, int kind, Blob value) {
        put(key, kind, value.bytes(), value::copyTo);
    }

    /// @param writer writes the value to the address that it is given
    private void put(LoadStep.Key key, int kind, int valueBytes, LongConsumer writer) {
        withKey(
                key,
                true,
                (database, slot, address, bytes, hash) -> {
                    int ref =
                            database.insert(
                                    slot, address, bytes, hash, kind, valueBytes, expiry(key));
                    writer.accept(Entry.value(keyspace.allocator().address(ref)));
                });
    }

    private void put(LoadStep.PutPiece step) {
        withKey(
                step.key(),
                step.isFirst(),
                (database, slot, address, bytes, hash) -> {
                    int ref =
                            step.isFirst()
                                    ? database.insert(
                                            slot,
                                            address,
                                            bytes,
                                            hash,
                                            ValueKind.STRING,
                                            step.bytes(),
                                            expiry(step.key()))
                                    : database.find(slot, address, bytes, hash);
                    long value = Entry.value(keyspace.allocator().address(ref));
                    Memory.copyIn(step.piece(), 0, value + step.position(), step.piece().length);
                });
    }

    /// {@return why the text cannot be loaded, or null}
    private @Nullable String putDocument(LoadStep.Key key, Blob text) {
        JsonParser parser = values.jsonParser();
        try {
            JsonDocument document = parser.parse(text);
            put(key, ValueKind.JSON, document.usedBytes(), document::copyTo);
            return null;
        } catch (JsonException invalid) {
            return new Unsupported(
                            "has invalid or oversized JSON (" + invalid.reason() + ")",
                            "change or delete the key on the source")
                    .message(key.name());
        } finally {
            parser.release();
        }
    }

    private void putHash(LoadStep.Key key, byte[] listpack) {
        try (var copy = new NativeCopy(keyspace.allocator(), listpack)) {
            long pack = copy.address();
            Pack.fromListpack(pack);
            int bytes = Pack.bytes(pack);
            put(key, ValueKind.HASH_LISTPACK, bytes, target -> Memory.copy(pack, target, bytes));
        }
    }

    private void putIntset(LoadStep.Key key, byte[] intset) {
        withKey(
                key,
                true,
                (database, slot, address, bytes, hash) ->
                        values.setDrafts()
                                .draftOf(intset)
                                .attach(database, slot, address, bytes, hash, expiry(key)));
    }

    private void put(LoadStep.PutElements step) {
        LoadStep.Key key = step.key();
        List<Blob> elements = step.elements();
        boolean first = step.first();
        switch (step.type()) {
            case HASH, HASH_ZIPMAP, HASH_ZIPLIST, HASH_LISTPACK ->
                    put(key, first, values.hashes(), hash -> addPairs(hash, elements));
            case HASH_METADATA,
                    HASH_METADATA_PRE_GA,
                    HASH_LISTPACK_TIMED,
                    HASH_LISTPACK_TIMED_PRE_GA,
                    HASH_TIMED_VALKEY ->
                    put(key, first, values.hashes(), hash -> addTimedPairs(hash, elements));
            case SET, SET_INTSET, SET_LISTPACK ->
                    put(key, first, values.sets(), set -> addMembers(set, elements));
            case LIST, LIST_ZIPLIST, LIST_QUICKLIST, LIST_QUICKLIST_2 ->
                    put(key, first, values.lists(), list -> list.pushAll(elements));
            case SORTED_SET, SORTED_SET_2, SORTED_SET_ZIPLIST, SORTED_SET_LISTPACK ->
                    put(key, first, values.sortedSets(), set -> addScored(set, elements));
            case ARRAY -> put(key, first, values.arrays(), array -> addIndexed(array, elements));
            case MODULE ->
                    put(
                            key,
                            first,
                            values.vectorSets(),
                            set ->
                                    duplicate |=
                                            !values.vectorSetBuilder().add(set, elements, first));
            default -> throw Invariant.broken("type " + step.type());
        }
    }

    /// Adds a part of a collection.
    ///
    /// @param first whether this part creates the key
    private <V extends OpenValue<V>> void put(
            LoadStep.Key key, boolean first, V value, Consumer<V> fill) {
        withKey(
                key,
                first,
                (database, slot, address, bytes, hash) ->
                        fill.accept(
                                first
                                        ? value.create(
                                                database, slot, address, bytes, hash, expiry(key))
                                        : value.open(
                                                database,
                                                slot,
                                                database.find(slot, address, bytes, hash),
                                                hash)));
    }

    private void addPart(StreamValue stream, StreamPart part) {
        duplicate |= !values.streamBuilder().add(stream, part);
        if (part instanceof StreamPart.Facts) {
            activeTimes.beginStream();
        } else if (part instanceof StreamPart.Consumer consumer) {
            activeTimes.add(values.streamBuilder().consumer(stream.groups(), consumer));
        }
    }

    private void addMembers(SetValue set, List<Blob> elements) {
        for (Blob member : elements) {
            duplicate |= !set.add(member);
        }
    }

    private void addIndexed(ArrayValue array, List<Blob> elements) {
        array.nextInsertion(elements.getFirst().view().getLong(Long.BYTES));
        for (int i = 0; i < elements.size(); i += 2) {
            duplicate |= !array.set(elements.get(i).view().getLong(), elements.get(i + 1));
        }
    }

    private void addPairs(HashValue hash, List<Blob> pairs) {
        for (int i = 0; i < pairs.size(); i += 2) {
            duplicate |= !hash.put(pairs.get(i), pairs.get(i + 1));
        }
    }

    private void addScored(SortedSetValue set, List<Blob> elements) {
        int longest = 0;
        for (int i = 0; i < elements.size(); i += 2) {
            longest = Math.max(longest, elements.get(i).bytes());
        }
        set.expect(elements.size() / 2, longest);
        for (int i = 0; i < elements.size(); i += 2) {
            double score = elements.get(i + 1).view().getDouble();
            duplicate |= !set.put(elements.get(i), score);
        }
    }

    /// Expired fields are loaded too. A primary deletes them later, and logs that for its replicas.
    private void addTimedPairs(HashValue hash, List<Blob> elements) {
        for (int i = 0; i < elements.size(); i += 3) {
            duplicate |= !hash.put(elements.get(i), elements.get(i + 1));
            long timeMs = elements.get(i + 2).view().getLong();
            if (timeMs != HashValue.NO_TIME) {
                hash.expireIfPresent(elements.get(i), timeMs);
            }
        }
    }

    private static long expiry(LoadStep.Key key) {
        return key.expireAtMs() == RdbRecord.Entry.NEVER ? Database.NO_EXPIRY : key.expireAtMs();
    }

    private interface KeyUse {
        void use(Database database, int slot, long address, int bytes, long hash);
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
    private void withKey(LoadStep.Key key, boolean first, KeyUse use) {
        byte[] name = key.name();
        try (var copy = new NativeCopy(keyspace.allocator(), name)) {
            long address = copy.address();
            Database database = keyspace.database(key.db());
            int slot = database.slots() == 1 ? 0 : KeySlot.of(address, name.length);
            long hash = keyspace.hash(address, name.length);
            if (!first || makesWay(database, slot, address, name.length, hash)) {
                use.use(database, slot, address, name.length, hash);
                database.restoredAccess(
                        slot, address, name.length, hash, key.idleSeconds(), key.frequency());
            }
        }
    }
}
