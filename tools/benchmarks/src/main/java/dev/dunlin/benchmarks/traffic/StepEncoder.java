// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.traffic;

import dev.dunlin.base.cluster.Slot;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SplittableRandom;

/// Turns steps into RESP, without allocating.
///
/// Thread: the generator's.
final class StepEncoder {
    private static final int GROUPS = 48;
    private static final int WORD_BYTES_MAX = 4096;

    private final SplittableRandom random;
    private final byte[] texts = new byte[2 * WORD_BYTES_MAX];
    private final ByteBuffer word = ByteBuffer.allocate(WORD_BYTES_MAX);

    StepEncoder(long seed) {
        random = new SplittableRandom(seed);
        for (int i = 0; i < texts.length; i++) {
            texts[i] = (byte) ('a' + random.nextInt(26));
        }
    }

    /// {@return the slot of the call's current step}
    int slot(Call call) {
        fill(call.steps.get(call.step).key(), call);
        return Slot.ofKey(word.array(), 0, word.position());
    }

    /// Appends the call's current step to `out`.
    ///
    /// @return the number of replies to expect
    int encode(Call call, ByteBuffer out) {
        List<List<List<Step.Part>>> commands = call.steps.get(call.step).commands();
        for (int i = 0; i < commands.size(); i++) {
            List<List<Step.Part>> words = commands.get(i);
            header('*', words.size(), out);
            for (int j = 0; j < words.size(); j++) {
                fill(words.get(j), call);
                header('$', word.position(), out);
                out.put(word.array(), 0, word.position()).put((byte) '\r').put((byte) '\n');
            }
        }
        return commands.size();
    }

    private void fill(List<Step.Part> parts, Call call) {
        word.clear();
        for (int i = 0; i < parts.size(); i++) {
            switch (parts.get(i)) {
                case Step.Literal(byte[] bytes) -> word.put(bytes);
                case Step.Text(int min, int max) ->
                        word.put(
                                texts,
                                random.nextInt(WORD_BYTES_MAX),
                                random.nextInt(min, max + 1));
                case Step.Variable variable -> decimal(value(variable, call), word);
            }
        }
    }

    private long value(Step.Variable variable, Call call) {
        return switch (variable) {
            case USER -> call.user;
            case GROUP -> call.user % GROUPS;
            case ID -> call.id;
            case N -> random.nextInt(1000);
            case MS -> System.currentTimeMillis();
        };
    }

    private static void header(char type, int number, ByteBuffer out) {
        decimal(number, out.put((byte) type));
        out.put((byte) '\r').put((byte) '\n');
    }

    private static void decimal(long number, ByteBuffer out) {
        if (number >= 10) {
            decimal(number / 10, out);
        }
        out.put((byte) ('0' + number % 10));
    }
}
