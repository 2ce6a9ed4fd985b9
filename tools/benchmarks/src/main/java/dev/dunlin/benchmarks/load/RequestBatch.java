// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.load;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/// The requests of one pipeline as bytes, encoded once, and the places in them where a key's digits go.
///
/// ```
/// *2 CRLF $3 CRLF GET CRLF $16 CRLF key:000000123456 CRLF  *2 CRLF $3 CRLF GET ...
///                                       ^ twelve digits, three writes of four
/// ```
///
/// Immutable; each connection sends from a copy of its own, which [#patch] changes.
final class RequestBatch {
    private static final int NUMBER_DIGITS = 12;
    private static final int GROUP = 10_000;
    private static final ValueLayout.OfInt FOUR_DIGITS =
            ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final int[] DIGITS = digits();
    private static final int NO_FIELD = -1;
    private static final int NUMBER_AFTER_SESSION = NUMBER_DIGITS + ":1".length();
    private static final AtomicLong SESSIONS = new AtomicLong();

    private final byte[] bytes;
    private final int[] keyOffsets;
    private final int[] fieldOffsets;

    /// Where the session of each [Word.Sequence] begins. Its number follows after [#NUMBER_AFTER_SESSION] bytes.
    private final int[] sessionOffsets;

    private RequestBatch(byte[] bytes, int[] keyOffsets, int[] fieldOffsets, int[] sessionOffsets) {
        this.sessionOffsets = sessionOffsets;
        this.bytes = bytes;
        this.keyOffsets = keyOffsets;
        this.fieldOffsets = fieldOffsets;
    }

    static RequestBatch of(Workload workload) {
        return of(workload, 0);
    }

    /// @param first which of the command's requests comes first, where several take turns
    static RequestBatch of(Workload workload, int first) {
        var encoder = new Encoder(workload);
        List<Command.Request> requests = workload.command().requests();
        for (int i = 0; i < workload.pipeline(); i++) {
            encoder.request(requests.get((first + i) % requests.size()).words());
        }
        return new RequestBatch(
                encoder.out.toByteArray(),
                Arrays.copyOf(encoder.keyOffsets, encoder.count),
                Arrays.copyOf(encoder.fieldOffsets, encoder.count),
                encoder.sessionOffsets.build().toArray());
    }

    int size() {
        return bytes.length;
    }

    /// {@return how many numbers one batch takes}
    int keys() {
        return keyOffsets.length;
    }

    void copyTo(MemorySegment target) {
        MemorySegment.copy(bytes, 0, target, ValueLayout.JAVA_BYTE, 0, bytes.length);
        for (int offset : sessionOffsets) {
            write(target, offset, SESSIONS.incrementAndGet());
        }
    }

    /// Gives the requests of a copy this position in their sessions, if they have ids.
    void sequence(MemorySegment copy, long number) {
        for (int offset : sessionOffsets) {
            write(copy, offset + NUMBER_AFTER_SESSION, number);
        }
    }

    /// Writes `number` into the `index`-th place of a copy.
    void patch(MemorySegment copy, int index, long number) {
        int field = fieldOffsets[index];
        long inKey = number;
        if (field != NO_FIELD) {
            inKey = number / 10;
            copy.set(ValueLayout.JAVA_BYTE, field, (byte) ('0' + number % 10));
        }
        write(copy, keyOffsets[index], inKey);
    }

    private static void write(MemorySegment copy, int at, long number) {
        long high = number / GROUP;
        copy.set(FOUR_DIGITS, at, DIGITS[(int) (high / GROUP)]);
        copy.set(FOUR_DIGITS, at + 4L, DIGITS[(int) (high % GROUP)]);
        copy.set(FOUR_DIGITS, at + 8L, DIGITS[(int) (number % GROUP)]);
    }

    /// Each number below 10,000 as four ASCII digits in one integer.
    private static int[] digits() {
        int[] groups = new int[GROUP];
        for (int i = 0; i < GROUP; i++) {
            groups[i] =
                    ('0' + i / 1000)
                            | (('0' + i / 100 % 10) << 8)
                            | (('0' + i / 10 % 10) << 16)
                            | (('0' + i % 10) << 24);
        }
        return groups;
    }

    private static final class Encoder {
        private final Workload workload;
        private final ByteArrayOutputStream out = new ByteArrayOutputStream();
        private final byte[] value;
        private int[] keyOffsets = new int[16];
        private int[] fieldOffsets = new int[16];
        private int count;
        private final IntStream.Builder sessionOffsets = IntStream.builder();

        Encoder(Workload workload) {
            this.workload = workload;
            value = new byte[workload.valueBytes()];
            Arrays.fill(value, (byte) 'x');
        }

        void request(List<Word> words) {
            if (workload.command().isInline()) {
                text(((Word.Text) words.getFirst()).text() + "\r\n");
                return;
            }
            text("*" + words.size() + "\r\n");
            words.forEach(this::word);
        }

        private void word(Word word) {
            switch (word) {
                case Word.Text(String text) -> bulk(text.getBytes(US_ASCII));
                case Word.Value.VALUE -> bulk(value);
                case Word.Value.DOCUMENT -> bulk(Documents.order(value.length).getBytes(US_ASCII));
                case Word.Digits(String prefix) -> number(prefix);
                case Word.TenthOfNumber(String prefix) -> number(prefix);
                case Word.Sequence _ -> {
                    String zeros = "0".repeat(NUMBER_DIGITS);
                    String id = zeros + ":1" + zeros + ":" + System.currentTimeMillis();
                    bulk(id.getBytes(US_ASCII));
                    sessionOffsets.add(out.size() - 2 - id.length());
                }
                case Word.LastDigit(String prefix) -> {
                    bulk((prefix + "0").getBytes(US_ASCII));
                    // The digit is the last byte before the line end.
                    fieldOffsets[count - 1] = out.size() - 3;
                }
            }
        }

        private void number(String prefix) {
            if (count == keyOffsets.length) {
                keyOffsets = Arrays.copyOf(keyOffsets, count * 2);
                fieldOffsets = Arrays.copyOf(fieldOffsets, count * 2);
            }
            text("$" + (prefix.length() + NUMBER_DIGITS) + "\r\n" + prefix);
            keyOffsets[count] = out.size();
            fieldOffsets[count] = NO_FIELD;
            count++;
            text("0".repeat(NUMBER_DIGITS) + "\r\n");
        }

        private void bulk(byte[] word) {
            text("$" + word.length + "\r\n");
            out.writeBytes(word);
            text("\r\n");
        }

        private void text(String text) {
            out.writeBytes(text.getBytes(US_ASCII));
        }
    }
}
