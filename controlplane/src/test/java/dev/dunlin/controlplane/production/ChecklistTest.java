// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.production;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.ClusterNodesParser;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.base.service.Problem;
import dev.dunlin.base.service.ReceivedReport;
import dev.dunlin.base.service.ServiceReport;
import dev.dunlin.controlplane.health.Finding;
import dev.dunlin.controlplane.health.HealthChecks;
import dev.dunlin.controlplane.health.Remedy;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot.Report;
import dev.dunlin.controlplane.nodeclient.NodeDetails;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.nodeclient.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Each test begins with three shards on three machines, with a replica each, which pass every item.
class ChecklistTest {
    private static final long NOW_MS = 100 * 86_400_000L;

    private final Map<String, String> info =
            pairs(
                    "aof_enabled=1 maxmemory=1000000000 total_system_memory=4000000000 maxmemory_policy=noeviction"
                            + " cluster_voters=all dunlin_version=1 data_time_ms=1 backup_max_age=172800"
                            + " backup_last_success_time=8640000 server_time_usec=8640000000000");
    private final Map<String, String> settings =
            pairs(
                    "port=0 tls-port=6379 tls-cluster=yes tls-replication=yes tls-auth-clients=no appendfsync=everysec"
                            + " cluster-bus-secret-file=bus enable-debug-command=no enable-protected-configs=local");
    private final List<String> users = new ArrayList<>(List.of("user default on #0a ~* +@all"));
    private List<String> places = List.of("/a", "/b", "/c", "/b", "/c", "/a");
    private String hostname = "";
    private long rehearsedMs = NOW_MS;
    private ServiceReport.Result rehearsed = ServiceReport.Result.NONE;
    private Map<String, String> ofOneReplica = Map.of();
    private int down = -1;
    private int denying = -1;
    private Reply probe = probe();

    private static Reply probe(String... rows) {
        return new Reply.Array(
                Stream.concat(Stream.of("CERTIFICATE_EXPIRY/9999999/"), Stream.of(rows))
                        .map(row -> array(Stream.of(row.split("/", -1))))
                        .toList());
    }

    private static Map<String, String> pairs(String text) {
        var pairs = new HashMap<String, String>();
        Stream.of(text.split(" ", -1))
                .map(pair -> pair.split("=", 2))
                .forEach(pair -> pairs.put(pair[0], pair[1]));
        return pairs;
    }

    private List<ClusterNode> view(int self) {
        var text = new StringBuilder();
        for (int node = 0; node < places.size(); node++) {
            text.append(
                    "%s 192.0.2.%d:6379@16379%s %s%s 0 0 %d connected%s\n"
                            .formatted(
                                    ("" + (node + 1)).repeat(40),
                                    node + 1,
                                    hostname,
                                    node == self ? "myself," : "",
                                    node < 3
                                            ? "master -"
                                            : "slave " + ("" + (node % 3 + 1)).repeat(40),
                                    node % 3 + 1,
                                    node < 3
                                            ? List.of(" 0-5460", " 5461-10922", " 10923-16383")
                                                    .get(node)
                                            : ""));
        }
        return ClusterNodesParser.parse(text.toString());
    }

