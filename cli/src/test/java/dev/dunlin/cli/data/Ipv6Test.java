// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.cli.Cli;
import dev.dunlin.controlplane.ControlPlane;
import dev.dunlin.controlplane.Options;
import dev.dunlin.testkit.Needs;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.SystemTest;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SystemTest
class Ipv6Test {
    @Test
    void givenAClusterOnIpv6_whenItIsNamedInAnySpelling_thenItIsFoundAndPrintedWithBrackets(
            @TempDir Path temp) throws Exception {
        Needs.that(
                NetworkInterface.getByInetAddress(InetAddress.ofLiteral("::1")) != null,
                "the loopback address ::1");
        try (var servers =
                TestServers.ofOneShard(
                        temp, "--bind", "127.0.0.1", "::1", "--cluster-announce-ip", "::1")) {
            String spelledOut = "[0:0:0:0:0:0:0:1]:" + servers.port(0);
            String[] flags =
                    Programs.words(
                            "--data-dir",
                            temp.resolve("data"),
                            "--listen",
                            "[::1]:0",
                            "--seeds",
                            spelledOut);
            try (var controlPlane =
                    ControlPlane.listen(Options.parse(Map.of(), flags), Optional.empty())) {
                var cli = new Cli(temp).with("DUNLIN_SERVER", "[::1]:" + controlPlane.port());

                assertThat(cli.run("status", "-o", "json").out())
                        .contains("\"[::1]:" + servers.port(0) + "\"");
                assertThat(cli.run("failover", spelledOut, "--dry-run").err())
                        .contains("[::1]:" + servers.port(0), "replica");
            }
        }
    }
}
