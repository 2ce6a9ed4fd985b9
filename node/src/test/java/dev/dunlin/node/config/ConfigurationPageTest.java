// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.config;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.config.Setting.Mutability;
import dev.dunlin.testkit.GeneratedPage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Keeps docs/reference/configuration.md true: it is made from the tables of directives.
class ConfigurationPageTest {
    private static final String INTRODUCTION =
            """
            # Configuration

            A node takes Redis's directives from a file, from its arguments, or both; the last value wins.

            ```sh
            ./dunlin-node /etc/redis/redis.conf --port 6380 --maxmemory 4gb
            redis-cli -p 6380 config set maxmemory 6gb      # while it runs, where the last column says yes
            redis-cli -p 6380 config rewrite                # write what was changed into the file
            ```

            Numbers of bytes may have a unit: `1k` is 1,000 bytes, `1kb` is 1,024; likewise `m`, `mb`, `g`, `gb`. A file may `include` others, has up to 16 MB,
            and is refused with a line number if a directive is unknown or has an invalid value. `loadmodule` is refused, except for [the modules of Redis 8](redis-versions.md#the-configuration-of-redis-8). For `user` and
            `rename-command`, see [Users and passwords](../operate/security.md).

            These settings of the process are not directives:

            | | default | |
            |---|---|---|
            | `--nodes N` | 1 | run N nodes in one process, on consecutive ports, with a directory for each |
            | `DUNLIN_HEAP` | a quarter of the memory, from `64m` to `8g` | limit of the Java heap, for scripts and the state of clients; data is not in it |
            | `DUNLIN_MEMORY` | the limit of the container or systemd unit | [memory limit](../start/sizing.md) of the process, such as `8g`; buffers use what the data leaves free of it |
            | `DUNLIN_DIRECT` | none; `4g` without a memory limit | a fixed limit for the buffers of clients, replicas and files; nothing is borrowed, and clients still wait at the memory limit |
            | `DUNLIN_WARM_UP_MS` | unset | a fixed length of the JIT [warm-up](warm-up.md) at startup, in milliseconds; 0 turns it off. If it is not set, a standalone primary takes 1400 before it serves, and any other node warms up until its code is compiled |

            ## Directives

            *Changes* says whether CONFIG SET changes the directive while the node runs; `protected` means only with `enable-protected-configs`.
            *Not in Redis* marks a directive of Dunlin's own, and *As in Valkey* one that Valkey knows but Redis does not. Remove both kinds from a file
            before you give it to Redis.
            """;

    /// CONFIG GET * of the recorded servers does not list these: hidden directives, a synonym, those of the Bloom module, and one of Redis 8.10.
    private static final Pattern UNLISTED_IN_REDIS =
            Pattern.compile(
                    "aof-disable-auto-gc|cluster-ping-interval|replicaof|[bc]f-.*|cluster-bus-port-protected-mode");

    private static final Set<String> OF_REDIS = directivesOf("redis-8.2", "redis-8.8");
    private static final Set<String> OF_VALKEY = directivesOf("valkey-9.1");

    @Test
    void givenTheDirectives_whenWritten_thenThePageSaysWhatEachDoes() throws IOException {
        var page = new StringBuilder(INTRODUCTION);
        for (Topic topic : Directives.topics()) {
            page.append("\n### ")
                    .append(topic.title())
                    .append("\n\n| directive | what it does | default | values | changes |\n")
                    .append("|---|---|---|---|---|\n");
            topic.settings().forEach(setting -> page.append(row(setting)));
        }
        page.append(
                """

                ## Accepted without effect

                A node checks, shows and keeps these, so that a redis.conf works as it is, but they change nothing. The log names each one that is set to
                something other than its default, once, with the reason. A value is refused if ignoring it would weaken security.

                | directives | why |
                |---|---|
                """);
        for (Topic reason : AcceptedDirectives.reasons()) {
            page.append("| ")
                    .append(
                            reason.settings().stream()
                                    .map(ConfigurationPageTest::names)
                                    .collect(joining(", ")))
                    .append(" | ")
                    .append(reason.title())
                    .append(" |\n");
        }
        GeneratedPage.check("reference/configuration.md", page.toString());
    }

    @Test
    void givenAllDirectives_whenLookedAt_thenNoNameIsThereTwice() {
        assertThat(
                        Directives.all().stream()
                                .flatMap(setting -> Stream.ofNullable(setting.alias()))
                                .toList())
                .doesNotHaveDuplicates();
        assertThat(Directives.all().stream().map(Setting::name).toList()).doesNotHaveDuplicates();
    }

    @Test
    void givenAllDirectives_whenLookedAt_thenNoneRepeatsTheLabelThatThePageAdds() {
        assertThat(Directives.all())
                .noneMatch(setting -> setting.meaning().matches(".*(Not in Redis|As in Valkey)"));
    }

    private static Set<String> directivesOf(String... servers) {
        var names = new HashSet<String>();
        for (String server : servers) {
            try {
                Files.readAllLines(Path.of("src/test/resources/golden/config", server + ".conf"))
                        .forEach(line -> names.add(line.split(" ", 2)[0]));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return names;
    }

    /// {@return the label of a directive that Redis does not know} It follows from the other servers' own lists, so nobody can forget it.
    private static String origin(Setting<?> setting) {
        String name = setting.name();
        if (OF_REDIS.contains(name) || UNLISTED_IN_REDIS.matcher(name).matches()) {
            return "";
        }
        return OF_VALKEY.contains(name) ? ". As in Valkey" : ". Not in Redis";
    }

    private static <T> String row(Setting<T> setting) {
        return "| "
                + String.join(
                        " | ",
                        List.of(
                                names(setting),
                                setting.meaning() + origin(setting),
                                defaultText(setting),
                                setting.type().allowed(),
                                changes(setting.mutability())))
                + " |\n";
    }

    private static String names(Setting<?> setting) {
        return setting.alias() == null
                ? "`" + setting.name() + "`"
                : "`" + setting.name() + "` (`" + setting.alias() + "`)";
    }

    /// {@return the default as a file would say it, so that bytes have their unit}
    private static <T> String defaultText(Setting<T> setting) {
        String lines =
                setting.type().lines("", setting.defaultValue(), setting.defaultValue()).stream()
                        .map(line -> "`" + line.text().strip() + "`")
                        .collect(joining(", "));
        return lines.isEmpty() || lines.equals("``") ? "" : lines;
    }

    private static String changes(Mutability mutability) {
        return switch (mutability) {
            case MUTABLE -> "yes";
            case FIXED -> "no";
            case PROTECTED -> "protected";
        };
    }
}
