// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.context;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.cli.base.Environment;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ContextStoreTest {
    private static final String ID = "ab".repeat(20);

    @TempDir Path home;

    private ContextStore store() {
        return new ContextStore(new Environment(home, home, Map.of("HOME", home.toString())));
    }

    private Context load(byte[] content) throws IOException {
        Files.write(
                Files.createDirectories(home.resolve(".config/dunlin/contexts")).resolve("shop"),
                content);
        return store().load("shop");
    }

    @ParameterizedTest
    @ValueSource(strings = {"app", "a b", "a #b", "\"a\"", "'a'", "=a", "a ", "ü"})
    void givenAnyValue_whenSavedAndLoaded_thenItIsTheSame(String user) {
        var context =
                new Context("shop", ID, Map.of("--server", "[::1]:1", "--tls", "", "--user", user));

        store().save(context);

        assertThat(store().load("shop")).isEqualTo(context);
    }

    @Test
    void givenRelativeXdgVariables_whenSaved_thenPrivateDirectoriesBelowHomeAreUsed()
            throws IOException {
        var environment =
                new Environment(
                        home.resolve("project"),
                        home,
                        Map.of(
                                "HOME",
                                home.toString(),
                                "XDG_CONFIG_HOME",
                                "c",
                                "XDG_STATE_HOME",
                                "s"));

        new ContextStore(environment).save(new Context("shop", ID, Map.of("--seed", "a:1")));

        assertThat(store().names()).containsExactly("shop");
        assertThat(Files.getPosixFilePermissions(home.resolve(".config/dunlin")))
                .isEqualTo(PosixFilePermissions.fromString("rwx------"));
        assertThat(environment.seedDirectory("unused:1"))
                .isEqualTo(home.resolve(".local/state/dunlin/seed-unused_1"));
    }

    @Test
    void givenAFileThatWasEditedByHand_whenLoaded_thenItIsUnderstood() throws IOException {
        String text =
                "\uFEFF# shop\r\nCluster-Id = "
                        + ID
                        + "\r\n\r\n seed:\ta:1, b:1  # two\r\npassword-file \"~/my secret\"\r\nnode-tls-ca ca.crt";
        var expected =
                new Context(
                        "shop",
                        ID,
                        Map.of(
                                "--seed",
                                "a:1,b:1",
                                "--password-file",
                                home + "/my secret",
                                "--node-tls-ca",
                                home + "/.config/dunlin/contexts/ca.crt"));

        assertThat(load(text.getBytes(StandardCharsets.UTF_8))).isEqualTo(expected);
        assertThatThrownBy(() -> load(text.getBytes(StandardCharsets.UTF_16LE)))
                .hasMessageContaining("UTF-16");
        assertThatThrownBy(() ->
                        load(text.replace("seed", "seed\u200b").getBytes(StandardCharsets.UTF_8)))
                .hasMessageContaining("U+200B (ZERO WIDTH SPACE)");
    }

    @ParameterizedTest
    @CsvSource({
        "hunter2, the first setting is unknown",
        "seed a:1;password hunter2, the setting after seed is unknown",
        "cluster-id none;seed redis://:hunter2@a:1, seed must be HOST:PORT",
        "seed a:1, cluster-id is missing",
        "cluster-id hunter2;seed a:1, 40 hexadecimal digits",
        "cluster-id none, neither server nor seed",
        "seed a:1;seed b:1, twice"
    })
    void givenAMistake_whenLoaded_thenTheErrorNamesItAndQuotesNothing(String lines, String reason) {
        assertThatThrownBy(() -> load(lines.replace(';', '\n').getBytes(StandardCharsets.UTF_8)))
                .hasMessageContaining(reason)
                .hasMessageNotContaining("hunter2");
    }
}
