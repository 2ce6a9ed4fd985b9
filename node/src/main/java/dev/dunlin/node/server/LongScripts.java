// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.node.client.ClientRegistry;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.cluster.ScriptLimitRules;
import dev.dunlin.node.command.link.CloseReason;
import dev.dunlin.node.command.link.PortKind;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.loop.NodeLoop;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Enforces [ScriptLimitRules]. A script that has written cannot be stopped, so the node then counts as stalled, and a replica takes over.
///
/// Thread: owned by the node's loop; any thread may call [#stalledMs].
final class LongScripts {
    private static final Logger LOG = LoggerFactory.getLogger(LongScripts.class);

    private final NodeLoop loop;
    private final Settings settings;
    private final ClientRegistry clients;
    private final Supplier<@Nullable ClusterMember> cluster;
    private volatile long stalledMs;
    private long limitMs;
    private boolean gaveUp;

    LongScripts(
            NodeLoop loop,
            Settings settings,
            ClientRegistry clients,
            Supplier<@Nullable ClusterMember> cluster) {
        this.loop = loop;
        this.settings = settings;
        this.clients = clients;
        this.cluster = cluster;
    }

    /// {@return for how long the node has served no client, because of a script or of anything else}
    long stalledMs() {
        return Math.max(loop.unservedMs(), stalledMs);
    }

    /// Called periodically by the running script. {@return whether the script is over the limit}
    boolean check(long runningMs, boolean hasWritten) {
        loop.excuseScript(runningMs);
        ClusterMember member = cluster.get();
        if (member == null) {
            return false;
        }
        long nodeTimeoutMs = settings.get(Directives.CLUSTER_NODE_TIMEOUT);
        // A node that has given up is silent on the bus, and soon takes its replicas for failed.
        if (!gaveUp) {
            limitMs =
                    ScriptLimitRules.limitMs(
                            member.bus().view(),
                            settings.get(Directives.CLUSTER_SCRIPT_TIMEOUT),
                            nodeTimeoutMs);
        }
        if (hasWritten) {
            stalledMs = ScriptLimitRules.stalledMs(runningMs, limitMs, nodeTimeoutMs);
            if (runningMs > limitMs && !gaveUp) {
                gaveUp = true;
                LOG.warn(
                        "giving up the role of primary, because a script that has written is over cluster-script-timeout; SHUTDOWN NOSAVE ends it ms={}",
                        runningMs);
            }
        }
        return runningMs > limitMs;
    }

    /// Disconnects the clients that would wait here in vain. Called between the commands that are answered during the script.
    void releaseClients() {
        if (!gaveUp) {
            return;
        }
        for (Client client : List.copyOf(clients.all())) {
            if (client.seesStandalone()
                    || (client.port() == PortKind.SENTINEL && client.isSubscribed())) {
                client.link().close(CloseReason.ROLE_CHANGED);
            }
        }
    }

    void ended() {
        if (stalledMs != 0) {
            stalledMs = 0;
            gaveUp = false;
        }
    }
}
