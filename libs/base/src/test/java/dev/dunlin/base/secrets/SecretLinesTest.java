// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.secrets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretLinesTest {
    private static SecretLines of(String text) {
        return new SecretLines("file", text);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "# ours",
                "  #\tours",
                "###",
                "#of the shop",
                "#\u00a0ours",
                "\uFEFF# f\uFFFDr"
            })
    void givenAComment_whenRead_thenItIsNoSecretEvenAlone(String comment) throws IOException {
        assertThat(of(comment + "\r\n\r\n se cret \r\n" + comment).all())
                .containsExactly("se cret");
        assertThatThrownBy(() -> of(comment).all()).hasMessageContaining("only comments");
    }

    @Test
    void givenAWordAfterAHash_whenItIsAlone_thenItIsASecretWithAWarning() throws IOException {
        SecretLines lines = of("# ours\n#x9Tq\n");

        assertThat(lines.all()).containsExactly("#x9Tq");
        assertThat(lines.warning()).isPresent();
    }

    @Test
    void givenAWordAfterAHash_whenThereIsAnotherSecret_thenItCountsOnlyIfItIsInUse() {
        SecretLines lines = of("new\n\n#x9Tq\n");

        assertThatThrownBy(lines::all)
                .hasMessageStartingWith("file: line 3 ")
                .hasMessageNotContaining("x9Tq");
        assertThat(lines.valid(List.of("x9Tq"))).containsExactly("new");
        assertThat(lines.valid(List.of("#x9Tq"))).containsExactly("new", "#x9Tq");
    }

    @ParameterizedTest
    @ValueSource(strings = {"#x9Tq", "# a phrase", "#", "\\#x", "\\\\#x", "\\x", "a#b"})
    void givenAnySecret_whenWrittenBesideAnother_thenItIsReadBack(String secret)
            throws IOException {
        assertThat(of(SecretLines.lineOf(secret) + "\nother").all())
                .containsExactly(secret, "other");
    }
}
