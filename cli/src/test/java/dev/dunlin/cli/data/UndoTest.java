// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.LoadReport;
import dev.dunlin.cli.Cli;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.io.StringReader;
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
    static long lockExpiresMs;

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
            shop.run("HSET {h}1 name ann", "SET {h}count 7");
            shop.call(
                    "EVAL",
                    "redis.call('DECR', KEYS[2]) redis.call('DEL', KEYS[1]) redis.call('HSET', KEYS[1], 'wrong', 1) return 1",
                    2,
                    "{h}1",
                    "{h}count");
            for (String key : List.of("untouched", "rewritten", "same", "unarchived")) {
                shop.run("SET job:" + key + " open", "APPEND job:" + key + " !");
            }
            shop.run("SET asked open", "SETRANGE asked 0 x");
            lockExpiresMs = System.currentTimeMillis() + 5000;
            shop.run("SET lock held PXAT " + lockExpiresMs, "PERSIST lock");
            TestServers.between();
            shop.run("SET job:rewritten paid", "SET job:same open!");
            archive.stop();
            shop.run("SET job:unarchived paid");
        }
    }

    private static String undo(String query, Object... options) {
        return shop.clusterctl(0, printed(query), "--yes", options);
    }

    /// {@return the arguments of the undo that `history` prints, without `--dry-run`}
    private static List<String> printed(String query) {
        String printed =
                shop.cli().run(Programs.words("history", place, query.split(" ", -1))).out();
        String command =
                printed.lines()
                        .filter(line -> line.startsWith("  clusterctl"))
                        .findFirst()
                        .orElseThrow();
        return Pattern.compile("'[^']*'|\\S+")
                .matcher(command)
                .results()
                .skip(1)
                .map(word -> word.group().replace("'", ""))
                .filter(word -> !word.equals("--dry-run"))
                .toList();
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
        assertThat(shop.clusterctl(4, printed("--command rename"), "--yes"))
                .as("an INCR between the two renames")
                .contains("the later writes to 1 key: \"{j}paid\"");
        assertThat(undo("--command rename", "--accept", "later-writes"))
                .contains("Delete:     1 key: \"{j}done\"", "; deleted 1 key");

        assertThat(shop.run("MGET {j}pending {j}other").lines()).containsExactly("1", "new");
        assertThat(shop.run("EXISTS {j}paid {j}done")).isEqualTo("0");
    }

    @Test
    void givenAScript_whenOneOfItsCommandsIsUndone_thenAllItsKeysAreAsBeforeIt() throws Exception {
        assertThat(printed("--key {h}* --command del")).contains("--merge");
        assertThat(shop.clusterctl(0, printed("--key {h}1 --command del"), "--dry-run"))
                .contains("leave out, such as \"{h}count\"");

        undo("--key {h}* --command decr", "--exclude", "{h}count");
        assertThat(shop.run("HGETALL {h}1").lines()).containsExactly("name", "ann");
        assertThat(shop.run("GET {h}count")).as("the excluded key").isNotEqualTo("7");

        undo("--key {h}* --command decr");

        assertThat(shop.run("HGETALL {h}1").lines()).containsExactly("name", "ann");
        assertThat(shop.run("GET {h}count")).isEqualTo("7");
    }

    @Test
    void givenLaterWrites_whenUndone_thenTheirKeysAreNamedAndChangeOnlyIfAccepted()
            throws Exception {
        String query = "--key job:* --command append";
        Map<String, String> before = shop.contents();

        for (String mode : List.of("--dry-run", "--yes")) {
            String refusal = shop.clusterctl(4, printed(query), mode);
            assertThat(refusal).contains("the later writes to 3 keys", "--accept later-writes");
            assertThat(refusal.lines().filter(line -> line.contains("would lack")))
                    .singleElement()
                    .asString()
                    .contains("job:rewritten", "job:same", "job:unarchived")
                    .doesNotContain("job:untouched");
        }
        assertThat(shop.contents()).isEqualTo(before);

        undo(query, "--accept", "later-writes");

        assertThat(shop.run("GET job:untouched")).isEqualTo("open");
        assertThat(shop.run("GET job:unarchived")).isEqualTo("open");
        assertThat(undo(query)).as("a repetition").doesNotContain("later writes to");
    }

    @Test
    void givenAWriteAfterThePreview_whenTheUserConfirms_thenItIsNotOverwritten() throws Exception {
        var answer =
                new StringReader("y\n") {
                    @Override
                    public int read(char[] to, int offset, int length) throws IOException {
                        shop.run("SET asked meanwhile");
                        return super.read(to, offset, length);
                    }
                };

        Cli.Result result =
                shop.cli()
                        .runInteractive(
                                answer,
                                Programs.words(
                                        printed("--key asked --command setrange"),
                                        "--seed",
                                        shop.address()));

        assertThat(result.status()).as(result.err()).isEqualTo(4);
        assertThat(shop.run("GET asked")).isEqualTo("meanwhile");
    }

    @Test
    void givenATtlThatWouldHaveRunOut_whenItsRemovalIsUndone_thenTheKeyIsGone() throws Exception {
        Await.until("it would have expired", () -> System.currentTimeMillis() > lockExpiresMs);

        undo("--key lock --command persist");

        assertThat(shop.run("EXISTS lock")).isEqualTo("0");
    }

    @Test
    void givenAMistypedCommand_whenUndone_thenItIsRefused() {
        List<String> mistyped =
                printed("--command lpop").stream()
                        .map(word -> word.replace("lpop", "lpp"))
                        .toList();

        assertThat(shop.clusterctl(4, mistyped))
                .contains("no write to a key matches", "--accept unmatched-patterns");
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
