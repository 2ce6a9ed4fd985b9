// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.production;

import dev.dunlin.controlplane.configuration.ItemText;
import dev.dunlin.controlplane.configuration.UserRules;
import dev.dunlin.controlplane.health.Remedy;
import dev.dunlin.controlplane.production.Inspection.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The items about who can reach the data.
final class AccessItems {
    private static final int USERS_NAMED_MAX = 20;
    private static final List<String> DATA_PORTS =
            List.of("port", "primary-port", "replica-port", "standalone-port", "external-port");
    private static final String RESTART_ALL =
            "then restart all nodes at once; the cluster is down meanwhile";

    private AccessItems() {}

    static void authentication(Inspection check) {
        List<Member> members = check.withUsers();
        var open = new TreeMap<String, List<Member>>();
        for (Member member : members) {
            if (!needsCertificate(member)) {
                usersWithoutPassword(member)
                        .forEach(user ->
                                open.computeIfAbsent(user, _ -> new ArrayList<>()).add(member));
            }
        }
        open.entrySet().stream()
                .limit(USERS_NAMED_MAX)
                .forEach(user ->
                        check.failIf(
                                user.getValue(),
                                _ -> true,
                                "NO_PASSWORD",
                                "the user " + ItemText.text(user.getKey()) + " needs no password",
                                givePassword(check, user.getKey(), members)));
        Predicate<Member> sentinel =
                node -> node.listensOn("sentinel-port") || node.listensOn("tls-sentinel-port");
        Remedy remedy = Remedy.NONE.noting("set sentinel-password, if your clients can send one");
        String evidence = "the Sentinel port lists the nodes without a password";
        check.those(members, sentinel.and(node -> node.has("sentinel-password", "")))
                .ifPresent(nodes -> check.note("SENTINEL_OPEN", nodes, evidence, remedy));
    }

    private static boolean needsCertificate(Member node) {
        return node.has("tls-auth-clients", "yes")
                && DATA_PORTS.stream().noneMatch(node::listensOn);
    }

    private static Stream<String> usersWithoutPassword(Member node) {
        return node.details().acl().list().stream()
                .map(line -> List.of(line.string().split(" ", -1)))
                .filter(words ->
                        words.size() > 2 && UserRules.isOpen(words.subList(2, words.size())))
                .map(words -> words.get(1));
    }

    private static Remedy givePassword(Inspection check, String user, List<Member> members) {
        if (!user.equals("default")) {
            return Remedy.clusterctl("user set", ItemText.text(user), "--new-password-file", "FILE")
                    .noting("give its clients the password first");
        }
        if (members.stream().anyMatch(node -> usersWithoutPassword(node).noneMatch(user::equals))) {
            return Remedy.NONE.noting(
                    "give each named node the requirepass of the others, with CONFIG SET and in its configuration file; its replicas need it as masterauth first");
        }
        return check.orInChart(
                Remedy.NONE.noting(
                        "let clients and the control plane log in as the user default with a new password;"
                                + " then CONFIG SET masterauth on all nodes, and only then requirepass;"
                                + " add both to each redis.conf. No restart is needed (docs/operate/security.md)"),
                "auth.enabled=true",
                RESTART_ALL);
    }

    static void debug(Inspection check) {
        List<Member> members = check.withSettings();
        for (String name : List.of("enable-debug-command", "enable-protected-configs")) {
            Remedy remedy =
                    Remedy.NONE.noting(
                            "set " + name + " no in redis.conf, and restart one node at a time");
            check.failIf(
                    members,
                    node -> !node.has(name, "no") && !node.has(name, "local"),
                    "DEBUG_ENABLED",
                    name + " lets a remote administrator crash the node or overwrite files",
                    check.orInChart(remedy, "cluster.config." + name + "=no", ""));
        }
    }

    static void tls(Inspection check) {
        List<Member> members = check.withSettings();
        Remedy turnOn =
                check.orInChart(
                        Remedy.NONE.noting(
                                "set port 0, tls-port, tls-cluster yes, tls-replication yes"
                                        + " and the certificates in each redis.conf (docs/operate/tls.md); "
                                        + RESTART_ALL),
                        "tls.enabled=true,tls.existingSecret=SECRET",
                        "SECRET has tls.crt, tls.key and ca.crt; " + RESTART_ALL);
        check.failIf(
                members,
                node -> !node.listensOn("tls-port"),
                "TLS_OFF",
                "passwords and data cross the network unencrypted",
                turnOn);
        List<Member> withTls = members.stream().filter(node -> node.listensOn("tls-port")).toList();
        for (String name : List.of("tls-replication", "tls-cluster")) {
            check.failIf(
                    withTls,
                    node -> !node.has(name, "yes"),
                    "PLAIN_LINKS",
                    name + " is off, so nodes send data to each other unencrypted",
                    turnOn);
        }
        for (String port :
                Stream.concat(DATA_PORTS.stream(), Stream.of("sentinel-port")).toList()) {
            check.failIf(
                    withTls,
                    node -> node.listensOn(port),
                    "PLAIN_PORT",
                    port + " accepts clients without TLS",
                    Remedy.NONE.noting(
                            "move its clients to tls-"
                                    + port
                                    + ", set "
                                    + port
                                    + " 0 in redis.conf, and restart one node at a time"));
        }
    }

    static void bus(Inspection check) {
        List<Member> members =
                check.withSettings().stream()
                        .filter(node -> node.has("cluster-bus-secret-file", ""))
                        .toList();
        Remedy remedy = check.orInChart(Remedy.ADD_BUS_SECRET, "auth.enabled=true", RESTART_ALL);
        check.failIf(
                members,
                node -> !node.has("tls-cluster", "yes"),
                "BUS_OPEN",
                "a program that reaches the bus port can join, and read all data without a password",
                remedy);
        check.failIf(
                members,
                node -> node.has("tls-cluster", "yes") && !node.has("tls-auth-clients", "no"),
                "BUS_OPEN_TO_CLIENTS",
                "the certificate of any client also admits it to the cluster bus",
                remedy);
    }
}
