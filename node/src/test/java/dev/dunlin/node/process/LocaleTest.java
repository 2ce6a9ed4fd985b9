// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Needs;
import dev.dunlin.testkit.Ports;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.SystemTest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `locale-collate` beside a redis-server that has the same locale from its environment.
@SystemTest
class LocaleTest {
    @TempDir private Path dir;

    @Test
    void givenALocale_whenSorting_thenTheOrderIsThatOfRedis() throws Exception {
        Needs.program("locale-gen");
        Programs.run("localedef", "-i", "de_DE", "-f", "ISO-8859-1", dir.resolve("de_DE"));
        int port = Ports.free();
        var builder =
                Programs.builder(
                                Needs.program("redis-server"),
                                "--bind",
                                "127.0.0.1",
                                "--port",
                                "" + port,
                                "--dir",
                                dir.toString())
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD);
        Map<String, String> environment = Map.of("LOCPATH", dir.toString(), "LC_ALL", "de_DE");
        builder.environment().putAll(environment);
        Process redis = builder.start();
        try (var node = new Started(dir, environment, "--locale-collate de_DE")) {
            for (String command :
                    List.of(
                            "RPUSH l b Z ä a",
                            "SORT l ALPHA",
                            "RPUSH m ß ss st A-b ab _c 10 9 x\0y",
                            "SORT m ALPHA DESC",
                            "SORT l ALPHA STORE s",
                            "LRANGE s 0 -1")) {
                assertThat(node.ask(command.split(" ")))
                        .as(command)
                        .isEqualTo(Started.ask(port, command.split(" ")));
            }
            assertThat(node.ask("CONFIG", "SET", "locale-collate", "xx_XX"))
                    .endsWith("Invalid locale name");
            assertThat(node.ask("SORT", "l", "ALPHA")).isEqualTo("[$a $ä $b $Z]");
            node.set("locale-collate", "");
            assertThat(node.ask("SORT", "l", "ALPHA")).isEqualTo("[$Z $a $b $ä]");
        } finally {
            redis.destroyForcibly().waitFor();
        }
    }

    @Test
    void givenALanguageWithItsOwnDigits_whenANodeSaves_thenItCanLoadTheFile() throws Exception {
        var arabic = Map.of("JDK_JAVA_OPTIONS", "-Duser.language=ar -Duser.country=EG");
        try (var node = new Started(dir, arabic, "--enable-debug-command yes")) {
            node.ask("SET", "k", "1");

            assertThat(node.ask("DEBUG", "RELOAD")).isEqualTo("+OK");
            assertThat(node.ask("DEBUG", "OBJECT", "k")).containsPattern("serializedlength:[0-9]");
        }
    }
}
