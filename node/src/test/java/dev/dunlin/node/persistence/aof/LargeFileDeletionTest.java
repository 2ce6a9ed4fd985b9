// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Needs;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LargeFileDeletionTest {
    @Test
    void givenALargeFile_whenDeleted_thenTheCallerDoesNotFreeItsSpace(@TempDir Path folder)
            throws IOException {
        Needs.linux();
        Path file = folder.toRealPath().resolve("base.rdb");
        try (var sparse = new RandomAccessFile(file.toFile(), "rw")) {
            sparse.setLength(SystemDisk.FREED_LATER_BYTES_MIN);
        }
        List<Runnable> later = new ArrayList<>();

        new SystemDisk(later::add).delete(file);

        assertThat(file).doesNotExist();
        assertThat(openFiles()).contains(file + " (deleted)");
        later.forEach(Runnable::run);
        assertThat(openFiles()).doesNotContain(file + " (deleted)");
    }

    private static List<String> openFiles() throws IOException {
        List<String> names = new ArrayList<>();
        try (var descriptors = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
            for (Path descriptor : descriptors) {
                try {
                    names.add(Files.readSymbolicLink(descriptor).toString());
                } catch (NoSuchFileException _) {
                    // Another thread has closed it.
                }
            }
        }
        return names;
    }
}
