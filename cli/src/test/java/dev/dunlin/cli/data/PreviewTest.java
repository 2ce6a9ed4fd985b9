// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What the commands that write keys show and ask first.
@SuppressWarnings("NullAway.Init")
@SystemTest
class PreviewTest {
    private static final String ODD_KEY = "odd\u001b\n\"";

    @TempDir static Path temp;
    @AutoClose static TestServers shop;
    @AutoClose static TestServers other;
    static Path place;
    static Path dump;

    @BeforeAll
    static void backUp() throws Exception {
        shop = TestServers.ofOneShard(temp);
        other = TestServers.ofDunlins(temp, 2);
        place = temp.resolve("backups");
        dump = shop.directory(0).resolve("dump.rdb");
        shop.call("SET", ODD_KEY, 1);
        shop.run("SET order open", "SAVE");
        shop.clusterctl(0, "backup", place);
    }

    @BeforeEach
    void change() throws IOException {
        for (TestServers each : List.of(shop, other)) {
            each.empty();
            each.run("SET order paid", "SET later 1");
        }
    }

    private static JsonNode preview(TestServers target, Object... command) throws IOException {
        return new ObjectMapper()
                .readTree(target.clusterctl(0, command, "--dry-run", "-o", "json"))
                .path("preview");
    }

    private static String counts(JsonNode preview) {
        return Stream.of("added", "overwritten", "deleted", "keysAfter")
                .map(field -> preview.path(field).path("count").asText("?"))
                .collect(Collectors.joining(" "));
    }

    @Test
    void givenAnEmptyShardThatServes_whenRecovered_thenARestoreIsAdvised() throws Exception {
        var recover =
                Programs.words("recover", "--from", place, "--dry-run", "--seed", shop.address());
        assertThat(shop.cli().runInteractive("", recover).out()).doesNotContain("are empty");
        shop.empty();

        assertThat(shop.cli().runInteractive("", recover).out())
                .contains(
                        "the slots 0-16383 are empty",
                        "restore " + place + " --slots 0-16383 --dry-run",
                        "--seed " + shop.address());
        assertThat(counts(preview(shop, "restore", place, "--slots", "0-16383")))
                .isEqualTo("2 0 0 2");
    }

    @Test
    void givenEachCommand_whenItIsADryRun_thenItCountsWhatWouldChange() throws Exception {
        assertThat(counts(preview(other, "restore", place, "--flush"))).isEqualTo("1 1 1 2");
        assertThat(counts(preview(other, "restore", place, "--merge"))).isEqualTo("1 1 0 3");
        assertThat(counts(preview(other, "import", dump, "--flush"))).isEqualTo("1 1 1 2");
        assertThat(counts(preview(other, "import", "--from", shop.address(), "--merge")))
                .isEqualTo("0 2 0 2");
        assertThat(counts(preview(other, "set-aside", "merge", "--file", dump)))
                .isEqualTo("1 0 0 3");
        assertThat(other.contents()).containsOnlyKeys("order", "later");
    }

    @Test
    void givenNewerData_whenItWouldBeReplaced_thenTheTimeTheKeysAndTheBackupCommandComeFirst() {
        assertThat(other.clusterctl(10, "restore", place, "--flush"))
                .containsPattern("Data of: +20\\S+Z, \\w+ ago")
                .contains(
                        "1 key: \"odd\\x1b\\x0a\\\"\"",
                        "Delete:     1 key: \"later\"",
                        "is of another cluster",
                        "in no copy",
                        "clusterctl backup before-load");
        assertThat(shop.clusterctl(10, "restore", place, "--flush"))
                .contains("backups end at 20")
                .doesNotContain("another cluster");
    }

