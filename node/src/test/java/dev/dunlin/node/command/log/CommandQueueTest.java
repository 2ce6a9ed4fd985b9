// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.node.command.CommandHarness;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.testkit.Seeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class CommandQueueTest {
    private static final int DOUBLED_BYTES = 64 << 10;

    @Test
    void givenShortAndLongCommands_whenQueued_thenLittleMemoryIsUnusedAndAllAreReadBack() {
        try (var harness = new CommandHarness(false)) {
            var args = new Args(harness.runner.context().keyspace().index(), false);
            Seeds.forEach(
                    30,
                    random -> {
                        var queue = new CommandQueue();
                        try {
                            checkContent(queue, fill(queue, random), args);
                        } finally {
                            queue.clear();
                        }
                        assertThat(queue.memoryBytes() + queue.usedBytes()).isZero();
                    });
        }
    }

    /// {@return the only argument of each command} They have up to three lengths, so that some patterns repeat.
    private static List<byte[]> fill(CommandQueue queue, Random random) {
        int[] lengths =
                random.ints(random.nextInt(1, 4), 6, 22)
                        .map(bits -> random.nextInt(1 << bits))
                        .toArray();
        List<byte[]> words = new ArrayList<>();
        while (queue.usedBytes() < 4 << 20 && words.size() < 3000) {
            byte[] word = new byte[lengths[random.nextInt(lengths.length)]];
            Arrays.fill(word, (byte) words.size());
            queue.add(words.size(), new byte[][] {word});
            words.add(word);
            // An eighth in gaps, and the last chunk.
            assertThat(queue.memoryBytes() - queue.usedBytes())
                    .isBetween(0L, queue.memoryBytes() / 4 + 2 * DOUBLED_BYTES);
        }
        return words;
    }

    private static void checkContent(CommandQueue queue, List<byte[]> words, Args args) {
        CommandQueue.Cursor cursor = queue.cursor();
        long usedBytes = 0;
        for (int i = 0; i < words.size(); i++) {
            assertThat(cursor.next(args)).isTrue();
            assertThat(cursor.tag()).isEqualTo(i);
            byte[] word = new byte[args.bytes(0)];
            Memory.copyOut(args.address(0), word, 0, word.length);
            assertThat(Arrays.mismatch(word, words.get(i))).isEqualTo(-1);
            usedBytes += CommandQueue.commandBytes(args);
        }
        assertThat(cursor.next(args)).isFalse();
        assertThat(queue.usedBytes()).isEqualTo(usedBytes);
    }
}
