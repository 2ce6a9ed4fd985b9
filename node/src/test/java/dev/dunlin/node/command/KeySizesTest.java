// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.testkit.CheckedNodes;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@CheckedNodes
class KeySizesTest {
    private static final int COMMANDS = Repetition.of("keysizes.commands", 300, 20_000);

    @Test
    void givenRandomCommands_whenKeySizesAreRead_thenTheyAreThoseOfRedis(@TempDir Path folder)
            throws Exception {
        var random = new Random(Seeds.LONG_RUN);
        try (var both = NodeAndRedis.startNewest(folder)) {
            int database = 0;
            for (Family family :
                    List.of(
                            CommandGenerator.STRINGS,
                            CommandGenerator.LISTS,
                            CommandGenerator.SETS,
                            CommandGenerator.SORTED_SETS,
                            CommandGenerator.HASHES)) {
                List<List<String>> commands = new ArrayList<>();
                commands.add(List.of("SELECT", "" + database++));
                commands.add(List.of("SETRANGE", "long", "" + random.nextInt(1 << 22), "x"));
                // The servers would pop different members.
                Stream.generate(() -> family.next(random))
                        .filter(command -> !command.getFirst().equalsIgnoreCase("SPOP"))
                        .limit(COMMANDS)
                        .forEach(commands::add);
                assertThat(sizesAfter(both.ours, commands))
                        .as("%s, -Dseed=%d", family, Seeds.LONG_RUN)
                        .contains("_distrib_")
                        .isEqualTo(sizesAfter(both.theirs, commands));
            }
        }
    }

    private static String sizesAfter(RespConnection client, List<List<String>> commands)
            throws IOException {
        for (List<String> command : commands) {
            client.call(command);
        }
        return client.call("INFO", "keysizes").string();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void givenManyKeys_whenKeySizesAreRead_thenALaterCallHasTheResultOfAScanInSlices(
            boolean cluster) {
        try (var harness = new CommandHarness(cluster)) {
            Client client = harness.client();
            for (int i = 0; i < 5_000; i++) {
                harness.call(client, "SET", "k" + i, "abc");
            }
            harness.call(client, "RPUSH", "list", "a");
            assertThat(sizes(harness, client)).doesNotContain("db0");
            harness.context.keySizes().tick();
            assertThat(sizes(harness, client)).doesNotContain("db0");

            for (int i = 0; i < 20; i++) {
                harness.context.keySizes().tick();
            }
            assertThat(sizes(harness, client))
                    .contains(
                            "db0_distrib_strings_sizes:2=5000\r\n",
                            "db0_distrib_lists_items:1=1\r\n");

            harness.keyspace.clear();
            harness.context.keySizes().tick();
            assertThat(sizes(harness, client)).doesNotContain("db0");
        }
    }

    private static String sizes(CommandHarness harness, Client client) {
        return harness.call(client, "INFO", "keysizes").string();
    }

    @Test
    void givenHotKeys_whenASessionStartsAndEnds_thenInfoShowsItsState() {
        try (var harness = new CommandHarness(false)) {
            Client client = harness.client();
            assertThat(harness.call(client, "INFO", "hotkeys").string()).isEqualTo("# Hotkeys\r\n");
            harness.call(client, "HOTKEYS", "START", "METRICS", "1", "CPU");
            assertThat(harness.call(client, "INFO", "hotkeys").string())
                    .contains("hotkeys-tracking-active:1");
            harness.call(client, "HOTKEYS", "STOP");
            assertThat(harness.call(client, "INFO", "hotkeys").string())
                    .contains("hotkeys-tracking-active:0");
        }
    }
}
