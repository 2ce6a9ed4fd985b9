// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.string;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.store.value.encoding.NativeBlob;
import dev.dunlin.testkit.Seeds;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Operations on words, compared with operations on single bits, in blocks of exactly the right size.
class BitmapTest {
    private static final int BYTES_MAX = 700;
    private static final List<BitOperation> OPERATIONS = List.of(BitOperation.values());

    /// Mostly one kind of bit, so that counting and searching go far.
    private static byte[] someBytes(Random random) {
        byte[] bytes = new byte[1 + random.nextInt(BYTES_MAX)];
        Arrays.fill(bytes, (byte) (random.nextBoolean() ? 0 : -1));
        for (int i = random.nextInt(6); i > 0; i--) {
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
        }
        return bytes;
    }

    /// Long enough for several blocks of a [BitOperation].
    private static byte[] someBlocks(Random random) {
        byte[] bytes = new byte[4096 * random.nextInt(1, 3) + random.nextInt(-9, 300)];
        random.nextBytes(bytes);
        return bytes;
    }

    private static boolean bit(byte[] bytes, int position) {
        return position >>> 3 < bytes.length
                && (bytes[position >>> 3] >>> (7 - (position & 7)) & 1) != 0;
    }

    @Test
    void givenAnyRange_whenCountedAndSearched_thenItIsAsBitByBit() {
        Seeds.forEach(
                2_000,
                random -> {
                    byte[] bytes = someBytes(random);
                    int first = random.nextInt(bytes.length * 8);
                    int last = first + random.nextInt(bytes.length * 8 - first);
                    int count = 0;
                    int one = -1;
                    int zero = -1;
                    for (int i = last; i >= first; i--) {
                        boolean on = bit(bytes, i);
                        count += on ? 1 : 0;
                        one = on ? i : one;
                        zero = on ? zero : i;
                    }
                    try (var blob = NativeBlob.of(bytes)) {
                        assertThat(Bitmap.count(blob.address(), first, last)).isEqualTo(count);
                        assertThat(Bitmap.find(blob.address(), first, last, true)).isEqualTo(one);
                        assertThat(Bitmap.find(blob.address(), first, last, false)).isEqualTo(zero);
                    }
                });
    }

    @Test
    void givenAnyField_whenWritten_thenItReadsBackAndItsNeighboursStay() {
        Seeds.forEach(
                2_000,
                random -> {
                    byte[] bytes = new byte[9 + random.nextInt(20)];
                    random.nextBytes(bytes);
                    int bits = 1 + random.nextInt(64);
                    int position = random.nextInt(bytes.length * 8 - bits + 1);
                    long value = random.nextLong();
                    long field = value & (-1L >>> (64 - bits));
                    BigInteger mask =
                            BigInteger.TWO
                                    .pow(bits)
                                    .subtract(BigInteger.ONE)
                                    .shiftLeft(bytes.length * 8 - position - bits);
                    BigInteger expected =
                            new BigInteger(1, bytes)
                                    .andNot(mask)
                                    .or(
                                            new BigInteger(Long.toUnsignedString(field))
                                                    .shiftLeft(bytes.length * 8 - position - bits));
                    try (var blob = NativeBlob.of(bytes)) {
                        Bitmap.field(blob.address(), blob.bytes(), position, bits, value);
                        assertThat(new BigInteger(1, blob.content())).isEqualTo(expected);
                        assertThat(Bitmap.field(blob.address(), blob.bytes(), position, bits))
                                .isEqualTo(field);
                    }
                });
    }

    @Test
    void givenAnyStrings_whenCombined_thenEachByteIsThatOfItsSources() {
        Seeds.forEach(
                1_000,
                random -> {
                    BitOperation operation = OPERATIONS.get(random.nextInt(OPERATIONS.size()));
                    int count = operation == BitOperation.NOT ? 1 : 1 + random.nextInt(6);
                    boolean allLong = random.nextInt(10) == 0;
                    byte[][] sources = new byte[count][];
                    NativeBlob[] blobs = new NativeBlob[count];
                    long[] addresses = new long[count];
                    int[] lengths = new int[count];
                    int longest = 0;
                    for (int i = 0; i < count; i++) {
                        sources[i] =
                                allLong || random.nextInt(10) == 0
                                        ? someBlocks(random)
                                        : someBytes(random);
                        blobs[i] = NativeBlob.of(sources[i]);
                        addresses[i] = blobs[i].address();
                        lengths[i] = sources[i].length;
                        longest = Math.max(longest, lengths[i]);
                    }
                    byte[] expected = combined(operation, sources, longest);
                    try (var target = new NativeBlob(longest)) {
                        operation.run(addresses, lengths, count, target.address(), longest);
                        assertThat(target.content()).isEqualTo(expected);
                    }
                    for (NativeBlob source : blobs) {
                        if (source.bytes() == longest) {
                            operation.run(addresses, lengths, count, source.address(), longest);
                            assertThat(source.content()).isEqualTo(expected);
                            break;
                        }
                    }
                    Arrays.stream(blobs).forEach(NativeBlob::close);
                });
    }

    /// If each source were padded to the longest, this would go through 800 GB.
    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void givenOneLongAndManyShortStrings_whenCombined_thenTheShortOnesCostOneBlockEach() {
        int count = 100_000;
        int bytes = 8 << 20;
        byte[] content = new byte[bytes];
        content[bytes - 1] = 7;
        try (var longest = NativeBlob.of(content);
                var shortest = NativeBlob.of(new byte[] {1});
                var target = new NativeBlob(bytes)) {
            long[] addresses = new long[count];
            int[] lengths = new int[count];
            Arrays.fill(addresses, shortest.address());
            Arrays.fill(lengths, 1);
            addresses[count / 2] = longest.address();
            lengths[count / 2] = bytes;

            BitOperation.OR.run(addresses, lengths, count, target.address(), bytes);

            content[0] = 1;
            assertThat(Arrays.mismatch(target.content(), content)).isNegative();
            assertThat(BitOperation.workBytes(lengths, bytes))
                    .isEqualTo(bytes + 4096L * (count - 1));
        }
    }

    private static byte[] combined(BitOperation operation, byte[][] sources, int longest) {
        byte[] result = new byte[longest];
        for (int i = 0; i < longest; i++) {
            for (int bit = 0; bit < 8; bit++) {
                boolean first = bit(sources[0], i * 8 + bit);
                int others = 0;
                for (int source = 1; source < sources.length; source++) {
                    others += bit(sources[source], i * 8 + bit) ? 1 : 0;
                }
                int all = others + (first ? 1 : 0);
                boolean on =
                        switch (operation) {
                            case AND -> all == sources.length;
                            case OR -> all > 0;
                            case XOR -> all % 2 == 1;
                            case NOT -> !first;
                            case DIFF -> first && others == 0;
                            case DIFF1 -> !first && others > 0;
                            case ANDOR -> first && others > 0;
                            case ONE -> all == 1;
                        };
                result[i] = (byte) (result[i] << 1 | (on ? 1 : 0));
            }
        }
        return result;
    }
}
