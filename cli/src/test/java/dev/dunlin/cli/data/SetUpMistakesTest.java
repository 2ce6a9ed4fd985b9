// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.cli.Cli;
import dev.dunlin.testkit.Authority;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// After a mistake, the guide's cluster is either NOT READY, or it serves writes while each node is killed and restarted.
@SystemTest
@Tag(Repetition.TAG)
class SetUpMistakesTest {
    private static final int LAST = GuideCluster.SIZE - 1;

    @TempDir Path temp;
    private GuideCluster cluster;

    private interface Change {
        void make() throws IOException;
    }

    @BeforeEach
    void startNodes() throws IOException {
        cluster = new GuideCluster(temp);
        for (int node = 0; node <= LAST; node++) {
            cluster.start(node);
        }
    }

    @AfterEach
    void stopNodes() {
        cluster.close();
    }

    private void followGuide() {
        assertThat(cluster.create().status()).isZero();
        cluster.must("config set maxmemory=100mb --yes");
        cluster.must("durability lossless --yes");
        cluster.must("user set app +@all --new-password-file server0/password --yes");
        awaitReady();
    }

    private Cli.Result checklist() {
        return cluster.clusterctl("check --production --skip backups,rehearsal");
    }

    private void awaitReady() {
        Await.until(
                "READY",
                TestServers.DEADLINE_MS,
                () -> checklist().status() == 0,
                () -> checklist().out());
    }

    private void restartEach() throws IOException {
        for (int node = 0; node <= LAST; node++) {
            cluster.kill(node);
            Await.until(
                    "writes without node " + node, TestServers.DEADLINE_MS, cluster::servesWrites);
            cluster.start(node);
            awaitReady();
        }
        Await.until("writes at the end", TestServers.DEADLINE_MS, cluster::servesWrites);
    }

    private void notReady(String finding, Change mistake, Change undo) throws IOException {
        mistake.make();
        Cli.Result result = checklist();
        assertThat(result.out()).contains(finding, "NOT READY");
        assertThat(result.status()).isEqualTo(5);
        undo.make();
        awaitReady();
    }

    private void inFiles(String finding, Change mistake) throws IOException {
        notReady(
                finding,
                mistake,
                () -> {
                    cluster.install(LAST);
                    reload(LAST);
                });
    }

    private void stored(String finding, String name, Object value) throws IOException {
        notReady(
                finding,
                () -> cluster.must("config set " + name + "=" + value + " --yes"),
                () -> cluster.must("config unset " + name + " --yes"));
    }

    private void send(int node, String command) {
        assertThat(cluster.ask(node, command)).matches("[+:].*");
    }

    private void reload(int node) {
        send(node, "CONFIG SET tls-cert-file ../node.crt");
    }

    private void certify(String options, String... names) throws IOException {
        cluster.certify(LAST, cluster.authority.issueWith("node", options, names));
    }

