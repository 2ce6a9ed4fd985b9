// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A primary without a replica loses its append-only file, and keeps nodes.conf.
@SystemTest
class RestartLossTest {
    @TempDir private Path temp;
    @AutoClose private TestServers shop;
    private Path place;

    @BeforeEach
    void start() throws Exception {
        shop = TestServers.ofOneShard(temp, "--appendonly", "yes", "--appendfsync", "always");
        place = temp.resolve("backups");
        shop.run("SET order:1 open", "SET order:2 open");
        Await.until("it has recorded its keys", () -> Files.exists(served()));
    }

    private Path served() {
        return shop.directory(0).resolve("nodes.conf.served");
    }

    private void loseFiles() throws Exception {
        shop.kill();
        Files.move(
                shop.directory(0).resolve("appendonlydir"),
                Files.createTempDirectory(temp, "lost").resolve("files"));
        shop.restart();
        Await.until("it reports the loss", () -> shop.run("INFO").contains("restart_loss_0"));
    }

    private JsonNode json(Object... arguments) throws IOException {
        return new ObjectMapper()
                .readTree(
                        shop.cli()
                                .run(
                                        Programs.words(
                                                arguments, "-o", "json", "--seed", shop.address()))
                                .out());
    }

    /// Runs the remedy of the first finding as it is printed. {@return its output}
    private String followAdvice(String... more) throws IOException {
        JsonNode finding = json("check").findPath("findings").get(0);
        assertThat(finding.path("id").asText()).isEqualTo("DATA_LOST");
        List<String> words =
                finding.path("remedyArguments")
                        .valueStream()
                        .map(JsonNode::asText)
                        .skip(1)
                        .map(word -> word.equals("PATTERN") ? "order:1" : word)
                        .toList();
        var result = shop.cli().run(Programs.words(words.toArray(), more));
        assertThat(result.status()).as(result.err()).isZero();
        return result.out() + result.err();
    }

    @Test
    void givenABackup_whenLaterBackupsArePruned_thenItStaysUntilTheAdviceHasLoadedIt()
            throws Exception {
        shop.clusterctl(0, "backup", place);
        loseFiles();
        shop.run("SET order:2 paid");

        assertThat(shop.clusterctl(5, "check", "--copies"))
                .contains("DATA_LOST", "without its data", "before loss")
                .doesNotContain("newest");
        assertThat(json("recover", "--from", place).findPath("warnings").toString())
                .contains("without its data", "--only-missing");
        assertThat(shop.clusterctl(5, "recover", "--from", place)).contains("nothing was loaded");
        assertThat(shop.clusterctl(0, "backup", place, "--keep", 1))
                .contains("lacks the lost writes")
                .doesNotContain("Deleted");
        assertThat(shop.clusterctl(0, "backup", place, "--keep", 1)).containsOnlyOnce("Deleted");
        assertThat(shop.clusterctl(4, "restore", place, "--only-missing")).contains("is held");
        shop.clusterctl(0, "restore", place, "--only-missing", "--accept", "held-backup");
        shop.kill();
        shop.restart();

        assertThat(followAdvice()).contains("DATA_LOST stays");

        assertThat(shop.run("GET order:1") + shop.run("GET order:2")).isEqualTo("openpaid");
        assertThat(json("backup", place, "--keep", 1).findPath("deleted")).hasSize(1);
        assertThat(followAdvice()).contains("Would write 1 key");
        shop.clusterctl(0, "accept-data-loss", shop.address(), "--yes");
        shop.clusterctl(0, "check");
        JsonNode resolved = json("backup", place, "--keep", 1);
        assertThat(resolved.findPath("deleted")).hasSize(1);
        assertThat(resolved.path("holds").findValuesAsText("kind")).containsExactly("loss");
    }

    @Test
    void givenAnArchiveThatGoesOn_whenTheAdviceIsFollowed_thenTheLastWritesAreBack()
            throws Exception {
        try (Background archive =
                shop.start("archive", place).awaitOutput("made the base backup")) {
            shop.run("SET order:3 open");
            Instant written = Instant.now();
            Await.until(
                    "the archive has that write",
                    () ->
                            shop.cli()
                                            .run(
                                                    Programs.words(
                                                            "restore",
                                                            place,
                                                            "--to-time",
                                                            written,
                                                            "--flush",
                                                            "--dry-run",
                                                            "--seed",
                                                            shop.address()))
                                            .status()
                                    == 0);
            Await.until(
                    "the node has stored the location",
                    () -> Files.exists(shop.directory(0).resolve("nodes.conf.copies")));
            loseFiles();
            shop.run("SET order:4 paid");
            Await.until(
                    "the archive has the emptied shard",
                    () ->
                            json("restore", place, "--to-time", "latest", "--flush", "--dry-run")
                                            .at("/preview/keysAfter/count")
                                            .asInt()
                                    == 1);

            followAdvice();
            archive.stop();
        }

        assertThat(shop.run("GET order:3") + shop.run("GET order:4")).isEqualTo("openpaid");
        assertThat(shop.run("DBSIZE")).isEqualTo("4");
        assertThat(shop.run("INFO")).doesNotContain("restart_loss_0");
    }

    @Test
    void givenAMemberThatIsDown_whenBackupsArePruned_thenThoseFromBeforeItsOutageStay()
            throws Exception {
        shop.clusterctl(0, "backup", place);
        shop.run("CONFIG SET cluster-node-timeout 1000");
        TestServers.ofReplica(temp, shop).close();
        Await.until("it is suspected", () -> shop.run("CLUSTER NODES").contains("fail"));

        assertThat(shop.clusterctl(0, "backup", place, "--keep", 1))
                .contains("a node is down")
                .doesNotContain("Deleted");
        assertThat(shop.clusterctl(0, "backup", place, "--keep", 1)).containsOnlyOnce("Deleted");
    }

    @Test
    void givenALossThatIsAcceptedAtOnce_whenBackupsArePruned_thenTheLastOneBeforeItIsHeld()
            throws Exception {
        shop.clusterctl(0, "backup", place, "--keep", 1);
        loseFiles();
        shop.run("SET order:3 open", "SET order:4 open");
        shop.clusterctl(0, "accept-data-loss", shop.address(), "--yes");

        assertThat(shop.clusterctl(0, "backup", place, "--keep", 1))
                .contains("is held until", "from before a loss of data")
                .doesNotContain("Deleted", "lacks the lost writes");
    }

    @Test
    void givenNoBackup_whenTheLossIsAccepted_thenCheckPassesAlsoAfterARestart() throws Exception {
        loseFiles();

        assertThat(followAdvice("--yes")).contains("It had", "no key is changed");

        shop.run("SET order:3 open");
        Await.until(
                "it has stored that",
                () -> Files.exists(served()) && !Files.readString(served()).contains("lost"));
        shop.kill();
        shop.restart();
        assertThat(shop.clusterctl(0, "check")).doesNotContain("DATA_LOST");
        shop.clusterctl(4, "accept-data-loss", shop.address(), "--yes");
    }
}
