// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.LoadReport;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.NodeProgram;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.SystemTest;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SystemTest
class SetAsideCommandTest {
    @TempDir private Path temp;

    private static String awaitCopy(TestServers servers, String reason) {
        Pattern name = Pattern.compile(reason + "-\\d{8}-\\d{6}");
        Await.until(
                "the copy is listed",
                () -> name.matcher(servers.clusterctl(0, "set-aside")).find());
        Matcher found = name.matcher(servers.clusterctl(0, "set-aside", "list", "-o", "json"));
        assertThat(found.find()).isTrue();
        return found.group();
    }

    private static void loadLibrary(TestServers servers, String name, int result) throws Exception {
        servers.each(
                "FUNCTION",
                "LOAD",
                "#!lua name=%1$s\nredis.register_function('%1$s', function() return %2$d end)"
                        .formatted(name, result));
    }

    private static String check(TestServers servers) {
        return servers.cli().run("check", "--seed", servers.address()).out();
    }

    @Test
    void givenACopy_whenMergedFetchedAndDeleted_thenNewerKeysStayUnlessTheyAreToBeReplaced()
            throws Exception {
        try (TestServers servers = TestServers.ofOneShard(temp)) {
            assertThat(servers.clusterctl(0, "set-aside", "list")).contains("Nothing is set aside");
            servers.fill();
            Map<String, String> before = servers.contents();
            servers.run("SETASIDE SAVE by-hand");
            String[] merge = {
                "set-aside", "merge", servers.address(), awaitCopy(servers, "by-hand")
            };
            servers.run("FLUSHALL", "SET number 13", "RPUSH RPUSH3 newer");

            assertThat(servers.clusterctl(0, merge, "--dry-run"))
                    .contains(
                            "Would write " + (before.size() - 2) + " keys",
                            "left 2 keys that the cluster has");
            assertThat(servers.clusterctl(10, (Object[]) merge)).contains("--yes");
            assertThat(servers.run("DBSIZE")).isEqualTo("2");
            assertThat(servers.clusterctl(0, merge, "--match", "te*", "--yes"))
                    .contains("Wrote 1 key from");
            assertThat(check(servers)).contains("Some of its keys were merged at");
            assertThat(servers.clusterctl(0, merge, "--yes")).contains("left 3 keys");
            assertThat(check(servers))
                    .contains("It was merged at")
                    .doesNotContain("set-aside merge");
            assertThat(servers.clusterctl(0, merge, "--dry-run")).contains("was already merged at");
            assertThat(servers.contents()).containsOnlyKeys(before.keySet());
            assertThat(servers.run("GET number") + servers.run("LLEN RPUSH3")).isEqualTo("131");

            Path fetched = temp.resolve("fetched");
            servers.clusterctl(0, merge, "--to", fetched);
            servers.clusterctl(4, merge, "--to", fetched);
            String[] delete = {"set-aside", "delete", merge[2], merge[3]};
            assertThat(servers.clusterctl(10, (Object[]) delete)).contains("even after a merge");
            servers.clusterctl(0, delete, "--dry-run");
            var asked =
                    servers.cli()
                            .runInteractive(
                                    "y\n", Programs.words(delete, "--seed", servers.address()));
            assertThat(asked.out()).as(asked.err()).startsWith("Deleted by-hand-");
            servers.clusterctl(3, (Object[]) merge);

            servers.run("DEL number");
            assertThat(servers.clusterctl(0, "set-aside", "merge", "--file", fetched, "--dry-run"))
                    .contains("deleted or renamed on purpose")
                    .doesNotContain("an unknown time");
            servers.clusterctl(0, "set-aside", "merge", "--file", fetched, "--replace", "--yes");
            assertThat(servers.loads().getLast().subject().action())
                    .isEqualTo(LoadReport.Action.MERGE);
            assertThat(servers.contents()).isEqualTo(before);
        }
    }

