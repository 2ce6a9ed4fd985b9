// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Configuration files as editors save them.
class ConfigTextTest {
    @TempDir private Path dir;

    private static Settings load(Path file) throws ConfigException {
        return CommandLine.parse(List.of(file.toString()), InputStream.nullInputStream())
                .settings();
    }

    @ParameterizedTest
    @CsvSource({
        "UTF-8, '', LF",
        "UTF-8, '', CRLF",
        "UTF-8, '', CR",
        "UTF-8, mark, CRLF",
        "UTF-16LE, mark, CRLF",
        "UTF-16BE, mark, LF",
        "UTF-16LE, '', CR",
        "UTF-16BE, '', CRLF",
    })
    void givenAnyEncodingAndLineEnd_whenLoadedAndRewritten_thenTheValuesAreTheSame(
            String encoding, String mark, String end) throws Exception {
        String text =
                (mark.isEmpty() ? "" : "\uFEFF")
                        + "# Größe\n\n\nport 7001\n  \nrequirepass \"pass wörd\"\nsave 60 1\nsave 5 9\n";
        String ends = end.equals("CR") ? "\r" : end.equals("LF") ? "\n" : "\r\n";
        Path file = dir.resolve("redis.conf");
        Files.write(file, text.replace("\n", ends).getBytes(Charset.forName(encoding)));

        for (int round = 0; round < 2; round++) {
            Settings settings = load(file);
            assertThat(settings.get(Directives.PORT)).isEqualTo(7001);
            assertThat(settings.get(Directives.REQUIRE_PASS)).isEqualTo("pass wörd");
            assertThat(settings.get(Directives.SAVE))
                    .containsExactly(new SavePoint(60, 1), new SavePoint(5, 9));
            ConfigRewrite.write(file, settings, List.of());
        }
        assertThat(Files.readString(file, UTF_8)).startsWith("# Größe\n\nport 7001\n");
    }

    @Test
    void givenAWrongLineInAnIncludedFile_whenLoaded_thenTheMessageNamesThatFile() throws Exception {
        Path part = dir.resolve("part.conf");
        Files.write(part, "port 1\nrequirepass p\u00E4ss\n".getBytes(ISO_8859_1));
        Path file = Files.writeString(dir.resolve("redis.conf"), "\ninclude " + part + "\n");

        assertThatThrownBy(() -> load(file))
                .hasMessageContaining("Reading the configuration file, at line 2 of " + part + "\n")
                .hasMessageContaining("argument must be UTF-8");
    }

    @Test
    void givenAFileThatACrashLeft_whenRewritten_thenItIsReplaced() throws Exception {
        Path file = Files.writeString(dir.resolve("redis.conf"), "port 7001\n");
        Path left = dir.resolve("redis.conf." + ProcessHandle.current().pid());
        Files.writeString(left, "half a file, longer than the new one".repeat(1000));

        ConfigRewrite.write(file, load(file), List.of());

        assertThat(load(file).get(Directives.PORT)).isEqualTo(7001);
        assertThat(left).doesNotExist();
    }

    @Test
    void givenAnOpenedBusAndAStoredSecret_whenRewritten_thenOnlyTheOperatorsChoiceIsInTheFile()
            throws Exception {
        Path file = Files.writeString(dir.resolve("redis.conf"), "port 7001\n");
        Settings settings = load(file);
        settings.set(NetworkDirectives.CLUSTER_BUS_SECRET_FILE, "bus-0123456789ab.secret");
        ConfigRewrite.write(file, settings, List.of());
        assertThat(Files.readString(file)).doesNotContain("cluster-bus");

        Setting<Boolean> mode = NetworkDirectives.CLUSTER_BUS_PROTECTED_MODE;
        settings.change(List.of(new Settings.Change(mode, mode.name(), "no")));
        ConfigRewrite.write(file, settings, List.of());
        assertThat(Files.readString(file)).contains("cluster-bus-port-protected-mode no");
    }
}
