// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which backups of a real server stay.
@SystemTest
class RetentionTest {
    @TempDir static Path shared;
    @AutoClose static TestServers shop;
    @TempDir Path place;

    @BeforeAll
    static void start() throws Exception {
        shop = TestServers.ofOneShard(shared, "--cluster-databases", 2);
    }

    @BeforeEach
    void fill() throws IOException {
        shop.run("FLUSHALL", "SET order:1 open");
    }

    private JsonNode backup(Object... arguments) throws IOException {
        var result =
                shop.cli()
                        .run(
                                Programs.words(
                                        "backup",
                                        place,
                                        "-o",
                                        "json",
                                        "--seed",
                                        shop.address(),
                                        arguments));
        assertThat(result.status()).as(result.err()).isZero();
        return new ObjectMapper().readTree(result.out());
    }

    private String backUpAndKeepOne() throws IOException {
        return backup("--keep", 1).at("/metadata/name").asText();
    }

    @Test
    void givenAShardWhoseKeysWereDeleted_whenItGetsAFullSlot_thenTheBackupBeforeIsHeld(
            @TempDir Path temp) throws Exception {
        try (TestServers three = TestServers.ofDunlins(temp, 3)) {
            // The tag b is in the slot 3300 of the first shard, and c is in the second.
            String each =
                    "for i=1,200 do redis.call(ARGV[1],KEYS[1]..i,unpack(ARGV,2)) end return 1";
            three.call("EVAL", each, 1, "{b}", "SET", "v");
            three.call("EVAL", each, 1, "{c}", "SET", "v");
            three.clusterctl(0, "backup", place, "--keep", 1);
            three.call("EVAL", each, 1, "{c}", "DEL");
            three.clusterctl(
                    0, "reshard", "--slots", 3300, "--to", "127.0.0.1:" + three.port(1), "--yes");

            assertThat(three.clusterctl(0, "backup", place, "--keep", 1))
                    .contains("a drop from 200 to 0 keys in the slots")
                    .doesNotContain("Deleted");
        }
    }

    @Test
    void givenAFlushAndOneNewKey_whenBackupsRotate_thenTheLastGoodOneStaysUntilItIsReleased()
            throws IOException {
        String good = backUpAndKeepOne();
        shop.run("FLUSHALL", "SET heartbeat 1");

        for (int night = 0; night < 2; night++) {
            assertThat(shop.clusterctl(0, "backup", place, "--keep", 1))
                    .contains("warning: " + good + " is held until", "from before FLUSHALL on");
        }

        assertThat(place.toFile().list()).hasSize(2).contains(good);
        assertThat(shop.clusterctl(0, "backup", place, "--list"))
                .containsPattern("HELD.*\n" + good + ".*FLUSHALL");
        shop.clusterctl(0, "backup", place, "--release", good);
        assertThat(shop.clusterctl(3, "backup", place, "--release", good))
                .contains("no backup named");
        assertThat(shop.clusterctl(0, "backup", place, "--keep", 1))
                .contains("Deleted " + good)
                .doesNotContain("warning");
    }

    @Test
    void givenAHeldBackup_whenTheNewestIsRestored_thenItMustBeNamedOrAccepted() throws IOException {
        String good = backUpAndKeepOne();
        shop.run("FLUSHALL", "SET heartbeat 1");
        String newest = backUpAndKeepOne();
        Object[] restore = {"restore", place, "--only-missing"};

        assertThat(shop.clusterctl(4, (Object) restore))
                .contains(good + " is held from before FLUSHALL", "--accept held-backup");
        assertThat(shop.clusterctl(0, restore, "--accept", "held-backup"))
                .contains("warning: the newest backup");
        shop.clusterctl(0, "restore", place.resolve(newest), "--only-missing");
        shop.clusterctl(0, "restore", place.resolve(good), "--only-missing");
        assertThat(shop.run("GET order:1")).isEqualTo("open");
        shop.clusterctl(0, "backup", place, "--release", good);
        assertThat(shop.clusterctl(0, (Object) restore)).doesNotContain("is held");
    }

    @Test
    void givenBackupsWithoutRetention_whenTheNewestFollowsASharpDrop_thenItMustBeAccepted()
            throws IOException {
        shop.call("EVAL", "for i = 1, 500 do redis.call('INCR', i) end", 0);
        String good = Path.of(backup().at("/status/address").asText()).getFileName().toString();
        shop.run("FLUSHALL", "SET heartbeat 1");
        backup();
        backup();
        Object[] restore = {"restore", place, "--only-missing"};

        assertThat(shop.clusterctl(4, (Object) restore)).contains(good + " is from before a drop");
        shop.clusterctl(0, restore, "--accept", "held-backup");
    }

