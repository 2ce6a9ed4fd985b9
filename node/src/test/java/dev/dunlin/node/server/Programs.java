// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/// Runs the programs with which users look at a server.
final class Programs {
    private Programs() {}

    /// {@return all that a program has printed, whatever its exit status} It is ended after a minute.
    ///
    /// @param words each a text, a number, a path or a list of them
    static String output(String input, Object... words) throws IOException {
        Process process =
                new ProcessBuilder(words("timeout", 60, List.of(words(words))))
                        .redirectErrorStream(true)
                        .start();
        try (var in = process.getOutputStream()) {
            in.write(input.getBytes(UTF_8));
        }
        return new String(process.getInputStream().readAllBytes(), UTF_8).strip();
    }

    static String[] words(Object... parts) {
        return Stream.of(parts)
                .flatMap(part -> part instanceof List<?> list ? list.stream() : Stream.of(part))
                .map(String::valueOf)
                .toArray(String[]::new);
    }
}