    private List<Checklist.Item> run() {
        var reports = new HashMap<HostPort, Report>();
        var details = new HashMap<HostPort, NodeDetails>();
        var rehearsal =
                new ServiceReport(
                        ServiceReport.Service.REHEARSAL,
                        "",
                        ServiceReport.State.EXITED,
                        List.of(),
                        rehearsed);

        Reply denied = new Reply.Failed("NOPERM");
        for (int node = 0; node < places.size(); node++) {
            HostPort address = Objects.requireNonNull(view(node).get(node).address());
            var own = new HashMap<>(info);
            var directives = new HashMap<>(settings);
            if (node == 4) {
                own.putAll(ofOneReplica);
                directives.putAll(ofOneReplica);
            }
            Reply config =
                    array(
                            directives.entrySet().stream()
                                    .flatMap(each -> Stream.of(each.getKey(), each.getValue())));
            own.put("announced_location", places.get(node));
            own.putIfAbsent(
                    "service_0", new ReceivedReport(rehearsal, rehearsedMs, rehearsedMs).encode());
            reports.put(
                    address,
                    node == down
                            ? new Report.Silent(
                                    new NodeException(
                                            address, NodeException.Reason.TIMEOUT, "no answer"))
                            : new Report.Answered(view(node), own, Map.of("cluster_state", "ok")));
            details.put(
                    address,
                    node == denying
                            ? new NodeDetails(denied, denied, denied, denied)
                            : new NodeDetails(
                                    config,
                                    array(users.stream()),
                                    new Reply.Nil(),
                                    node == 4 ? probe : probe()));
        }
        var snapshot = new ClusterSnapshot(new Topology(view(0)), reports);
        return Checklist.run(snapshot, details, HealthChecks.run(snapshot, false));
    }

    private static Reply array(Stream<String> texts) {
        return new Reply.Array(texts.<Reply>map(Reply.Text::new).toList());
    }

    /// {@return each item that does not pass, with its reasons}
    private String open() {
        return run().stream()
                .filter(item -> !item.result().equals("pass"))
                .flatMap(item ->
                        item.remarks().stream()
                                .filter(remark -> remark.fails() || remark.isUnknown())
                                .map(remark -> item.name() + ":" + remark.id()))
                .distinct()
                .collect(Collectors.joining(" "));
    }

    private List<String> remedies() {
        return run().stream()
                .flatMap(item -> item.remarks().stream())
                .filter(Remark::fails)
                .map(remark -> remark.remedy().line())
                .toList();
    }

    @Test
    void givenAnExpectedLoss_whenTheHealthItemPasses_thenItStillShowsTheLoss() {
        var loss =
                new Finding(
                        Finding.Check.DATA_LOST,
                        Finding.Severity.INFO,
                        "node",
                        "lost",
                        Remedy.NONE);
        var snapshot = new ClusterSnapshot(new Topology(view(0)), Map.of());

        Checklist.Item health = Checklist.run(snapshot, Map.of(), List.of(loss)).getFirst();

        assertThat(health.result()).isEqualTo("pass");
        assertThat(health.remarks()).map(Remark::id).containsExactly("DATA_LOST");
    }

    @Test
    void givenACacheWithoutFiles_whenSyncsLeaveDumps_thenTheRestartItemFails() {
        info.putAll(pairs("aof_enabled=0 save_points=0 rdb_leftover_file=1"));
        settings.put("rdb-del-sync-files", "no");
        assertThat(open()).contains("restart:SYNC_FILE_KEPT", "restart:LEFTOVER_DUMP_FILE");

        settings.put("rdb-del-sync-files", "yes");
        info.put("rdb_leftover_file", "0");
        assertThat(open()).isEqualTo("persistence:AOF_OFF");
    }

    @Test
    void givenNoPassword_whenChecked_thenTheRemedyAddsOneWithoutDowntime() {
        users.set(0, "user default on nopass ~* +@all");
        assertThat(run().stream().flatMap(item -> item.remarks().stream()).filter(Remark::fails))
                .singleElement()
                .extracting(remark -> remark.remedy().note(), STRING)
                .containsSubsequence("masterauth", "requirepass")
                .doesNotContain("restart all nodes");
    }

    @Test
    void givenOneNodeThatDoesNotSync_whenChecked_thenTheRemedyWeakensNoOther() {
        settings.put("appendfsync", "always");
        ofOneReplica = pairs("appendfsync=no");
        assertThat(remedies()).containsExactly("clusterctl config set appendfsync=always");
    }

    @Test
    void givenAReplicaWithAWrongRunningPassword_whenChecked_thenFailoverIsOpen() {
        info.putAll(pairs("login_required=1 masterauth_set=1 masterauth_accepted=1"));
        assertThat(open()).isEmpty();
        ofOneReplica = pairs("masterauth_accepted=0");
        assertThat(open()).isEqualTo("failover:WRONG_MASTERAUTH");
    }

