// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.receipt.Receipt;
import dev.dunlin.base.receipt.Receipt.Kind;
import dev.dunlin.base.receipt.ReceiptRules;
import dev.dunlin.base.receipt.RequestId;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.NativeCopy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The receipts of requests with ids, and the node's horizon (ADR 140). They belong to the data set, but FLUSHALL keeps them.
///
/// They are the entries of a [Database] that no client can select, so snapshots and defragmentation treat them like keys. It has a table
/// for each slot, and one more for all sessions.
///
/// Thread: owned by the node's loop.
public final class Receipts {
    /// About what an entry takes in its table and in the list of expiring entries.
    private static final int INDEX_BYTES = 12;

    /// [#expire] looks at all receipts within so many calls, and at [#EXPIRY_LOOKS_MIN] in each.
    private static final int EXPIRY_CALLS = 600;

    private static final int EXPIRY_LOOKS_MIN = 256;

    private final Keyspace keyspace;
    private final Allocator allocator;
    private final Database database;
    private final int sessionTable;

    /// The size of each table in bytes; empty until there is a receipt.
    private long[] tableBytes = {};

    private long bytes;
    private long horizonMs;
    private int expiryPosition;
    private Consumer<Receipt> listener = _ -> {};

    /// @param database has one table more than there are slots
    Receipts(Keyspace keyspace, Database database) {
        this.keyspace = keyspace;
        this.allocator = keyspace.allocator();
        this.database = database;
        this.sessionTable = database.slots() - 1;
    }

    /// Sets what gets each receipt that is stored.
    public void onChange(Consumer<Receipt> changed) {
        listener = changed;
    }

    public int size() {
        return database.size();
    }

    /// {@return about how much memory all receipts take}
    public long bytes() {
        return bytes;
    }

    /// {@return the Unix time up to which requests of sessions may have run without a receipt here}
    public long horizonMs() {
        return horizonMs;
    }

    public void raiseHorizon(long unixMs) {
        horizonMs = Math.max(horizonMs, unixMs);
    }

    /// {@return the horizon for a request in this slot}
    public long horizonMs(int slot) {
        Receipt gap = find(ReceiptRules.GAP_NAME, slot, false);
        return gap == null ? horizonMs : Math.max(horizonMs, gap.madeMs());
    }

    /// {@return whether the request has run, as far as this node can tell}
    public ReceiptRules.Verdict judge(RequestId id, long unixMs) {
        return ReceiptRules.judge(
                id, find(id.name(), id.slot(), false), horizonMs(id.slot()), unixMs);
    }

    /// Same as [#judge], for a request that was new when it began to wait. However long it waits, only another receipt can change that.
    public ReceiptRules.Verdict judgeWaiting(RequestId id, long unixMs) {
        return ReceiptRules.judge(
                id,
                find(id.name(), id.slot(), false),
                Long.MIN_VALUE,
                Math.max(unixMs, id.madeMs()));
    }

    /// @param withReply if false, the result's reply is empty
    public @Nullable Receipt find(String name, int slot, boolean withReply) {
        int table = table(name, slot);
        if (database.slotSize(table) == 0) {
            return null;
        }
        try (var key = new NativeCopy(allocator, name.getBytes(ISO_8859_1))) {
            long hash = keyspace.hash(key.address(), name.length());
            int ref = database.find(table, key.address(), name.length(), hash);
            return ref == Allocator.NULL ? null : read(name, ref, withReply);
        }
    }

    private int table(String name, int slot) {
        return Kind.of(name) == Kind.SESSION ? sessionTable : slot % sessionTable;
    }

    /// {@return the receipt in an entry of this database}
    public Receipt read(int ref) {
        return read(name(ref), ref, true);
    }

    private String name(int ref) {
        long entry = allocator.address(ref);
        byte[] name = new byte[Entry.keyBytes(entry)];
        Memory.copyOut(Entry.key(entry), name, 0, name.length);
        return new String(name, ISO_8859_1);
    }

    private Receipt read(String name, int ref, boolean withReply) {
        long entry = allocator.address(ref);
        byte[] value = new byte[withReply ? Entry.valueBytes(entry) : Receipt.HEAD_BYTES];
        Memory.copyOut(Entry.value(entry), value, 0, value.length);
        return Receipt.decode(name, ByteBuffer.wrap(value));
    }

    /// Stores a receipt, [merged][ReceiptRules#merged] with the one of the same name.
    public void put(Receipt added) {
        String name = added.name();
        int table = table(name, added.slot());
        Receipt kept = added;
        try (var key = new NativeCopy(allocator, name.getBytes(ISO_8859_1))) {
            long hash = keyspace.hash(key.address(), name.length());
            int old = database.find(table, key.address(), name.length(), hash);
            if (old != Allocator.NULL) {
                Receipt stored = read(name, old, false);
                kept =
                        ReceiptRules.merged(
                                stored.number() > added.number() ? read(old) : stored, added);
                delete(table, old);
            }
            byte[] encoded = kept.encode();
            int valueBytes = Receipt.HEAD_BYTES + kept.reply().length;
            int ref =
                    database.insert(
                            table,
                            key.address(),
                            name.length(),
                            hash,
                            ValueKind.STRING_RAW,
                            valueBytes,
                            kept.keptUntilMs());
            long entry = allocator.address(ref);
            Memory.copyIn(encoded, encoded.length - valueBytes, Entry.value(entry), valueBytes);
            count(table, Entry.bytes(entry) + INDEX_BYTES);
        }
        listener.accept(kept);
    }