    @Test
    void givenMistakes_whenChecked_thenTheClusterIsNotReadyOrSurvivesRestarts() throws IOException {
        followGuide();
        inFiles(
                "BUS_PROBE_FAILED",
                () -> cluster.write(LAST, "bus.secret", "not " + GuideCluster.SECRET));
        inFiles("CERTIFICATE_UNFIT", () -> certify("-addext extendedKeyUsage=serverAuth"));
        inFiles("CERTIFICATE_UNFIT", () -> certify("-addext extendedKeyUsage=clientAuth"));
        inFiles("CERTIFICATE_EXPIRING", () -> certify("-days 1"));
        inFiles("ADDRESS_NOT_IN_CERTIFICATE", () -> certify("", "IP:192.0.2.1"));
        Authority.Issued other = new Authority(temp.resolve("other")).issue("node");
        inFiles(
                "BUS_PROBE_FAILED",
                () ->
                        cluster.append(
                                LAST,
                                "tls-cert-file "
                                        + other.certificate()
                                        + "\ntls-key-file "
                                        + other.key()));
        inFiles(
                "BUS_PROBE_FAILED",
                () -> cluster.write(LAST, "ca.crt", Files.readString(other.ca())));
        inFiles(
                "START_WOULD_FAIL",
                () -> cluster.write(LAST, "node.key", Files.readString(other.key())));
        inFiles("START_WOULD_FAIL", () -> Files.delete(cluster.file(LAST, "password")));
        inFiles("START_WOULD_FAIL", () -> cluster.append(LAST, "max-memory 1gb"));
        inFiles(
                "REPLICATION_PROBE_FAILED",
                () -> cluster.append(LAST, "masterauth-file ../bus.secret"));
        inFiles("REPLICATION_PROBE_FAILED", () -> cluster.append(LAST, "tls-replication no"));
        inFiles(
                "REPLICAS_WOULD_BE_REFUSED",
                () -> cluster.append(LAST, "requirepass-file ../bus.secret"));
        inFiles(
                "REPLICAS_WOULD_BE_REFUSED",
                () -> cluster.append(LAST, "user default on ~* +@all -psync"));
        inFiles("SETTINGS_NOT_SAVED", () -> cluster.append(LAST, "cluster-config-file other.conf"));
        notReady(
                "LOGIN_NOT_SAVED",
                () -> send(LAST, "ACL SETUSER job on >job"),
                () -> send(LAST, "ACL DELUSER job"));
        notReady(
                "SETTINGS_NOT_SAVED",
                () -> send(LAST, "CONFIG SET cluster-replica-no-failover yes"),
                () -> send(LAST, "CONFIG SET cluster-replica-no-failover no"));
        stored("MIN_REPLICAS_TOO_HIGH", "min-replicas-to-write", 1);
        stored("SLOW_FAILOVER", "cluster-node-timeout", 600_000);
        stored("AOF_NEVER_REWRITTEN", "auto-aof-rewrite-percentage", 0);

        // These pass, so the cluster must survive them.
        cluster.write(
                1, "bus.secret", "a rotation that was left unfinished\n" + GuideCluster.SECRET);
        cluster.write(2, "password", "\uFEFF" + GuideCluster.PASSWORD + "\r\n");
        cluster.append(3, "maxmemory 1");
        cluster.certify(4, cluster.authority.issue("never-reloaded"));
        awaitReady();
        restartEach();
    }

    @Test
    void givenRoutineWork_whenCheckedAfterEachStep_thenNothingIsFound() throws IOException {
        followGuide();
        for (String secrets :
                List.of(
                        GuideCluster.SECRET + "\nthe second secret of the bus",
                        "the second secret of the bus")) {
            for (int node = 0; node <= LAST; node++) {
                cluster.write(node, "bus.secret", secrets);
                cluster.certify(node, cluster.authority.issue("node"));
                reload(node);
                send(node, "CONFIG SET cluster-bus-secret-file ../bus.secret");
                assertThat(checklist().out()).contains("\nREADY");
            }
        }
        for (String passwords :
                List.of(
                        GuideCluster.PASSWORD + "\nsecond",
                        "second\n" + GuideCluster.PASSWORD,
                        "second")) {
            for (int node = 0; node <= LAST; node++) {
                int changed = node;
                cluster.write(node, "password", passwords);
                Await.until("it is read", () -> cluster.ask(changed, "AUTH second").equals("+OK"));
            }
            awaitReady();
        }
        cluster.must("config set maxmemory=200mb --yes");
        send(LAST, "CONFIG REWRITE");
        assertThat(checklist().out()).contains("\nREADY");
        cluster.must("check --fail-on warn");
    }

    @Test
    void givenAnotherBusSecret_whenCreatedOrRestarted_thenEachCommandNamesIt() throws IOException {
        cluster.write(LAST, "bus.secret", "not " + GuideCluster.SECRET);
        send(LAST, "CONFIG SET cluster-bus-secret-file ../bus.secret");
        assertThat(cluster.create().err()).contains("no bus secret in common", "workflow retry");
        cluster.install(LAST);
        String again = cluster.create().err();
        assertThat(again).contains("workflow retry").doesNotContain("reset hard");
        cluster.must(again.replaceAll("(?s).*(workflow retry \\S+).*", "$1"));

        cluster.kill(LAST);
        cluster.write(LAST, "bus.secret", "not " + GuideCluster.SECRET);
        cluster.start(LAST);
        Await.until(
                "it has failed",
                () ->
                        Stream.of("NODE_FAILED", "runs, but its bus links are refused")
                                .allMatch(cluster.clusterctl("check").out()::contains));
        assertThat(cluster.clusterctl("check").out())
                .contains("BUS_LINK_REFUSED", "no bus secret in common")
                .doesNotContain("remove-node", "start it again");
        assertThat(cluster.clusterctl("support-bundle -").out())
                .contains("bus_refusal_0", "\"SECRET\"", "BUS_FAILS", "tls_certificate_expiry_time")
                .doesNotContain(GuideCluster.SECRET);
        cluster.install(LAST);
        Await.until("it has rejoined", () -> cluster.clusterctl("check").status() == 0);
    }
}
