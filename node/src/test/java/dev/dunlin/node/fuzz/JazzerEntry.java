// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.fuzz;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// The class that `bin/dev fuzz` gives to Jazzer, which finds these methods by their names.
public final class JazzerEntry {
    private static @Nullable FuzzTarget target;

    private JazzerEntry() {}

    /// Opens the target `-Dfuzz.target`. Writes its first inputs into the directory `-Dfuzz.corpus`, if that is set.
    public static void fuzzerInitialize() throws IOException {
        // Loaders warn of much that a mutated file has.
        ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(Level.ERROR);
        Targets chosen =
                Targets.valueOf(System.getProperty("fuzz.target").toUpperCase(Locale.ROOT));
        target = chosen.open();
        String corpus = System.getProperty("fuzz.corpus");
        if (corpus == null) {
            return;
        }
        List<byte[]> inputs = new ArrayList<>(target.samples());
        for (Path file : chosen.found()) {
            inputs.add(Files.readAllBytes(file));
        }
        for (int i = 0; i < inputs.size(); i++) {
            Files.write(Path.of(corpus, "sample-" + i), inputs.get(i));
        }
    }

    public static void fuzzerTestOneInput(byte[] input) throws Exception {
        Objects.requireNonNull(target).run(input);
    }
}
