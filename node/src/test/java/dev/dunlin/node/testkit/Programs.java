// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Runs the programs of other projects that judge a node.
public final class Programs {
    private Programs() {}

    /// {@return the path of a program that `bin/dev setup` installs} The test is skipped without it.
    public static String find(String name) {
        Optional<Path> found =
                Stream.of((System.getenv("PATH") + ":/usr/local/bin:/usr/sbin").split(":"))
                        .map(folder -> Path.of(folder, name))
                        .filter(Files::isExecutable)
                        .findFirst();
        assumeTrue(found.isPresent(), name + " is missing; run bin/dev setup");
        return found.orElseThrow().toString();
    }

    /// Runs a program that must succeed.
    public static void run(String name, Object... arguments) throws Exception {
        feed("", name, arguments);
    }

    /// Runs a program that must succeed with this input.
    public static void feed(String input, String name, Object... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(find(name)));
        Stream.of(arguments).map(Object::toString).forEach(command::add);
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (var in = process.getOutputStream()) {
            in.write(input.getBytes(UTF_8));
        }
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as("%s: %s", command, output).isZero();
    }
}
