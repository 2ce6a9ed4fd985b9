// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.dunlin.cli.Cli;
import dev.dunlin.testkit.SystemTest;
import dev.dunlin.testkit.Words;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Settings, users and stored libraries in backups, and the question of `call`. The tests share a cluster, and each has names of its own.
@SuppressWarnings("NullAway.Init")
@SystemTest
class BackupConfigurationTest {
    @TempDir static Path shared;
    @AutoClose static TestServers cluster;
    @TempDir Path temp;
    private Path place;

    @BeforeAll
    static void start() throws Exception {
        cluster = TestServers.ofDunlins(shared, 3);
    }

    @BeforeEach
    void oneKey() throws IOException {
        place = temp.resolve("backups");
        cluster.each("FLUSHALL");
        cluster.run("SET k 1");
    }

    private Path backUp() throws IOException {
        cluster.clusterctl(0, "backup", place, "--keep", 1);
        try (Stream<Path> backups = Files.list(place)) {
            return backups.reduce((a, b) -> place.resolve("more than one")).orElseThrow();
        }
    }

    private void storeLibrary(String name, int answer) throws IOException {
        String code =
                "#!lua name=%1$s\nredis.register_function('%1$s', function() return %2$d end)"
                        .formatted(name, answer);
        Path file = Files.writeString(temp.resolve("library.lua"), code);
        cluster.clusterctl(0, "function", "set", file, "--yes");
    }

    private static List<String> users() throws IOException {
        return cluster.at(2, "ACL", "USERS").lines().toList();
    }

    @Test
    void
            givenDeletedUsersAndAChangedSetting_whenRestored_thenOnlyAnApprovedPlanThatNamesThemBringsThemBack()
                    throws IOException {
        Path password = Files.writeString(temp.resolve("password"), "secret");
        cluster.clusterctl(
                0, "user", "set", "app", "~* +get", "--new-password-file", password, "--yes");
        cluster.clusterctl(0, "config", "set", "hz=20", "--yes");
        cluster.each("ACL", "SETUSER", "leaked", "on", ">x");
        cluster.each("ACL", "SETUSER", "reports", "on", ">x");
        String rules = cluster.at(2, "ACL", "GETUSER", "app");
        Path file = backUp().resolve("configuration");
        cluster.clusterctl(0, "user", "delete", "app", "--yes");
        cluster.clusterctl(0, "config", "set", "hz=30", "--yes");
        cluster.each("ACL", "DELUSER", "leaked", "reports");
        cluster.each("ACL", "SETUSER", "newer", "on", ">x");

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        assertThat(cluster.clusterctl(0, "restore", place, "--flush", "--yes"))
                .contains("not restored without --with-config");
        cluster.clusterctl(4, "restore", place, "--with-config", "--yes");
        cluster.clusterctl(2, "restore", place, "--only-config", "--except", "laeked", "--yes");
        cluster.clusterctl(0, "restore", place, "--only-config", "--dry-run", "--yes");
        assertThat(cluster.clusterctl(10, "restore", place, "--with-config", "--merge"))
                .contains("user app is created", "user leaked is created", "setting hz")
                .doesNotContainPattern("[0-9a-f]{64}");
        assertThat(users()).doesNotContain("app", "leaked", "reports");

        cluster.run("DEL k");
        Cli.Result result =
                cluster.cli()
                        .runInteractive(
                                "y\n",
                                Words.of(
                                        "restore {} --with-config --except leaked -o json --seed {}",
                                        place,
                                        cluster.address()));

        assertThat(result.status()).as(result.err()).isZero();
        assertThat(new ObjectMapper().readTree(result.out()).at("/configuration").toString())
                .contains("user app");
        assertThat(users()).contains("app", "reports", "newer").doesNotContain("leaked");
        assertThat(cluster.at(2, "ACL", "GETUSER", "app")).isEqualTo(rules);
        assertThat(cluster.each("CONFIG", "GET", "hz")).containsOnly("hz\n20");
        assertThat(cluster.run("GET k")).isEqualTo("1");
    }

