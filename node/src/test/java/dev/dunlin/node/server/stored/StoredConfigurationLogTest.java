// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.stored;

import static dev.dunlin.node.server.TestNodes.ask;
import static dev.dunlin.testkit.RespClient.request;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.base.config.StoredConfiguration;
import dev.dunlin.node.command.CommandHarness;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The log gets the libraries of a stored configuration, and never the configuration itself.
class StoredConfigurationLogTest {
    private static final StoredConfiguration FIRST =
            StoredConfiguration.EMPTY.next(
                    Map.of(
                            new ConfigItem(ConfigItem.Kind.USER, "app"),
                            "on >secret ~* +@all",
                            library("billing"),
                            code("billing")),
                    List.of());
    private static final StoredConfiguration SECOND =
            FIRST.next(Map.of(library("orders"), code("orders")), List.of(library("billing")));

    @TempDir private Path dir;

    private static ConfigItem library(String name) {
        return new ConfigItem(ConfigItem.Kind.LIBRARY, name);
    }

    private static String code(String name) {
        return "#!lua name=%s\nredis.register_function('answer', function() return '%s' end)"
                .formatted(name, name);
    }

    private Node start(String appendOnly) throws Exception {
        return TestNodes.withAllSlots(
                dir, "appendonly", appendOnly, "propagation-error-behavior panic");
    }

    private static void apply(Node node, StoredConfiguration stored) {
        assertThat(ask(node, "STOREDCONFIG", "APPLY", stored.text())).isEqualTo("+OK");
    }

    @Test
    void givenALibraryThatReplacesAnother_whenApplied_thenTheLogHasOnlyBothChangesAsOneUnit()
            throws Exception {
        try (Node node = start("yes")) {
            apply(node, FIRST);
            apply(node, SECOND);
        }

        assertThat(
                        Files.readAllLines(
                                dir.resolve("appendonlydir/appendonly.aof.1.incr.aof"), ISO_8859_1))
                .filteredOn(line -> line.matches("[A-Z]+"))
                .containsExactly(
                        "SELECT FUNCTION LOAD REPLACE MULTI FUNCTION DELETE FUNCTION LOAD REPLACE EXEC"
                                .split(" ", -1));
    }

    @Test
    void givenAFileOfAnEarlierReleaseWithAnOlderVersion_whenLoaded_thenThatCommandIsSkipped()
            throws Exception {
        try (Node node = start("no")) {
            apply(node, SECOND);
        }
        Files.writeString(
                dir.resolve("appendonly.aof"),
                request("FUNCTION", "LOAD", "REPLACE", code("orders"))
                        + request("STOREDCONFIG", "APPLY", FIRST.text())
                        + request("STOREDCONFIG", "APPLY", FIRST.text(), "FORCE")
                        + request("SET", "k", "after"),
                ISO_8859_1);

        try (Node node = start("yes")) {
            assertThat(ask(node, "GET", "k")).isEqualTo("$after");
            assertThat(ask(node, "FCALL", "answer", "0")).isEqualTo("$orders");
            assertThat(TestNodes.info(node, "stored_configuration_version")).isEqualTo("2");
            assertThat(TestNodes.info(node, "unexpected_error_replies")).isEqualTo("0");
        }
    }

    @Test
    void givenAPrimaryOfAnEarlierRelease_whenItSendsTheCommand_thenItIsSkippedWithoutAFailure() {
        try (var replica = new CommandHarness(true)) {
            Client primary = replica.client();
            primary.fromPrimary(true);
            replica.call(primary, "NOSUCH");

            assertThat(replica.run(primary, List.of("STOREDCONFIG", "APPLY", FIRST.text())))
                    .isEmpty();
            assertThat(replica.runner.failure()).isNull();
        }
    }
}
