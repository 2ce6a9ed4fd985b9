// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.args;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;

/// Lends bytes of the Java heap to code that works with addresses.
public final class NativeCopy {
    private NativeCopy() {}

    /// {@return what `use` returns for the address of a copy, which is valid only during that call}
    public static <T> T with(byte[] bytes, LongFunction<T> use) {
        ByteBuf memory = PooledByteBufAllocator.DEFAULT.directBuffer(Math.max(1, bytes.length));
        try {
            return use.apply(memory.writeBytes(bytes).memoryAddress());
        } finally {
            memory.release();
        }
    }

    /// Same, without a result.
    public static void run(byte[] bytes, LongConsumer use) {
        boolean _ =
                with(
                        bytes,
                        address -> {
                            use.accept(address);
                            return true;
                        });
    }
}
