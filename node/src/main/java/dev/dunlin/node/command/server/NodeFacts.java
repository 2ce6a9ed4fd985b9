// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.server;

import dev.dunlin.base.cluster.DataLineage;
import dev.dunlin.base.cluster.DataPosition;
import dev.dunlin.base.cluster.LocalNode;
import dev.dunlin.base.feed.FeedStatus;
import dev.dunlin.clusterbus.engine.membership.Membership;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.node.acl.Denial;
import dev.dunlin.node.acl.User;
import dev.dunlin.node.backup.ServiceReports;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.command.Client;
import dev.dunlin.node.command.ClientPerspective;
import dev.dunlin.node.command.Command;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.NodeServices;
import dev.dunlin.node.command.link.ClientWait;
import dev.dunlin.node.command.link.PortKind;
import dev.dunlin.node.command.stats.KeyspaceStats;
import dev.dunlin.node.command.stats.LeaseWaits;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.NetworkDirectives;
import dev.dunlin.node.config.Setting;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.feed.ChangeFeed;
import dev.dunlin.node.observe.HotKeySession;
import dev.dunlin.node.observe.InfoFacts;
import dev.dunlin.node.observe.Observation;
import dev.dunlin.node.observe.ProcessStats;
import dev.dunlin.node.observe.SizeHistograms;
import dev.dunlin.node.process.Supervisor;
import dev.dunlin.node.pubsub.Kind;
import dev.dunlin.node.pubsub.PubSub;
import dev.dunlin.node.replication.PeerAddresses;
import dev.dunlin.node.replication.ReplicationInfo;
import dev.dunlin.node.replication.ReplicationStats;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.node.tracking.Tracking;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.offheap.Entry;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Collects the facts that INFO prints from the parts of a node.
///
/// Thread: owned by the node's loop; lives for one command, or one reading of the metrics.
public final class NodeFacts implements InfoFacts {
    /// How many keys are sampled for the average TTL.
    private static final int TTL_SAMPLES = 20;

    private static final int HZ = 10;
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final CommandContext ctx;
    private final NodeServices services;
    private final Settings settings;
    private final Observation observation;

    private final boolean showsCluster;
    private final PeerAddresses peers;

    public NodeFacts(CommandContext ctx) {
        this(ctx, false);
    }

    /// @param standalone whether to hide that the node is in a cluster
    NodeFacts(CommandContext ctx, boolean standalone) {
        this.showsCluster = ctx.services().clusterEnabled() && !standalone;
        this.peers = standalone ? ClientPerspective.peers(ctx) : PeerAddresses.OF_LINKS;
        this.ctx = ctx;
        this.services = ctx.services();
        this.settings = services.settings();
        this.observation = services.observation();
    }

    @Override
    public List<SizeHistograms> keySizes() {
        return ctx.keySizes().request();
    }

    @Override
    public @Nullable HotKeySession hotKeys() {
        return observation.hotKeys();
    }

    @Override
    public Server server() {
        Path file = settings.file();
        return new Server(
                settings.get(Directives.REDIS_VERSION),
                showsCluster,
                System.getProperty("os.name")
                        + " "
                        + System.getProperty("os.version")
                        + " "
                        + architecture(),
                64,
                observation.transport(),
                ProcessHandle.current().pid(),
                Supervisor.isSystemd(settings),
                observation.runId(),
                settings.get(Directives.PORT),
                ctx.unixMs(),
                ctx.unixMs() - (ctx.steadyMs() - observation.startMs()),
                HZ,
                (Integer) settings.get(setting("hz")),
                ctx.keyspace().access().clock(),
                ProcessHandle.current().info().command().orElse(""),
                file == null ? "" : file.toString(),
                settings.get(Directives.BIND),
                settings.get(NetworkDirectives.TLS_PORT),
                settings.get(NetworkDirectives.UNIX_SOCKET),
                services.shutdown().isUnderWay()
                        ? services.shutdown().leftMs(ctx.steadyMs())
                        : null,
                settings.get(Directives.AVAILABILITY_ZONE));
    }

    private static String architecture() {
        String name = System.getProperty("os.arch");
        return name.equals("amd64") ? "x86_64" : name;
    }

