// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.testkit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.store.offheap.DebugAllocator;
import dev.dunlin.store.offheap.SlabAllocator;
import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledUnsafeDirectByteBuf;
import java.util.List;

/// Request and reply buffers in checked memory. A command fails if it reads beyond an argument, keeps an argument's
/// address, or writes beyond a reply buffer.
///
/// Thread: the test's.
public final class CheckedBuffers extends AbstractByteBufAllocator implements AutoCloseable {
    /// So many unwritten bytes follow each argument.
    private static final int GAP_BYTES = 8;

    private final DebugAllocator allocator = new DebugAllocator(SlabAllocator.create(1L << 32));

    public CheckedBuffers() {
        super(true);
    }

    /// Binds `args` to a copy of a command that has one byte for each char.
    ///
    /// @return the block, for [#free]
    public int request(List<String> words, Args args) {
        int block =
                allocator.allocate(
                        words.stream().mapToLong(word -> word.length() + GAP_BYTES).sum());
        long[] addresses = new long[words.size()];
        int[] lengths = new int[words.size()];
        long at = allocator.address(block);
        for (int i = 0; i < words.size(); i++) {
            byte[] word = words.get(i).getBytes(ISO_8859_1);
            Memory.copyIn(word, 0, at, word.length);
            addresses[i] = at;
            lengths[i] = word.length;
            at += word.length + GAP_BYTES;
        }
        args.bind(addresses, lengths, 0, words.size());
        return block;
    }

    public void free(int block) {
        allocator.free(block);
    }

    /// The buffer ends where its block ends, and cannot grow. It counts as written, because Netty's own writes are not recorded.
    @Override
    protected ByteBuf newDirectBuffer(int bytes, int bytesMax) {
        int block = allocator.allocate(bytes);
        long address = allocator.address(block) + allocator.capacity(block) - bytes;
        Memory.fill(address, bytes, (byte) 0xA5);
        return new UnpooledUnsafeDirectByteBuf(this, Memory.buffer(address, bytes), bytes) {
            @Override
            protected void deallocate() {
                super.deallocate();
                free(block);
            }
        }.clear();
    }

    @Override
    protected ByteBuf newHeapBuffer(int bytes, int bytesMax) {
        return Unpooled.buffer(bytes, bytesMax);
    }

    @Override
    public boolean isDirectBufferPooled() {
        return false;
    }

    @Override
    public void close() {
        allocator.close();
    }
}
