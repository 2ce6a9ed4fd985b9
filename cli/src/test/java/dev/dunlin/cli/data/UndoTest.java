// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.LoadReport;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.SystemTest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the commands that `history` prints. All tests read one archive, each for keys of its own.
@SuppressWarnings("NullAway.Init")
@SystemTest
class UndoTest {
    @TempDir static Path temp;
    @AutoClose static TestServers shop;
    static Path place;
    static Map<String, String> beforeFlush;

    @BeforeAll
    static void makeMistakes() throws Exception {
        shop = TestServers.ofDunlins(temp, 2);
        place = temp.resolve("an archive");
        try (Background archive =
                shop.start("archive", place).awaitOutput("made the base backup")) {
            shop.each("SELECT", 1);
            shop.fill();
            shop.fillWithTheRest();
            beforeFlush = shop.contents();
            shop.each("FLUSHDB");
            shop.each("SELECT", 0);
            shop.run(
                    "SET order:1 open",
                    "SET order:2 open",
                    "SET order:3 open",
                    "SET order:4 open",
                    "RPUSH order:queue a");
            shop.run("SET {j}pending 1", "SET {j}other old");
            TestServers.between();
            shop.run("DEL order:1", "RENAME {j}pending {j}paid");
            TestServers.between();
            shop.run(
                    "SET order:2 paid",
                    "DEL order:2",
                    "SET order:3 paid",
                    "LPOP order:queue",
                    "SET order:5 new",
                    "DEL order:5");
            shop.run("SET {j}other new", "INCR {j}paid", "RENAME {j}paid {j}done");
            TestServers.between();
            shop.run("DEL order:4", "SET order:4 again");
            archive.stop();
        }
    }

    private static String undo(String query) {
        String printed =
                shop.cli().run(Programs.words("history", place, query.split(" ", -1))).out();
        String command =
                printed.lines()
                        .filter(line -> line.startsWith("  clusterctl"))
                        .findFirst()
                        .orElseThrow();
        List<String> words =
                Pattern.compile("'[^']*'|\\S+")
                        .matcher(command)
                        .results()
                        .skip(1)
                        .map(word -> word.group().replace("'", ""))
                        .map(word -> word.equals("--dry-run") ? "--yes" : word)
                        .toList();
        return shop.clusterctl(0, words);
    }

    @Test
    void givenMoreDeletionsThanRows_whenUndone_thenEachKeyHasItsLastValueAndNoOtherChanges()
            throws Exception {
        undo("--key order:* --command del,unlink --limit 2");

        List<String> values = new ArrayList<>();
        for (int i = 1; i <= 5; i++) {
            values.add(shop.run("GET order:" + i));
        }
        assertThat(values).containsExactly("open", "paid", "paid", "again", "new");
        assertThat(shop.run("EXISTS order:queue")).isEqualTo("0");
        assertThat(shop.loads().getLast().subject().action()).isEqualTo(LoadReport.Action.UNDO);
    }

    @Test
    void givenRenames_whenUndone_thenTheKeysThatTheyHaveCreatedAreDeleted() throws Exception {
        assertThat(undo("--command rename"))
                .contains("Delete:     1 key: \"{j}done\"", "; deleted 1 key");

        assertThat(shop.run("MGET {j}pending {j}other").lines()).containsExactly("1", "new");
        assertThat(shop.run("EXISTS {j}paid {j}done")).isEqualTo("0");
    }

    @Test
    void givenAFlush_whenUndone_thenItsKeysAreBackAndLaterWritesStay() throws Exception {
        Map<String, String> later = shop.contents();

        undo("--command flushdb");

        shop.each("SELECT", 1);
        Map<String, String> restored = shop.contents();
        shop.each("SELECT", 0);
        assertThat(restored).isEqualTo(beforeFlush);
        assertThat(shop.contents()).isEqualTo(later);
    }
}