    private Setting<?> setting(String name) {
        return Objects.requireNonNull(settings.find(name));
    }

    @Override
    public Clients clients() {
        int connected = 0;
        int blocked = 0;
        int withTimeout = 0;
        int subscribed = 0;
        Map<PortKind, Integer> byPort = new EnumMap<>(PortKind.class);
        long inputMax = 0;
        long outputMax = 0;
        for (Client client : services.clients()) {
            connected += client.replica() || client.port() == PortKind.SENTINEL ? 0 : 1;
            ClientWait wait = client.blocked();
            blocked += wait == null ? 0 : 1;
            withTimeout += wait != null && wait.hasTimeout() ? 1 : 0;
            subscribed += client.isSubscribed() ? 1 : 0;
            byPort.merge(client.port(), 1, Integer::sum);
            inputMax = Math.max(inputMax, client.link().queryBufferBytes());
            outputMax = Math.max(outputMax, client.link().outputBufferBytes());
        }
        ClusterMember member = services.cluster();
        return new Clients(
                connected,
                // Two links to each other node: the one we opened and the one it opened.
                member == null ? 0 : 2 * Math.max(0, member.view().nodes().size() - 1),
                settings.get(Directives.MAX_CLIENTS),
                inputMax,
                outputMax,
                blocked,
                services.stats().clientsWaitingForMemory,
                services.stats().clientRoomBytes,
                services.tracking().clients(),
                subscribed,
                withTimeout,
                byPort.getOrDefault(PortKind.PRIMARY, 0),
                byPort.getOrDefault(PortKind.REPLICA, 0),
                byPort.getOrDefault(PortKind.SENTINEL, 0),
                new Awaited(
                        ctx.listeners().watches().clients(),
                        ctx.listeners().watches().keys(),
                        ctx.listeners().blockedKeys().keys(),
                        ctx.listeners().blockedKeys().keysAlsoDeleted()));
    }

    @Override
    public Memory memory() {
        Keyspace keyspace = ctx.keyspace();
        long replicas = 0;
        long normal = 0;
        for (Client client : services.clients()) {
            long bytes =
                    client.link().queryBufferBytes()
                            + client.link().outputMemoryBytes()
                            + client.transaction().memoryBytes();
            if (client.replica()) {
                replicas += bytes;
            } else {
                normal += bytes;
            }
        }
        long log = services.replication().log().memoryBytes();
        long used = keyspace.usedBytes() + log + replicas + normal;
        observation.notePeak(used);
        return new Memory(
                used,
                observation.peakBytes(),
                ProcessStats.residentBytes(),
                observation.startupBytes() + log + replicas + normal,
                observation.startupBytes(),
                keyspace.usedBytes(),
                keyspace.allocator().residentBytes(),
                ProcessStats.systemBytes(),
                services.stats().memoryLimitBytes,
                settings.get(Directives.MAX_MEMORY),
                settings.get(Directives.MAX_MEMORY_POLICY),
                log,
                replicas,
                normal,
                Math.max(0, log - services.replication().log().backlogBytes())
                        + keyspace.keptBytes()
                        + (services.stats().clientsBorrow ? normal : 0),
                keyspace.garbageEntries(),
                keyspace.freedEntries(),
                services.stats().defragPercent,
                scripts());
    }

    private Scripts scripts() {
        KeyspaceStats stats = services.stats();
        List<byte[]> libraries = ctx.keyspace().libraries().sources();
        return new Scripts(
                stats.scripts,
                stats.scriptBytes,
                libraries.isEmpty() ? 0 : stats.functions,
                libraries.size(),
                libraries.stream().mapToLong(text -> text.length).sum());
    }

    @Override
    public InfoFacts.Persistence persistence() {
        return services.persistence().facts(ctx.unixMs());
    }

    @Override
    public InfoFacts.Aof appendOnly() {
        return services.appendOnly().facts(ctx.steadyMs());
    }

