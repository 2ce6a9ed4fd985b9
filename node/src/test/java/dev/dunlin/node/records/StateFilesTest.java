// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.records;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Real files, but the test decides when the disk responds.
class StateFilesTest {
    @TempDir private Path dir;
    private final ArrayDeque<Runnable> disk = new ArrayDeque<>();
    private final StateFiles files = new StateFiles(disk::add, Runnable::run);

    /// {@return the number of writes}
    private int respond() {
        int writes = 0;
        for (; !disk.isEmpty(); writes++) {
            disk.removeFirst().run();
        }
        return writes;
    }

    @Test
    void givenADiskThatHangs_whenFilesKeepChanging_thenOnlyTheNewestChangeOfEachWaits() {
        for (int i = 0; i < 1000; i++) {
            files.replace(dir.resolve("kept"), List.of("line", "number " + i));
            files.replace(dir.resolve("deleted"), List.of("line"));
        }
        files.delete(dir.resolve("deleted"));
        files.replace(dir.resolve("empty"), List.of());
        assertThat(disk).hasSize(1);

        assertThat(respond()).isEqualTo(4);

        assertThat(dir.toFile().list()).containsExactlyInAnyOrder("kept", "empty");
        assertThat(dir.resolve("kept")).content().isEqualTo("line\nnumber 999\n");
        assertThat(dir.resolve("empty")).isEmptyFile();
    }

    @Test
    void givenAWriteThatFails_whenTheDiskWorksAgain_thenALaterTickWritesIt() throws IOException {
        Path file = dir.resolve("missing/state");
        files.replace(file, List.of("a"));
        assertThat(respond()).isEqualTo(1);
        files.tick(0);
        assertThat(respond()).isEqualTo(1);
        Files.createDirectory(dir.resolve("missing"));

        files.tick(StateFiles.RETRY_MS - 1);
        assertThat(respond()).isZero();
        files.tick(StateFiles.RETRY_MS);
        respond();

        assertThat(file).hasContent("a");
    }

    @Test
    void givenWritesThatHaveFailed_whenANewerOneSucceeds_thenNoRetryOverwritesIt()
            throws IOException {
        Path file = dir.resolve("missing/state");
        files.replace(file, List.of("failed before the next"));
        respond();
        files.replace(file, List.of("failed while the next waited"));
        files.replace(file, List.of("newest"));
        disk.removeFirst().run();
        Files.createDirectory(dir.resolve("missing"));
        respond();

        files.tick(0);

        assertThat(respond()).isZero();
        assertThat(file).hasContent("newest");
    }

    @Test
    void givenWaitingAndFailedChanges_whenClosed_thenItEndsAfterOneAttemptOfEach()
            throws IOException {
        files.replace(dir.resolve("broken/state"), List.of("a"));
        files.replace(dir.resolve("repaired/state"), List.of("b"));
        respond();
        Files.createDirectory(dir.resolve("repaired"));
        files.replace(dir.resolve("waiting"), List.of("c"));

        CompletableFuture<Boolean> closed = files.close();

        assertThat(closed).isNotDone();
        assertThat(respond()).isEqualTo(3);
        assertThat(closed).isCompleted();
        assertThat(dir.resolve("repaired/state")).hasContent("b");
        assertThat(dir.resolve("waiting")).hasContent("c");
    }
}