    private void delete(int table, int ref) {
        long entry = allocator.address(ref);
        count(table, -Entry.bytes(entry) - INDEX_BYTES);
        database.delete(table, ref, hash(entry));
    }

    private long hash(long entry) {
        return keyspace.hash(Entry.key(entry), Entry.keyBytes(entry));
    }

    private void count(int table, long moreBytes) {
        if (tableBytes.length == 0) {
            tableBytes = new long[database.slots()];
        }
        tableBytes[table] += moreBytes;
        bytes += moreBytes;
    }

    /// Forgets some of the receipts that have expired. Each node does that by its own clock, so nothing is logged.
    public void expire(long unixMs) {
        int looks = Math.max(EXPIRY_LOOKS_MIN, database.expiringCount() / EXPIRY_CALLS);
        for (looks = Math.min(looks, database.expiringCount()); looks > 0; looks--) {
            if (expiryPosition >= database.expiringCount()) {
                expiryPosition = 0;
            }
            // The last entry takes the place of one that is removed.
            if (!forgetIfExpired(database.expiringAt(expiryPosition), unixMs)) {
                expiryPosition++;
            }
        }
    }

    private boolean forgetIfExpired(int ref, long unixMs) {
        long entry = allocator.address(ref);
        if (Entry.expireAtMs(entry) >= unixMs) {
            return false;
        }
        Receipt receipt = read(name(ref), ref, false);
        int table = table(receipt.name(), receipt.slot());
        if (!database.holds(table, ref, hash(entry))) {
            // Its slot was dropped, and is waiting to be freed.
            return false;
        }
        raiseHorizon(receipt.madeMs());
        delete(table, ref);
        return true;
    }

    /// {@return whether the slot has receipts besides those of sessions}
    public boolean hasSlot(int slot) {
        return database.slotSize(slot % sessionTable) > 0;
    }

    /// {@return whether the slot has receipts of applications' own ids}
    public boolean hasOwnIds(int slot) {
        boolean hasGap = find(ReceiptRules.GAP_NAME, slot, false) != null;
        return database.slotSize(slot % sessionTable) > (hasGap ? 1 : 0);
    }

    /// Visits a part of the receipts of a slot, without those of sessions; see [Database#scan].
    public long scan(int slot, long cursor, Consumer<Receipt> visitor) {
        return database.scan(slot % sessionTable, cursor, ref -> visitor.accept(read(ref)));
    }

    /// Same for the sessions.
    public long scanSessions(long cursor, Consumer<Receipt> visitor) {
        return database.scan(sessionTable, cursor, ref -> visitor.accept(read(ref)));
    }

    /// Forgets the requests in slots that another node owns. It looks at every session. Does nothing outside a cluster.
    public void dropSlots(SlotSet slots) {
        if (sessionTable == 1) {
            return;
        }
        slots.forEach(this::dropTable);
        List<Integer> sessions = new ArrayList<>();
        database.forEach(
                sessionTable,
                ref -> {
                    if (slots.contains(read("", ref, false).slot())) {
                        sessions.add(ref);
                    }
                });
        for (int ref : sessions) {
            Receipt rest = ReceiptRules.withoutLastRequest(read(name(ref), ref, false));
            delete(sessionTable, ref);
            put(rest);
        }
    }

    private void dropTable(int table) {
        if (database.slotSize(table) > 0) {
            count(table, -tableBytes[table]);
            database.dropSlot(table);
        }
    }

    /// {@return whether an application's own id may have run although it has no receipt; see [ReceiptRules#missingOwnIds]}
    public boolean missesOwnIds(long unixMs) {
        Receipt missing = find(ReceiptRules.MISSING_OWN_IDS_NAME, 0, false);
        return missing != null && missing.keptUntilMs() >= unixMs;
    }

    /// Forgets the ids of applications in these slots, and that some are missing. Lowers the horizon if it is above `horizonMsMax`.
    public void flush(SlotSet slots, long horizonMsMax) {
        slots.forEach(slot -> {
            raiseHorizon(horizonMs(slot));
            dropTable(slot % sessionTable);
        });
        byte[] name = ReceiptRules.MISSING_OWN_IDS_NAME.getBytes(ISO_8859_1);
        try (var key = new NativeCopy(allocator, name)) {
            long hash = keyspace.hash(key.address(), name.length);
            int ref = database.find(sessionTable, key.address(), name.length, hash);
            if (ref != Allocator.NULL) {
                delete(sessionTable, ref);
            }
        }
        horizonMs = Math.min(horizonMs, horizonMsMax);
    }

    /// Forgets all receipts and the horizon, which is safe only together with the data set.
    public void clear() {
        if (tableBytes.length > 0) {
            database.clear();
            tableBytes = new long[0];
            bytes = 0;
        }
        horizonMs = 0;
    }
}
