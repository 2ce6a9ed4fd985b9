// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.production;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.ProbeResult;
import dev.dunlin.base.cluster.ProbeResult.Kind;
import dev.dunlin.controlplane.health.Finding.Severity;
import dev.dunlin.controlplane.health.Remedy;
import dev.dunlin.controlplane.production.Inspection.Member;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The items that rest on the nodes' probes (ADR 87).
final class RestartItems {
    /// As in the alert DunlinCertificateExpiring.
    static final int CERTIFICATE_DAYS_MIN = 7;

    /// Operators change these while they investigate, and workflows change the last one.
    private static final Pattern HARMLESS =
            Pattern.compile(
                    "loglevel|(slowlog|commandlog|latency)-.*|cluster-allow-replica-migration");

    private static final int NAMED_MAX = 5;

    private RestartItems() {}

    static void restart(Inspection check) {
        List<Member> members = check.withProbes(check.members(), "restart");
        fail(
                check,
                members,
                each(Kind.START_FAILS, result -> "a start would fail: " + result.text()),
                "START_WOULD_FAIL",
                "repair the file before the node stops");
        fail(
                check,
                members,
                links(Kind.BUS_FAILS, "a new bus link to "),
                "BUS_PROBE_FAILED",
                "if those nodes run, compare the bus secrets, certificates and CAs in the nodes' files, and check the firewall; restart no node until this passes");
        fail(
                check,
                members,
                links(Kind.REPLICATION_FAILS, "a new replication link to "),
                "REPLICATION_PROBE_FAILED",
                "check masteruser, masterauth and tls-replication in the node's files, and the firewall; restart no node until this passes");
        fail(
                check,
                members,
                each(
                        Kind.REPLICAS_REFUSED,
                        result ->
                                "after a restart no replica could sync with the node: "
                                        + result.text()),
                "REPLICAS_WOULD_BE_REFUSED",
                "in the node's files, give masteruser its password and +psync +replconf");
        fail(
                check,
                members,
                each(
                        Kind.LOGIN_CHANGES,
                        result ->
                                "after a restart the user \""
                                        + result.subject()
                                        + "\" "
                                        + result.text()),
                "LOGIN_NOT_SAVED",
                Advice.of(
                        "store the user with ",
                        clusterctl("user set"),
                        ", or correct the node's files"));
        fail(
                check,
                members,
                RestartItems::changedSettings,
                "SETTINGS_NOT_SAVED",
                Advice.of(
                        "to keep the running values, store them with ",
                        clusterctl("config set"),
                        ", or write them into redis.conf;"
                                + " to use those of the file, restart one node at a time"));
        dumpFiles(check);
    }

    /// They belong to this item, because a cache skips the one about persistence.
    private static void dumpFiles(Inspection check) {
        List<Member> withoutFiles =
                check.members().stream()
                        .filter(node ->
                                Info.number(node.info(), "aof_enabled", 1) == 0
                                        && Info.number(node.info(), "save_points", 1) == 0)
                        .toList();
        boolean hasReplicas =
                !check.snapshot().topology().nodes().stream().allMatch(ClusterNode::isPrimary);
        check.failIf(
                withoutFiles,
                node -> hasReplicas && node.has("rdb-del-sync-files", "no"),
                "SYNC_FILE_KEPT",
                "a full sync leaves a dump file that nothing updates, so a restart can bring back deleted keys",
                check.setting("rdb-del-sync-files=yes"));
        check.failIf(
                withoutFiles,
                node -> Info.number(node.info(), "rdb_leftover_file", 0) == 1,
                "LEFTOVER_DUMP_FILE",
                "a restart would load a dump file that nothing updates, and bring back deleted keys",
                Remedy.NONE.noting(
                        "delete the file, dump.rdb by default, from the dir of each named node"));
    }

    private static Stream<String> changedSettings(Member node) {
        List<String> names =
                node.probed(Kind.SETTING_CHANGES).stream()
                        .map(ProbeResult::subject)
                        .filter(name -> !HARMLESS.matcher(name).matches())
                        .toList();
        return names.isEmpty() ? Stream.of() : Stream.of("a restart would change " + some(names));
    }

    private static Function<Member, Stream<String>> links(Kind kind, String link) {
        return node ->
                node.probed(kind).stream()
                        .collect(
                                Collectors.groupingBy(
                                        ProbeResult::text,
                                        Collectors.mapping(
                                                ProbeResult::subject, Collectors.toList())))
                        .entrySet()
                        .stream()
                        .map(peers -> link + some(peers.getValue()) + " fails: " + peers.getKey());
    }

    static void certificates(Inspection check) {
        List<Member> members =
                check.withProbes(
                        check.withSettings().stream().filter(RestartItems::usesTls).toList(),
                        "certificates");
        check.those(members, node -> node.probed(Kind.CERTIFICATE_EXPIRY).isEmpty())
                .ifPresent(nodes ->
                        check.unknown(
                                nodes,
                                "the files cannot be loaded",
                                Remedy.NONE.noting("see the item restart")));
        String renew = "renew the certificate, and reload it (docs/operate/tls.md)";
        fail(
                check,
                members,
                each(Kind.CERTIFICATE_UNFIT, ProbeResult::text),
                "CERTIFICATE_UNFIT",
                renew);
        fail(check, members, RestartItems::expiry, "CERTIFICATE_EXPIRING", renew);
        // Clients that verify addresses would not work at all if no certificate had one.
        boolean verifiable =
                members.stream().anyMatch(node -> node.probed(Kind.ADDRESS_UNNAMED).isEmpty());
        check.report(
                members,
                each(
                        Kind.ADDRESS_UNNAMED,
                        result ->
                                "its certificate does not name "
                                        + result.subject()
                                        + ", so clients that verify this address cannot connect"),
                "ADDRESS_NOT_IN_CERTIFICATE",
                verifiable ? Severity.WARN : Severity.INFO,
                Remedy.NONE.noting(
                        "issue a certificate with that subjectAltName, from the same CA"));
    }

    private static boolean usesTls(Member node) {
        return Stream.of("", "primary-", "replica-", "sentinel-", "external-")
                .anyMatch(kind -> node.listensOn("tls-" + kind + "port"));
    }

    private static Stream<String> expiry(Member node) {
        long limitSeconds =
                Info.number(node.info(), "server_time_usec", 0) / 1_000_000
                        + TimeUnit.DAYS.toSeconds(CERTIFICATE_DAYS_MIN);
        return node.probed(Kind.CERTIFICATE_EXPIRY).stream()
                .map(result -> Long.parseLong(result.subject()))
                .filter(seconds -> seconds < limitSeconds)
                .map(seconds ->
                        "the certificate or its CA is valid only until "
                                + Instant.ofEpochSecond(seconds));
    }

    private static Function<Member, Stream<String>> each(
            Kind kind, Function<ProbeResult, String> evidence) {
        return node -> node.probed(kind).stream().map(evidence);
    }

    private static void fail(
            Inspection check,
            List<Member> members,
            Function<Member, Stream<String>> evidence,
            String id,
            String advice) {
        fail(check, members, evidence, id, Advice.of(advice));
    }

    private static void fail(
            Inspection check,
            List<Member> members,
            Function<Member, Stream<String>> evidence,
            String id,
            Advice advice) {
        check.report(members, evidence, id, Severity.WARN, Remedy.NONE.noting(advice));
    }

    private static String some(List<String> names) {
        return names.stream().sorted().limit(NAMED_MAX).collect(Collectors.joining(", "))
                + (names.size() > NAMED_MAX ? " and " + (names.size() - NAMED_MAX) + " more" : "");
    }
}
