// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.Resources;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.service.RehearsalReport;
import dev.dunlin.base.feed.FeedReport;
import dev.dunlin.base.secrets.NodeLogin;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.testkit.Authority;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Ports;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.SystemTest;
import dev.dunlin.testkit.Words;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What followers need in order to run for months: renewed secrets, retries, probes and reports.
@SystemTest
class FollowerServiceTest {
    private static final String RELEASED_RIGHTS =
            "+ping +info +cluster|nodes +cluster|info +replconf +psync +changefeed|state"
                    + " +changefeed|on +changefeed|archived +storedconfig|get +acl|list +config|get"
                    + " +standby|pair +standby|demote +wait +waitaof";

    @AutoClose final Resources open = new Resources();
    @TempDir Path temp;

    /// {@return the status and the body}
    private static String get(int port, String path) throws IOException {
        var connection =
                (HttpURLConnection)
                        URI.create("http://127.0.0.1:" + port + path).toURL().openConnection();
        connection.setReadTimeout((int) TestServers.DEADLINE_MS);
        int status = connection.getResponseCode();
        try (InputStream body =
                status == 200 ? connection.getInputStream() : connection.getErrorStream()) {
            return status + " " + new String(body.readAllBytes(), UTF_8);
        }
    }

    private static String check(TestServers cluster) {
        return cluster.cli().run("check", "--seed", cluster.address()).out();
    }

    private static void awaitFinding(TestServers cluster, String pattern) {
        Await.until(
                pattern,
                TestServers.DEADLINE_MS,
                () -> Pattern.compile(pattern).matcher(check(cluster)).find());
    }

    @Test
    void givenANewPasswordCertificateAndCa_whenConnectionsBreak_thenBothFollowersGoOn()
            throws Exception {
        Authority.Issued tls = new Authority(temp.resolve("tls")).issue("all");
        List<Integer> ports = Ports.free(3);
        TestServers source =
                open.add(
                        TestServers.ofOneShard(
                                temp, "--tls-port", ports.get(2), tls.serverOptions()));
        TestServers standby = open.add(TestServers.ofOneShard(temp));
        source.run("ACL SETUSER follower on >old " + RELEASED_RIGHTS);
        Path password = Files.writeString(temp.resolve("password"), "old");
        String seed = "127.0.0.1:" + ports.get(2);
        Object[] files = {password, tls.ca(), tls.certificate(), tls.key()};
        String own =
                "--password-file %s --node-tls-ca %s --node-tls-cert %s --node-tls-key %s"
                        .formatted(files);
        String other =
                "--from-password-file %s --from-tls-ca %s --from-tls-cert %s --from-tls-key %s"
                        .formatted(files);
        Background archiver =
                open.add(
                        new Background(
                                temp,
                                Map.of(),
                                List.of("archive", temp.resolve("archive"), "--seed", seed),
                                List.of("--user", "follower", "--http-port", ports.get(0)),
                                Words.of(own)));
        Background follower =
                open.add(
                        standby.start(
                                List.of("standby", "follow", "--from", seed),
                                List.of("--from-user", "follower", "--http-port", ports.get(1)),
                                Words.of(other)));
        follower.await(
                "a lone node gets the users", () -> standby.run("ACL USERS").contains("follower"));
        archiver.awaitOutput("made the base backup");

        new Authority(temp.resolve("tls")).issue("all");
        Files.writeString(password, "new");
        source.run(
                "CONFIG SET tls-cert-file " + tls.certificate(),
                "ACL SETUSER follower resetpass >new",
                "CLIENT KILL USER follower",
                "SET after 1");
        long renewedMs = System.currentTimeMillis();

        follower.await("the standby follows", () -> standby.run("EXISTS after").equals("1"));
        archiver.await(
                "the archive goes on",
                () ->
                        FeedReport.parse(source.run("CHANGEFEED STATE")).state().archivedMs()
                                > renewedMs);
        for (int port : ports.subList(0, 2)) {
            Await.until("it is ready", () -> get(port, "/ready").startsWith("200"));
            assertMetricsFitTheAlerts(get(port, "/metrics").substring("200 ".length()));
        }
        Await.until(
                "both report",
                () ->
                        source.run("INFO cluster")
                                        .lines()
                                        .filter(line -> line.contains("state=working"))
                                        .count()
                                == 2);
        awaitFinding(source, "ARCHIVE_ON_NODE_DISK");
        assertThat(check(source).replace("ARCHIVE_ON_NODE_DISK", ""))
                .doesNotContain("FOLLOWER_", "STANDBY_", "ARCHIVE_");

        follower.stop();
        standby.clusterctl(0, "standby", "promote", "--accept-data-loss");
        awaitFinding(standby, "STANDBY_MISSING");
        standby.clusterctl(0, "standby", "end", "--yes");
        assertThat(check(standby)).doesNotContain("STANDBY_");
        // Each option that names a cluster takes a list.
        String down = "127.0.0.1:" + ports.get(1) + ",";
        standby.clusterctl(0, "import", "--from", down + source.address(), "--merge", "--dry-run");
        assertThat(standby.cli().run("check", "--seed", down + standby.address()).out())
                .contains("checks found");
    }

