// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `top`, `big-keys` and `check` name the right one of three applications.
@SystemTest
class SharedClusterTest {
    private static final String RULES = "on nopass ~* &* +@all -@dangerous +info";

    /// As in docs/operate/control-plane.md.
    private static final String MINIMUM =
            "on >secret ~* +info +select +migrate +restore-asking +asking +dump +del +cluster +memory|usage +acl|list +function|list";

    @TempDir Path temp;

    private static PlainClient logIn(TestServers cluster, String user) throws IOException {
        setUser(cluster, user + " " + RULES);
        var client = new PlainClient(cluster.port(0), cluster.port(1), cluster.port(2));
        client.each("AUTH", user, "any");
        return client;
    }

    private static void setUser(TestServers cluster, String rules) throws IOException {
        cluster.each((Object[]) ("ACL SETUSER " + rules).split(" ", -1));
    }

    private static String firstRow(String output) {
        return output.lines().skip(1).findFirst().orElseThrow();
    }

    @Test
    void givenThreeApplications_whenAskedWhoUsesWhat_thenTheFirstRowsNameTheRightOnes()
            throws Exception {
        try (var cluster = TestServers.ofDunlins(temp, 3, "--appendonly", "yes");
                var shop = logIn(cluster, "shop");
                var spam = logIn(cluster, "spam");
                var jobs = logIn(cluster, "jobs")) {
            shop.ask("SET", "shop:catalog", "x".repeat(30_000));
            for (int i = 0; i < 3000; i++) {
                spam.ask("SET", "RS_" + i, "1");
            }
            String big = cluster.clusterctl(0, "big-keys");
            assertThat(firstRow(big)).as(big).contains(" 3000 ", "RS_");

            var stop = new AtomicBoolean();
            var traffic =
                    CompletableFuture.runAsync(() -> {
                        try {
                            while (!stop.get()) {
                                jobs.ask("EVAL", "for i = 1, 2000000 do end", 1, "jobs:queue");
                                shop.ask("GET", "shop:catalog");
                                for (int i = 0; i < 10; i++) {
                                    spam.ask("GET", "RS_" + i);
                                }
                            }
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    });
            try {
                String top = cluster.clusterctl(0, "top", "--interval", 1, "--users", 1);
                assertThat(firstRow(top)).as(top).startsWith("jobs ");
                assertThat(top).contains(" more user").doesNotContain("unavailable");
            } finally {
                stop.set(true);
            }
            traffic.get();

            assertDataAndOverhead(cluster);
            assertDenials(cluster, jobs);
        }
    }

    /// The append-only file makes the nodes keep a replication backlog.
    private static void assertDataAndOverhead(TestServers cluster) throws IOException {
        String json = cluster.clusterctl(0, "top", "--interval", 0.1, "-o", "json");
        JsonNode shard = new ObjectMapper().readTree(json).at("/status/shards/0");
        assertThat(shard.get("dataBytes").asLong())
                .isPositive()
                .isLessThan(shard.get("memoryBytes").asLong());
    }

    private void assertDenials(TestServers cluster, PlainClient jobs) throws IOException {
        for (int i = 0; i < 6; i++) {
            jobs.ask("EVAL", "return redis.call('KEYS', '*')", 1, "jobs:" + i);
        }
        assertThat(check(cluster))
                .containsPattern("ACL_DENIALS +user jobs: its rules have denied KEYS 6 times")
                .contains("call ACL LOG", "KEYS is a dangerous command", "add +keys");

        setUser(cluster, "controlplane " + MINIMUM);
        Path password = Files.writeString(temp.resolve("password"), "secret");
        String[] minimum = {"--user", "controlplane", "--password-file", password.toString()};
        for (int i = 0; i < 2; i++) {
            assertThat(cluster.clusterctl(0, "top", "--interval", 0.1, minimum))
                    .contains("the load by user is unavailable: the nodes' user lacks +acl|users")
                    .doesNotContain("jobs ");
        }
        assertThat(check(cluster, minimum)).doesNotContain("ACL_DENIALS");

        setUser(cluster, "jobs +keys");
        assertThat(check(cluster)).doesNotContain("ACL_DENIALS");
    }

    private static String check(TestServers cluster, String... options) {
        return cluster.clusterctl(0, "check", "--fail-on", "error", options);
    }
}