    @Test
    void givenTheHoldOfAKilledRestore_whenItIsRepeated_thenNoBackupIsAdvised() throws Exception {
        other.each("CLUSTER", "DURABILITY", "HOLD-SLOTS", 1000, "0-16383", "RESTORE");
        String preview = other.clusterctl(10, "restore", place, "--flush");
        other.each("CLUSTER", "DURABILITY", "HOLD-SLOTS", 1000, "");

        assertThat(preview).contains("Before:").doesNotContain("clusterctl backup");
    }

    @Test
    void givenAMerge_whenItWouldOverwrite_thenItNeedsConfirmation() throws Exception {
        for (Object command :
                List.of(
                        List.of("restore", place),
                        List.of("import", dump),
                        List.of("import", "--from", shop.address(), "--until-quiet", 1))) {
            var declined =
                    other.cli()
                            .runInteractive(
                                    "n\n",
                                    Programs.words(command, "--merge", "--seed", other.address()));
            assertThat(declined.status()).as(declined.err()).isEqualTo(10);
        }
        assertThat(other.clusterctl(10, "restore", place, "--merge")).contains("--yes");
        assertThat(other.run("GET order")).isEqualTo("paid");

        other.clusterctl(0, "restore", place, "--merge", "--yes");

        assertThat(other.run("GET order")).isEqualTo("open");
    }

    @Test
    void givenOnlyMissing_whenRestoredAtATerminal_thenNothingIsAskedOrOverwritten()
            throws Exception {
        var result =
                shop.cli()
                        .runInteractive(
                                "",
                                Programs.words(
                                        "restore",
                                        place,
                                        "--only-missing",
                                        "--seed",
                                        shop.address()));

        assertThat(result.status()).as(result.err()).isZero();
        assertThat(result.err()).doesNotContain("no copy");
        assertThat(shop.call("GET", ODD_KEY) + shop.run("GET order")).isEqualTo("1paid");
        shop.clusterctl(2, "restore", place, "--only-missing", "--flush");
    }

    @Test
    void givenBackupsOfTwoClusters_whenTheOthersIsNewest_thenOneMustBeNamedAndOnlyATerminalIsAsked()
            throws Exception {
        Path mixed = temp.resolve("mixed");
        shop.clusterctl(0, "backup", mixed);
        String own = preview(shop, "restore", mixed, "--merge").at("/source/name").asText();
        other.run("SET foreign 1");
        assertThat(other.clusterctl(0, "backup", mixed)).contains("backups of several clusters");
        String foreign = preview(other, "restore", mixed, "--merge").at("/source/name").asText();

        assertThat(shop.clusterctl(4, "restore", mixed, "--flush", "--yes")).contains(own, foreign);
        var declined =
                shop.cli()
                        .runInteractive(
                                "n\n",
                                Programs.words(
                                        "restore",
                                        foreign,
                                        "--only-missing",
                                        "--seed",
                                        shop.address()));

        assertThat(declined.status()).as(declined.err()).isEqualTo(10);
        assertThat(declined.err()).contains("not confirmed").doesNotContain("--yes");
        assertThat(shop.clusterctl(0, "restore", foreign, "--only-missing", "--yes"))
                .contains("Wrote 1 key");
        assertThat(preview(shop, "restore", foreign, "--merge").at("/backupArguments/2").asText())
                .isNotEqualTo(
                        preview(other, "restore", mixed, "--merge")
                                .at("/backupArguments/2")
                                .asText());
    }

    @Test
    void givenAPatternThatTheLocaleCannotDecode_whenRestoring_thenItIsRefused() {
        assertThat(
                        shop.clusterctl(
                                2,
                                "restore",
                                place,
                                "--merge",
                                "--match",
                                Character.toString(0xFFFD)))
                .contains("LC_ALL=C.UTF-8");
    }