    @Test
    void givenAHeldBackup_whenSlotsAreRecoveredFromTheNewest_thenItMustBeAccepted()
            throws IOException {
        String good = backUpAndKeepOne();
        shop.run("FLUSHALL", "SET heartbeat 1");
        backUpAndKeepOne();
        shop.each("CLUSTER", "DURABILITY", "HOLD-SLOTS", System.currentTimeMillis(), "0-16383");
        Object[] recover = {"recover", "--from", place, "--yes"};

        assertThat(shop.clusterctl(4, (Object) recover)).contains(good + " is held");
        shop.clusterctl(0, recover, "--accept", "held-backup");
        assertThat(shop.contents()).containsOnlyKeys("heartbeat");
    }

    @Test
    void givenAMistypedPattern_whenRestoredWithTheSettings_thenNeitherKeysNorSettingsChange()
            throws IOException {
        shop.clusterctl(0, "config", "set", "hz=20", "--yes");
        backup();
        shop.clusterctl(0, "config", "set", "hz=30", "--yes");
        shop.run("SET staging 1");
        Object[] restore = {"restore", place, "--flush", "--yes", "--exclude", "ordr:*"};

        assertThat(shop.clusterctl(4, (Object) restore))
                .contains("\"ordr:*\" leaves out no key", "nothing was changed");
        assertThat(shop.clusterctl(4, restore, "--with-config")).contains("leaves out no key");
        assertThat(shop.each("CONFIG", "GET", "hz")).containsOnly("hz\n30");
        assertThat(shop.contents()).containsOnlyKeys("order:1", "staging");
    }

    @Test
    void givenADatabaseThatWasEmptiedKeyByKey_whenBackupsRotate_thenOnlyACacheLosesTheLastGoodOne()
            throws IOException {
        String each = "redis.call('SELECT', ARGV[1]) for i=1,ARGV[2] do redis.call(ARGV[3], i) end";
        shop.call("EVAL", each, 0, 0, 500, "INCR");
        shop.call("EVAL", each, 0, 1, 100, "INCR");
        String good = backUpAndKeepOne();
        shop.call("EVAL", each, 0, 1, 100, "DEL");

        assertThat(backup("--keep", 1).at("/holds/0/cause").asText())
                .isEqualTo("a drop from 100 to 0 keys in database 1");

        assertThat(place.resolve(good)).exists();
        assertThat(backup("--keep", 1, "--hold-days", 0).path("holds")).isEmpty();
        assertThat(place.resolve(good)).doesNotExist();
    }

    @Test
    void givenBackupsOfSeveralWeeks_whenADryRunIsMade_thenItShowsWhatTheRunThenDeletes()
            throws IOException {
        for (String day : List.of("0130", "0131", "0201", "0202", "0203")) {
            Files.move(
                    Path.of(backup().at("/status/address").asText()),
                    place.resolve("2020" + day + "T020000.000Z"));
        }
        Object[] policy = {
            "--keep-daily", 1, "--keep-weekly", 3, "--keep-monthly", 3, "--hold-days", 0
        };

        JsonNode plan = backup(policy, "--dry-run");

        assertThat(plan.findValuesAsText("action"))
                .containsExactly("delete", "keep", "delete", "keep", "keep", "create");
        assertThat(shop.clusterctl(0, "backup", place, policy, "--dry-run"))
                .containsPattern("20200203T020000.000Z +keep +weekly, monthly");
        assertThat(place.toFile().list()).hasSize(5);
        assertThat(backup(policy).findPath("deleted"))
                .map(JsonNode::asText)
                .containsExactly("20200201T020000.000Z", "20200130T020000.000Z");
    }

    @Test
    void givenOptionsThatContradictEachOther_whenRun_thenNothingIsWritten() {
        shop.clusterctl(2, "backup", place, "--dry-run");
        shop.clusterctl(2, "backup", place, "--keep-weekly", -1);
        shop.clusterctl(2, "backup", place, "--keep", 1, "--hold-days", -1);
        shop.clusterctl(2, "backup", place, "--keep-daily", 1, "--release", "name");

        assertThat(place).isEmptyDirectory();
    }
}
