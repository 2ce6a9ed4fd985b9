// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.server;

import dev.dunlin.base.cluster.ClusterIdentity;
import dev.dunlin.base.cluster.DataLineage;
import dev.dunlin.base.cluster.DataPosition;
import dev.dunlin.base.cluster.LocalNode;
import dev.dunlin.base.config.Declaration;
import dev.dunlin.base.config.StoredConfiguration;
import dev.dunlin.base.discovery.PortRules;
import dev.dunlin.base.feed.FeedState;
import dev.dunlin.base.feed.FeedStatus;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.file.DiskId;
import dev.dunlin.node.acl.LoginInfo;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.command.ClientPerspective;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.services.NodeServices;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.feed.ChangeFeed;
import dev.dunlin.node.observe.InfoText;
import dev.dunlin.node.records.ServiceReports;
import dev.dunlin.node.resp.RespError;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// INFO's section about the node's part in a cluster. Only `cluster_enabled` is a field of Redis; most others are for the control plane.
///
/// Thread: the node's loop.
public final class ClusterSection {
    private ClusterSection() {}

    static void write(InfoText text, CommandContext ctx, boolean showsCluster) {
        text.field("cluster_enabled", showsCluster);
        NodeServices services = ctx.services();
        if (!services.clusterEnabled()) {
            return;
        }
        // Null until the node has joined.
        ClusterMember member = services.cluster();
        if (!showsCluster) {
            hiddenCluster(text, ctx, member);
        }
        FeedStatus feed = feed(ctx);
        services.stats().leaseWaits.writeInfo(text, ctx.steadyMs());
        node(text, ctx);
        services.records().lastBackup().writeInfo(text, services.settings());
        services.heldSlots().writeInfo(text);
        services.records().dataTime().writeInfo(text);
        text.field(DataLineage.FIELD, lineage(ctx).encode())
                .fields(
                        member == null
                                ? Map.of()
                                : services.records().knownCopies().fields(member.view()))
                .fields(services.records().restartLosses().fields())
                .fields(serviceReports(services, feed).fields())
                .fields(services.records().recentLoads().fields())
                .fields(feed.fields())
                .fields(services.storedConfiguration().directiveSources())
                .fields(services.observation().promotions().fields(ctx.steadyMs()))
                .field("started_ms_ago", ctx.steadyMs() - services.observation().startMs())
                .fields(member == null ? Map.of() : member.view().history().fields(ctx.steadyMs()))
                .fields(services.observation().flushes().fields())
                .fields(services.network().infoFields())
                .fields(member == null ? Map.of() : services.inSync().facts().fields());
    }

    /// Lets `clusterctl` recognize the cluster at a port where CLUSTER is refused.
    private static void hiddenCluster(
            InfoText text, CommandContext ctx, @Nullable ClusterMember member) {
        text.field(PortRules.ADDRESSES_FIELD, ClientPerspective.clientAddresses(ctx))
                .field(PortRules.UNSHARDED_FIELD, member != null && member.isUnsharded());
        ClusterIdentity identity = member == null ? null : member.view().identity();
        if (identity != null) {
            text.field(ClusterIdentity.ID_FIELD, identity.id())
                    .field(ClusterIdentity.NAME_FIELD, identity.name());
        }
    }

    /// The settings and the state that belong to no single feature.
    private static void node(InfoText text, CommandContext ctx) {
        NodeServices services = ctx.services();
        Settings settings = services.settings();
        DataPosition data = position(services.cluster());
        // The error that every write gets now, apart from OOM.
        RespError refusal = ctx.runner().writeRefusal();
        StoredConfiguration stored = services.storedConfiguration().current();
        text.field("stored_configuration_version", stored.version());
        for (Declaration declaration : Declaration.values()) {
            text.field(declaration.field(), stored.declares(declaration));
        }
        text.field("announced_location", settings.get(Directives.CLUSTER_ANNOUNCE_LOCATION))
                .field("cluster_voters", settings.get(Directives.CLUSTER_VOTERS))
                .field("data_epoch", data.epoch())
                .field("data_offset", data.offset())
                .field("write_refusal", refusal == null ? "" : refusal.prefix())
                .field("client_pause_left_ms", ctx.runner().clientPauseLeftMs())
                .field("warming_up", services.observation().isWarmingUp());
        LoginInfo.write(text, ctx.access().users(), settings);
        text.field("dir_free_bytes", services.observation().freeDiskBytes())
                .field(DiskId.FIELD, services.observation().diskId())
                .field("save_points", settings.get(Directives.SAVE).size())
                .field("rdb_leftover_file", services.observation().hasLeftoverDump())
                .field(LocalNode.FIELD, System.getenv(LocalNode.VARIABLE) != null);
    }

    private static DataPosition position(@Nullable ClusterMember member) {
        return member == null
                ? DataPosition.NONE
                : member.status().position(Objects.requireNonNull(member.view().me().shardId()));
    }

    private static DataLineage lineage(CommandContext ctx) {
        return new DataLineage(
                ctx.services().replication().histories(),
                ctx.keyspace().feed().state().notes().recovered());
    }

    public static FeedStatus feed(CommandContext ctx) {
        FeedState state = ctx.keyspace().feed().state();
        FeedStatus status =
                FeedStatus.of(
                        state.paired(
                                ctx.keyspace().feed().clusterRole().enforcedOn(state.pairing())),
                        ctx.keyspace().feed().position(),
                        ctx.services().exactTime().toEpochMilli(),
                        ChangeFeed.asksPartner(ctx.services().settings()));
        ClusterMember member = ctx.services().cluster();
        // A shard that has the role only from its cluster has copied nothing.
        return member != null
                        && status.role() == Pairing.Role.STANDBY
                        && state.pairing().role() != Pairing.Role.STANDBY
                ? status.lacking(member.view().myShardSlots().count())
                : status;
    }

    public static ServiceReports.Facts serviceReports(NodeServices services, FeedStatus feed) {
        ClusterMember member = services.cluster();
        boolean owner = member != null && !member.view().me().slots().isEmpty();
        int readers = services.replication().asPrimary().acks().followers();
        return services.records().serviceReports().facts(feed, owner, readers);
    }
}
