// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.backup.run.Resources;
import dev.dunlin.base.feed.FeedReport;
import dev.dunlin.testkit.Authority;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Checkout;
import dev.dunlin.testkit.Ports;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SuppressWarnings("NullAway.Init")
@SystemTest
class StandbyTest {
    @AutoClose final Resources open = new Resources();
    @TempDir Path temp;

    private static void awaitEqual(Background follower, TestServers standby, TestServers active)
            throws IOException {
        follower.await(
                "both have the same keys", () -> standby.contents().equals(active.contents()));
    }

    @Test
    void givenAllTypesAndMigrationsOnBothSides_whenFollowedAndSwitchedOver_thenBothStayEqual()
            throws Exception {
        TestServers east = open.add(TestServers.ofDunlins(temp, 3)).expectingDemotions();
        TestServers west = open.add(TestServers.ofDunlins(temp, 2)).expectingDemotions();
        east.fill();
        east.fillWithTheRest();
        east.each("ACL", "SETUSER", "app", "on", ">secret", "~*", "+@read");
        west.run("SET precious 1");
        assertThat(west.clusterctl(4, "standby", "follow", "--from", east.address()))
                .contains("--flush");

        Background follower =
                open.add(
                        west.start(
                                "standby", "follow", "--from", east.address(), "--flush", "--yes"));
        awaitEqual(follower, west, east);
        follower.await(
                "the user is there",
                () -> west.each("ACL", "USERS").stream().allMatch(users -> users.contains("app")));
        assertThat(west.each("FUNCTION", "LIST")).allMatch(list -> list.contains("seven"));
        assertThatThrownBy(() -> west.run("SET a 1")).hasMessageContaining("READONLY");

        east.empty();
        awaitEqual(follower, west, east);
        east.fill();
        // The standby has this key until its source deletes it, and the INCR must find the same on
        // both.
        east.each("DEBUG", "SET-ACTIVE-EXPIRE", 0);
        east.run("SET b 5 PX 1");
        east.migrate(0, 1);
        east.run("INCR b");
        west.migrate(0, 1);
        east.fillWithTheRest();
        awaitEqual(follower, west, east);
        assertThat(west.run("GET b")).isEqualTo("1");
        assertThat(west.each("FUNCTION", "LIST")).allMatch(list -> list.contains("seven"));

        west.clusterctl(10, "standby", "switchover", "--from", east.address());
        interruptSwitchover(east);
        west.clusterctl(0, "standby", "switchover", "--undo", "--from", east.address());
        east.run("INCR b");
        awaitEqual(follower, west, east);
        interruptSwitchover(east);
        west.clusterctl(0, "standby", "switchover", "--from", east.address(), "--yes");
        west.run("INCR b");
        assertThatThrownBy(() -> east.run("SET a 1")).hasMessageContaining("READONLY");
        awaitEqual(follower, east, west);
        assertThat(follower.stop().lines().filter(line -> line.contains("copying the slots")))
                .as("only the first copies")
                .hasSize(3);
    }

    @Test
    void givenAStandbyThatWasFull_whenItLoadsItsAofAndIsFollowedAgain_thenEachWriteCountsOnce()
            throws Exception {
        TestServers east = open.add(TestServers.ofOneShard(temp));
        TestServers west =
                open.add(
                        TestServers.ofOneShard(
                                temp, "--appendonly", "yes", "--maxmemory-policy", "allkeys-lru"));
        Background first = open.add(west.start("standby", "follow", "--from", east.address()));
        east.run("INCR count");
        awaitEqual(first, west, east);
        east.fill();
        east.fillWithTheRest();
        awaitEqual(first, west, east);

        Map<String, String> before = west.contents();
        west.run("CONFIG SET maxmemory 1");
        east.run("INCR count");
        first.awaitOutput("raise maxmemory");
        assertThat(west.contents()).as("a full standby evicts nothing").isEqualTo(before);
        west.run("CONFIG SET maxmemory 0");
        awaitEqual(first, west, east);
        first.close();

        west.run("DEBUG LOADAOF");
        assertThat(west.contents()).isEqualTo(east.contents());
        assertThatThrownBy(() -> west.run("SET a 1")).hasMessageContaining("READONLY");
        east.run("INCR count");
        Background second = open.add(west.start("standby", "follow", "--from", east.address()));
        awaitEqual(second, west, east);
        assertThat(second.stop()).doesNotContain("copying");

        assertThat(west.clusterctl(4, "standby", "end", "--yes"))
                .contains("standby promote --seed " + west.address());
        west.clusterctl(0, "standby", "promote", "--accept-data-loss");
        for (TestServers cluster : List.of(east, west)) {
            cluster.clusterctl(0, "standby", "end", "--yes");
            assertThat(cluster.clusterctl(0, "standby", "status")).contains("has no standby");
            assertThat(cluster.run("INCR count")).isEqualTo("4");
        }
    }

