// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.discovery;

import dev.dunlin.base.cluster.ClusterIdentity;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds a node's client port from the ports at which it looks like a standalone server or a Sentinel (ADR 45). The caller does the asking.
///
/// It needs only INFO. An address counts only if the same node, or one with the same data, answers there, because the address that a node
/// has in its own network may be that of another server here.
public final class PortRules {
    /// The field of INFO with the addresses of the node's client port, separated by commas.
    public static final String ADDRESSES_FIELD = "node_client_addresses";

    /// The field of INFO that says whether the node's shard has all slots.
    public static final String UNSHARDED_FIELD = "cluster_unsharded";

    /// The next step after [OutOfReach].
    public static final String ADVICE =
            "run the command where the nodes' client ports can be reached, or name a node's client port or external port";

    private static final Pattern REPLICA_HOST = Pattern.compile("ip=([^,]+),");
    private static final Pattern LISTENER_PORT = Pattern.compile(",port=(\\d{1,5})$");
    private static final Pattern SENTINEL_PRIMARY = Pattern.compile(",address=([^,]+),");

    /// The way to the nodes.
    @FunctionalInterface
    public interface Network {
        /// {@return the reply to INFO; nothing if the server does not give it}
        Map<String, String> info(HostPort address);
    }

    /// Where a port that hides its cluster leads.
    public sealed interface Result {}

    /// The client port of a node of that cluster.
    public record Found(HostPort address) implements Result {}

    /// The cluster does not answer at any of these addresses.
    public record OutOfReach(List<HostPort> tried) implements Result {
        /// {@return what is wrong with the port}
        public String text() {
            return "this port of a cluster is for applications, and "
                    + (tried.isEmpty()
                            ? "its node names no client port"
                            : "the client port of its node cannot be reached at "
                                    + tried.stream()
                                            .map(HostPort::toString)
                                            .collect(Collectors.joining(" or ")));
        }
    }

    private PortRules() {}

    /// {@return whether this INFO is from a port that hides a cluster} Only nodes in cluster mode have clients on such ports.
    public static boolean hidesCluster(Map<String, String> info) {
        return isSentinelPort(info)
                || (Info.number(info, "cluster_enabled", 0) == 0
                        && (Info.number(info, "primary_port_clients", 0) > 0
                                || Info.number(info, "replica_port_clients", 0) > 0));
    }

    public static boolean isSentinelPort(Map<String, String> info) {
        return "sentinel".equals(info.get("redis_mode")) && info.containsKey("dunlin_version");
    }

    /// {@return whether the port shows the cluster's id, and all its keys} Only then can it stand in for the nodes.
    public static boolean showsWholeCluster(Map<String, String> info) {
        return Info.number(info, UNSHARDED_FIELD, 0) == 1 && ClusterIdentity.of(info).isPresent();
    }

    /// @param info of `port`, which [#hidesCluster]
    /// @param tls whether the caller connects with TLS
    public static Result follow(
            HostPort port, Map<String, String> info, boolean tls, Network network) {
        if (info.containsKey(ADDRESSES_FIELD)) {
            return first(parse(Stream.of(info.get(ADDRESSES_FIELD).split(",", -1))), info, network);
        }
        if (!isSentinelPort(info)) {
            return first(derived(port, info, tls), info, network);
        }
        List<HostPort> named = parse(group(SENTINEL_PRIMARY, info.get("master0")).stream());
        for (HostPort primary : named) {
            Map<String, String> there = network.info(primary);
            if (hidesCluster(there) && !isSentinelPort(there)) {
                return follow(primary, there, tls, network);
            }
        }
        return new OutOfReach(named);
    }

    /// A node of 1.3.0 shows the number of its client port, and the hosts of its shard, whose nodes usually have the same number.
    private static List<HostPort> derived(HostPort port, Map<String, String> info, boolean tls) {
        Optional<String> number = group(LISTENER_PORT, info.get(tls ? "listener2" : "listener0"));
        var hosts = new ArrayList<String>();
        Stream.ofNullable(info.get("master_host")).forEach(hosts::add);
        for (int i = 0; info.containsKey("slave" + i); i++) {
            group(REPLICA_HOST, info.get("slave" + i)).ifPresent(hosts::add);
        }
        hosts.add(port.host());
        return parse(number.stream().flatMap(own -> hosts.stream().map(host -> host + ":" + own)));
    }

    private static Result first(
            List<HostPort> addresses, Map<String, String> info, Network network) {
        for (HostPort address : addresses) {
            Map<String, String> there = network.info(address);
            if (Info.number(there, "cluster_enabled", 0) == 1
                    && (isSame("run_id", info, there) || isSame("master_replid", info, there))) {
                return new Found(address);
            }
        }
        return new OutOfReach(addresses);
    }

    private static boolean isSame(
            String field, Map<String, String> one, Map<String, String> other) {
        return one.containsKey(field) && one.get(field).equals(other.get(field));
    }

    private static Optional<String> group(Pattern pattern, @Nullable String text) {
        Matcher found = pattern.matcher(text == null ? "" : text);
        return found.find() ? Optional.of(found.group(1)) : Optional.empty();
    }

    private static List<HostPort> parse(Stream<String> addresses) {
        return addresses
                .flatMap(text -> Stream.ofNullable(HostPort.parse(text)))
                .distinct()
                .toList();
    }
}