    @Test
    void givenPatternsAndExclusions_whenMerged_thenOnlyTheChosenKeysComeBack() throws Exception {
        try (TestServers servers = TestServers.ofOneShard(temp)) {
            loadLibrary(servers, "kept", 1);
            servers.run("SET a1 1", "SET a2 1", "SET b 1", "SET c 1", "SETASIDE SAVE by-hand");
            String[] merge = {
                "set-aside", "merge", servers.address(), awaitCopy(servers, "by-hand"), "--yes"
            };
            servers.run("FLUSHALL", "FUNCTION FLUSH");
            loadLibrary(servers, "kept", 2);

            servers.clusterctl(0, merge, "--match=a*", "--match=b", "--exclude=a2");
            assertThat(servers.run("KEYS *").lines()).containsExactlyInAnyOrder("a1", "b");

            servers.clusterctl(0, merge, "--exclude=a*", "--replace");
            assertThat(servers.run("KEYS *").lines()).containsExactlyInAnyOrder("a1", "b", "c");
            assertThat(servers.run("FCALL kept 0")).isEqualTo("2");
            assertThat(check(servers)).contains("Some of its keys were merged at");
            servers.clusterctl(2, merge, "--exclude=a*", "--to", temp.resolve("fetched"));
        }
    }

    @Test
    void givenACopyWithLibraries_whenMerged_thenTheMissingOnesAreAddedAndTheOthersStay()
            throws Exception {
        try (TestServers servers = TestServers.ofOneShard(temp)) {
            loadLibrary(servers, "lost", 1);
            loadLibrary(servers, "kept", 2);
            servers.run("SET key 1", "SETASIDE SAVE by-hand");
            String copy = awaitCopy(servers, "by-hand");
            servers.run("FLUSHALL", "FUNCTION FLUSH");
            loadLibrary(servers, "kept", 3);

            servers.clusterctl(0, "set-aside", "merge", servers.address(), copy, "--yes");

            assertThat(servers.run("FCALL lost 0")).isEqualTo("1");
            assertThat(servers.run("FCALL kept 0")).isEqualTo("3");
        }
    }

    @Test
    void givenAnEditedAppendOnlyFile_whenMerged_thenOnlyTheResultOfItsLogIsAdded()
            throws Exception {
        try (TestServers servers =
                TestServers.ofOneShard(temp, "--appendonly", "yes", "--appendfsync", "always")) {
            servers.run("RPUSH queue a b", "LPOP queue", "SET gone 1", "DEL gone", "FLUSHALL");
            Path increment =
                    servers.directory(0).resolve("appendonlydir/appendonly.aof.1.incr.aof");
            String edited =
                    Files.readString(increment, ISO_8859_1).replace("*1\r\n$8\r\nFLUSHALL\r\n", "");
            Files.delete(increment);
            Files.writeString(increment, edited, ISO_8859_1);
            servers.run("BGREWRITEAOF", "SET gone again");

            Path fetched = temp.resolve("fetched");
            String[] merge = {"set-aside", "merge"};
            String copy = awaitCopy(servers, "damaged");
            servers.clusterctl(0, merge, servers.address(), copy, "--to", fetched);
            String manifest = fetched.resolve("appendonly.aof.manifest").toString();
            var accept = new ArrayList<>(NodeProgram.command(List.of("-Xmx64m")));
            accept.addAll(List.of("check-aof", "--accept-edit", manifest));
            assertThat(
                            new ProcessBuilder(accept)
                                    .redirectOutput(Redirect.DISCARD)
                                    .start()
                                    .waitFor())
                    .isZero();
            servers.clusterctl(0, merge, "--file", manifest, "--yes");

            assertThat(servers.run("LRANGE queue 0 -1").strip()).isEqualTo("b");
            assertThat(servers.run("GET gone")).isEqualTo("again");
            assertThat(servers.clusterctl(0, merge, "--file", fetched, "--dry-run"))
                    .contains("an unknown time");
        }
    }

    @Test
    void givenACopyThatABackupContains_whenARecoveryHasLoadedThat_thenCheckAdvisesNoMerge()
            throws Exception {
        try (TestServers servers = TestServers.ofOneShard(temp)) {
            Path place = temp.resolve("backups");
            // A node without replicas has no replication history before this.
            servers.clusterctl(0, "backup", place);
            servers.run("SET pending 1", "SETASIDE SAVE recovery");
            String copy = awaitCopy(servers, "recovery");
            servers.run("DEL pending", "SET paid 1");
            servers.clusterctl(0, "backup", place);
            servers.run("CLUSTER DURABILITY HOLD-SLOTS 1 0-16383");

            servers.clusterctl(0, "recover", "--from", place, "--yes");

            assertThat(check(servers))
                    .contains("next: clusterctl set-aside delete " + servers.address() + " " + copy)
                    .doesNotContain("set-aside merge");
        }
    }
}
