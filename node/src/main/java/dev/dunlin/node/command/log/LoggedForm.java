// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.log;

import dev.dunlin.base.Invariant;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.number.Decimal;
import dev.dunlin.node.command.args.Args;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// A command for the log, made of arguments of the running command and a few short words. The arguments are not copied.
///
/// Thread: owned by the node's loop.
public final class LoggedForm {
    private static final int ARGUMENTS = 8;
    private static final int WORDS_BYTES_MAX = 64;

    /// The garbage collector frees it.
    private final ByteBuffer words = ByteBuffer.allocateDirect(WORDS_BYTES_MAX);

    private final long wordsAddress = Unpooled.wrappedBuffer(words).memoryAddress();
    private int wordsBytes;
    private long[] addresses = new long[ARGUMENTS];
    private int[] lengths = new int[ARGUMENTS];
    private int count;

    void clear() {
        count = 0;
        wordsBytes = 0;
        if (addresses.length > ARGUMENTS) {
            resize(ARGUMENTS);
        }
    }

    public LoggedForm argument(Args args, int argument) {
        return add(args.address(argument), args.bytes(argument));
    }

    /// Adds the name of a command or of an option.
    public LoggedForm word(byte[] word) {
        long address = reserve(word.length);
        Memory.copyIn(word, 0, address, word.length);
        return add(address, word.length);
    }

    public LoggedForm number(long value) {
        long address = reserve(Decimal.LONG_CHARS_MAX);
        return add(address, (int) (Decimal.write(address, value) - address));
    }

    /// {@return `target`, which shows this command until [#clear]}
    Args bind(Args target) {
        target.bind(addresses, lengths, 0, count);
        return target;
    }

    private long reserve(int bytes) {
        Invariant.check(bytes <= words.capacity() - wordsBytes, "the words are short");
        wordsBytes += bytes;
        return wordsAddress + wordsBytes - bytes;
    }

    private LoggedForm add(long address, int bytes) {
        if (count == addresses.length) {
            resize(2 * count);
        }
        addresses[count] = address;
        lengths[count++] = bytes;
        return this;
    }

    private void resize(int arguments) {
        addresses = Arrays.copyOf(addresses, arguments);
        lengths = Arrays.copyOf(lengths, arguments);
    }
}
