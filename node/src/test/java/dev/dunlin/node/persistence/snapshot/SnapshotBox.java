// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.snapshot;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.rdb.RdbLimits;
import dev.dunlin.node.replication.sync.DataFormat;
import dev.dunlin.node.testkit.SnapshotFiles;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.KeySlot;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.DebugAllocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.SlabAllocator;
import dev.dunlin.store.value.Values;
import dev.dunlin.store.value.collection.HashValue;
import dev.dunlin.store.value.collection.ListValue;
import dev.dunlin.store.value.collection.OpenValue;
import dev.dunlin.store.value.collection.SetValue;
import dev.dunlin.store.value.collection.SortedSetValue;
import dev.dunlin.store.value.stream.StreamCursor;
import dev.dunlin.store.value.stream.StreamGroups;
import dev.dunlin.store.value.stream.StreamId;
import dev.dunlin.store.value.stream.StreamValue;
import dev.dunlin.store.value.stream.Texts;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// A keyspace that detects damage and leaks, with what commands do to it, and what a snapshot of it contains.
final class SnapshotBox implements AutoCloseable {
    static final int DATABASES = 3;

    final boolean cluster;
    final Keyspace keyspace;
    final Values values;
    final HashValue hashes;
    final SetValue sets;
    final SortedSetValue sortedSets;
    final StreamValue streams;
    final ByteArrayOutputStream file = new ByteArrayOutputStream();

    /// Whether the reader of snapshots supports fields that expire.
    boolean fieldTtls = true;

    /// Those whose keys a snapshot writes; null for all.
    @Nullable SlotSet slots;

    private final long keyScratch;
    private final long fieldScratch;
    private final long valueScratch;
    private @Nullable KeyspaceSnapshot snapshot;
    private boolean released = true;

    SnapshotBox(boolean cluster) {
        this.cluster = cluster;
        keyspace =
                new Keyspace(
                        new DebugAllocator(SlabAllocator.create()),
                        cluster ? 1 : DATABASES,
                        cluster ? KeySlot.COUNT : 1,
                        42);
        values = new Values(keyspace);
        hashes = values.hashes();
        sets = values.sets();
        sortedSets = values.sortedSets();
        streams = values.streams();
        keyScratch = keyspace.allocateScratch(1000);
        fieldScratch = keyspace.allocateScratch(1000);
        valueScratch = keyspace.allocateScratch(20_000);
    }

    /// A key that was looked up.
    private record Found(Database database, int slot, long address, int bytes, long hash, int ref) {
        boolean missing() {
            return ref == Allocator.NULL;
        }
    }

    private Found look(int db, String key) {
        int bytes = text(key, keyScratch);
        int slot = slot(key);
        long hash = keyspace.hash(keyScratch, bytes);
        Database database = keyspace.database(db);
        return new Found(
                database,
                slot,
                keyScratch,
                bytes,
                hash,
                database.find(slot, keyScratch, bytes, hash));
    }

    int slot(String key) {
        return cluster ? KeySlot.of(keyScratch, text(key, keyScratch)) : 0;
    }

    private static int text(String text, long scratch) {
        byte[] bytes = text.getBytes(ISO_8859_1);
        Memory.copyIn(bytes, 0, scratch, bytes.length);
        return bytes.length;
    }

    private int kind(Found at) {
        return Entry.kind(keyspace.allocator().address(at.ref));
    }

    /// Opens the value of a key that exists and has the right type.
    private boolean open(Found at, OpenValue<?> value, IntPredicate hasType) {
        if (at.missing() || !hasType.test(kind(at))) {
            return false;
        }
        value.open(at.database, at.slot, at.ref, at.hash);
        return true;
    }

    /// The same, but a missing key is created.
    private boolean openOrCreate(Found at, OpenValue<?> value, IntPredicate hasType) {
        if (!at.missing()) {
            return open(at, value, hasType);
        }
        value.create(at.database, at.slot, at.address, at.bytes, at.hash, Database.NO_EXPIRY);
        return true;
    }

    /// {@return a new entry, whose value is still to be written}
    private int insert(int db, String key, int kind, int valueBytes) {
        Found at = look(db, key);
        return at.database.insert(
                at.slot, at.address, at.bytes, at.hash, kind, valueBytes, Database.NO_EXPIRY);
    }

