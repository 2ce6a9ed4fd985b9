// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.warmup;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/// Commands that are encoded once and sent repeatedly, each time for other keys.
///
/// Thread: one owner.
final class Pipeline {
    private final SplittableRandom random = new SplittableRandom(1);
    private final int size;
    private final byte[] bytes;
    private final int[] digits;

    /// @param commands words with a space between them; each `#` stands for a random digit
    Pipeline(List<String> commands) {
        var text = new StringBuilder();
        for (String command : commands) {
            String[] words = command.split(" ", -1);
            text.append('*').append(words.length).append("\r\n");
            for (String word : words) {
                text.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
            }
        }
        size = commands.size();
        bytes = text.toString().getBytes(US_ASCII);
        digits = IntStream.range(0, bytes.length).filter(i -> text.charAt(i) == '#').toArray();
    }

    int size() {
        return size;
    }

    /// {@return the requests with new digits; valid until the next call}
    byte[] next() {
        for (int digit : digits) {
            bytes[digit] = (byte) ('0' + random.nextInt(10));
        }
        return bytes;
    }
}