    @ParameterizedTest
    @CsvSource({
        "maxmemory_policy=allkeys-lru, ''",
        "enable-debug-command=yes, debug:DEBUG_ENABLED",
        "enable-protected-configs=yes, debug:DEBUG_ENABLED",
        "tls-port=0, tls:TLS_OFF",
        "port=6380, tls:PLAIN_PORT",
        "primary-port=6380, tls:PLAIN_PORT",
        "standalone-port=6383, tls:PLAIN_PORT",
        "tls-replication=no, tls:PLAIN_LINKS",
        "cluster-bus-secret-file=, ''",
        "cluster-bus-secret-file= tls-cluster=no, tls:PLAIN_LINKS bus:BUS_OPEN",
        "cluster-bus-secret-file= tls-auth-clients=optional, bus:BUS_OPEN_TO_CLIENTS",
        "aof_enabled=0, persistence:AOF_OFF",
        "appendfsync=no, persistence:AOF_NOT_SYNCED",
        "appendonly=yes auto-aof-rewrite-percentage=0, persistence:AOF_NEVER_REWRITTEN",
        "min-replicas-to-write=1, failover:MIN_REPLICAS_TOO_HIGH",
        "min-replicas-to-write=1 min-replicas-max-lag=0, ''",
        "cluster-replica-no-failover=yes, failover:NO_CANDIDATE",
        "cluster-node-timeout=600000, failover:SLOW_FAILOVER",
        "maxmemory=0, memory:NO_MEMORY_LIMIT",
        "maxmemory=1700000000, memory:MEMORY_OVERCOMMITTED",
        "total_system_memory=0, memory:NOT_CHECKED",
        "cluster_voters=primaries, placement:SINGLE_POINT_OF_FAILURE",
        "backup_last_success_time=0, backups:NO_BACKUP",
        "backup_last_success_time=1, backups:BACKUP_OLD",
        "backup_last_success_time=1 backup_max_age=0, backups:NOT_CHECKED",
        "backup_last_success_time=0 archive_lag_ms=900, ''",
        "archive_lag_ms=90000, backups:ARCHIVE_LAGGING",
        "service_0=, rehearsal:NOT_CHECKED",
        "service_0= archive_lag_ms=900, rehearsal:NO_REHEARSAL",
        "'uptime_in_seconds=9 bus_refusal_0=addr=192.0.2.1:16379,cause=SECRET,count=3,age_ms=5', health:BUS_LINK_REFUSED",
        "'uptime_in_seconds=1 bus_refusal_0=addr=192.0.2.1:16379,cause=CLOSED,count=3,age_ms=5000', ''",
        "'uptime_in_seconds=9 bus_refusal_0=addr=192.0.2.99:16379,cause=SECRET,count=3,age_ms=5', ''",
        "file_awaiting_repair=1, health:FILES_DAMAGED"
    })
    void givenOneChange_whenChecked_thenOnlyItsItemIsOpen(String change, String expected) {
        info.putAll(pairs(change));
        settings.putAll(pairs(change));
        assertThat(open()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "app on nopass ~* +get, no, authentication:NO_PASSWORD",
        "app on nopass -@all (~* +get), optional, authentication:NO_PASSWORD",
        "app on nopass ~* +get, yes, ''",
        "app off nopass ~* +@all, no, ''",
        "nopass on #0a ~* +@all, no, ''",
        "probe on nopass -@all +ping, no, ''"
    })
    void givenAUser_whenChecked_thenItFailsIfItNeedsNoLogin(
            String user, String certificates, String expected) {
        users.add("user " + user);
        settings.put("tls-auth-clients", certificates);
        assertThat(open()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "/a /a /a /a /a /a, placement:SINGLE_POINT_OF_FAILURE",
        "/a /b /c /a /c /b, placement:SHARED_HOST placement:SINGLE_POINT_OF_FAILURE",
        "x/a x/b x/c y/d y/e y/f, placement:SINGLE_POINT_OF_FAILURE",
        "x/a x/b x/c x/d x/e x/f, ''",
        "/a /b /c, failover:TOO_FEW_REPLICAS placement:SINGLE_POINT_OF_FAILURE"
    })
    void givenPlaces_whenChecked_thenEachLossMustBeSurvived(String locations, String expected) {
        info.put("maxmemory", "100000000");
        places = List.of(locations.split(" ", -1));
        assertThat(open()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "START_FAILS//why, restart:START_WOULD_FAIL",
        "BUS_FAILS/192.0.2.1:6379/why, restart:BUS_PROBE_FAILED",
        "REPLICATION_FAILS/192.0.2.1:6379/why, restart:REPLICATION_PROBE_FAILED",
        "REPLICAS_REFUSED//why, restart:REPLICAS_WOULD_BE_REFUSED",
        "LOGIN_CHANGES/app/why, restart:LOGIN_NOT_SAVED",
        "SETTING_CHANGES/dir/, restart:SETTINGS_NOT_SAVED",
        "SETTING_CHANGES/loglevel/, ''",
        "CERTIFICATE_UNFIT//why, certificates:CERTIFICATE_UNFIT",
        "ADDRESS_UNNAMED/192.0.2.5/, certificates:ADDRESS_NOT_IN_CERTIFICATE",
        "CERTIFICATE_EXPIRY/8726400/, certificates:CERTIFICATE_EXPIRING",
        "OF_A_LATER_RELEASE//, certificates:NOT_CHECKED restart:NOT_CHECKED"
    })
    void givenOneResultOfAProbe_whenChecked_thenOnlyItsItemIsOpen(String row, String expected) {
        probe = probe(row);
        assertThat(open()).isEqualTo(expected);
    }