    // What commands do

    void set(int db, String key, String value) {
        del(db, key);
        int ref = insert(db, key, ValueKind.STRING, value.length());
        text(value, Entry.value(keyspace.allocator().address(ref)));
    }

    void hset(int db, String key, String field, String value) {
        if (openOrCreate(look(db, key), hashes, ValueKind::isHash)) {
            int bytes = text(field, fieldScratch);
            hashes.put(fieldScratch, bytes, valueScratch, text(value, valueScratch));
        }
    }

    void hexpire(int db, String key, String field, long atMs) {
        if (open(look(db, key), hashes, ValueKind::isHash)) {
            hashes.expireIfPresent(fieldScratch, text(field, fieldScratch), atMs);
        }
    }

    void hdel(int db, String key, String field) {
        Found at = look(db, key);
        if (!open(at, hashes, ValueKind::isHash)) {
            return;
        }
        hashes.remove(fieldScratch, text(field, fieldScratch));
        if (hashes.count() == 0) {
            at.database.delete(at.slot, hashes.ref(), at.hash);
        }
    }

    void sadd(int db, String key, String member) {
        if (openOrCreate(look(db, key), sets, ValueKind::isSet)) {
            sets.add(values.member().ofText(fieldScratch, text(member, fieldScratch)));
        }
    }

    void srem(int db, String key, String member) {
        Found at = look(db, key);
        if (!open(at, sets, ValueKind::isSet)) {
            return;
        }
        sets.remove(values.member().ofText(fieldScratch, text(member, fieldScratch)));
        if (sets.count() == 0) {
            at.database.delete(at.slot, sets.ref(), at.hash);
        }
    }

    void spop(int db, String key, int members, Random random) {
        if (open(look(db, key), sets, ValueKind::isSet) && members < sets.count()) {
            sets.pop(members, random, _ -> {}, member -> {});
        }
    }

    /// Changes a list.
    private void withList(int db, String key, boolean create, Consumer<ListValue> change) {
        Found at = look(db, key);
        ListValue list = values.lists();
        boolean opened =
                create
                        ? openOrCreate(at, list, ValueKind::isList)
                        : open(at, list, ValueKind::isList);
        if (!opened) {
            return;
        }
        change.accept(list);
        if (list.count() == 0) {
            at.database.delete(at.slot, list.ref(), at.hash);
        } else {
            list.shrink();
        }
    }

    private int handOver(ListValue list, String value) {
        int bytes = text(value, valueScratch);
        list.makeRoom(bytes, list.entryBytes(valueScratch, bytes), 1);
        return bytes;
    }

    void push(int db, String key, boolean first, String value) {
        withList(db, key, true, list -> list.push(first, valueScratch, handOver(list, value)));
    }

    void linsert(int db, String key, int index, String value) {
        withList(
                db,
                key,
                false,
                list -> {
                    int bytes = handOver(list, value);
                    if (list.seek(index)) {
                        list.insert(false, valueScratch, bytes);
                    }
                });
    }

    void lset(int db, String key, int index, String value) {
        withList(
                db,
                key,
                false,
                list -> {
                    int bytes = handOver(list, value);
                    if (list.seek(index)) {
                        list.set(valueScratch, bytes);
                    }
                });
    }

    void lrem(int db, String key, boolean first, String value) {
        withList(
                db,
                key,
                false,
                list -> {
                    list.want(valueScratch, text(value, valueScratch));
                    list.remove(first, 3);
                });
    }

    void removeFromEnd(int db, String key, boolean first, int elements) {
        withList(db, key, false, list -> list.removeFromEnd(first, elements));
    }

    void zadd(int db, String key, String member, double score) {
        if (openOrCreate(look(db, key), sortedSets, ValueKind::isSortedSet)) {
            int bytes = text(member, fieldScratch);
            if (!sortedSets.find(fieldScratch, bytes)) {
                sortedSets.add(fieldScratch, bytes, score);
            } else if (sortedSets.score() != score) {
                sortedSets.changeScore(score);
            }
        }
    }

