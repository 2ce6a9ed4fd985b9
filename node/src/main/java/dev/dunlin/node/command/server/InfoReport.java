// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.server;

import dev.dunlin.node.command.ClientPerspective;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.services.NodeServices;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.observe.BuiltInModule;
import dev.dunlin.node.observe.HotKeySession;
import dev.dunlin.node.observe.InfoSection;
import dev.dunlin.node.observe.InfoText;
import dev.dunlin.node.observe.LatencyHistogram;
import dev.dunlin.node.observe.ProcessStats;
import dev.dunlin.node.persistence.api.PersistenceFacts;
import dev.dunlin.node.persistence.api.PersistenceInfo;
import dev.dunlin.node.replication.PeerAddresses;
import dev.dunlin.node.replication.ReplicationInfo;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.offheap.Entry;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/// Writes INFO. Sections, names and their order are those of Redis 7.2, because monitoring tools parse them.
///
/// Each feature writes its own fields, and the sections only put them in order. A field for something that a node does not do is 0, as in a
/// Redis that has not done it.
///
/// Thread: owned by the node's loop; lives for one command, or one reading of the metrics.
public final class InfoReport {
    /// How many keys are sampled for the average TTL.
    private static final int TTL_SAMPLES = 20;

    /// About the average length of a section.
    private static final int SECTION_CHARS = 640;

    private static final Pattern SEPARATORS = Pattern.compile("[#:\\r\\n]");

    private final CommandContext ctx;
    private final NodeServices services;
    private final boolean standalone;
    private final boolean listsStalls;

    /// @param standalone whether to hide that the node is in a cluster
    /// @param listsStalls whether the reader may see each stall, and not only their counts
    public InfoReport(CommandContext ctx, boolean standalone, boolean listsStalls) {
        this.ctx = ctx;
        this.services = ctx.services();
        this.standalone = standalone;
        this.listsStalls = listsStalls;
    }

    /// {@return the text of these sections}
    public String text(Set<InfoSection> sections) {
        var text = new InfoText(SECTION_CHARS * sections.size());
        for (InfoSection section : InfoSection.values()) {
            if (sections.contains(section)) {
                write(section, text.section(section.title()));
            }
        }
        return text.toString();
    }

    private void write(InfoSection section, InfoText text) {
        boolean showsCluster = services.clusterEnabled() && !standalone;
        switch (section) {
            case SERVER -> ServerSection.write(text, ctx, showsCluster);
            case CLIENTS -> ClientsSection.write(text, ctx);
            case MEMORY -> MemorySection.write(text, MemorySection.read(ctx));
            case PERSISTENCE ->
                    PersistenceInfo.write(
                            text, persistence(), services.appendOnly().facts(ctx.steadyMs()));
            case STATS -> StatsSection.write(text, ctx, listsStalls);
            case REPLICATION -> text.lines(replication());
            case CPU -> cpu(text);
            case HOTKEYS -> hotKeys(text);
            case MODULES -> BuiltInModule.writeInfo(text);
            case COMMANDSTATS -> usedCommands().forEach(command -> calls(text, command));
            case ERRORSTATS ->
                    services.stats().errors().forEach((prefix, n) -> error(text, prefix, n));
            case LATENCYSTATS -> usedCommands().forEach(command -> latency(text, command));
            case STALLS -> services.observation().stalls().writeInfo(text, listsStalls);
            case CLUSTER -> ClusterSection.write(text, ctx, showsCluster);
            case KEYSPACE -> keyspace(text);
            case KEYSIZES -> ctx.keySizes().request().forEach(sizes -> sizes.writeInfo(text));
            case USERSTATS -> ctx.access().info().writeStats(text);
            case DENIALS -> ctx.access().info().writeDenials(text, ctx.steadyMs());
        }
    }

    public PersistenceFacts persistence() {
        return services.persistence().facts(ctx.unixMs());
    }

    /// {@return the commands that were called or rejected}
    public List<Command> usedCommands() {
        return services.commands().allRows().stream()
                .filter(row -> row.calls() > 0 || row.rejected() > 0 || row.failed() > 0)
                .toList();
    }

    private String replication() {
        Settings settings = services.settings();
        var text = new StringBuilder(SECTION_CHARS);
        new ReplicationInfo(
                        settings.get(Directives.REPLICA_PRIORITY),
                        settings.get(Directives.REPLICA_READ_ONLY),
                        settings.get(Directives.REPLICA_ANNOUNCED),
                        services.replication().failoverState().infoName(),
                        settings.get(Directives.MIN_REPLICAS_TO_WRITE) == 0
                                ? 0
                                : settings.get(Directives.MIN_REPLICAS_MAX_LAG),
                        standalone ? ClientPerspective.peers(ctx) : PeerAddresses.OF_LINKS)
                .write(text, services.replication(), ctx.steadyMs());
        ReplicationInfo.writeSyncStatus(text, services.replication());
        return text.toString();
    }

    private static void cpu(InfoText text) {
        ProcessStats.CpuTime process = ProcessStats.processCpu();
        ProcessStats.CpuTime loop = ProcessStats.threadCpu();
        text.field("used_cpu_sys", process.system(), 6)
                .field("used_cpu_user", process.user(), 6)
                .field("used_cpu_sys_children", 0, 6)
                .field("used_cpu_user_children", 0, 6)
                .field("used_cpu_sys_main_thread", loop.system(), 6)
                .field("used_cpu_user_main_thread", loop.user(), 6);
    }

    private void hotKeys(InfoText text) {
        HotKeySession session = services.observation().hotKeys();
        if (session != null) {
            session.writeInfo(text);
        }
    }

    private static void error(InfoText text, String prefix, long count) {
        text.field("errorstat_" + SEPARATORS.matcher(prefix).replaceAll("_"), "count=" + count);
    }

    private static void calls(InfoText text, Command command) {
        double perCall =
                command.calls() == 0 ? 0 : (double) command.microseconds() / command.calls();
        text.field(
                "cmdstat_" + command.name(),
                "calls="
                        + command.calls()
                        + ",usec="
                        + command.microseconds()
                        + ",usec_per_call="
                        + InfoText.fixed(perCall, 2)
                        + ",rejected_calls="
                        + command.rejected()
                        + ",failed_calls="
                        + command.failed());
    }

    private void latency(InfoText text, Command command) {
        LatencyHistogram histogram = command.histogram();
        if (histogram == null) {
            return;
        }
        var line = new StringJoiner(",");
        for (double percentile : services.settings().get(Directives.LATENCY_PERCENTILES)) {
            double micros = histogram.percentile(percentile) / 1000.0;
            line.add("p" + InfoText.shortest(percentile) + "=" + InfoText.fixed(micros, 3));
        }
        text.field("latency_percentiles_usec_" + command.name(), line.toString());
    }

    private void keyspace(InfoText text) {
        for (int i = 0; i < ctx.keyspace().databases(); i++) {
            Database database = ctx.keyspace().database(i);
            if (database.size() > 0) {
                text.field(
                        "db" + i,
                        "keys="
                                + database.size()
                                + ",expires="
                                + database.expiringCount()
                                + ",avg_ttl="
                                + averageTtlMs(database)
                                + ",subexpiry="
                                + database.timedCount());
            }
        }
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
}
