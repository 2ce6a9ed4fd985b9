// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.backup.run.Resources;
import dev.dunlin.base.feed.FeedReport;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The switchover's driver on real nodes. `SwitchoverSimulationTest` has the faults.
@SuppressWarnings("NullAway.Init")
@SystemTest
class SwitchoverTest {
    @AutoClose final Resources open = new Resources();
    @TempDir Path temp;

    private static Pairing role(TestServers cluster) throws IOException {
        return FeedReport.parse(cluster.at(0, "CHANGEFEED", "STATE")).state().pairing();
    }

    @Test
    void
            givenAWeakerStandbyWithItsOwnUser_whenSwitchedThereAndBack_thenItWarnsKeepsTheUserAndFinishes()
                    throws Exception {
        TestServers east =
                open.add(TestServers.ofDunlins(temp, 2, "--appendonly", "yes"))
                        .expectingDemotions();
        TestServers west = open.add(TestServers.ofDunlins(temp, 2)).expectingDemotions();
        Path password = Files.writeString(temp.resolve("password"), "secret\n");
        west.clusterctl(
                0,
                "user",
                "set",
                "follower",
                "~* &* +@all",
                "--new-password-file",
                password,
                "--yes");
        Background follower =
                open.add(
                        west.start(
                                "standby",
                                "follow",
                                "--from",
                                east.address(),
                                "--user",
                                "follower",
                                "--password-file",
                                password));
        east.run("SET a 1", "SET b 1");
        follower.await("both have the same keys", () -> west.contents().equals(east.contents()));

        Object[] toWest = {"standby", "switchover", "--from", east.address()};
        assertThat(west.clusterctl(0, toWest, "--dry-run", "-o", "json"))
                .contains("warning: the other cluster has append-only files")
                .containsPattern("\"warnings\" : \\[\\s*\"the other cluster has append-only files");
        // On a busy machine, the standby may lag too much at first.
        follower.await(
                "it has switched over",
                () ->
                        west.cli()
                                        .run(
                                                Programs.words(
                                                        toWest, "--yes", "--seed", west.address()))
                                        .status()
                                == 0);
        assertThat(west.each("ACL", "USERS")).allMatch(users -> users.contains("follower"));
        west.run("INCR a", "INCR b");
        follower.await("both have the same keys", () -> east.contents().equals(west.contents()));
        follower.close();

        // What a switchover leaves that is killed between two promotions.
        west.each("STANDBY", "DEMOTE", role(west).as(Pairing.Role.DEMOTED).encode());
        east.at(
                0,
                "STANDBY",
                "ROLE",
                role(east).encode(),
                role(east).next(Pairing.Role.ACTIVE, false).encode());
        assertThatThrownBy(() -> east.run("INCR a")).hasMessageContaining("READONLY");
        Object[] toEast = {"standby", "switchover", "--from", west.address()};
        assertThat(east.clusterctl(4, toEast, "--undo")).contains("can only be finished");
        assertThat(east.clusterctl(0, toEast, "--yes"))
                .doesNotContain("warning: the other cluster");
        assertThat(east.run("INCR a")).isEqualTo("3");
        assertThat(role(west)).isEqualTo(role(east).as(Pairing.Role.STANDBY));
    }
}