    void zrem(int db, String key, String member) {
        Found at = look(db, key);
        if (!open(at, sortedSets, ValueKind::isSortedSet)) {
            return;
        }
        sortedSets.remove(fieldScratch, text(member, fieldScratch));
        if (sortedSets.count() == 0) {
            at.database.delete(at.slot, sortedSets.ref(), at.hash);
        }
    }

    private boolean openStream(int db, String key) {
        return open(look(db, key), streams, ValueKind::isStream);
    }

    /// Adds an entry after the last, and creates the group `g` together with the first.
    void xadd(int db, String key, String field, String value) {
        if (!openOrCreate(look(db, key), streams, ValueKind::isStream)) {
            return;
        }
        int fieldBytes = text(field, fieldScratch);
        int valueBytes = text(value, valueScratch);
        var texts =
                new Texts() {
                    @Override
                    public long address(int number) {
                        return number == 0 ? fieldScratch : valueScratch;
                    }

                    @Override
                    public int bytes(int number) {
                        return number == 0 ? fieldBytes : valueBytes;
                    }
                };
        StreamId id = streams.lastId(new StreamId());
        id.set(1 + streams.entriesAdded() / 7, id.seq() + 1);
        streams.append(id, texts, 0, 1);
        if (streams.groups().count() == 0) {
            int bytes = text("g", fieldScratch);
            streams.groups().create(fieldScratch, bytes, new StreamId(), 0);
        }
    }

    /// Deletes the entry with this number, counted from the first.
    void xdel(int db, String key, int index) {
        if (!openStream(db, key)) {
            return;
        }
        StreamCursor at = all(streams);
        boolean there = at.next();
        for (int i = 0; i < index && there; i++) {
            there = at.next();
        }
        if (there && streams.delete(at.ms(), at.seq())) {
            streams.findFirstId();
        }
    }

    void xtrim(int db, String key, int entries) {
        if (openStream(db, key)) {
            streams.trimToLength(Math.max(0, streams.length() - entries), true, 0);
        }
    }

    /// Delivers the entry with this number to a consumer, or acknowledges it.
    void deliver(int db, String key, int index, String consumerName) {
        if (!openStream(db, key)) {
            return;
        }
        StreamGroups groups = streams.groups();
        int group = groups.find(fieldScratch, text("g", fieldScratch));
        if (group == StreamGroups.MISSING) {
            return;
        }
        int bytes = text(consumerName, fieldScratch);
        int consumer = groups.findConsumer(group, fieldScratch, bytes);
        if (consumer == StreamGroups.MISSING) {
            consumer = groups.createConsumer(group, fieldScratch, bytes, 7, 8);
        }
        int known = groups.findDelivery(group, 1, index);
        if (known == StreamGroups.MISSING) {
            groups.deliver(group, consumer, 1, index, 5, 6);
        } else if (index % 2 == 0) {
            groups.acknowledge(group, known, 1, index);
        } else {
            groups.deliverAgain(
                    group,
                    known,
                    consumer,
                    new StreamId().set(1, index),
                    9,
                    groups.deliveries(known) + 1);
        }
        if (index % 30 == 0) {
            groups.removeConsumer(group, consumer);
        } else if (index % 50 == 1) {
            groups.remove(group);
        }
    }

    private StreamCursor all(StreamValue stream) {
        return stream.cursor()
                .forward(stream.address(), new StreamId().setMin(), new StreamId().setMax());
    }

    private String describe(StreamValue stream) {
        var text = new StringBuilder();
        var id = new StreamId();
        text.append(stream.length()).append(' ').append(stream.lastId(id));
        text.append(' ').append(stream.firstId(id)).append(' ').append(stream.maxDeletedId(id));
        text.append(' ').append(stream.entriesAdded());
        StreamCursor at = all(stream);
        while (at.next()) {
            text.append(' ').append(at.ms()).append('-').append(at.seq());
            for (long i = at.fieldCount(); i > 0; i--) {
                at.nextField();
                text.append(string(at.fieldAddress(), at.fieldBytes())).append('=');
                text.append(string(at.valueAddress(), at.valueBytes()));
            }
        }
        StreamGroups groups = stream.groups();
        for (int group : groups.sorted()) {
            text.append(" group ").append(groups.lastId(group, id));
            text.append(' ').append(groups.entriesRead(group));
            for (int consumer : groups.sortedConsumers(group)) {
                text.append(" consumer ")
                        .append(string(groups.nameAddress(consumer), groups.nameBytes(consumer)));
                text.append(' ').append(groups.seenMs(consumer));
                for (long p = groups.seekConsumer(consumer, 0, 0);
                        p != StreamGroups.NONE;
                        p = groups.next(p)) {
                    int delivery = groups.delivery(p);
                    assertThat(groups.findDelivery(group, groups.ms(p), groups.seq(p)))
                            .isEqualTo(delivery);
                    text.append(' ').append(groups.ms(p)).append('-').append(groups.seq(p));
                    text.append('@').append(groups.deliveredMs(delivery));
                    text.append('x').append(groups.deliveries(delivery));
                }
            }
            text.append(" pending ").append(groups.groupPending(group));
        }
        return text.toString();
    }

