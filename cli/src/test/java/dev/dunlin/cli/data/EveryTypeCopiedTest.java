// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Checkout;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.SystemTest;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Takes the samples of the node's `EveryTypeTest` through a backup and a standby.
@SystemTest
class EveryTypeCopiedTest {
    @Test
    void givenEveryType_whenBackedUpAndFollowed_thenTheCopiesAreTheSame(@TempDir Path temp)
            throws Exception {
        try (TestServers source = TestServers.ofOneShard(temp);
                TestServers restored = TestServers.ofOneShard(temp);
                TestServers standby = TestServers.ofOneShard(temp)) {
            samples("build", source);
            Map<String, String> built = source.contents();

            source.clusterctl(0, "backup", temp.resolve("backups"));
            restored.clusterctl(0, "restore", temp.resolve("backups"));
            assertThat(restored.contents()).isNotEmpty().isEqualTo(built);

            try (Background follower =
                    standby.start("standby", "follow", "--from", source.address())) {
                awaitSame(source, standby, follower, "copied");
                samples("change", source);
                awaitSame(source, standby, follower, "changed");
            }
        }
    }

    private static void awaitSame(
            TestServers source, TestServers standby, Background follower, String mark)
            throws IOException {
        source.run("SET {t}mark " + mark);
        follower.await(
                "the standby has the mark " + mark, () -> standby.run("GET {t}mark").equals(mark));
        assertThat(standby.contents()).isEqualTo(source.contents());
    }

    static void samples(String action, TestServers at) throws IOException {
        String classPath =
                String.join(
                        File.pathSeparator,
                        Checkout.path("node/target/test-classes").toString(),
                        Checkout.path("libs/store/target/classes").toString(),
                        System.getProperty("java.class.path"));
        Programs.Result result =
                Programs.result(
                        "",
                        Programs.JAVA,
                        "-cp",
                        classPath,
                        "dev.dunlin.node.type.TypeSample",
                        action,
                        at.port(0));
        assertThat(result.status()).as(result.output()).isZero();
    }
}
