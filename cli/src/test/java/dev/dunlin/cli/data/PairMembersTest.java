// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static dev.dunlin.cli.data.StandbyTest.active;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.backup.run.Resources;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Ports;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SuppressWarnings("NullAway.Init")
@SystemTest
class PairMembersTest {
    @AutoClose final Resources open = new Resources();
    @TempDir Path temp;

    private TestServers cluster(Object... options) throws Exception {
        return open.add(TestServers.ofOneShard(temp, options));
    }

    private Background follow(TestServers own, TestServers other, Object... options)
            throws IOException {
        return open.add(own.start("standby", "follow", "--from", other.address(), options));
    }

    private static void awaitPair(Background follower, TestServers standby, TestServers active)
            throws IOException {
        String count = active.run("INCR count");
        follower.await("it follows", () -> standby.run("GET count").equals(count));
        follower.await(
                "they know each other", () -> names(standby, active) && names(active, standby));
    }

    private static boolean names(TestServers cluster, TestServers other) throws IOException {
        String id = other.run("CLUSTER INFO").replaceFirst("(?s).*cluster_id:(\\w+).*", "$1");
        return cluster.each("INFO", "cluster").stream()
                .allMatch(info -> info.contains("standby_partner_id:" + id));
    }

    @Test
    void givenAPromotedStandby_whenTheLostRegionIsRebuilt_thenItIsFencedUntilItRejoins()
            throws Exception {
        TestServers east = cluster();
        TestServers west = cluster();
        try (Background first = follow(west, east)) {
            awaitPair(first, west, east);
        }
        int http = Ports.free();
        TestServers rebuilt =
                cluster("--http-port", http, "--standby-ask-partner", "yes").expectingDemotions();
        rebuilt.run("SET early 1");
        assertThat(active(http)).isEqualTo(503);
        west.run("ACL SETUSER link on >secret " + StandbyTest.rightsInTheManual());
        Object[] link = {
            "--from-user",
            "link",
            "--from-password-file",
            Files.writeString(temp.resolve("password"), "secret")
        };
        Background follower = follow(rebuilt, west, "--active", link);
        follower.await(
                "it has asked", () -> rebuilt.run("INFO cluster").contains("answer:has-data"));
        assertThat(active(http)).isEqualTo(503);

        west.clusterctl(0, "standby", "promote", "--accept-data-loss");

        follower.awaitOutput("is fenced");
        assertThat(active(http)).isEqualTo(503);
        assertThatThrownBy(() -> rebuilt.run("SET lock 1")).hasMessageContaining("READONLY");
        assertThat(rebuilt.clusterctl(0, "standby", "status")).contains("is fenced");
        rebuilt.clusterctl(4, "standby", "promote", "--accept-data-loss");
        Object[] rejoin = {"standby", "rejoin", "--from", west.address(), "--yes", link};
        Object[] save = {"--save", temp.resolve("saved")};
        assertThat(rebuilt.clusterctl(2, rejoin)).contains("--save");
        assertThat(rebuilt.clusterctl(2, rejoin, save, "--s3-kms-key-id", "alias/safe"))
                .contains("are for a bucket");
        assertThat(rebuilt.clusterctl(0, rejoin, save))
                .contains("Backed up 1 key", "leaves the pair");
        awaitPair(follower, rebuilt, west);
        assertThat(rebuilt.contents()).containsOnlyKeys("count");
        assertThat(west.run("ACL LOG")).isEmpty();
    }

    @Test
    void givenAPairWithoutFiles_whenItsClustersCrash_thenEachKeepsItsRoleUntilItIsPromoted()
            throws Exception {
        int http = Ports.free();
        TestServers east = cluster("--save", "").expectingDemotions();
        TestServers west = cluster("--save", "", "--http-port", http);
        try (Background first = follow(west, east)) {
            awaitPair(first, west, east);
        }

        west.kill();
        west.restart();
        assertThatThrownBy(() -> west.run("SET a 1")).hasMessageContaining("READONLY");
        assertThat(active(http)).isEqualTo(503);
        assertThat(west.clusterctl(0, "standby", "status")).contains("is the standby");
        // Such a follower enrolls no cluster.
        try (Background second = follow(west, east, "--active")) {
            awaitPair(second, west, east);
        }

        west.clusterctl(0, "standby", "promote", "--accept-data-loss");
        follow(east, west, "--active").awaitOutput("this cluster has stepped down").close();
        east.kill();
        east.restart();
        assertThatThrownBy(() -> east.run("SET a 1")).hasMessageContaining("READONLY");
        assertThat(east.clusterctl(4, "standby", "end", "--yes")).contains("is not active");
        east.clusterctl(0, "standby", "promote", "--accept-data-loss");
        east.run("SET a 1");
    }

    @Test
    void givenAPair_whenAThirdClusterComes_thenItGetsThePlaceOnlyIfToldAndDemotesNothing()
            throws Exception {
        TestServers east = cluster();
        TestServers west = cluster();
        TestServers third = cluster().expectingDemotions();
        Background first = follow(west, east);
        awaitPair(first, west, east);
        third.run("SET precious 1");
        assertThat(
                        third.clusterctl(
                                4,
                                "standby",
                                "follow",
                                "--from",
                                east.address(),
                                "--flush",
                                "--yes"))
                .contains("is another cluster");
        third.run("DEL precious");
        Background second = follow(third, east).awaitOutput("is fenced");

        third.clusterctl(
                0, "standby", "rejoin", "--from", east.address(), "--yes", "--replace-standby");
        first.awaitOutput("is another cluster");
        west.clusterctl(4, "standby", "switchover", "--from", east.address(), "--yes");
        west.clusterctl(0, "standby", "promote", "--accept-data-loss");

        first.awaitOutput("is not its partner");
        awaitPair(second, third, east);
    }