    void del(int db, String key) {
        Found at = look(db, key);
        if (!at.missing()) {
            at.database.delete(at.slot, at.ref, at.hash);
        }
    }

    void rename(int db, String key, int toDb, String toKey) {
        if (look(db, key).missing() || (db == toDb && key.equals(toKey))) {
            return;
        }
        del(toDb, toKey);
        int bytes = text(toKey, fieldScratch);
        int toSlot = slot(toKey);
        Found at = look(db, key);
        at.database.move(
                at.slot,
                at.ref,
                at.hash,
                keyspace.database(toDb),
                toSlot,
                fieldScratch,
                bytes,
                keyspace.hash(fieldScratch, bytes));
    }

    /// COPY of a large value.
    void copy(int db, String key, int toDb, String toKey) {
        Found from = look(db, key);
        if (from.missing() || (db == toDb && key.equals(toKey)) || !isLarge(kind(from))) {
            return;
        }
        del(toDb, toKey);
        int kind = kind(from);
        if (kind == ValueKind.LIST_QUICKLIST || kind == ValueKind.STREAM) {
            int valueBytes = Entry.valueBytes(keyspace.allocator().address(from.ref));
            int ref = insert(toDb, toKey, kind, valueBytes);
            if (kind == ValueKind.STREAM) {
                streams.open(from.ref).copyTo(ref);
            } else {
                values.lists().open(from.ref).copyTo(ref);
            }
            return;
        }
        boolean sorted = kind == ValueKind.ZSET_TREE;
        if (sorted) {
            sortedSets.open(from.ref).copyTo(valueScratch);
        } else if (kind == ValueKind.SET_TABLE) {
            Memory.putInt(valueScratch, sets.open(from.ref).copyTable());
        } else {
            Memory.putInt(valueScratch, hashes.open(from.ref).copyTable());
        }
        int bytes = sorted ? 2 * Integer.BYTES : Integer.BYTES;
        int ref = insert(toDb, toKey, kind, bytes);
        Memory.copy(valueScratch, Entry.value(keyspace.allocator().address(ref)), bytes);
    }

    private static boolean isLarge(int kind) {
        return kind == ValueKind.HASH_TABLE
                || kind == ValueKind.SET_TABLE
                || kind == ValueKind.ZSET_TREE
                || kind == ValueKind.LIST_QUICKLIST
                || kind == ValueKind.STREAM;
    }

    void expire(int db, String key, long atMs) {
        Found at = look(db, key);
        if (!at.missing()) {
            at.database.setExpiry(at.slot, at.ref, at.hash, atMs);
        }
    }

    // The snapshot

    KeyspaceSnapshot begin(long heldBytesMax) {
        file.reset();
        released = false;
        snapshot =
                KeyspaceSnapshot.begin(
                        keyspace,
                        SnapshotFiles.form(fieldTtls ? DataFormat.REDIS : DataFormat.COMMON)
                                .withSlots(slots),
                        0,
                        () -> released = true,
                        new Spill(heldBytesMax, null, () -> {}));
        return snapshot;
    }

    KeyspaceSnapshot begin() {
        return begin(Long.MAX_VALUE);
    }

    boolean released() {
        return released;
    }

