// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LoadTimeBenchmarkTest {
    @Test
    void givenDumpsOfThreeFormats_whenOneIsShared_thenAllGetTheOldest(@TempDir Path root)
            throws IOException {
        List<Path> folders = new ArrayList<>();
        for (String header : List.of("REDIS0014", "REDIS0010", "VALKEY080")) {
            folders.add(Files.createDirectory(root.resolve(header)));
            Files.writeString(folders.getLast().resolve("dump.rdb"), header + " keys");
        }

        LoadTimeBenchmark.shareOldestDump(folders);

        for (Path folder : folders) {
            assertThat(folder.resolve("dump.rdb")).hasContent("REDIS0010 keys");
        }
    }
}