    @Test
    @Tag(Repetition.TAG)
    void givenAStandbyThatFollows_whenAnotherRejoins_thenThatIsRefusedUntilItIsGone()
            throws Exception {
        TestServers east = open.add(TestServers.ofDunlins(temp, 2));
        TestServers west = cluster("--cluster-databases", 2);
        TestServers third = open.add(TestServers.ofDunlins(temp, 2));
        Object[] rejoin = {"standby", "rejoin", "--from", east.address(), "--yes"};
        try (Background first = follow(west, east)) {
            awaitPair(first, west, east);
            first.await(
                    "it has reported", () -> east.run("INFO cluster").contains("standby_until_ms"));
            assertThat(third.clusterctl(4, rejoin)).contains("--replace-standby");
        }
        Background remote = follow(east, third, "--active").awaitOutput("is fenced");
        third.clusterctl(0, "standby", "end", "--yes");
        remote.awaitOutput("Both accept writes");

        third.clusterctl(0, rejoin);
        awaitPair(remote, third, east);

        third.clusterctl(0, "standby", "promote", "--accept-data-loss");
        remote.awaitOutput("this cluster has stepped down");
    }

    @Test
    @Tag(Repetition.TAG)
    void givenAFirstInstall_whenThePartnerDoesNotAnswer_thenItPassesWithAFinding()
            throws Exception {
        int http = Ports.free();
        TestServers east = cluster("--http-port", http, "--standby-ask-partner", "yes");
        TestServers west = cluster("--standby-ask-partner", "yes");
        west.run("CLUSTER DELSLOTS 5");
        Background remote = follow(east, west, "--active");

        remote.await("it passes", () -> active(http) == 200);
        assertThat(east.cli().run("check", "--seed", east.address()).out())
                .contains("PARTNER_UNREACHED");

        west.run("CLUSTER ADDSLOTS 5");
        Background follower = follow(west, east);
        awaitPair(follower, west, east);
        east.clusterctl(0, "standby", "end", "--yes");
        west.clusterctl(0, "standby", "promote", "--accept-data-loss");
        follower.awaitOutput("Both accept writes");
        remote.awaitOutput("both clusters accept writes");
        assertThat(active(http)).as("it has left the pair").isEqualTo(200);
    }

    @Test
    void givenARequiredRole_whenThePartnerDoesNotAnswer_thenOnlyAnOperatorLetsClientsWrite()
            throws Exception {
        int http = Ports.free();
        TestServers east = cluster("--http-port", http, "--standby-require-role", "yes");
        east.run("STANDBY PAIR ,none,0,false ANSWER unreached");

        assertThatThrownBy(() -> east.run("SET a 1"))
                .hasMessageContainingAll("READONLY", "clusterctl standby activate");
        assertThat(east.cli().run("check", "--seed", east.address()).out())
                .contains("PARTNER_UNREACHED", "refuse writes", "standby activate");
        assertThat(east.clusterctl(0, "standby", "status")).contains("wait for a role");
        assertThat(active(http)).isEqualTo(503);

        east.clusterctl(0, "standby", "activate", "--yes");
        east.run("SET a 1");
        Await.until("it passes", () -> active(http) == 200);

        east.run("STANDBY PAIR ,none,0,false ANSWER has-data");
        assertThatThrownBy(() -> east.run("SET a 2")).hasMessageContaining("READONLY");
        assertThat(east.clusterctl(4, "standby", "activate", "--yes"))
                .contains(
                        "standby promote --seed HOST:PORT",
                        "rejoin --from HOST:PORT",
                        "standby end");
        east.clusterctl(0, "standby", "end", "--yes");
        east.run("SET a 2");
    }

    @Test
    @Tag(Repetition.TAG)
    void givenTheDefaults_whenAPairFormsAndIsPromoted_thenOnlyItsOwnFollowerDemotesACluster()
            throws Exception {
        TestServers east = cluster().expectingDemotions();
        TestServers west = cluster();
        Background follower = follow(west, east);
        follower.await("it has a role", () -> east.run("INFO cluster").contains("role:active"));
        awaitPair(follower, west, east);
        assertThat(west.clusterctl(4, "standby", "activate", "--yes")).contains("standby promote");

        west.clusterctl(0, "standby", "promote", "--accept-data-loss");
        follower.awaitOutput("standby-remote-demotion no");
        west.run("SET a 1");
        east.run("SET a 1");

        follow(east, west, "--active").awaitOutput("this cluster has stepped down");
    }

    @Test
    @Tag(Repetition.TAG)
    void givenACloneOfTheStandbyThatFollows_whenItIsPromoted_thenProductionStaysActive()
            throws Exception {
        TestServers east = cluster("--standby-remote-demotion", "yes").expectingDemotions();
        TestServers west = cluster();
        Background follower = follow(west, east);
        awaitPair(follower, west, east);
        follower.await(
                "it has reported", () -> east.run("INFO cluster").contains("standby_until_ms"));
        TestServers clone = open.add(TestServers.ofClone(temp, west));
        Background ofClone = follow(clone, east);
        awaitPair(ofClone, clone, east);

        clone.clusterctl(0, "standby", "promote", "--accept-data-loss");

        ofClone.await(
                "it has decided",
                () -> ofClone.output().matches("(?s).*(has later writes|role demoted).*"));
        awaitPair(follower, west, east);
        clone.clusterctl(0, "standby", "end", "--yes");
        clone.run("SET a 1");
    }
}