    @Override
    public Stats stats() {
        KeyspaceStats stats = services.stats();
        ReplicationStats replication = services.replication().stats();
        return new Stats(
                services.migrator().idleConnections(),
                stats.connectionsReceived,
                stats.commandsProcessed,
                observation.commandsPerSecond(),
                observation.clientTraffic(stats.bytesReceived, stats.bytesSent),
                observation.replicationTraffic(
                        replication.bytesReceived(), replication.bytesSent()),
                stats.connectionsRejected,
                replication.fullSyncs(),
                replication.partialSyncs(),
                replication.refusedPartialSyncs(),
                stats.expiredKeys,
                ctx.replicaKeys().size(),
                stats.expiredFields,
                eviction(stats),
                defrag(stats),
                stats.keyspaceHits,
                stats.keyspaceMisses,
                subscriptions(services.pubSub()),
                tracked(services.tracking()),
                stats.unexpectedErrorReplies,
                stats.errorReplies,
                stats.reads,
                stats.writes,
                stats.inputOverruns,
                stats.outputOverruns,
                stats.crossSlotCommands,
                stats.internalErrors,
                denied(),
                services.auditLog().dropped(),
                observation.loop().facts());
    }

    private Denied denied() {
        var log = ctx.access().log();
        return new Denied(
                log.count(Denial.Reason.AUTH),
                log.count(Denial.Reason.COMMAND),
                log.count(Denial.Reason.KEY),
                log.count(Denial.Reason.CHANNEL),
                log.count(Denial.Reason.DATABASE));
    }

    private static Subscriptions subscriptions(PubSub pubSub) {
        return new Subscriptions(
                pubSub.nameCount(Kind.CHANNEL),
                pubSub.nameCount(Kind.PATTERN),
                pubSub.nameCount(Kind.SHARD_CHANNEL));
    }

    private static Tracked tracked(Tracking tracking) {
        return new Tracked(tracking.keys(), tracking.items(), tracking.prefixes());
    }

    private static Eviction eviction(KeyspaceStats stats) {
        long nowNs = millisSince(stats.evictionExceededSinceNs) * NANOS_PER_MILLI;
        return new Eviction(
                stats.evictedKeys,
                stats.evictedClients,
                stats.evictedScripts,
                (stats.evictionExceededNs + nowNs) / NANOS_PER_MILLI,
                nowNs / NANOS_PER_MILLI);
    }

    private static Defrag defrag(KeyspaceStats stats) {
        long currentMs = millisSince(stats.defragSinceNs);
        return new Defrag(
                stats.defragHits,
                stats.defragMisses,
                stats.defragKeyHits,
                stats.defragKeyMisses,
                stats.defragNs / NANOS_PER_MILLI + currentMs,
                currentMs);
    }

    private static long millisSince(long startNs) {
        return startNs == 0 ? 0 : (System.nanoTime() - startNs) / NANOS_PER_MILLI;
    }

    @Override
    public String replication() {
        var text = new StringBuilder();
        new ReplicationInfo(
                        settings.get(Directives.REPLICA_PRIORITY),
                        settings.get(Directives.REPLICA_READ_ONLY),
                        settings.get(Directives.REPLICA_ANNOUNCED),
                        services.replication().failoverState().infoName(),
                        settings.get(Directives.MIN_REPLICAS_TO_WRITE) == 0
                                ? 0
                                : settings.get(Directives.MIN_REPLICAS_MAX_LAG),
                        peers)
                .write(text, services.replication(), ctx.steadyMs());
        ReplicationInfo.writeSyncStatus(text, services.replication());
        return text.toString();
    }

    @Override
    public Cpu cpu() {
        ProcessStats.CpuTime process = ProcessStats.processCpu();
        ProcessStats.CpuTime loop = ProcessStats.threadCpu();
        return new Cpu(process.system(), process.user(), loop.system(), loop.user());
    }

    @Override
    public List<CommandCalls> commands() {
        List<CommandCalls> calls = new ArrayList<>();
        for (Command command : services.commands().allRows()) {
            if (command.calls() > 0 || command.rejected() > 0 || command.failed() > 0) {
                calls.add(
                        new CommandCalls(
                                command.name(),
                                command.calls(),
                                command.microseconds(),
                                command.rejected(),
                                command.failed(),
                                command.histogram()));
            }
        }
        return calls;
    }

    @Override
    public List<Double> latencyPercentiles() {
        return settings.get(Directives.LATENCY_PERCENTILES);
    }

