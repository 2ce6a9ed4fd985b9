// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.cli.Cli;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.SystemTest;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SystemTest
class RememberedMembersTest {
    private static String run(Path temp, int status, Object... words) {
        Cli.Result result = new Cli(temp).with("HOME", temp.toString()).run(Programs.words(words));
        assertThat(result.status()).as(result.out() + result.err()).isEqualTo(status);
        return result.out() + result.err();
    }

    @Test
    void givenASeedThatWasReset_whenItIsTheTargetOfARestore_thenTheAdviceAsksForAMember(
            @TempDir Path temp) throws Exception {
        try (var old = TestServers.ofOneShard(temp)) {
            run(temp, 0, "backup", "b", "--seed", old.address());
            old.at(0, "CLUSTER", "RESET", "HARD");

            assertThat(run(temp, 4, "restore", "b", "--wait", 0, "--seed", old.address()))
                    .contains("is an empty node", "name a present member");
        }
    }

    @Test
    void givenASeedThatIsGone_whenCommandsRun_thenOnlyTypedWritersDoNotUseTheMembers(
            @TempDir Path temp) throws Exception {
        try (var shop = TestServers.ofOneShard(temp);
                var seed = TestServers.ofReplica(temp, shop)) {
            Await.until(
                    "it has the id", () -> seed.at(0, "CLUSTER", "INFO").contains("cluster_id:"));
            String gone = seed.address();
            shop.run("SET k v");
            run(temp, 0, "context", "set", "shop", "--seed", gone);
            run(temp, 0, "backup", "b", "--seed", gone);
            seed.kill();

            assertThat(run(temp, 0, "backup", "b", "--context", "shop"))
                    .contains("its member " + shop.address() + " is used");
            run(temp, 0, "backup", "b", "--seed", gone);
            assertThat(run(temp, 5, "check", "--seed", gone))
                    .as("advice must work for commands that write keys too")
                    .contains("--seed " + shop.address())
                    .doesNotContain("--seed " + gone);
            run(temp, 4, "restore", "b", "--flush", "--yes", "--wait", 0, "--seed", gone);
            assertThat(run(temp, 1, "call", "FLUSHALL", "--yes", "--seed", gone)).contains(gone);
            assertThat(shop.run("GET k")).isEqualTo("v");

            run(temp, 0, "call", "FLUSHALL", "--primaries", "--yes", "--context", "shop");
            assertThat(shop.run("DBSIZE")).isEqualTo("0");
        }
    }
}