    /// Leaves what a switchover leaves that is killed after it has demoted one shard.
    private static void interruptSwitchover(TestServers active) throws IOException {
        String pairing =
                active.at(1, "CHANGEFEED", "STATE").replaceFirst("(?s).*pairing=([^;]+);.*", "$1");
        active.at(1, "STANDBY", "DEMOTE", pairing.replace("active", "demoted"));
        assertThatThrownBy(() -> active.run("INCR b")).hasMessageContaining("READONLY");
    }

    @Test
    void givenASourceThatComesBackEmpty_whenFollowed_thenTheStandbyKeepsItsKeysUnlessTold()
            throws Exception {
        TestServers east = open.add(TestServers.ofOneShard(temp));
        TestServers west = open.add(TestServers.ofOneShard(temp));
        TestServers empty = open.add(TestServers.ofOneShard(temp));
        east.run("SET a 1", "SET b 2");
        west.run("CLUSTER DELSLOTS 5");
        Background first =
                open.add(west.start("standby", "follow", "--from", east.address(), "--wait", 0))
                        .awaitOutput("warning: some slots have no primary");
        west.run("CLUSTER ADDSLOTS 5");
        awaitEqual(first, west, east);
        first.close();

        // After a gap, an empty snapshot looks like a shard that has lost its data.
        east.run(
                "CLIENT KILL TYPE replica",
                "CONFIG SET change-feed-backlog-size 0 repl-backlog-size 1 repl-spill-limit 0",
                "FLUSHALL");
        east.call("SET", "large", "x".repeat(4 << 20));
        east.run("DEL large");
        Await.until(
                "a tick has shortened the backlog",
                () -> {
                    FeedReport log = FeedReport.parse(east.run("CHANGEFEED STATE"));
                    return log.offset() - log.backlogStart() < (4 << 20);
                });
        open.add(west.start("standby", "follow", "--from", east.address()))
                .awaitOutput("The source may have lost its data")
                .close();
        open.add(west.start("standby", "follow", "--from", empty.address()))
                .awaitOutput("The standby keeps its data")
                .close();
        assertThat(west.contents()).containsOnlyKeys("a", "b");

        west.run("SAVE");
        Path copy = Files.createDirectory(temp.resolve("copy"));
        Files.copy(west.directory(0).resolve("dump.rdb"), copy.resolve("dump.rdb"));
        TestServers single = open.add(TestServers.ofDunlins(temp, 1, "--dir", copy));
        assertThat(single.run("INCR a"))
                .as("a single server with the file of a standby")
                .isEqualTo("2");

        empty.run("SET c 3");
        awaitEqual(
                open.add(
                        west.start(
                                "standby", "follow", "--from", empty.address(), "--accept-source")),
                west,
                empty);
    }

