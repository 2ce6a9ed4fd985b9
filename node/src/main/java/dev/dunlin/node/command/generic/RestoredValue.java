// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.generic;

import dev.dunlin.formats.memory.Blob;
import dev.dunlin.formats.rdb.ArrayElements;
import dev.dunlin.formats.rdb.FieldTtlTrailer;
import dev.dunlin.formats.rdb.LongString;
import dev.dunlin.formats.rdb.RdbValue;
import dev.dunlin.formats.rdb.StreamPart;
import dev.dunlin.formats.rdb.Unsupported;
import dev.dunlin.formats.rdb.VectorElements;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.support.JsonWriteGuard;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.value.array.ArrayValue;
import dev.dunlin.store.value.collection.HashValue;
import dev.dunlin.store.value.collection.ListValue;
import dev.dunlin.store.value.collection.OpenValue;
import dev.dunlin.store.value.collection.SortedSetValue;
import dev.dunlin.store.value.json.JsonDocument;
import dev.dunlin.store.value.json.JsonException;
import dev.dunlin.store.value.json.JsonParser;
import dev.dunlin.store.value.stream.StreamValue;
import dev.dunlin.store.value.vector.VectorSetValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Builds the value of a DUMP payload among the drafts of the keyspace, a slice at a time. No
/// client sees it before it is complete.
///
/// Thread: the node's loop.
final class RestoredValue {
    /// The work of one slice, counted in bytes.
    static final int SLICE_BYTES = 256 << 10;

    /// Adding an element is as much work as copying so many bytes.
    private static final int ELEMENT_BYTES = 200;

    /// The part of the memory for data that must stay free, because the node ends when that is full.
    private static final int RESERVED_PART = 64;

    private final CommandContext ctx;
    private final Keyspace keyspace;
    private final Database drafts;
    private final RdbValue value;
    private final long hash;
    private final long expireAtMs;
    private final boolean mark;
    private int ref = CommandContext.MISSING;
    private long work;

    // The key, valid during a slice.
    private long key;
    private int keyBytes;

    RestoredValue(CommandContext ctx, RdbValue value, long hash, long expireAtMs) {
        this.ctx = ctx;
        this.keyspace = ctx.keyspace();
        this.drafts = keyspace.drafts();
        this.value = value;
        this.hash = hash;
        this.expireAtMs = expireAtMs;
        this.mark = keyspace.currentMark();
    }

    int ref() {
        return ref;
    }

    /// {@return whether a snapshot has begun since the first slice} It would miss the elements that were there by then.
    boolean isOutdated() {
        return mark != keyspace.currentMark();
    }

    /// Adds the next slice. The key is the first argument.
    ///
    /// @return whether the value is complete
    /// @throws CommandException when it is empty, has an element twice, is of a type that this node does not have, or does not fit
    boolean advance(Args args) throws IOException {
        key = args.address(1);
        keyBytes = args.bytes(1);
        work = 0;
        requireRoom(0);
        return switch (value) {
            case RdbValue.StringBytes(byte[] bytes) -> block(ValueKind.STRING, Blob.of(bytes));
            case LongString pieces -> string(pieces);
            case RdbValue.Sketch(Blob bytes) -> block(ValueKind.SKETCH, bytes);
            case RdbValue.HashPairs pairs ->
                    fill(
                            ctx.values().hashes(),
                            pairs,
                            made -> made.put(counted(pairs.field()), counted(pairs.value())));
            case RdbValue.TimedHashPairs pairs ->
                    fill(ctx.values().hashes(), pairs, made -> addTimed(made, pairs));
            case RdbValue.ListElements elements ->
                    fill(ctx.values().lists(), elements, made -> push(made, elements.element()));
            case RdbValue.SetMembers members ->
                    fill(ctx.values().sets(), members, made -> made.add(counted(members.member())));
            case RdbValue.ScoredMembers members -> sortedSet(members);
            case RdbValue.StreamParts parts -> stream(parts);
            case ArrayElements elements ->
                    fill(ctx.values().arrays(), elements, made -> addIndexed(made, elements));
            // Not counted, and so in one slice: the builder knows one set at a time.
            case VectorElements elements ->
                    fill(ctx.values().vectorSets(), elements, made -> addVector(made, elements));
            case RdbValue.Json(Blob text) -> document(text);
            case RdbValue.Opaque(String module) ->
                    throw Restoration.unsupported(Unsupported.module(module).message(null));
        };
    }

    /// Gives the next fields of a complete hash their TTLs.
    ///
    /// @return whether there are no more
    boolean addTimes(Supplier<FieldTtlTrailer.@Nullable FieldTtl> times) {
        if (!(value instanceof RdbValue.HashPairs)) {
            return true;
        }
        HashValue made = open(ctx.values().hashes());
        work = 0;
        while (work < SLICE_BYTES) {
            FieldTtlTrailer.FieldTtl time = times.get();
            if (time == null) {
                return true;
            }
            made.expireIfPresent(time.field(), time.fieldBytes(), time.timeMs());
            work += (long) ELEMENT_BYTES + time.fieldBytes();
            ref = made.ref();
        }
        return false;
    }

    /// Puts the complete value into the client's database, where its key must not exist.
    void place(int slot) {
        ctx.database().adopt(slot, ref, hash);
        ref = CommandContext.MISSING;
    }