    @ParameterizedTest
    @CsvSource({"yes, 0, true", "yes, 1000000, false", "yes, -1, false", "no, 0, false"})
    void givenTheFreeSpaceOfADisk_whenRestoring_thenItWarnsIfTheAppendOnlyFileMayFillIt(
            String appendOnly, long freeBytes, boolean warns) throws Exception {
        var info =
                List.of(
                        "EVAL",
                        "return redis.call('INFO') .. 'dir_free_bytes:' .. ARGV[1] .. '\\r\\n'",
                        "0",
                        Long.toString(freeBytes));
        try (var redis = TestServers.ofRedis(temp, 1, "--appendonly", appendOnly);
                var proxy =
                        new ServiceProxy(
                                redis.port(0),
                                command -> command.equals(List.of("INFO")) ? info : command)) {
            var result =
                    redis.cli().run(Programs.words("restore", place, "--seed", proxy.address()));

            assertThat(result.status()).as(result.err()).isZero();
            assertThat(result.err().contains("append-only file may grow")).isEqualTo(warns);
        }
    }

    @Test
    void givenAMergeThatFails_whenItSaysWhatIsLeft_thenItAdvisesNoFlush() throws Exception {
        other.each("CONFIG", "SET", "maxmemory", 1);
        String said =
                other.clusterctl(
                        1, "restore", place, "--only-missing", "--skip-memory-check", "--yes");
        other.each("CONFIG", "SET", "maxmemory", 0);

        assertThat(said).contains("a part of the data").doesNotContain("--flush");
    }

    @Test
    void givenACopyOfAnotherCluster_whenMerged_thenBothClustersAndTheKeysAreNamed()
            throws Exception {
        shop.run("SET lock 1", "SETASIDE SAVE test");
        Await.until("it is saved", () -> shop.run("INFO").contains("name=test-"));
        String copy = shop.run("INFO").replaceAll("(?s).*name=(test-[\\d-]+).*", "$1");

        JsonNode preview = preview(other, "set-aside", "merge", shop.address(), copy);

        assertThat(preview.at("/warnings/0").asText()).contains("is of another cluster");
        assertThat(preview.path("warnings").toString()).contains("updates of the kept keys");
        assertThat(shop.run("CLUSTER INFO"))
                .contains("cluster_id:" + preview.at("/source/clusterId").asText("?"));
        assertThat(preview.at("/added/names/0").asText()).isEqualTo("\"lock\"");
    }

    @Test
    void givenAUserWhoMayNotListKeys_whenRestoring_thenTheCountsAreUnknownAndItWorks()
            throws Exception {
        other.each("ACL", "SETUSER", "blind", "on", ">secret", "~*", "+@all", "-scan", "-exists");
        Object[] restore = {
            "restore",
            place,
            "--user",
            "blind",
            "--password-file",
            Files.writeString(temp.resolve("password"), "secret")
        };

        assertThat(counts(preview(other, restore, "--merge"))).isEqualTo("? ? 0 ?");
        assertThat(other.clusterctl(0, restore, "--flush", "--yes"))
                .contains("Overwrite:  unknown");
    }

    @Test
    void givenAnArchiveThatEndsAfterAFlush_whenItsEndIsLoaded_thenThePreviewSaysWhatIsLeft()
            throws Exception {
        Path archive = temp.resolve("archive");
        try (Background archiver =
                shop.start("archive", archive).awaitOutput("made the base backup")) {
            shop.run("FLUSHALL", "SET {b}new 1");
            TestServers.between();
            archiver.stop();
        }

        assertThat(shop.clusterctl(10, "restore", archive, "--to-time", "latest", "--flush"))
                .contains("After:      about 1 key", "has deleted about 2 keys", "an earlier time");
        assertThat(shop.cli().run("history", archive.toString(), "--command", "expire").out())
                .contains("EXPIRE as PEXPIREAT");

        shop.run("CLUSTER DURABILITY HOLD-SLOTS 1000 3300");
        String plan = shop.clusterctl(0, "recover", "--from", archive, "--dry-run");
        shop.call("CLUSTER", "DURABILITY", "HOLD-SLOTS", 1000, "");
        assertThat(plan).contains("Before:     1 key", "load about 1 key");
    }
}
