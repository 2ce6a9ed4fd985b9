// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.sketch;

import static dev.dunlin.store.value.sketch.HyperLogLog.HEADER_BYTES;
import static dev.dunlin.store.value.sketch.HyperLogLog.REGISTERS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.store.value.encoding.NativeBlob;
import dev.dunlin.testkit.Seeds;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Operations on words of registers, compared with an array of them.
class RegistersTest {
    /// {@return a string with any runs, also such as no server writes} `max` is raised to its registers.
    private static byte[] sparse(Random random, int[] max) {
        var runs = new ByteArrayOutputStream();
        runs.writeBytes(new byte[HEADER_BYTES]);
        int zerosMax = 1 << random.nextInt(11);
        for (int at = 0, run; at < REGISTERS; at += run) {
            boolean zeros = random.nextBoolean();
            run = Math.min(REGISTERS - at, 1 + random.nextInt(zeros ? zerosMax : 4));
            if (!zeros) {
                int value = 1 + random.nextInt(SparseRegisters.VALUE_MAX);
                runs.write(0x80 | (value - 1) << 2 | (run - 1));
                for (int i = at; i < at + run; i++) {
                    max[i] = Math.max(max[i], value);
                }
            } else if (run > 64 || random.nextInt(8) == 0) {
                runs.write(0x40 | (run - 1) >>> 8);
                runs.write(run - 1);
            } else {
                runs.write(run - 1);
            }
        }
        return runs.toByteArray();
    }

    private static NativeBlob dense(Random random, int[] max) {
        var blob = NativeBlob.of(new byte[HEADER_BYTES + DenseRegisters.BYTES]);
        int bound = 2 << random.nextInt(6);
        for (int i = 0; i < REGISTERS; i++) {
            int value = random.nextInt(bound);
            DenseRegisters.set(blob.address() + HEADER_BYTES, i, value);
            max[i] = Math.max(max[i], value);
        }
        return blob;
    }

    private static long estimate(int[] registers) {
        int[] histogram = new int[64];
        Arrays.stream(registers).forEach(value -> histogram[value]++);
        return CardinalityEstimate.ofHistogram(histogram);
    }

    @Test
    void givenAnyRegisters_whenMerged_thenEachIsTheHighestAndTheEstimateIsTheirs() {
        try (var union = new RegisterUnion()) {
            Seeds.forEach(
                    60,
                    random -> {
                        int[] max = new int[REGISTERS];
                        union.start();
                        for (int i = random.nextInt(5); i > 0; i--) {
                            addAny(union, random, max);
                        }
                        long registers = union.registers();
                        int[] merged = new int[REGISTERS];
                        int at = DenseRegisters.nextUsed(registers, 0);
                        for (; at < REGISTERS; at = DenseRegisters.nextUsed(registers, at + 1)) {
                            merged[at] = DenseRegisters.get(registers, at);
                        }
                        assertThat(Arrays.mismatch(merged, max)).isEqualTo(-1);
                        assertThat(DenseRegisters.estimate(registers)).isEqualTo(estimate(max));
                    });
        }
    }

    private static void addAny(RegisterUnion union, Random random, int[] max) {
        boolean isDense = random.nextInt(3) > 0;
        try (var blob = isDense ? dense(random, max) : NativeBlob.of(sparse(random, max))) {
            if (isDense) {
                union.addDense(blob.address() + HEADER_BYTES);
            } else {
                assertThat(union.addSparse(blob.address(), blob.bytes())).isTrue();
            }
        }
    }

    @Test
    void givenAnyRuns_whenRegistersAreRaised_thenTheRightOnesChange() {
        Seeds.forEach(
                60,
                random -> {
                    int[] expected = new int[REGISTERS];
                    byte[] string = sparse(random, expected);
                    int bytes = string.length;
                    var runs = new SparseRegisters();
                    try (var blob = NativeBlob.of(Arrays.copyOf(string, bytes + 50 * 3));
                            var union = new RegisterUnion()) {
                        for (int at : random.ints(50, 0, REGISTERS).sorted().distinct().toArray()) {
                            int value = 1 + random.nextInt(SparseRegisters.VALUE_MAX);
                            if (random.nextBoolean()) {
                                runs.rewind();
                            }
                            int found = runs.locate(blob.address(), bytes, at, value);
                            assertThat(found == SparseRegisters.CHANGED)
                                    .isEqualTo(value > expected[at]);
                            if (value > expected[at]) {
                                bytes = runs.apply(blob.address(), bytes);
                                expected[at] = value;
                            }
                        }
                        assertThat(union.addSparse(blob.address(), bytes)).isTrue();
                        assertThat(
                                        IntStream.range(0, REGISTERS)
                                                .map(i -> DenseRegisters.get(union.registers(), i))
                                                .toArray())
                                .isEqualTo(expected);
                        long weights = SparseRegisters.weights(blob.address(), bytes);
                        assertThat(CardinalityEstimate.ofWeights(weights))
                                .isEqualTo(estimate(expected));
                    }
                });
    }
}
