// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.node.command.table.CommandTable;
import dev.dunlin.node.server.Families;
import dev.dunlin.node.tools.CheckConfig;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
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
    @CsvSource({"'', LF", "'', CRLF", "mark, LF", "mark, CRLF"})
    void givenAMarkOrCrLf_whenLoadedAndRewritten_thenTheValuesAreTheSame(String mark, String end)
            throws Exception {
        String text =
                (mark.isEmpty() ? "" : "\uFEFF")
                        + "# Größe\n\n\nport 7001\n  \nrequirepass \"pass wörd\"\nsave 60 1\nsave 5 9\n";
        String ends = end.equals("LF") ? "\n" : "\r\n";
        Path file = dir.resolve("redis.conf");
        Files.write(file, text.replace("\n", ends).getBytes(UTF_8));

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

    @ParameterizedTest
    @CsvSource({"UTF-16, LF, UTF-16", "UTF-16LE, LF, UTF-16", "UTF-8, CR, CR alone"})
    void givenUtf16OrLoneCrs_whenLoadedOrChecked_thenTheRefusalNamesTheCause(
            String encoding, String end, String cause) throws Exception {
        byte[] bytes =
                "# ours\nrequirepass hidden\n"
                        .replace("\n", end.equals("CR") ? "\r" : "\n")
                        .getBytes(Charset.forName(encoding));
        Path file = Files.write(dir.resolve("part.conf"), bytes);
        Path outer = Files.writeString(dir.resolve("redis.conf"), "include " + file + "\n");

        for (String name : List.of(file.toString(), outer.toString(), "-")) {
            assertThatThrownBy(
                            () -> CommandLine.parse(List.of(name), new ByteArrayInputStream(bytes)))
                    .hasMessageContaining(cause);
            assertThat(check(name, bytes)).startsWith("error: ").contains(cause);
        }
        for (String directive :
                List.of(
                        "aclfile",
                        "requirepass-file",
                        "masterauth-file",
                        "cluster-bus-secret-file",
                        "tls-key-file")) {
            assertThat(check("-", (directive + " " + file).getBytes(UTF_8)))
                    .startsWith("error: ")
                    .contains(cause);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "include, requirepass_hidden",
        "include, _requirepass hidden",
        "aclfile, user_ann on >hidden",
        "aclfile, user ann on_>hidden"
    })
    void givenANonBreakingSpace_whenChecked_thenTheErrorNamesItAndNoPassword(
            String directive, String line) throws Exception {
        Path file = Files.writeString(dir.resolve("pasted"), line.replace('_', '\u00a0'));

        assertThat(check("-", (directive + " " + file).getBytes(UTF_8)))
                .contains("U+00A0 (NO-BREAK SPACE)")
                .doesNotContain("hidden");
    }

    @Test
    void givenANonBreakingSpaceBeforeAPassword_whenLoaded_thenTheLineIsRedacted() throws Exception {
        Path file = Files.writeString(dir.resolve("redis.conf"), "requirepass\u00a0hidden\n");

        assertThatThrownBy(() -> load(file))
                .hasMessageContaining("U+00A0")
                .hasMessageNotContaining("hidden");
    }

    private static String check(String name, byte[] input) {
        var out = new ByteArrayOutputStream();
        int status =
                CheckConfig.run(
                        List.of(name),
                        new CommandTable(Families.all()).catalog(),
                        new ByteArrayInputStream(input),
                        new PrintStream(out, true, UTF_8));
        assertThat(status).isEqualTo(1);
        return out.toString(UTF_8);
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

    @ParameterizedTest
    @CsvSource({
        "maxmemory-policy, allkeys-lru, noeviction",
        "maxmemory-policy, allkeys-lru, volatile-ttl",
        "masterauth, secret, ''",
        "save, 60 1, 900 5 30 7",
        "save, 60 1, ''",
        "client-output-buffer-limit, normal 1mb 0 0, normal 0 0 0"
    })
    void givenAnIncludeThatSetsADirective_whenItIsChangedAndRewritten_thenTheNextStartHasTheChange(
            String name, String included, String changed) throws Exception {
        Path part = Files.writeString(dir.resolve("part.conf"), name + " " + included + "\n");
        for (String own : List.of("", name + " " + included + "\n")) {
            Path file =
                    Files.writeString(dir.resolve("redis.conf"), own + "include " + part + "\n");
            Settings settings = load(file);
            Setting<?> setting = requireNonNull(settings.find(name));
            settings.change(List.of(new Settings.Change(setting, name, changed)));

            ConfigRewrite.write(file, settings, List.of());
            assertThat(load(file).text(setting)).isEqualTo(settings.text(setting));

            List<String> first = Files.readAllLines(file);
            ConfigRewrite.write(file, settings, List.of());
            assertThat(Files.readAllLines(file))
                    .hasSameElementsAs(first)
                    .filteredOn(line -> !line.isEmpty())
                    .doesNotHaveDuplicates();
            assertThat(load(file).text(setting)).isEqualTo(settings.text(setting));
        }
    }
}
