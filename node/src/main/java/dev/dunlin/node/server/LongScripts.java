// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.cluster.ScriptLimitRules;
import dev.dunlin.node.command.Client;
import dev.dunlin.node.command.link.PortKind;
import dev.dunlin.node.config.Directives;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Enforces [ScriptLimitRules]. A script that has written cannot be stopped, so the node then counts as stalled, and a replica takes over.
///
/// Thread: owned by the node's loop; any thread may call [#stalledMs].
final class LongScripts {
    private static final Logger LOG = LoggerFactory.getLogger(LongScripts.class);

    private final NodeParts parts;
    private volatile long stalledMs;
    private long limitMs;
    private boolean gaveUp;

    LongScripts(NodeParts parts) {
        this.parts = parts;
    }

    /// {@return for how long the node has served no client, because of a script or of anything else}
    long stalledMs() {
        return Math.max(parts.loop.idleMs(), stalledMs);
    }

    /// Called periodically by the running script. {@return whether the script is over the limit}
    boolean check(long runningMs, boolean hasWritten) {
        ClusterMember member = parts.membership.member();
        if (member == null) {
            return false;
        }
        long nodeTimeoutMs = parts.settings.get(Directives.CLUSTER_NODE_TIMEOUT);
        // A node that has given up is silent on the bus, and soon takes its replicas for failed.
        if (!gaveUp) {
            limitMs =
                    ScriptLimitRules.limitMs(
                            member.bus().view(),
                            parts.settings.get(Directives.CLUSTER_SCRIPT_TIMEOUT),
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
        for (Client client : List.copyOf(parts.clients.all())) {
            if (client.seesStandalone()
                    || (client.port() == PortKind.SENTINEL && client.isSubscribed())) {
                client.link().close();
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
