// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.controlplane.configuration.ClusterConfiguration;
import dev.dunlin.controlplane.configuration.Drift;
import dev.dunlin.controlplane.configuration.NodeConfiguration;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Reports settings, users and function libraries that differ between nodes, or from the stored values. It shows no rules of users and no code.
public final class ConfigurationChecks {
    /// They need three more commands on each node, so only `clusterctl check` runs them.
    public static final Set<Finding.Check> CHECKS =
            Set.of(Finding.Check.CONFIGURATION_DRIFT, Finding.Check.CONFIGURATION_UNKNOWN);

    private static final int NODES_NAMED_MAX = 3;
    private static final Remedy GIVE_RIGHTS =
            Remedy.NONE.noting(
                    "give the control plane's user the rights that docs/operate/control-plane.md lists");

    private ConfigurationChecks() {}

    /// {@return the findings, the worst first}
    ///
    /// @param previews the stored values as each node would show them
    public static List<Finding> run(
            ClusterConfiguration now, Map<HostPort, Map<ConfigItem, String>> previews) {
        Map<HostPort, NodeConfiguration> nodes = now.nodes();
        var findings = new ArrayList<Finding>();
        var reported = new HashSet<ConfigItem>();
        for (ConfigItem item : now.stored().entries().keySet()) {
            List<HostPort> differing = now.differing(item, previews);
            if (!differing.isEmpty()) {
                reported.add(item);
                findings.add(
                        new Finding(
                                Finding.Check.CONFIGURATION_DRIFT,
                                Finding.Severity.WARN,
                                item.toString(),
                                (now.stored().isDeleted(item)
                                                ? "it was deleted, but exists on "
                                                : "it is not as stored on ")
                                        + names(differing)
                                        + ": "
                                        + evidence(new Drift(item, now.variants(item))),
                                remedy(now, item)));
            }
        }
        for (Drift drift : Drift.find(nodes, now.primaries())) {
            if (reported.contains(drift.item())) {
                continue;
            }
            findings.add(
                    new Finding(
                            Finding.Check.CONFIGURATION_DRIFT,
                            Finding.Severity.WARN,
                            drift.item().toString(),
                            evidence(drift),
                            remedy(drift.item())));
        }
        var hidden = new TreeSet<ConfigItem.Kind>();
        nodes.values().forEach(node -> hidden.addAll(node.unreadable()));
        if (!hidden.isEmpty()) {
            findings.add(
                    new Finding(
                            Finding.Check.CONFIGURATION_UNKNOWN,
                            Finding.Severity.INFO,
                            "cluster",
                            "not compared, because some nodes do not show them: "
                                    + hidden.stream()
                                            .map(ConfigItem.Kind::plural)
                                            .collect(Collectors.joining(", ")),
                            GIVE_RIGHTS));
        }
        return findings;
    }

    private static String evidence(Drift drift) {
        var text = new StringJoiner("; ");
        int number = 0;
        for (Drift.Variant variant : drift.variants()) {
            String value;
            if (variant.value() == null) {
                value = "missing";
            } else if (drift.item().kind() == ConfigItem.Kind.SETTING) {
                value = '"' + variant.value() + '"';
            } else {
                value = "variant " + ++number;
            }
            text.add(value + " on " + names(variant.nodes()));
        }
        return text.toString();
    }

    static String names(List<HostPort> nodes) {
        String named =
                nodes.stream()
                        .limit(NODES_NAMED_MAX)
                        .map(HostPort::toString)
                        .collect(Collectors.joining(", "));
        return nodes.size() <= NODES_NAMED_MAX
                ? named
                : named + " and " + (nodes.size() - NODES_NAMED_MAX) + " more";
    }

    /// {@return what ends the drift of an item}
    public static Remedy remedy(ClusterConfiguration now, ConfigItem item) {
        return now.stored().entries().containsKey(item)
                ? Remedy.clusterctl("config sync")
                : remedy(item);
    }

    /// These commands store the item, and set it on every node.
    private static Remedy remedy(ConfigItem item) {
        return switch (item.kind()) {
            case SETTING -> Remedy.clusterctl("config set", item.name() + "=VALUE");
            case USER ->
                    item.name().equals("default")
                            ? Remedy.clusterctl("call ACL GETUSER default")
                            : Remedy.clusterctl("user set NAME RULES");
            case LIBRARY -> Remedy.clusterctl("function set FILE");
        };
    }

    /// {@return the finding that nodes were not compared with the stored values}
    public static Finding storedUnread(String reason) {
        return new Finding(
                Finding.Check.CONFIGURATION_UNKNOWN,
                Finding.Severity.INFO,
                "cluster",
                "not compared, because it could not be read: the stored configuration of " + reason,
                GIVE_RIGHTS);
    }

    /// {@return a finding if members that have answered the snapshot are missing in `nodes`}
    public static List<Finding> unread(
            ClusterSnapshot snapshot, Map<HostPort, NodeConfiguration> nodes) {
        List<HostPort> missing = snapshot.answering(node -> !nodes.containsKey(node.address()));
        return missing.isEmpty()
                ? List.of()
                : List.of(
                        new Finding(
                                Finding.Check.CONFIGURATION_UNKNOWN,
                                Finding.Severity.INFO,
                                "cluster",
                                "not compared, because it could not be read: the configuration of "
                                        + names(missing),
                                Remedy.clusterctl("check")));
    }
}
