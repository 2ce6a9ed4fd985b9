// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.generic;

import dev.dunlin.formats.rdb.FieldTtlTrailer;
import dev.dunlin.formats.rdb.RdbValue;
import dev.dunlin.formats.rdb.Unsupported;
import dev.dunlin.formats.rdb.ValueSlice;
import dev.dunlin.formats.rdb.ValueSlicer;
import dev.dunlin.formats.rdb.VectorElements;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.node.type.LoadTarget;
import dev.dunlin.node.type.TypeMethods;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.value.collection.HashValue;
import dev.dunlin.store.value.json.JsonException;
import java.io.IOException;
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

    /// A longer node of a list is read in slices too, because this node may have to unpack it.
    private static final int NODE_BYTES_MAX = 64 << 10;

    /// The part of the memory for data that must stay free, because the node ends when that is full.
    private static final int RESERVED_PART = 64;

    private final CommandContext ctx;
    private final Keyspace keyspace;
    private final Database drafts;
    private final RdbValue value;
    private final ValueSlicer slicer;
    private final long hash;
    private final long expireAtMs;
    private final boolean mark;
    private int ref = CommandContext.MISSING;

    RestoredValue(CommandContext ctx, RdbValue value, long hash, long expireAtMs) {
        this.ctx = ctx;
        this.keyspace = ctx.keyspace();
        this.drafts = keyspace.drafts();
        this.value = value;
        this.slicer = new ValueSlicer(value, ELEMENT_BYTES, NODE_BYTES_MAX);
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
        requireRoom(0);
        if (value instanceof RdbValue.Opaque(String module)) {
            throw Restoration.unsupported(Unsupported.module(module).message(null));
        }
        var key = new LoadTarget.Key(drafts, 0, args.address(1), args.bytes(1), hash, expireAtMs);
        var to = new LoadTarget(keyspace.allocator(), ctx.values(), key, ref, this::requireRoom);
        try {
            fill(to);
        } catch (JsonException invalid) {
            throw Restoration.unsupported(invalid.reason());
        } finally {
            ref = to.ref();
        }
        require(ref != CommandContext.MISSING);
        return slicer.hasEnded();
    }

    private void fill(LoadTarget to) throws IOException {
        long work = 0;
        while (work < SLICE_BYTES && !slicer.hasEnded()) {
            // A list gets single elements or nodes, so its exact size decides on its encoding.
            long bytesMax = value instanceof RdbValue.ListElements ? 0 : SLICE_BYTES - work;
            ValueSlice slice = slicer.next(bytesMax);
            if (slice != null) {
                requireRoom(slicer.sliceBytes());
                require(TypeMethods.loadAny(to, slice));
                if (slice instanceof ValueSlice.OfHash pairs && pairs.listpack() != null) {
                    // Unlike a short hash from a file, it stays packed only within the limits of
                    // this node.
                    to.open(ctx.values().hashes()).applyLimits();
                }
                // A vector set takes one turn, because the builder knows one set at a time.
                work += value instanceof VectorElements ? 0 : slicer.sliceBytes();
            }
        }
    }

    /// Gives the next fields of a complete hash their TTLs.
    ///
    /// @return whether there are no more
    boolean addTimes(Supplier<FieldTtlTrailer.@Nullable FieldTtl> times) {
        if (!(value instanceof RdbValue.HashPairs)) {
            return true;
        }
        HashValue made = ctx.values().hashes().open(drafts, 0, ref, hash);
        FieldTtlTrailer.FieldTtl time = ctx.values().packLoader().expireInOrder(made, times);
        ref = made.ref();
        for (long work = 0; time != null; time = times.get()) {
            made.expireIfPresent(time.field(), time.fieldBytes(), time.timeMs());
            ref = made.ref();
            work += (long) ELEMENT_BYTES + time.fieldBytes();
            if (work >= SLICE_BYTES) {
                return false;
            }
        }
        return true;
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
        long usedBytesMax = keyspace.regionBytes() - keyspace.regionBytes() / RESERVED_PART - bytes;
        if (!keyspace.releaseSpareUntil(() -> keyspace.usedBytes() <= usedBytesMax)
                && !ctx.client().fromPrimary()) {
            throw new CommandException(RespError.OOM);
        }
    }

    private static void require(boolean valid) {
        if (!valid) {
            throw new CommandException(RespError.BAD_DATA_FORMAT);
        }
    }
}
