// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.backup.run.Resources;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.cli.Cli;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Ports;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An operator of a pair who has a context for each cluster, and runs what is printed.
@SuppressWarnings("NullAway.Init")
@SystemTest
class PairAdviceTest {
    @AutoClose final Resources open = new Resources();
    @TempDir Path temp;

    private Cli.Result run(Object... words) {
        return new Cli(temp)
                .with("XDG_CONFIG_HOME", temp.toString())
                .with("XDG_STATE_HOME", temp.toString())
                .run(Programs.words(words));
    }

    private String expect(int status, Object... words) {
        Cli.Result result = run(words);
        assertThat(result.status()).as(result.out() + result.err()).isEqualTo(status);
        return result.out() + result.err();
    }

    private Background start(Object... words) throws IOException {
        return open.add(new Background(temp, Map.of("XDG_CONFIG_HOME", temp.toString()), words));
    }

    private TestServers named(String name, TestServers cluster) {
        open.add(cluster).expectingDemotions();
        expect(0, "context", "set", name, "--seed", cluster.address(), "--replace");
        return cluster;
    }

    private Background follow(TestServers west, TestServers east, Object... options)
            throws IOException {
        Background follower =
                start("standby", "follow", "--context", "west", "--from-context", "east", options);
        follower.await(
                "it follows",
                () ->
                        east.at(0, "INFO", "cluster").contains("standby_until_ms")
                                && west.at(0, "INFO", "cluster").contains("standby_partner_id")
                                && west.contents().equals(east.contents()));
        return follower;
    }

    /// {@return the arguments of each command that is printed on a line of its own}
    private static List<List<String>> commands(String text) {
        return text.lines()
                .map(String::strip)
                .filter(line -> line.startsWith("clusterctl "))
                .map(line -> List.of(line.substring("clusterctl ".length()).split(" ", -1)))
                .toList();
    }

    private void awaitFailedCheck(Background follower, String context, String finding)
            throws IOException {
        follower.await(
                context + " has " + finding,
                () -> run("check", "--context", context).out().contains(finding));
        assertThat(expect(5, "check", "--context", context, "--fail-on", "error"))
                .contains("clusterctl standby status --context " + context);
    }

    @Test
    @Tag(Repetition.TAG)
    void givenAShardThatHasLostItsKeys_whenTheAdviceIsRun_thenOldAndNewWritesAreInBothClusters()
            throws Exception {
        TestServers east = named("east", TestServers.ofDunlins(temp, 2));
        TestServers west = named("west", TestServers.ofOneShard(temp, "--cluster-databases", 2));
        east.run("SET {a}old 1", "SET {a}both old", "SET b 1");
        follow(west, east).close();
        east.at(0, "CLUSTER", "FORGET", east.at(1, "CLUSTER", "MYID"));
        east.at(1, "FLUSHALL");
        east.at(1, "CLUSTER", "RESET", "HARD");
        east.at(0, "CLUSTER", "ADDSLOTSRANGE", 8192, 16383);
        Await.until("the source serves", () -> east.at(0, "SET", "{a}new", 1).equals("OK"));
        east.run("SET {a}both new");
        Background follower =
                start("standby", "follow", "--context", "west", "--from-context", "east")
                        .awaitOutput("--accept-source-until");

        awaitFailedCheck(follower, "west", "SOURCE_LACKS_WRITES");
        awaitFailedCheck(follower, "east", "SOURCE_LACKS_WRITES");
        List<List<String>> steps = commands(expect(0, "standby", "status", "--context", "east"));
        assertThat(commands(expect(0, "standby", "status", "--context", "west")))
                .hasSize(4)
                .isEqualTo(steps);
        expect(0, steps.get(0));
        expect(0, steps.get(1), "--yes");
        start(steps.get(2)).await("it is copied", () -> west.run("GET {a}new").equals("1"));

        assertThat(east.run("MGET {a}old {a}both {a}new").lines()).containsExactly("1", "new", "1");
        assertThat(west.run("MGET {a}old {a}both").lines()).containsExactly("1", "new");
        follower.await(
                "the finding is gone",
                () -> !run("check", "--context", "east").out().contains("SOURCE_LACKS_WRITES"));
    }

    @Test
    @Tag(Repetition.TAG)
    void givenAnEmptiedSourceThatWaitsForARole_whenTheAdviceIsRun_thenItFollowsTheFormerStandby()
            throws Exception {
        TestServers east =
                named("east", TestServers.ofOneShard(temp, "--standby-require-role", "yes"));
        TestServers west = named("west", TestServers.ofOneShard(temp));
        Background follower = follow(west, east);
        east.run("SET a 1");
        follower.await("it follows", () -> west.run("GET a").equals("1"));
        expect(0, "backup", temp.resolve("backups"), "--context", "east");
        east.kill();
        east.restart();
        follower.awaitOutput("waits for a role");
        assertThat(expect(5, "check", "--context", "east")).contains("DATA_LOST");

        List<List<String>> steps = commands(expect(0, "standby", "status", "--context", "east"));
        assertThat(commands(expect(0, "standby", "status", "--context", "west")))
                .hasSize(2)
                .isEqualTo(steps);
        expect(0, steps.get(0), "--accept-data-loss");
        expect(0, steps.get(1), "--yes");

        follower.await("it is copied", () -> east.run("GET a").equals("1"));
        follower.await(
                "the findings are gone", () -> run("check", "--context", "east").status() == 0);
        assertThat(expect(0, "check", "--context", "east")).doesNotContain("DATA_LOST");
    }

