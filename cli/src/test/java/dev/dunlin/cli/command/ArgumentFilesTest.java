// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ArgumentFilesTest {
    @TempDir private Path directory;

    private String file(String text) throws IOException {
        return "@" + Files.writeString(directory.resolve("keys.args"), text);
    }

    @Test
    void givenAMarkCrLfQuotesAndComments_whenExpanded_thenOnlyTheWordsRemain() throws Exception {
        String file = file("\uFEFF# orders\r\n--match=order:* \"a b\"\r\n'\u00a0' \u4e2d @@x\r\n");

        assertThat(ArgumentFiles.expand("restore", file, "@absent"))
                .containsExactly(
                        "restore", "--match=order:*", "a b", "\u00a0", "\u4e2d", "@x", "@absent");
        assertThat(ArgumentFiles.expand("call", file)).containsExactly("call", file);
    }

    @Test
    void givenAPastedSpaceAfterAPattern_whenExpanded_thenItIsRefusedByName() throws Exception {
        String file = file("--match=order:*\n--exclude=order:7\u00a0\n");

        assertThatThrownBy(() -> ArgumentFiles.expand("restore", file))
                .hasMessageContainingAll("line 2", "U+00A0");
    }

    @Test
    void givenAHashOrQuotesInsideAWord_whenExpanded_thenItStaysOneWord() throws Exception {
        String large = "x".repeat(100_000);
        String file =
                file(
                        "--exclude=order:#9 # it's gone\n--match='a b'* \"\" \"\\\"\" '"
                                + large
                                + "'"
                                + large);

        assertThat(ArgumentFiles.expand(file))
                .containsExactly("--exclude=order:#9", "--match=a b*", "", "\"", large + large);
    }

    @Test
    void givenAKeyAsItIsPrinted_whenExpanded_thenItsHexEscapesStay() throws Exception {
        assertThat(ArgumentFiles.expand(file("\"\\xc3$\" \\xc3 \"\\\\x\"")))
                .containsExactly("\\xc3$", "\\xc3", "\\x");
    }

    @Test
    void givenAQuoteThatIsNotClosed_whenExpanded_thenItsLineIsNamed() throws Exception {
        String file = file("\n--exclude=o'b\n--exclude=o'c\n");

        assertThatThrownBy(() -> ArgumentFiles.expand(file))
                .hasMessageContaining("a quote in line 2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\uFEFF\r\n", "# --match=order:*\n"})
    void givenAFileWithoutArguments_whenExpanded_thenItIsRefused(String text) throws Exception {
        String file = file(text);

        assertThatThrownBy(() -> ArgumentFiles.expand("restore", file))
                .hasMessageContaining("keys.args: it has none");
    }

    @Test
    void givenUtf16_whenExpanded_thenItIsRefusedByName() throws Exception {
        Path file = Files.writeString(directory.resolve("wide"), "--yes\n", UTF_16);

        assertThatThrownBy(() -> ArgumentFiles.expand("restore", "@" + file))
                .hasMessageContaining("UTF-16");
    }

    @Test
    void givenAFileThatNamesItself_whenExpanded_thenItIsRefused() throws Exception {
        String file = file(file(""));

        assertThatThrownBy(() -> ArgumentFiles.expand("restore", file))
                .hasMessageContaining("name each other");
    }
}