    private static void assertMetricsFitTheAlerts(String page) throws Exception {
        Programs.succeed(Programs.builder("promtool", "check", "metrics"), page);
        for (String file :
                List.of(
                        "../deploy/helm/dunlin/files/alerts.yaml",
                        "../docs/protect/followers.md")) {
            assertThat(
                            Pattern.compile("dunlin_follower_\\w+")
                                    .matcher(Files.readString(Path.of(file)))
                                    .results()
                                    .map(MatchResult::group))
                    .isNotEmpty()
                    .allMatch(name -> page.contains(name + "{"));
        }
    }

    /// Starts an archiver whose store answers every request with this status.
    private Background archiveInto(AtomicInteger status, TestServers source, int port)
            throws IOException {
        HttpServer store =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        store.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        exchange.getRequestBody().readAllBytes();
                        exchange.sendResponseHeaders(status.get(), -1);
                    }
                });
        store.start();
        open.add(() -> store.stop(0));
        Map<String, String> variables =
                Map.of(
                        "AWS_ACCESS_KEY_ID",
                        "test",
                        "AWS_SECRET_ACCESS_KEY",
                        "test",
                        "AWS_EC2_METADATA_DISABLED",
                        "true");
        return open.add(
                new Background(
                        temp,
                        variables,
                        List.of(
                                "archive",
                                "s3://safe/shop",
                                "--seed",
                                source.address(),
                                "--http-port",
                                port),
                        List.of(
                                "--s3-endpoint",
                                "http://127.0.0.1:" + store.getAddress().getPort())));
    }

    @Test
    void
            givenAStoreThatFailsAtTheFirstStart_whenItFinallyRefuses_thenCheckHasTheCauseAfterAFailover()
                    throws Exception {
        TestServers source = open.add(TestServers.ofOneShard(temp));
        TestServers replica = open.add(TestServers.ofReplica(temp, source));
        var status = new AtomicInteger(400);
        int port = Ports.free();
        Background archiver = archiveInto(status, source, port);

        archiver.await(
                "/ready has the cause",
                () -> get(port, "/ready").matches("(?s)503 .*status 400.*"));
        assertThat(get(port, "/live")).startsWith("200");
        status.set(403);
        archiver.ending(ExitCode.DENIED.status());
        source.close();
        replica.run("CLUSTER FAILOVER TAKEOVER");
        awaitFinding(replica, "(FOLLOWER_FAILING|ARCHIVE_EMPTY).*status 403");

        var servers =
                open.add(
                        new Servers(
                                List.of(source.address(), replica.address()),
                                new NodeLogin("", "", null, null),
                                Duration.ZERO));
        var rehearsal = new RehearsalReport(servers, new Progress(_ -> {}));
        rehearsal.failed(Duration.ZERO, new IOException("no base"));
        assertThat(check(replica)).containsPattern("REHEARSAL_FAILED.*no base");
        rehearsal.passed(Instant.EPOCH, Duration.ofMillis(1500), 7);
        assertThat(check(replica))
                .contains("7 keys as of 1970-01-01T00:00:00Z in 1.5 s")
                .doesNotContain("REHEARSAL_FAILED");
        replica.clusterctl(0, "archive", "--end");
        assertThat(check(replica)).doesNotContain("FOLLOWER_", "ARCHIVE_", "REHEARSAL_");
    }

    @Test
    void givenASeedThatNeverAnswers_whenTheWaitIsOver_thenOnlyAFollowerWithProbesGoesOn()
            throws Exception {
        List<Integer> ports = Ports.free(2);
        List<Object> command =
                List.of("archive", temp, "--wait", 0, "--seed", "127.0.0.1:" + ports.get(0));
        Background plain = open.add(new Background(temp, Map.of(), command));
        Background probed =
                open.add(new Background(temp, Map.of(), command, "--http-port", ports.get(1)));

        plain.ending(ExitCode.PRECONDITION.status());
        probed.await(
                "/ready has the cause",
                () -> get(ports.get(1), "/ready").startsWith("503 no server answers"));
        probed.stop();
    }

    @Test
    @Tag(Repetition.TAG)
    void givenAStoreThatNeverWorks_whenAMinuteHasPassed_thenTheArchiveIsFailingAndEmpty()
            throws Exception {
        TestServers source = open.add(TestServers.ofOneShard(temp));
        Background archiver = archiveInto(new AtomicInteger(400), source, Ports.free());

        Await.until(
                "it stalls",
                TestServers.DEADLINE_MS,
                () -> source.run("INFO cluster").contains("state=stalled"));
        awaitFinding(source, "FOLLOWER_FAILING.*status 400");
        archiver.close();
        awaitFinding(source, "ARCHIVE_EMPTY.*status 400");
    }

    @Test
    @Tag(Repetition.TAG)
    void givenAPasswordFileThatWasNotRenewed_whenNoConnectionBreaks_thenItIsAFindingUntilItIs()
            throws Exception {
        TestServers source = open.add(TestServers.ofOneShard(temp));
        source.run("ACL SETUSER follower on >old " + RELEASED_RIGHTS);
        Path password = Files.writeString(temp.resolve("password"), "old");
        Background archiver =
                open.add(
                        source.start(
                                "archive",
                                temp.resolve("archive"),
                                "--user",
                                "follower",
                                "--password-file",
                                password));
        archiver.awaitOutput("made the base backup");

        source.run("ACL SETUSER follower resetpass >new");
        Await.until(
                "it reports",
                TestServers.DEADLINE_MS,
                () -> source.run("INFO cluster").contains("WRONGPASS"));
        awaitFinding(source, "FOLLOWER_FAILING.*new connections fail.*WRONGPASS");
        Files.writeString(password, "new");
        archiver.await("it is resolved", () -> !source.run("INFO cluster").contains("problem="));
    }

    @Test
    @Tag(Repetition.TAG)
    void givenItsOnlySeedLeavesTheCluster_whenThatGoesOnRunning_thenTheArchiverFollowsTheOthers()
            throws Exception {
        TestServers seed = open.add(TestServers.ofOneShard(temp));
        TestServers other = open.add(TestServers.ofReplica(temp, seed));
        Background archiver =
                open.add(seed.start("archive", temp.resolve("archive")))
                        .awaitOutput("made the base backup");
        other.run("CLUSTER FAILOVER TAKEOVER");
        Await.until(
                "the seed is a replica", () -> seed.run("INFO replication").contains("role:slave"));
        other.run("CLUSTER FORGET " + seed.run("CLUSTER MYID"));
        seed.run("CLUSTER RESET HARD");
        // A node that is not listed is forgotten after 30 s.
        long laterMs = System.currentTimeMillis() + 40_000;

        Await.until(
                "the archive goes on",
                TestServers.DEADLINE_MS,
                () ->
                        FeedReport.parse(other.run("CHANGEFEED STATE")).state().archivedMs()
                                > laterMs);
        archiver.stop();
        assertThat(other.run("INFO cluster")).contains("state=exited");
    }
}
