// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.generic;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.FieldExpiry;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.value.collection.HashValue;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;

/// Looks up the values that the patterns of a SORT refer to. It owns native memory for the names, so it must be closed.
///
/// Thread: the node's loop.
final class SortLookup implements AutoCloseable {
    private final CommandContext ctx;
    private final Args args;
    private final ByteBuf memory = PooledByteBufAllocator.DEFAULT.directBuffer(64);
    private final long[] addresses = new long[1];
    private final int[] lengths = new int[1];
    private long address;
    private int bytes;

    SortLookup(CommandContext ctx) {
        this.ctx = ctx;
        this.args = new Args(ctx.keyspace().index(), ctx.services().clusterEnabled());
    }

    /// Looks for the value that a pattern refers to for an element, and shows it until the next call.
    ///
    /// @return whether there is one
    boolean find(SortPattern pattern, byte[] element) {
        if (pattern.isElement()) {
            memory.clear().writeBytes(element);
            return show(memory.memoryAddress(), element.length);
        }
        if (!pattern.hasStar()) {
            return false;
        }
        pattern.writeName(element, memory.clear());
        bind();
        int ref = ctx.read(args, 0);
        if (ref == CommandContext.MISSING) {
            return false;
        }
        long entry = ctx.entry(ref);
        if (!pattern.hasField()) {
            return ValueKind.isString(Entry.kind(entry))
                    && show(Entry.value(entry), Entry.valueBytes(entry));
        }
        if (!ValueKind.isHash(Entry.kind(entry))) {
            return false;
        }
        pattern.writeField(memory.clear());
        HashValue hash = ctx.values().hashes().open(ref).seenAt(FieldExpiry.seenAtMs(ctx));
        return hash.find(memory.memoryAddress(), memory.writerIndex())
                && show(hash.valueAddress(), hash.valueBytes());
    }

    private boolean show(long valueAddress, int valueBytes) {
        address = valueAddress;
        bytes = valueBytes;
        return true;
    }

    long address() {
        return address;
    }

    int bytes() {
        return bytes;
    }

    private void bind() {
        addresses[0] = memory.memoryAddress();
        lengths[0] = memory.writerIndex();
        args.bind(addresses, lengths, 0, 1);
    }

    @Override
    public void close() {
        memory.release();
    }
}
