// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.aof;

import dev.dunlin.formats.memory.MappedBuffer;
import dev.dunlin.formats.replication.RedisJsonMark;
import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import java.util.BitSet;

/// Complete commands of a file, as ranges of the bytes that were read.
///
/// Walk through it with [#nextCommand] and [#argumentCount], [#address] and [#length]; MULTI and EXEC themselves are left out.
///
/// Thread: filled by the thread that reads, and then passed to another, which must release it.
public final class CommandBlock {
    private static final int WORDS_INITIAL = 4096;
    private static final int USUAL_BYTES_MAX = 1 << 20;

    ByteBuf bytes;
    private final long startOffset;

    /// For each command: the number of its arguments, then index and length of each.
    private int[] words = new int[WORDS_INITIAL];

    private int used;

    /// Index after the last command that belongs to the block.
    private int sealed;

    private int commands;
    private int sealedCommands;
    private long endOffset;

    /// The positions in `words` at which transactions of several commands begin, and after which they end.
    private final BitSet transactionStarts = new BitSet(0);

    private final BitSet transactionEnds = new BitSet(0);

    private int at;
    private int next;

    /// @param startOffset where the bytes are in the file
    CommandBlock(ByteBuf bytes, long startOffset) {
        this.startOffset = startOffset;
        this.bytes = bytes;
    }

    // ---- Filling ----

    /// Makes room for so many more bytes. A long block is not limited by direct memory and is not copied again, because a node must
    /// be able to load all that it has logged.
    ///
    /// @param bytesMax how long the block can become
    void makeRoom(int missing, int bytesMax) {
        if (bytes.writableBytes() >= missing) {
            return;
        }
        int needed = bytes.writerIndex() + missing;
        long grown = Math.max(2L * bytes.capacity(), needed);
        if (grown <= USUAL_BYTES_MAX) {
            bytes.capacity((int) grown);
            return;
        }
        ByteBuf longer = MappedBuffer.allocate(Math.max(needed, bytesMax)).writeBytes(bytes);
        bytes.release();
        bytes = longer;
    }

    void add(int word) {
        if (used == words.length) {
            words = Arrays.copyOf(words, 2 * used);
        }
        words[used++] = word;
    }

    int mark() {
        return used;
    }

    /// Drops what was added since a mark, because the command is incomplete, or is MULTI or EXEC.
    void rewind(int mark) {
        used = mark;
    }

    void commandEnds() {
        commands++;
    }

    /// All commands so far belong to the block, whatever follows.
    void seal(long fileOffset) {
        if (commands - sealedCommands > 1) {
            transactionStarts.set(sealed);
            transactionEnds.set(used);
        }
        sealed = used;
        sealedCommands = commands;
        endOffset = fileOffset;
    }

    /// {@return the element of `words` at `index`} At a mark, that is the number of arguments of the command that begins there.
    int word(int index) {
        return words[index];
    }

    // ---- Reading ----

    /// {@return how many commands there are}
    public int commands() {
        return sealedCommands;
    }

    /// {@return bytes of the file up to the end of the block}
    public long endOffset() {
        return endOffset;
    }

    /// Gives the [RedisJsonMark] to the JSON commands that begin in this part of the file.
    ///
    /// @return whether there were any
    public boolean markRedisJson(ByteRange range) {
        boolean any = false;
        for (int i = 0;
                i < sealed && startOffset + words[i + 1] < range.end();
                i += 1 + 2 * words[i]) {
            any |=
                    range.contains(startOffset + words[i + 1])
                            && RedisJsonMark.put(bytes, words[i + 1], words[i + 2]);
        }
        return any;
    }

    /// Moves to the next command. The first call moves to the first one.
    ///
    /// @return false when there is none
    public boolean nextCommand() {
        if (next >= sealed) {
            return false;
        }
        at = next;
        next = at + 1 + 2 * words[at];
        return true;
    }

    /// {@return whether the current command is the first of a transaction with several}
    public boolean beginsTransaction() {
        return transactionStarts.get(at);
    }

    /// {@return whether it is the last of such a transaction}
    public boolean endsTransaction() {
        return transactionEnds.get(next);
    }

    /// {@return arguments of the current command, its name included}
    public int argumentCount() {
        return words[at];
    }

    /// {@return the address of an argument in native memory}
    public long address(int argument) {
        return bytes.memoryAddress() + words[at + 1 + 2 * argument];
    }

    /// {@return its length in bytes}
    public int length(int argument) {
        return words[at + 2 + 2 * argument];
    }

    /// {@return a copy of an argument}
    public byte[] copy(int argument) {
        byte[] copy = new byte[length(argument)];
        bytes.getBytes(words[at + 1 + 2 * argument], copy);
        return copy;
    }

    /// {@return whether it takes far more memory than usual, because of a long command or transaction}
    public boolean isOversized() {
        return bytes.capacity() > USUAL_BYTES_MAX;
    }

    public void release() {
        // The reading thread may still refer to this block while it fills the next one.
        words = new int[0];
        bytes.release();
    }
}
