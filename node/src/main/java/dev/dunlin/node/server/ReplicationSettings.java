// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.node.config.BufferLimits;
import dev.dunlin.node.config.BufferShares;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.NetworkDirectives;
import dev.dunlin.node.config.Setting;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.replication.log.LogReaderLimit;
import dev.dunlin.node.replication.sync.ReplicationConfig;
import dev.dunlin.node.upkeep.BacklogSize;
import java.util.Optional;

/// Reads the configuration of replication from the directives.
public final class ReplicationSettings {
    /// The directives that configure replication.
    static final Setting<?>[] ALL = {
        Directives.REPL_TIMEOUT,
        Directives.REPL_PING_REPLICA_PERIOD,
        Directives.REPL_BACKLOG_BYTES,
        Directives.MAX_MEMORY,
        Directives.MAX_MEMORY_POLICY,
        Directives.REPL_SPILL_LIMIT,
        Directives.REPL_BACKLOG_TTL,
        Directives.REPL_DISKLESS_SYNC,
        Directives.REPL_DISKLESS_SYNC_DELAY,
        Directives.REPL_DISKLESS_SYNC_MAX_REPLICAS,
        Directives.OUTPUT_BUFFER_LIMIT,
        Directives.MASTER_USER,
        Directives.MASTER_AUTH,
        Directives.REPLICA_ANNOUNCE_IP,
        Directives.REPLICA_ANNOUNCE_PORT,
        Directives.CLUSTER_ANNOUNCE_PORT,
        Directives.REPLICA_REFUSE_OLDER_PRIMARY,
        Directives.PORT,
        NetworkDirectives.TLS_PORT,
        NetworkDirectives.TLS_REPLICATION
    };

    private ReplicationSettings() {}

    static ReplicationConfig read(Settings settings, BufferShares shares) {
        // With a replica port, the directive is about that one.
        int announcedPort =
                settings.get(
                        settings.get(NetworkDirectives.REPLICA_PORT) == 0
                                ? Directives.REPLICA_ANNOUNCE_PORT
                                : Directives.CLUSTER_ANNOUNCE_PORT);
        return new ReplicationConfig(
                ms(settings.get(Directives.REPL_TIMEOUT)),
                ms(settings.get(Directives.REPL_PING_REPLICA_PERIOD)),
                BacklogSize.of(settings, shares).reservedBytes(),
                ms(settings.get(Directives.REPL_BACKLOG_TTL)),
                settings.get(Directives.REPL_DISKLESS_SYNC),
                snapshotDelayMs(settings),
                settings.get(Directives.REPL_DISKLESS_SYNC_MAX_REPLICAS),
                limit(
                        settings.get(Directives.OUTPUT_BUFFER_LIMIT).replica(),
                        settings.get(Directives.REPL_SPILL_LIMIT),
                        shares),
                some(settings.get(Directives.MASTER_USER)),
                some(settings.get(Directives.MASTER_AUTH)),
                announcedPort == 0 ? listeningPort(settings) : announcedPort,
                some(settings.get(Directives.REPLICA_ANNOUNCE_IP)),
                settings.get(Directives.REPLICA_REFUSE_OLDER_PRIMARY));
    }

    /// {@return the port at which the primary could replicate from this node}
    private static int listeningPort(Settings settings) {
        int tls = settings.get(NetworkDirectives.TLS_PORT);
        return tls != 0 && settings.get(NetworkDirectives.TLS_REPLICATION)
                ? tls
                : settings.get(Directives.PORT);
    }

    /// {@return how far a replica may lag} In memory, that is what `client-output-buffer-limit replica` allows,
    /// but more than the log's share only while memory is free.
    public static LogReaderLimit limit(
            BufferLimits.Limit wanted, long spillBytes, BufferShares shares) {
        long room = shares.logBytes();
        long hardBytes = wanted.hardBytes() == 0 ? room : Math.min(wanted.hardBytes(), room);
        return new LogReaderLimit(
                hardBytes,
                shares.lastingLogBytes(),
                wanted.softBytes(),
                wanted.softSeconds() * 1000L,
                spillBytes,
                wanted.hardBytes());
    }

    /// In a cluster, replicas come one at a time and should be in sync soon. So the default there
    /// is not to wait for more of them.
    private static long snapshotDelayMs(Settings settings) {
        int seconds = settings.get(Directives.REPL_DISKLESS_SYNC_DELAY);
        boolean usual = seconds == Directives.REPL_DISKLESS_SYNC_DELAY.defaultValue();
        return usual && settings.get(Directives.CLUSTER_ENABLED) ? 0 : ms(seconds);
    }

    private static long ms(long seconds) {
        return seconds > Long.MAX_VALUE / 1000 ? Long.MAX_VALUE : seconds * 1000;
    }

    /// {@return a word for the primary, with one character for each byte}
    private static Optional<String> some(String text) {
        return text.isEmpty()
                ? Optional.empty()
                : Optional.of(new String(text.getBytes(UTF_8), ISO_8859_1));
    }
}
