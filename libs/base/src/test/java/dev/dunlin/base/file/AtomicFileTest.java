// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.testkit.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AtomicFileTest {
    private static final byte[] NEW = {'n', 'e', 'w'};

    @TempDir private Path dir;

    private static String permissions(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    private Path readableFile() throws IOException {
        return Files.setPosixFilePermissions(
                Files.writeString(dir.resolve("file"), "old"),
                PosixFilePermissions.fromString("rw-r-----"));
    }

    /// Linux answers EINVAL for this directory.
    @Test
    void givenAFileSystemThatCannotSyncDirectories_whenOneIsSynced_thenOnlyOtherErrorsFail() {
        Needs.linux();
        assertThatCode(() -> AtomicFile.syncDirectory(Path.of("/proc/self")))
                .doesNotThrowAnyException();
        assertThatThrownBy(() -> AtomicFile.syncDirectory(dir.resolve("missing")))
                .isInstanceOf(IOException.class);
    }

    @Test
    void givenAReadableFile_whenReplaced_thenItIsPrivateAndAlone() throws IOException {
        Path file = readableFile();
        AtomicFile.replace(file, NEW);
        assertThat(file).hasContent("new");
        assertThat(permissions(file)).isEqualTo(AtomicFile.PRIVATE);
        assertThat(dir.toFile().list()).containsExactly("file");
    }

    @Test
    void givenALink_whenRewritten_thenItsTargetChangesAndKeepsItsPermissions() throws IOException {
        Path file = readableFile();
        Path link = Files.createSymbolicLink(dir.resolve("link"), file);
        AtomicFile.rewrite(link, NEW, AtomicFile.PRIVATE);
        assertThat(link).isSymbolicLink();
        assertThat(file).hasContent("new");
        assertThat(permissions(file)).isEqualTo("rw-r-----");
    }

    @Test
    void givenADirectoryInTheWay_whenReplaced_thenNoTemporaryFileIsLeft() throws IOException {
        Path taken = Files.createDirectory(dir.resolve("file"));
        assertThatThrownBy(() -> AtomicFile.replace(taken, NEW)).isInstanceOf(IOException.class);
        assertThat(dir.toFile().list()).containsExactly("file");
    }
}
