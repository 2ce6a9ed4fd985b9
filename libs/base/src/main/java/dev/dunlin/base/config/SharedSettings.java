// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.config;

import java.util.Set;
import java.util.regex.Pattern;

/// Says which directives should be equal on all nodes of a cluster.
public final class SharedSettings {
    /// These describe one node or its machine, hold a secret, or are older names of other directives.
    private static final Pattern PER_NODE =
            Pattern.compile(
                    String.join(
                            "|",
                            ".*(port|file|filename|dirname|cpulist|pass|password|auth|user)",
                            ".*(announce|slave|ziplist).*",
                            "(bind|unixsocket|tls-|syslog-|rdma-|oom-score-|io-|enable-|aclfile|socket-).*",
                            "dir|replicaof|availability-zone|replica-priority|cluster-replica-no-failover|maxclients|protected-mode|import-mode",
                            "daemonize|supervised|hash-seed|lua-time-limit"));

    /// Applications depend on these, and they mean the same in every server.
    private static final Set<String> OF_APPLICATIONS =
            Set.of(
                    "appendonly",
                    "appendfsync",
                    "save",
                    "maxmemory",
                    "maxmemory-policy",
                    "notify-keyspace-events",
                    "min-replicas-to-write",
                    "min-replicas-max-lag",
                    "timeout",
                    "proto-max-bulk-len",
                    "busy-reply-threshold");

    /// Each node derives these from its cluster's role. A copy to a new node would count as chosen, and so outlast the pair.
    private static final Set<String> OF_A_PAIR =
            Set.of("standby-require-role", "standby-remote-demotion");

    private SharedSettings() {}

    public static boolean isShared(String name) {
        return !PER_NODE.matcher(name).matches() && !OF_A_PAIR.contains(name);
    }

    /// {@return whether the stored configuration may have the directive} Nodes may differ in `maxclients`, but need not.
    public static boolean isStorable(String name) {
        return isShared(name) || name.equals("maxclients") || OF_A_PAIR.contains(name);
    }

    /// {@return whether the directive is also copied between different programs or releases}
    public static boolean isPortable(String name) {
        return OF_APPLICATIONS.contains(name);
    }

    /// {@return whether a new node keeps its own value} It keeps a memory limit, which fits its machine, and persistence is never turned off.
    public static boolean keepsOwn(String name, String own, String others) {
        return switch (name) {
            case "maxmemory" -> !own.equals("0");
            case "appendonly" -> own.equals("yes");
            case "appendfsync" -> own.equals("always") || others.equals("no");
            case "save" -> others.isEmpty();
            default -> false;
        };
    }

    /// {@return the value as far as it should be equal} Machines may differ in size, but either all nodes have a memory limit or none has.
    public static String comparable(String name, String value) {
        return name.equals("maxmemory") && !value.equals("0") ? "a limit" : value;
    }
}
