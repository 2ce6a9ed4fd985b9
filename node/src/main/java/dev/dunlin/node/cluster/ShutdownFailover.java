// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.cluster;

import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.replication.Replication;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries out what [ShutdownFailoverRules] decides, when a primary of a cluster shuts down.
///
/// Thread: owned by the node's loop.
public final class ShutdownFailover {
    private static final Logger LOG = LoggerFactory.getLogger(ShutdownFailover.class);

    /// The progress of the hand-over.
    public enum End {
        UNDER_WAY,
        HANDED_OVER,
        KEPT
    }

    private final NodeLoop loop;
    private final ChannelFactory<Channel> sockets;
    private final Settings settings;
    private final Replication replication;
    private final Supplier<@Nullable ClusterMember> membership;
    private final ShutdownFailoverRules rules = new ShutdownFailoverRules();
    private long beganMs;

    /// Until when this node stays as a replica; 0 before its slots are handed over.
    private long staysUntilMs;

    public ShutdownFailover(
            NodeLoop loop,
            ChannelFactory<Channel> sockets,
            Settings settings,
            Replication replication,
            Supplier<@Nullable ClusterMember> membership) {
        this.loop = loop;
        this.sockets = sockets;
        this.settings = settings;
        this.replication = replication;
        this.membership = membership;
    }

    /// Starts if there is anything to hand over.
    ///
    /// @return whether it has started, so that [#check] must be called at each tick
    public boolean begin(long steadyMs, long deadlineMs) {
        ClusterMember member = membership.get();
        if (member == null
                || !ShutdownFailoverRules.isDue(member.view())
                || steadyMs >= deadlineMs) {
            return false;
        }
        beganMs = steadyMs;
        staysUntilMs = 0;
        rules.begin(replication.log().offset(), steadyMs, deadlineMs);
        replication.asPrimary().requestAcks();
        replication.endOfTurn();
        return true;
    }

    /// Does what is due. Called at each tick.
    public End check(long steadyMs) {
        if (staysUntilMs != 0) {
            return steadyMs < staysUntilMs ? End.UNDER_WAY : End.HANDED_OVER;
        }
        ClusterMember member = membership.get();
        if (member == null || !rules.isUnderWay()) {
            return End.KEPT;
        }
        return switch (rules.next(
                member.view(), replication.asPrimary().acks().connections(), steadyMs)) {
            case ShutdownFailoverRules.Step.Wait _ -> End.UNDER_WAY;
            case ShutdownFailoverRules.Step.Ask(NodeView replica) -> {
                ask(replica, member.view());
                yield End.UNDER_WAY;
            }
            case ShutdownFailoverRules.Step.Done _ -> {
                LOG.info("slots handed over ms={}", steadyMs - beganMs);
                staysUntilMs =
                        steadyMs
                                + ShutdownFailoverRules.stayMs(
                                        member.view(),
                                        settings.get(Directives.CLUSTER_NODE_TIMEOUT));
                yield check(steadyMs);
            }
            case ShutdownFailoverRules.Step.GiveUp(String reason) -> {
                LOG.warn("slots not handed over reason=\"{}\"", reason);
                yield End.KEPT;
            }
        };
    }

    private void ask(NodeView replica, ClusterView view) {
        LOG.info("handing slots over to={} addr={}", replica.id(), replica.address());
        // After the role has changed, this node saves the data set that it has, and does
        // not sync with the new primary, unless commits wait for it.
        replication.leave(!view.inSync().lossless());
        FailoverRequest.send(
                loop,
                sockets,
                replica,
                PeerCredentials.of(settings),
                refusal -> {
                    loop.turn();
                    if (refusal != null) {
                        LOG.warn(
                                "replica does not take over id={} reason=\"{}\"",
                                replica.id(),
                                refusal);
                    }
                    rules.answered(replica.id(), refusal == null, loop.steadyMs());
                });
    }

    /// Stops asking replicas. One that has already accepted may still take over.
    public void cancel() {
        staysUntilMs = Math.min(staysUntilMs, 1);
        rules.end();
    }
}