    @Override
    public Map<String, Long> errors() {
        return services.stats().errors();
    }

    private boolean acceptsMasterauth() {
        String user = settings.get(Directives.MASTER_USER);
        String password = settings.get(Directives.MASTER_AUTH);
        return password.isEmpty()
                ? !ctx.access().users().requiresAuthentication()
                : ctx.access()
                                .users()
                                .authenticate(
                                        user.isEmpty() ? User.DEFAULT : asSent(user),
                                        asSent(password))
                        != null;
    }

    /// {@return a text with one character for each byte, as users have their names and passwords}
    private static String asSent(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    @Override
    public @Nullable Membership membership() {
        LeaseWaits waits = services.stats().leaseWaits;
        ClusterMember member = services.cluster();
        RespError refusal = ctx.runner().writeRefusal();
        return showsCluster
                ? new Membership(
                        waits.count(),
                        waits.longestMs(ctx.steadyMs()),
                        member == null ? null : services.inSync().facts(),
                        services.storedConfiguration().current().version(),
                        services.storedConfiguration().directiveSources(),
                        settings.get(Directives.CLUSTER_ANNOUNCE_LOCATION),
                        services.observation().promotions().fields(ctx.steadyMs()),
                        observation.flushes().fields(),
                        settings.get(Directives.CLUSTER_VOTERS),
                        member == null
                                ? DataPosition.NONE
                                : member.status()
                                        .position(
                                                Objects.requireNonNull(
                                                        member.view().me().shardId())),
                        refusal == null ? "" : refusal.prefix(),
                        ctx.runner().clientPauseLeftMs(),
                        observation.isWarmingUp(),
                        new Logins(
                                ctx.access().users().requiresAuthentication(),
                                !settings.get(Directives.MASTER_AUTH).isEmpty(),
                                acceptsMasterauth()),
                        services.network().infoFields(),
                        new Home(
                                observation.freeDiskBytes(),
                                settings.get(Directives.SAVE).size(),
                                System.getenv(LocalNode.VARIABLE) != null),
                        new Backups(
                                services.lastBackup().status(),
                                settings.get(Directives.CLUSTER_BACKUP_MAX_AGE),
                                services.heldSlots().state(),
                                services.dataTime().age(),
                                new DataLineage(
                                        services.replication().histories(),
                                        ctx.keyspace().feed().state().notes().recovered()),
                                member == null
                                        ? Map.of()
                                        : services.knownCopies().fields(member.view()),
                                services.restartLosses().fields(),
                                serviceFacts(member)),
                        feedStatus())
                : null;
    }

    @Override
    public List<Keys> keyspace() {
        List<Keys> all = new ArrayList<>();
        for (int i = 0; i < ctx.keyspace().databases(); i++) {
            Database database = ctx.keyspace().database(i);
            if (database.size() > 0) {
                all.add(
                        new Keys(
                                i,
                                database.size(),
                                database.expiringCount(),
                                averageTtlMs(database),
                                database.timedCount()));
            }
        }
        return all;
    }

    /// {@return the average TTL in milliseconds of some keys, spread evenly over all that expire}
    private long averageTtlMs(Database database) {
        int count = database.expiringCount();
        int samples = Math.min(count, TTL_SAMPLES);
        long sum = 0;
        for (int i = 0; i < samples; i++) {
            int ref = database.expiringAt((int) ((long) i * count / samples));
            sum += Math.max(0, Entry.expireAtMs(ctx.entry(ref)) - ctx.unixMs());
        }
        return samples == 0 ? 0 : sum / samples;
    }

    private FeedStatus feedStatus() {
        return FeedStatus.of(
                ctx.keyspace().feed().state(),
                ctx.keyspace().feed().position(),
                services.exactTime().toEpochMilli(),
                ChangeFeed.asksPartner(settings));
    }

    private ServiceReports.Facts serviceFacts(@Nullable ClusterMember member) {
        boolean owner = member != null && !member.view().me().slots().isEmpty();
        int readers = services.replication().asPrimary().acks().followers();
        return services.serviceReports().facts(feedStatus(), owner, readers);
    }
}
