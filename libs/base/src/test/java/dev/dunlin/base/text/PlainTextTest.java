// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.secrets.Passwords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PlainTextTest {
    @TempDir private Path directory;

    private Path file(byte[] content) throws IOException {
        return Files.write(directory.resolve("password"), content);
    }

    /// A shell's `$(cat file)` drops the last LF of a file, and leaves its CR.
    @Test
    void givenAMarkAndCrsThatHideNothing_whenRead_thenOnlyThePasswordsCount() throws IOException {
        Path file = file("\uFEFF# ours\r\ngeh\u00e9im\r\r\nold\r".getBytes(UTF_8));

        assertThat(Passwords.read(file).all()).containsExactly("geh\u00e9im", "old");
    }

    @Test
    void givenAnotherForm_whenRead_thenTheRefusalNamesIt() {
        assertThatThrownBy(() -> Passwords.read(file("# ours\rsecret\r".getBytes(UTF_8))))
                .hasMessageContaining("password: a line ends with CR alone");
        assertThatThrownBy(() -> Passwords.read(file("\u5bc6\u7801".getBytes(UTF_16))))
                .hasMessageContaining("password: it is UTF-16");
        assertThatThrownBy(() -> Passwords.read(file("geh\u00e9im".getBytes(ISO_8859_1))))
                .hasMessageContaining("password: it is not UTF-8");
    }

    @Test
    void givenAText_whenSearched_thenOnlyWhatAnEditorHidesIsNamed() {
        assertThat(PlainText.invisibleIn("a \u00e9\t\u5bc6\r\n")).isEmpty();
        assertThat(PlainText.invisibleIn("a\u00a0b")).endsWith("U+00A0 (NO-BREAK SPACE)");
        assertThat(PlainText.invisibleIn("a\uFEFF")).contains("U+FEFF");
    }
}