    @Test
    @Tag(Repetition.TAG)
    void givenARestartWithAnOldDump_whenTheStandbysKeysAreLoaded_thenTheLossEnds()
            throws Exception {
        TestServers east = named("east", TestServers.ofOneShard(temp, "--save", ""));
        TestServers west = named("west", TestServers.ofOneShard(temp));
        Background follower = follow(west, east);
        east.at(0, "SAVE");
        east.run("SET a 1");
        long writtenMs = System.currentTimeMillis();
        follower.await(
                "the standby has reported that write",
                () ->
                        Info.number(
                                        Info.parse(east.at(0, "INFO", "cluster")),
                                        "standby_until_ms",
                                        0)
                                > writtenMs);
        east.kill();
        east.restart();
        awaitFailedCheck(follower, "east", "SOURCE_LACKS_WRITES");
        assertThat(run("check", "--context", "east").out()).contains("DATA_LOST");

        List<List<String>> steps = commands(expect(0, "standby", "status", "--context", "east"));
        expect(0, steps.get(0));
        expect(0, steps.get(1));

        assertThat(east.run("GET a")).isEqualTo("1");
        assertThat(run("check", "--context", "east").out()).doesNotContain("DATA_LOST");
    }

    @Test
    void givenTwoActiveClustersWithoutAFollower_whenChecked_thenThePartnerIsAsked()
            throws Exception {
        TestServers east = named("east", TestServers.ofOneShard(temp));
        TestServers west = named("west", TestServers.ofOneShard(temp));
        follow(west, east).stop();
        expect(10, "standby", "promote", "--context", "west", "--yes");
        expect(0, "standby", "promote", "--context", "west", "--accept-data-loss");

        assertThat(expect(5, "check", "--context", "east")).contains("BOTH_ACTIVE");
        assertThat(expect(0, "standby", "status", "--context", "west"))
                .contains("both clusters accept writes", "--context east --from-context west");
        assertThat(expect(0, "standby", "status", "--seed", east.address()))
                .contains("both clusters accept writes", "--from " + west.address());
        Await.until(
                "check has asked",
                () -> run("check", "--context", "west").out().contains("BOTH_ACTIVE"));
        expect(5, "check", "--context", "west", "--fail-on", "error");

        east.close();
        assertThat(expect(0, "check", "--context", "west", "--fail-on", "error"))
                .contains("STANDBY_MISSING", "\nWARN ")
                .doesNotContain("\nOK ");
        expect(5, "check", "--context", "west", "--fail-on", "warn");
        assertThat(expect(0, "standby", "status", "--context", "west")).contains("does not answer");
    }

    @Test
    void givenARebuiltPartner_whenItsContextIsReplaced_thenTheRunningFollowerFencesIt()
            throws Exception {
        TestServers lost = named("east", TestServers.ofOneShard(temp));
        TestServers west = named("west", TestServers.ofOneShard(temp));
        Background follower = follow(west, lost);
        TestServers east = open.add(TestServers.inPlaceOf(temp, lost));
        // A connection from before the cluster had its id is not checked again.
        east.run("CLIENT KILL TYPE normal");
        follower.awaitOutput("belongs to another cluster");
        expect(0, "standby", "promote", "--context", "west", "--accept-data-loss");

        named("east", east);

        follower.awaitOutput("is fenced");
        expect(0, "standby", "rejoin", "--context", "east", "--from-context", "west", "--yes");
        west.run("SET a 1");
        follower.await("it follows", () -> east.run("GET a").equals("1"));
    }

    @Test
    @Tag(Repetition.TAG)
    void givenAFollowerThatMayDiscardKeys_whenAContextIsReplaced_thenItOnlyReportsThat()
            throws Exception {
        TestServers east = named("east", TestServers.ofOneShard(temp));
        TestServers west = named("west", TestServers.ofOneShard(temp));
        Background follower = follow(west, east, "--accept-source");
        Path file = temp.resolve("dunlin/contexts/east");

        Files.writeString(file, Files.readString(file).replaceFirst("\\w{40}", "f".repeat(40)));

        follower.await(
                "check has it",
                () ->
                        run("check", "--context", "west")
                                .out()
                                .contains("stands for another cluster"));
        east.run("SET a 1");
        follower.await("it follows", () -> west.run("GET a").equals("1"));
    }

    @Test
    @Tag(Repetition.TAG)
    void givenASecondFollower_whenItCannotReachTheSource_thenItIsNotShownAsReady()
            throws Exception {
        TestServers east = named("east", TestServers.ofOneShard(temp));
        TestServers west = named("west", TestServers.ofOneShard(temp));
        follow(west, east);

        start("standby", "follow", "--context", "west", "--from", "127.0.0.1:" + Ports.free())
                .await("it has stalled", () -> west.run("INFO").contains("state=stalled"));
    }

    @Test
    @Tag(Repetition.TAG)
    void givenANodeThatAnswersLate_whenTheStatusIsAsked_thenItWaits() throws Exception {
        TestServers east = open.add(TestServers.ofOneShard(temp));
        east.run("CLIENT PAUSE 6000 ALL");

        assertThat(east.clusterctl(0, "standby", "status")).contains("has no standby");
    }
}