    @Test
    void givenASourceThatRecoversOlderValues_whenFollowed_thenOnlyThisLossCanBeAccepted()
            throws Exception {
        TestServers east = open.add(TestServers.ofDunlins(temp, 2));
        TestServers west = open.add(TestServers.ofOneShard(temp, "--cluster-databases", 2));
        Object[] service = {"standby", "follow", "--from", east.address(), "--accept-source"};
        east.run("SET a 150", "SET b 1");
        Background follower = open.add(west.start(service));
        awaitEqual(follower, west, east);
        follower.await(
                "the source knows its standby",
                () -> east.at(0, "INFO", "cluster").contains("standby_address:" + west.address()));
        follower.close();

        // The shard of "a" is lost, and the other one gets its slots from an old backup.
        east.at(0, "CLUSTER", "FORGET", east.at(1, "CLUSTER", "MYID"));
        east.at(1, "FLUSHALL");
        east.at(1, "CLUSTER", "RESET", "HARD");
        east.at(0, "CLUSTER", "ADDSLOTSRANGE", 8192, 16383);
        Await.until("the source serves", () -> east.at(0, "SET", "a", 100).equals("OK"));
        east.at(0, "SET", "b", 2);
        follower = open.add(west.start(service)).awaitOutput("--accept-source-until");

        assertThat(follower.output())
                .contains("may lack writes of the slots 8192-16383", "is an earlier one")
                .contains("--only-missing --slots 8192-16383 --seed " + east.address());
        follower.await("other slots go on", () -> west.run("GET b").equals("2"));
        follower.await(
                "the status asks too",
                () -> west.clusterctl(0, "standby", "status").contains("They keep 1 key"));
        assertThat(west.run("GET a")).isEqualTo("150");

        String time =
                west.clusterctl(0, "standby", "status")
                        .replaceFirst("(?s).*--accept-source-until (\\S+).*", "$1");
        Object[] accepting = {
            "standby", "follow", "--from", east.address(), "--accept-source-until"
        };
        west.clusterctl(2, accepting, "2999-01-01T00:00:00Z");
        open.add(west.start(accepting, time))
                .await("it is copied", () -> west.run("GET a").equals("100"));
    }

    @Test
    void
            givenTlsAndTheManualsLinkUser_whenPromotedByForce_thenTheOldClusterStepsDownAndItsLastWritesAreSaved()
                    throws Exception {
        var tls = new Authority(temp.resolve("ca")).issue("east");
        List<Integer> ports = Ports.free(3);
        TestServers east =
                open.add(
                                TestServers.ofOneShard(
                                        temp,
                                        "--standby-remote-demotion",
                                        "yes",
                                        "--tls-port",
                                        ports.get(0),
                                        tls.serverOptions(),
                                        "--http-port",
                                        ports.get(1)))
                        .expectingDemotions();
        TestServers west = open.add(TestServers.ofOneShard(temp, "--http-port", ports.get(2)));
        east.run("ACL SETUSER link on >secret " + rightsInTheManual(), "SET a 1", "SET b 2");
        Object[] link = {
            "--from",
            "127.0.0.1:" + ports.get(0),
            "--from-user",
            "link",
            "--from-password-file",
            Files.writeString(temp.resolve("password"), "secret\n"),
            "--from-tls-ca",
            tls.ca(),
            "--from-tls-cert",
            tls.certificate(),
            "--from-tls-key",
            tls.key()
        };
        Background follower = open.add(west.start("standby", "follow", link));
        awaitEqual(follower, west, east);
        follower.awaitOutput("copied to the standby");
        assertThat(east.run("WAIT 1 1")).as("a follower is no replica").isEqualTo("0");
        assertThat(List.of(active(ports.get(1)), active(ports.get(2)))).containsExactly(200, 503);
        assertThat(east.run("ACL LOG")).isEmpty();
        var denied = west.switchover(link);
        assertThat(denied.status()).as(denied.err()).isEqualTo(7);
        assertThat(denied.err()).contains("nothing was changed");
        east.run("ACL LOG RESET");
        follower.close();
        east.run("SET unshipped 1");

        assertThat(west.clusterctl(10, "standby", "promote"))
                .contains("MAY LACK WRITES SINCE", "passes the check /active");
        west.clusterctl(0, "standby", "promote", "--accept-data-loss");
        west.run("SET later 1");
        assertThat(active(ports.get(2))).isEqualTo(200);
        follower =
                open.add(west.start("standby", "follow", link))
                        .awaitOutput("the other cluster has stepped down");
        assertThat(active(ports.get(1))).isEqualTo(503);
        assertThatThrownBy(() -> east.run("SET a 2")).hasMessageContaining("READONLY");
        assertThat(east.run("ACL LOG")).isEmpty();
        follower.close();

        assertThat(
                        east.clusterctl(
                                0,
                                "standby",
                                "rejoin",
                                "--from",
                                west.address(),
                                "--save",
                                temp.resolve("saved"),
                                "--yes"))
                .contains("Saved 1 unshipped command");
        try (Stream<Path> saved = Files.list(temp.resolve("saved"))) {
            assertThat(
                            saved.filter(Files::isDirectory)
                                    .findAny()
                                    .orElseThrow()
                                    .resolve("unshipped.aof"))
                    .content()
                    .contains("unshipped");
        }
        awaitEqual(open.add(east.start("standby", "follow", "--from", west.address())), east, west);
        assertThat(east.contents()).containsOnlyKeys("a", "b", "later");
    }