    @Test
    void givenAnItemThrows_whenChecked_thenItIsUnknownAndLaterItemsRun() {
        probe = probe("CERTIFICATE_EXPIRY/no number/", "START_FAILS//why");
        assertThat(open()).isEqualTo("certificates:NOT_CHECKED restart:START_WOULD_FAIL");
    }

    @Test
    void givenANodeWithoutProbes_whenChecked_thenTheirItemsAreUnknown() {
        probe = new Reply.Failed("ERR unknown subcommand 'PROBE'");
        assertThat(open()).isEqualTo("certificates:NOT_CHECKED restart:NOT_CHECKED");
    }

    @Test
    void givenTwoReplicasShareAMachine_whenWritesNeedOne_thenItsLossFails() {
        settings.put("min-replicas-to-write", "1");
        places = List.of("/a", "/b", "/c", "/d", "/e", "/f", "/g", "/h", "/i");
        assertThat(open()).isEmpty();
        places = List.of("/a", "/b", "/c", "/d", "/e", "/f", "/d", "/h", "/i");
        assertThat(open()).contains("placement:MIN_REPLICAS_TOO_HIGH");
    }

    @Test
    void givenARehearsalOfNoKeys_whenChecked_thenANoteSaysSo() {
        rehearsed = new ServiceReport.Result(NOW_MS, 1, 0);
        assertThat(run().getLast().remarks()).map(Remark::id).containsExactly("REHEARSAL_EMPTY");
    }

    @Test
    void givenARefusedReplica_whenChecked_thenTheFindingHasTheReason() {
        info.putAll(pairs("role=slave master_link_status=down master_link_error=AUTH_REFUSED"));
        assertThat(run().getFirst().remarks().toString())
                .contains("the last error: AUTH_REFUSED", "masterauth");
    }

    @Test
    void givenAnOldRehearsal_whenChecked_thenItFails() {
        rehearsedMs = NOW_MS - TimeUnit.DAYS.toMillis(35);
        assertThat(open()).isEmpty();
        rehearsedMs--;
        assertThat(open()).isEqualTo("rehearsal:REHEARSAL_OLD");
    }