    /// Takes a slice, and checks that it did not take too much work.
    void next() {
        KeyspaceSnapshot at = running();
        String failure = at.failure();
        long before = at.visits();
        ByteBuf slice = at.next(64 * 1024);
        assertThat(at.failure()).isEqualTo(failure);
        assertThat(at.visits() - before).isLessThanOrEqualTo(VISITS_OF_A_SLICE_MAX);
        if (slice != null) {
            file.writeBytes(ByteBufUtil.getBytes(slice));
            slice.release();
        }
    }

    static final long VISITS_OF_A_SLICE_MAX =
            KeyspaceSnapshot.VISITS_PER_SLICE + 3 * KeyspaceSnapshot.SMALL_ELEMENTS_MAX;

    KeyspaceSnapshot running() {
        if (snapshot == null) {
            throw new IllegalStateException("none was begun");
        }
        return snapshot;
    }

    /// Takes all slices that are left.
    void finish() {
        KeyspaceSnapshot at = running();
        while (!at.ended()) {
            assertThat(at.failure()).isNull();
            next();
        }
        at.close();
        assertThat(at.deferredBytes()).isZero();
        assertThat(released).isTrue();
    }

    /// {@return the content of a node that has loaded the file}
    List<String> loaded() throws IOException {
        try (var target = new SnapshotBox(cluster)) {
            target.fieldTtls = fieldTtls;
            var loader = new KeyspaceLoader(target.keyspace, target.values);
            SnapshotFiles.load(file.toByteArray(), loader, RdbLimits.DEFAULT, 1 << 20, 1000);
            return target.content();
        }
    }

    /// {@return every key with its expiry and value, sorted; a key that is there twice comes twice}
    List<String> content() {
        List<String> lines = new ArrayList<>();
        for (int db = 0; db < keyspace.databases(); db++) {
            String prefix = db + " ";
            keyspace.database(db).forEach(ref -> lines.add(prefix + describe(ref)));
        }
        Collections.sort(lines);
        return lines;
    }

    private String describe(int ref) {
        long entry = keyspace.allocator().address(ref);
        String key = string(Entry.key(entry), Entry.keyBytes(entry));
        String head = key + " " + (Entry.expires(entry) ? Entry.expireAtMs(entry) : -1) + " ";
        if (ValueKind.isSet(Entry.kind(entry))) {
            var members = new TreeSet<String>();
            SetValue set = sets.open(ref);
            set.forEach(member -> members.add(string(member.address(), member.bytes())));
            assertThat(members).hasSize(set.count());
            return head + members;
        }
        if (ValueKind.isList(Entry.kind(entry))) {
            List<String> elements = new ArrayList<>();
            ListValue list = values.lists().open(ref);
            for (boolean there = list.seek(0); there; there = list.next()) {
                list.show();
                elements.add(string(list.elementAddress(), list.elementBytes()));
            }
            return head + elements;
        }
        if (ValueKind.isSortedSet(Entry.kind(entry))) {
            List<String> elements = new ArrayList<>();
            sortedSets.open(ref);
            sortedSets.forEach(element ->
                    elements.add(
                            string(element.memberAddress(), element.memberBytes())
                                    + " "
                                    + element.score()));
            assertThat(elements).hasSize(sortedSets.count());
            return head + elements;
        }
        if (ValueKind.isStream(Entry.kind(entry))) {
            return head + describe(streams.open(ref));
        }
        if (!ValueKind.isHash(Entry.kind(entry))) {
            return head + string(Entry.value(entry), Entry.valueBytes(entry));
        }
        var pairs = new TreeMap<String, String>();
        hashes.open(ref);
        hashes.forEach(pair -> {
            String field = string(pair.fieldAddress(), pair.fieldBytes());
            String value = string(pair.valueAddress(), pair.valueBytes());
            boolean timed = fieldTtls && pair.timeMs() != HashValue.NO_TIME;
            String old = pairs.put(field, timed ? value + " until " + pair.timeMs() : value);
            assertThat(old).isNull();
        });
        return head + pairs;
    }

    private static String string(long address, int bytes) {
        byte[] text = new byte[bytes];
        Memory.copyOut(address, text, 0, bytes);
        return new String(text, ISO_8859_1);
    }

    @Override
    public void close() {
        keyspace.close();
        if (snapshot != null && !snapshot.ended()) {
            snapshot.close();
        }
    }
}