    static String rightsInTheManual() throws IOException {
        return Pattern.compile("\\+ping [^`\\n]*standby\\|pair[^`\\n]*")
                .matcher(Files.readString(Checkout.path("docs/protect/followers.md")))
                .results()
                .findFirst()
                .orElseThrow()
                .group();
    }

    static int active(int port) throws Exception {
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(
                            HttpRequest.newBuilder(
                                            URI.create("http://127.0.0.1:" + port + "/active"))
                                    .build(),
                            HttpResponse.BodyHandlers.discarding())
                    .statusCode();
        }
    }

    /// A follower finds the slot of a write without a table of commands. So each new command needs a look at `Write.of`.
    @Test
    void givenAllWriteCommands_whenAskedForTheirFirstKey_thenAFollowerKnowsEachThatHasItElsewhere()
            throws Exception {
        TestServers node = open.add(TestServers.ofOneShard(temp));
        Set<String> elsewhere = new TreeSet<>();

        for (String name : node.run("COMMAND LIST FILTERBY ACLCAT write").lines().toList()) {
            if (!node.run("COMMAND INFO " + name)
                    .lines()
                    .skip(2)
                    .filter(line -> line.matches("\\d+"))
                    .findFirst()
                    .orElseThrow()
                    .equals("1")) {
                elsewhere.add(name.split("\\|", -1)[0]);
            }
        }

        elsewhere.removeAll(
                List.of(
                        "bitop",
                        "cluster",
                        "flushall",
                        "flushdb",
                        "function",
                        "lmpop",
                        "msetex",
                        "pfdebug",
                        "swapdb",
                        "xgroup",
                        "zmpop"));
        assertThat(elsewhere)
                .as("those that are logged as other commands")
                .containsExactly(
                        "blmpop", "bzmpop", "migrate", "receipts", "trimslots", "xreadgroup");
    }

    @Test
    @Tag(Repetition.TAG)
    void givenASlotThatChangesItsShard_whenItComesWithoutAMigration_thenTheStandbyKeepsItsKeys()
            throws Exception {
        TestServers east = open.add(TestServers.ofDunlins(temp, 2));
        TestServers west = open.add(TestServers.ofDunlins(temp, 2));
        Background follower = open.add(west.start("standby", "follow", "--from", east.address()));
        east.run("SET b 1");
        follower.await("it follows", () -> west.run("GET b").equals("1"));
        List<String> ids = east.each("CLUSTER", "MYID");
        east.at(1, "CLUSTER", "SETSLOT", 3300, "IMPORTING", ids.get(0));
        east.at(0, "CLUSTER", "SETSLOT", 3300, "MIGRATING", ids.get(1));
        east.at(0, "MIGRATE", "127.0.0.1", east.port(1), "b", 0, 60_000);
        east.at(1, "CLUSTER", "SETSLOT", 3300, "NODE", ids.get(1));
        east.at(0, "CLUSTER", "SETSLOT", 3300, "NODE", ids.get(1));
        east.run("SET b 2");
        follower.await("it copies a slot that has migrated", () -> west.run("GET b").equals("2"));

        east.at(1, "CLUSTER", "DELSLOTS", 3300);
        east.at(0, "CLUSTER", "SETSLOT", 3300, "NODE", ids.get(0));
        east.at(0, "CLUSTER", "BUMPEPOCH");

        follower.awaitOutput("the source may lack writes of the slots 3300,");
        assertThat(west.run("GET b")).isEqualTo("2");
    }
}