    @Test
    void givenLibrariesThatWereStoredAfterTheBackup_whenRestoredWithFlush_thenTheyAreKept()
            throws IOException {
        storeLibrary("price", 1);
        backUp();
        storeLibrary("price", 2);
        storeLibrary("billing", 3);

        assertThat(cluster.clusterctl(0, "restore", place, "--flush", "--yes"))
                .contains("library price is kept", "library billing is kept");
        assertThat(cluster.each("FCALL", "price", 0)).containsOnly("2");
        assertThat(cluster.each("FCALL", "billing", 0)).containsOnly("3");

        cluster.clusterctl(0, "restore", place, "--flush", "--yes", "--with-config");
        assertThat(cluster.each("FCALL", "price", 0)).containsOnly("1");
    }

    @Test
    void
            givenUsersWithMinimalRights_whenTheyBackUpAndRestore_thenOnlyTheMissingSettingsNeedConsent()
                    throws IOException {
        cluster.clusterctl(0, "config", "set", "slowlog-max-len=99", "--yes");
        Path password = Files.writeString(temp.resolve("password"), "x");
        cluster.each(
                (Object[])
                        "ACL SETUSER saver on >x +ping +info +cluster|nodes +cluster|info +replconf +psync"
                                .split(" ", -1));
        cluster.each(
                "ACL",
                "SETUSER",
                "loader",
                "on",
                ">x",
                "~*",
                "+@all",
                "-@admin",
                "+cluster|durability");

        Object[] backup = {"backup", place, "--user", "saver", "--password-file", password};
        assertThat(cluster.clusterctl(4, backup))
                .contains("+storedconfig|get", "--accept settings", "no backup was made");
        assertThat(cluster.clusterctl(2, backup, "--accept", "setings")).contains("settings, ");
        assertThat(cluster.clusterctl(0, backup, "--accept", "settings"))
                .contains("As accepted, the copy lacks settings and users");
        assertThat(cluster.clusterctl(0, "backup", place, "--list")).contains(" complete");
        assertThat(cluster.clusterctl(4, "restore", place, "--only-config"))
                .contains("has no settings and users");
        assertThat(
                        cluster.clusterctl(
                                0,
                                "restore",
                                place,
                                "--flush",
                                "--yes",
                                "--user",
                                "loader",
                                "--password-file",
                                password))
                .contains("clusterctl config sync", "this backup has no settings and users");
    }

    @Test
    void givenADamagedOrMissingConfiguration_whenRestored_thenOnlyTheDataCanBe()
            throws IOException {
        backUp();
        Path file = backUp().resolve("configuration");
        Files.writeString(
                file, Files.readString(file).replace("end\n", "user intruder 1 on nopass\nend\n"));

        cluster.clusterctl(5, "backup", place, "--verify");
        assertThat(cluster.clusterctl(5, "restore", place, "--only-config", "--yes"))
                .contains("configuration does not have the checksum");
        Files.delete(file);
        assertThat(cluster.clusterctl(0, "backup", place, "--list")).contains("damaged");
        cluster.clusterctl(0, "restore", place, "--merge", "--yes");
    }

    private static int call(String answer, String words) {
        return cluster.cli()
                .runInteractive(
                        answer, ("call --seed " + cluster.address() + " " + words).split(" ", -1))
                .status();
    }

    @Test
    void givenATerminalOrNone_whenACommandIsCalled_thenOnlyADestructiveOneNeedsAnAnswer()
            throws IOException {
        for (String words :
                List.of("flushall", "CONFIG SET hz 5", "SCRIPT FLUSH", "EVAL return 0", "NOSUCH")) {
            assertThat(call("n\n", words)).as(words).isEqualTo(10);
        }
        for (String words : List.of("DBSIZE", "config get hz", "EVAL_RO return 0")) {
            assertThat(call("", words)).as(words).isZero();
        }
        assertThat(cluster.run("GET k")).isEqualTo("1");

        assertThat(call("y\n", "FLUSHALL")).isZero();
        assertThat(cluster.contents()).isEmpty();
        assertThat(call("", "--yes FLUSHALL")).isZero();
        assertThat(cluster.clusterctl(10, "call", "FLUSHALL")).contains("--yes");
        cluster.clusterctl(0, "call", "CONFIG", "SET", "hz", "10");
        cluster.clusterctl(1, "call", "NOSUCH");
    }
}