    @ParameterizedTest
    @CsvSource({
        "GAP, backups:ARCHIVE_GAP",
        "SPACE, backups:ARCHIVE_SHORT_OF_SPACE",
        "SHARED_DISK, backups:ARCHIVE_ON_NODE_DISK",
        "LIMIT, ''"
    })
    void givenAProblemOfTheArchive_whenChecked_thenTheBackupsFailUnlessItIsHarmless(
            Problem.Kind kind, String expected) {
        var report =
                new ServiceReport(
                        ServiceReport.Service.ARCHIVE,
                        "p",
                        ServiceReport.State.WORKING,
                        List.of(new Problem(kind, "the cause", "")),
                        ServiceReport.Result.NONE);
        long nowMs = Long.parseLong(info.getOrDefault("server_time_usec", "0")) / 1000;
        info.put("service_1", new ReceivedReport(report, nowMs, nowMs).encode());
        assertThat(open()).isEqualTo(expected);
    }

    @Test
    void givenAServerThatRecordsNoRehearsal_whenChecked_thenTheItemIsUnknown() {
        info.putAll(pairs("service_0= archive_lag_ms=900"));
        info.remove("data_time_ms");
        assertThat(open()).isEqualTo("rehearsal:NOT_CHECKED");
    }

    @Test
    void givenOneNodeIsDown_whenChecked_thenNoItemPasses() {
        down = 4;
        assertThat(run()).map(Checklist.Item::result).containsOnly("fail", "unknown");
        info.put("backup_last_success_time", "0");
        assertThat(open()).contains("backups:NOT_CHECKED").doesNotContain("NO_BACKUP");
    }

    @Test
    void givenOneNodeDeniesItsSettings_whenChecked_thenTheirItemsAreUnknown() {
        denying = 4;
        assertThat(run())
                .filteredOn(item -> item.result().equals("unknown"))
                .map(Checklist.Item::name)
                .containsExactly(
                        "authentication",
                        "debug",
                        "tls",
                        "bus",
                        "certificates",
                        "restart",
                        "persistence",
                        "failover",
                        "placement");
    }

    @Test
    void givenNoMemoryLimit_whenTheAdvisedOneIsTooSmallForTheData_thenNoneIsNamed() {
        info.put("maxmemory", "0");
        assertThat(remedies()).containsExactly("clusterctl config set maxmemory=1144mb");
        info.put("used_memory", "1100000000");
        assertThat(remedies()).containsExactly("clusterctl config set maxmemory=SIZE");
    }

    @Test
    void givenAProcessLimitBelowTheMachine_whenMaxmemoryIsAdvised_thenItFitsThatLimit() {
        info.putAll(
                pairs("maxmemory=0 process_memory_limit=536870912 maxmemory_fitting=230686720"));
        assertThat(remedies()).containsExactly("clusterctl config set maxmemory=220mb");
        info.remove("maxmemory_fitting");
        assertThat(remedies()).containsExactly("clusterctl config set maxmemory=307mb");
    }

    @Test
    void givenPodsOfTheChart_whenAnItemFails_thenTheRemedySetsAValue() {
        hostname = ",cache-dunlin-shard-0-1.shop.svc.cluster.local";
        info.put("aof_enabled", "0");
        assertThat(remedies())
                .containsExactly(
                        "helm upgrade RELEASE CHART --reset-then-reuse-values --set persistence.appendonly=true");
        // The chart refuses maxmemory in cluster.config.
        info.putAll(pairs("aof_enabled=1 maxmemory=0"));
        assertThat(remedies()).containsExactly("clusterctl config unset maxmemory");
    }

    @Test
    void givenTheManual_whenRead_thenItHasEveryItem() throws IOException {
        assertThat(Files.readString(Path.of("../docs/operate/production.md")))
                .contains(run().stream().map(item -> "### `" + item.name() + "`").toList());
    }
}