    /// Frees the value, unless it has been placed.
    void discard() {
        if (ref != CommandContext.MISSING) {
            // A running snapshot must not take it for a key that it has yet to write.
            Entry.mark(ctx.entry(ref), keyspace.currentMark());
            drafts.delete(0, ref, hash);
            ref = CommandContext.MISSING;
        }
    }

    private void requireRoom(long bytes) {
        long roomBytes =
                keyspace.regionBytes()
                        - keyspace.regionBytes() / RESERVED_PART
                        - keyspace.usedBytes();
        if (bytes > roomBytes && !ctx.client().fromPrimary()) {
            throw new CommandException(RespError.OOM);
        }
    }

    private static void require(boolean valid) {
        if (!valid) {
            throw new CommandException(RespError.BAD_DATA_FORMAT);
        }
    }

    private Blob counted(Blob element) {
        if (element.isNative()) {
            requireRoom(element.bytes());
        }
        work += (long) ELEMENT_BYTES + element.bytes();
        return element;
    }

    private <V extends OpenValue<V>> V open(V flyweight) {
        return ref == CommandContext.MISSING
                ? flyweight.create(drafts, 0, key, keyBytes, hash, expireAtMs)
                : flyweight.open(drafts, 0, ref, hash);
    }

    /// @param add adds the current element, and tells whether it was new
    private <V extends OpenValue<V>> boolean fill(
            V flyweight, RdbValue.Collection elements, Predicate<V> add) throws IOException {
        if (!elements.next()) {
            require(ref != CommandContext.MISSING);
            return true;
        }
        V made = open(flyweight);
        do {
            boolean fresh = add.test(made);
            ref = made.ref();
            require(fresh);
        } while (work < SLICE_BYTES && elements.next());
        return work < SLICE_BYTES;
    }

    private void insert(int kind, int bytes) {
        requireRoom(bytes);
        ref = drafts.insert(0, key, keyBytes, hash, kind, bytes, expireAtMs);
    }

    private boolean block(int kind, Blob bytes) {
        insert(kind, bytes.bytes());
        bytes.copyTo(Entry.value(ctx.entry(ref)));
        return true;
    }

    private boolean document(Blob text) {
        JsonWriteGuard.checkRestore(ctx);
        JsonParser parser = ctx.values().jsonParser();
        try {
            JsonDocument document = parser.parse(text);
            insert(ValueKind.JSON, document.usedBytes());
            document.copyTo(Entry.value(ctx.entry(ref)));
            return true;
        } catch (JsonException invalid) {
            throw Restoration.unsupported(invalid.reason());
        } finally {
            parser.release();
        }
    }

    private boolean string(LongString pieces) throws IOException {
        if (ref == CommandContext.MISSING) {
            insert(ValueKind.STRING, pieces.bytes());
        }
        while (work < SLICE_BYTES && pieces.hasNext()) {
            long to = Entry.value(ctx.entry(ref)) + pieces.position();
            counted(Blob.of(pieces.next())).copyTo(to);
        }
        return !pieces.hasNext();
    }

    private boolean addTimed(HashValue made, RdbValue.TimedHashPairs pairs) {
        boolean fresh = made.put(counted(pairs.field()), counted(pairs.value()));
        if (fresh && pairs.timeMs() != HashValue.NO_TIME) {
            made.expireIfPresent(pairs.field(), pairs.timeMs());
        }
        return fresh;
    }

    private boolean addIndexed(ArrayValue made, ArrayElements elements) {
        made.nextInsertion(elements.nextInsertion());
        return made.set(elements.index(), counted(elements.value()));
    }

    private boolean push(ListValue made, Blob element) {
        made.pushAll(List.of(counted(element)));
        return true;
    }

    private boolean sortedSet(RdbValue.ScoredMembers members) throws IOException {
        SortedSetValue sets = ctx.values().sortedSets();
        if (ref != CommandContext.MISSING) {
            return fill(
                    sets, members, made -> made.put(counted(members.member()), members.score()));
        }
        require(members.count() > 0);
        int made =
                sets.createFrom(
                        drafts, 0, key, keyBytes, hash, expireAtMs, new FirstSlice(members));
        require(made != SortedSetValue.DUPLICATE_MEMBER);
        ref = made;
        return work < SLICE_BYTES;
    }

    /// The first members of a sorted set, which decide on its encoding.
    private final class FirstSlice implements SortedSetValue.Elements {
        private final RdbValue.ScoredMembers all;

        FirstSlice(RdbValue.ScoredMembers all) {
            this.all = all;
        }

        @Override
        public boolean next() throws IOException {
            return work < SLICE_BYTES && all.next();
        }

        @Override
        public long count() {
            return all.count();
        }

        @Override
        public Blob member() {
            return counted(all.member());
        }

        @Override
        public double score() {
            return all.score();
        }
    }

    private boolean addVector(VectorSetValue made, VectorElements elements) {
        List<Blob> element = new ArrayList<>();
        elements.addTo(element);
        boolean first = ref == CommandContext.MISSING;
        if (!first) {
            requireRoom(0);
        }
        return ctx.values().vectorSetBuilder().add(made, element, first);
    }

    private boolean stream(RdbValue.StreamParts parts) throws IOException {
        StreamValue made = open(ctx.values().streams());
        ref = made.ref();
        while (work < SLICE_BYTES) {
            StreamPart part = parts.next();
            if (part == null) {
                return true;
            }
            requireRoom(part.bytes());
            require(ctx.values().streamBuilder().add(made, part));
            ref = made.ref();
            work += ELEMENT_BYTES + part.bytes();
        }
        return false;
    }
}
