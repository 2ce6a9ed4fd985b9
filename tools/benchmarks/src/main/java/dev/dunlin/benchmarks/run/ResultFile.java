// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.run;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Keeps the result of a run.
public final class ResultFile {
    private ResultFile() {}

    /// Writes `result` as JSON; directories are made as needed.
    public static void write(Path file, Record result) throws IOException {
        var parent = file.toAbsolutePath().getParent();
        if (parent != null) {
            Files.createDirectories(parent);
        }
        new ObjectMapper()
                .enable(SerializationFeature.INDENT_OUTPUT)
                .writeValue(file.toFile(), result);
    }
}
