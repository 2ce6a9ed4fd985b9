// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import static dev.dunlin.controlplane.nodeclient.NodeConnections.CODEC;
import static dev.dunlin.controlplane.nodeclient.NodeConnections.COMMAND_TIMEOUT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.ClusterNodesParser;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Hosts;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.LastView;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.RecentDenial;
import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.base.names.HostNames;
import dev.dunlin.base.names.NamedSockets;
import dev.dunlin.controlplane.configuration.NodeConfiguration;
import dev.dunlin.controlplane.nodeclient.NodeClient.MigrationStatus;
import dev.dunlin.controlplane.nodeclient.NodeClient.SlotState;
import dev.dunlin.controlplane.nodeclient.NodeException.Reason;
import dev.dunlin.controlplane.topology.Durability;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.output.ArrayOutput;
import io.lettuce.core.output.ByteArrayOutput;
import io.lettuce.core.output.CommandOutput;
import io.lettuce.core.output.IntegerOutput;
import io.lettuce.core.output.StatusOutput;
import io.lettuce.core.output.ValueListOutput;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.CommandType;
import io.lettuce.core.protocol.ProtocolKeyword;
import java.io.IOException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The node client over Lettuce: it writes the commands and reads the replies, which
/// [NodeConnections] carries.
public final class LettuceNodeClient implements NodeClient {
    /// The default sections include `keysizes`, for which a Dunlin node scans all of its keys (ADR 42).
    private static final List<String> INFO_SECTIONS =
            List.of(
                    "server",
                    "clients",
                    "memory",
                    "persistence",
                    "stats",
                    "replication",
                    "cpu",
                    "modules",
                    "errorstats",
                    "cluster",
                    "sentinel",
                    "keyspace",
                    RecentDenial.SECTION);

    /// Added to a time limit that the node applies itself, so that the node's own answer comes
    /// first.
    private static final Duration ANSWER_MARGIN = Duration.ofSeconds(5);

    /// How many commands are in flight when each slot needs one of its own.
    private static final int PIPELINE_COMMANDS_MAX = 1_000;

    /// How long an operator's command may take. clusterctl waits 30 s for all replies.
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(15);

    private final NodeConnections connections;
    private final MigrateArguments targets;
    private final boolean usesTls;

    public LettuceNodeClient(Credentials credentials) {
        connections = new NodeConnections(credentials);
        targets = new MigrateArguments(connections, credentials);
        usesTls = credentials.tls() != null;
    }

    /// Runs `listener`, which must not block, whenever a node closes a connection, as it does when its process ends.
    public void onConnectionLost(Runnable listener) {
        connections.onLoss(listener);
    }

    @Override
    public boolean usesTls() {
        return usesTls;
    }

    @Override
    public List<ClusterNode> clusterNodes(HostPort node) throws NodeException {
        String text = viewOf(node);
        try {
            return ClusterNodesParser.parse(text);
        } catch (IllegalArgumentException e) {
            throw new NodeException(node, Reason.MALFORMED, String.valueOf(e.getMessage()));
        }
    }

    /// A node that was declared lost refuses CLUSTER NODES, so that clients do not use its slot map.
    private String viewOf(HostPort node) throws NodeException {
        try {
            return text(node, cluster("NODES"));
        } catch (NodeException refused) {
            String last =
                    refused.reason() == Reason.CLUSTER_DOWN
                            ? LastView.clusterNodes(clusterInfo(node))
                            : "";
            if (last.isEmpty()) {
                throw refused;
            }
            return last;
        }
    }

    @Override
    public Map<String, String> clusterInfo(HostPort node) throws NodeException {
        return Info.parse(text(node, cluster("INFO")));
    }

    @Override
    public Map<String, String> info(HostPort node) throws NodeException {
        CommandArgs<byte[], byte[]> sections = args();
        INFO_SECTIONS.forEach(sections::add);
        try {
            return info(node, sections);
        } catch (NodeException refused) {
            if (refused.reason() != Reason.OTHER) {
                throw refused;
            }
            // Before Redis 7, INFO takes only one section.
            return info(node, args());
        }
    }

    private Map<String, String> info(HostPort node, CommandArgs<byte[], byte[]> sections)
            throws NodeException {
        return Info.parse(
                new String(
                        orEmpty(
                                connections.ask(
                                        node,
                                        CommandType.INFO,
                                        new ByteArrayOutput<>(CODEC),
                                        sections)),
                        UTF_8));
    }

    @Override
    public List<Integer> databases(HostPort node) throws NodeException {
        return info(node, args().add("keyspace")).keySet().stream()
                .filter(field -> field.matches("db[0-9]{1,9}"))
                .map(field -> Integer.valueOf(field.substring(2)))
                .sorted()
                .toList();
    }

    @Override
    public boolean answersWithoutLogin(HostPort node) throws NodeException {
        try {
            connections.openWithoutLogin(node).close();
            return true;
        } catch (NodeException e) {
            if (e.reason() == Reason.DENIED) {
                return false;
            }
            throw e;
        }
    }

    @Override
    public void addSlots(HostPort node, SlotSet slots) throws NodeException {
        var args = cluster("ADDSLOTS");
        slots.forEach(args::add);
        status(node, args);
    }

    @Override
    public void setConfigEpoch(HostPort node, long epoch) throws NodeException {
        status(node, cluster("SET-CONFIG-EPOCH").add(epoch));
    }

    @Override
    public void meet(HostPort node, HostPort peer, int busPort) throws NodeException {
        String address;
        try {
            // MEET takes numeric addresses only.
            address =
                    Hosts.text(
                            NamedSockets.choose(
                                    HostNames.Source.SYSTEM.lookUp(peer.host()),
                                    peer.port(),
                                    (int) SystemResolvers.TRIAL_TIMEOUT.toMillis()));
        } catch (UnknownHostException _) {
            throw new NodeException(peer, Reason.UNREACHABLE, "unknown host " + peer.host());
        } catch (IOException e) {
            throw ConnectFailures.explain(peer, e, false);
        }
        status(node, cluster("MEET").add(address).add(peer.port()).add(busPort));
    }

    @Override
    public void forget(HostPort node, NodeId forgotten) throws NodeException {
        status(node, cluster("FORGET").add(forgotten.value()));
    }

    @Override
    public void replicate(HostPort node, NodeId primary) throws NodeException {
        status(node, cluster("REPLICATE").add(primary.value()));
    }

    @Override
    public void resetSoft(HostPort node) throws NodeException {
        status(node, cluster("RESET").add("SOFT"));
    }

    @Override
    public void resetHard(HostPort node) throws NodeException {
        status(node, cluster("RESET").add("HARD"));
    }

    @Override
    public void failover(HostPort replica, FailoverMode mode) throws NodeException {
        var args = cluster("FAILOVER");
        if (mode != FailoverMode.COORDINATED) {
            args.add(mode.name());
        }
        status(replica, args);
    }

    @Override
    public void setSlot(HostPort node, int slot, SlotState state) throws NodeException {
        status(node, setSlot(slot, state));
    }

    @Override
    public List<NodeException> setSlotEverywhere(
            Collection<HostPort> nodes, int slot, SlotState state) {
        record Sent(
                HostPort node,
                StatefulRedisConnection<byte[], byte[]> connection,
                RedisFuture<String> future) {}
        var sent = new ArrayList<Sent>();
        var failures = new ArrayList<NodeException>();
        for (HostPort node : nodes) {
            try {
                var connection = connections.to(node, 0);
                sent.add(
                        new Sent(
                                node,
                                connection,
                                connections.send(
                                        node,
                                        connection,
                                        CommandType.CLUSTER,
                                        new StatusOutput<>(CODEC),
                                        setSlot(slot, state))));
            } catch (NodeException e) {
                failures.add(e);
            }
        }
        for (Sent one : sent) {
            try {
                connections.await(one.node(), one.connection(), one.future(), COMMAND_TIMEOUT);
            } catch (NodeException e) {
                failures.add(e);
            }
        }
        return failures;
    }

    @Override
    public void migrateSlots(HostPort node, SlotSet slots, NodeId target) throws NodeException {
        var args = cluster("MIGRATESLOTS").add("SLOTSRANGE");
        for (SlotRange range : slots.ranges()) {
            args.add(range.first()).add(range.last());
        }
        status(node, args.add("NODE").add(target.value()));
    }

    @Override
    public List<MigrationStatus> slotMigrations(HostPort node) throws NodeException {
        List<Object> replies =
                connections.ask(
                        node,
                        CommandType.CLUSTER,
                        new ArrayOutput<>(CODEC),
                        cluster("GETSLOTMIGRATIONS"));
        try {
            return MigrationStatusParser.parse(replies);
        } catch (IllegalArgumentException e) {
            throw new NodeException(node, Reason.MALFORMED, String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void cancelSlotMigrations(HostPort node) throws NodeException {
        status(node, cluster("CANCELSLOTMIGRATIONS"));
    }

    private static CommandArgs<byte[], byte[]> setSlot(int slot, SlotState state) {
        var args = cluster("SETSLOT").add(slot);
        switch (state) {
            case SlotState.Importing(NodeId source) -> args.add("IMPORTING").add(source.value());
            case SlotState.Migrating(NodeId target) -> args.add("MIGRATING").add(target.value());
            case SlotState.Owned(NodeId owner) -> args.add("NODE").add(owner.value());
            case SlotState.Stable() -> args.add("STABLE");
        }
        return args;
    }

    @Override
    public List<byte[]> keysInSlot(HostPort node, int database, int slot, int count)
            throws NodeException {
        var connection = connections.to(node, database);
        var future =
                connections.send(
                        node,
                        connection,
                        CommandType.CLUSTER,
                        new ValueListOutput<>(CODEC),
                        cluster("GETKEYSINSLOT").add(slot).add(count));
        return connections.await(node, connection, future, COMMAND_TIMEOUT);
    }

    @Override
    public long countKeys(HostPort node, SlotSet slots) throws NodeException {
        long keys = 0;
        for (int database : databases(node)) {
            keys += countKeys(node, database, slots);
        }
        return keys;
    }

    private long countKeys(HostPort node, int database, SlotSet slots) throws NodeException {
        var connection = connections.to(node, database);
        long keys = 0;
        int slot = slots.next(0);
        while (slot >= 0) {
            var futures = new ArrayList<RedisFuture<Long>>();
            for (;
                    slot >= 0 && futures.size() < PIPELINE_COMMANDS_MAX;
                    slot = slots.next(slot + 1)) {
                futures.add(
                        connections.send(
                                node,
                                connection,
                                CommandType.CLUSTER,
                                new IntegerOutput<>(CODEC),
                                cluster("COUNTKEYSINSLOT").add(slot)));
            }
            for (var future : futures) {
                keys += connections.await(node, connection, future, COMMAND_TIMEOUT);
            }
        }
        return keys;
    }

    @Override
    public long measureKeys(HostPort node, SlotSet slots) throws NodeException {
        long bytes = 0;
        for (int database : databases(node)) {
            bytes += new KeySampler(connections, node, database).measure(slots);
        }
        return bytes;
    }

    @Override
    public Optional<SizedKey> largestKey(HostPort node, int slot) throws NodeException {
        var largest = new ArrayList<SizedKey>();
        for (int database : databases(node)) {
            new KeySampler(connections, node, database).largest(slot).ifPresent(largest::add);
        }
        return largest.stream().max(Comparator.comparingLong(SizedKey::bytes));
    }

    @Override
    public void migrate(
            HostPort node,
            HostPort target,
            int database,
            List<byte[]> keys,
            boolean replace,
            Duration timeout)
            throws NodeException {
        var args =
                args().add(target.host())
                        .add(targets.port(node, target))
                        .add("")
                        .add(database)
                        .add(timeout.toMillis());
        if (replace) {
            args.add("REPLACE");
        }
        targets.authOption(target).forEach(word -> args.add(word.getBytes(UTF_8)));
        args.add("KEYS");
        keys.forEach(args::add);
        var connection = connections.to(node, database);
        var future =
                connections.send(
                        node, connection, CommandType.MIGRATE, new StatusOutput<>(CODEC), args);
        try {
            connections.await(node, connection, future, timeout.plus(ANSWER_MARGIN));
        } catch (NodeException e) {
            targets.forgetPorts();
            throw e;
        }
    }

    @Override
    public List<byte[]> dump(HostPort node, int database, List<byte[]> keys) throws NodeException {
        var values = new ArrayList<byte[]>(keys.size());
        var connection = connections.to(node, database);
        for (byte[] key : keys) {
            var output = new ByteArrayOutput<>(CODEC);
            values.add(orEmpty(asking(node, connection, CommandType.DUMP, output, key)));
        }
        return values;
    }

    @Override
    public int deleteKeys(HostPort node, int database, List<byte[]> keys) throws NodeException {
        int deleted = 0;
        var connection = connections.to(node, database);
        for (byte[] key : keys) {
            deleted +=
                    asking(node, connection, CommandType.DEL, new IntegerOutput<>(CODEC), key)
                            .intValue();
        }
        return deleted;
    }

    /// Sends a command for one key with ASKING, which applies only to the next command on the
    /// connection. Other threads share the connection.
    private <T> T asking(
            HostPort node,
            StatefulRedisConnection<byte[], byte[]> connection,
            CommandType command,
            CommandOutput<byte[], byte[], T> output,
            byte[] key)
            throws NodeException {
        RedisFuture<String> asking;
        RedisFuture<T> answer;
        synchronized (connection) {
            asking =
                    connections.send(
                            node,
                            connection,
                            CommandType.ASKING,
                            new StatusOutput<>(CODEC),
                            args());
            answer = connections.send(node, connection, command, output, args().add(key));
        }
        connections.await(node, connection, asking, COMMAND_TIMEOUT);
        return connections.await(node, connection, answer, COMMAND_TIMEOUT);
    }

    @Override
    public void setDurability(HostPort primary, Durability durability) throws NodeException {
        var args = cluster("DURABILITY");
        status(
                primary,
                durability.lossless()
                        ? args.add("LOSSLESS").add("MIN-COPIES").add(durability.copiesMin())
                        : args.add("ASYNC"));
    }

    @Override
    public void release(HostPort primary, NodeId released) throws NodeException {
        status(primary, cluster("DURABILITY").add("RELEASE").add(released.value()));
    }

    @Override
    public void acceptLoss(HostPort node) throws NodeException {
        status(node, cluster("DURABILITY").add("ACCEPT-LOSS"));
    }

    @Override
    public void acceptRestartLoss(HostPort node) throws NodeException {
        status(node, cluster("DURABILITY").add("ACCEPT-RESTART-LOSS"));
    }

    @Override
    public void setDirective(HostPort node, String name, String value) throws NodeException {
        connections.ask(
                node,
                CommandType.CONFIG,
                new StatusOutput<>(CODEC),
                args().add("SET").add(name).add(value));
    }

    @Override
    public NodeConfiguration configuration(HostPort node) throws NodeException {
        return new ConfigurationCommands(this).read(node);
    }

    @Override
    public void configure(HostPort node, ConfigItem item, String value) throws NodeException {
        new ConfigurationCommands(this).write(node, item, value);
    }

    @Override
    public List<Reply> pipeline(HostPort node, int database, List<List<String>> commands)
            throws NodeException {
        var connection = connections.to(node, database);
        var futures = new ArrayList<RedisFuture<Reply>>();
        for (List<String> words : commands) {
            var args = args();
            words.subList(1, words.size()).forEach(word -> args.add(word.getBytes(ISO_8859_1)));
            futures.add(
                    connections.send(
                            node,
                            connection,
                            new AnyCommand(words.getFirst().getBytes(ISO_8859_1)),
                            new ReplyOutput(),
                            args));
        }
        var replies = new ArrayList<Reply>();
        for (RedisFuture<Reply> future : futures) {
            replies.add(connections.await(node, connection, future, COMMAND_TIMEOUT));
        }
        return replies;
    }

    @Override
    public Reply call(HostPort node, List<byte[]> words) throws NodeException {
        var args = args();
        words.subList(1, words.size()).forEach(args::add);
        try (var connection = connections.open(node)) {
            var future =
                    connections.send(
                            node,
                            connection,
                            new AnyCommand(words.getFirst()),
                            new ReplyOutput(),
                            args);
            return connections.await(node, connection, future, CALL_TIMEOUT);
        }
    }

    /// A command that Lettuce need not know.
    private static final class AnyCommand implements ProtocolKeyword {
        private final byte[] name;

        AnyCommand(byte[] name) {
            this.name = name;
        }

        @Override
        public byte[] getBytes() {
            return name;
        }
    }

    @Override
    public void close() {
        connections.close();
    }

    private static CommandArgs<byte[], byte[]> args() {
        return new CommandArgs<>(CODEC);
    }

    private static CommandArgs<byte[], byte[]> cluster(String subcommand) {
        return args().add(subcommand);
    }

    private void status(HostPort node, CommandArgs<byte[], byte[]> args) throws NodeException {
        connections.ask(node, CommandType.CLUSTER, new StatusOutput<>(CODEC), args);
    }

    private String text(HostPort node, CommandArgs<byte[], byte[]> args) throws NodeException {
        return new String(
                orEmpty(
                        connections.ask(
                                node, CommandType.CLUSTER, new ByteArrayOutput<>(CODEC), args)),
                UTF_8);
    }

    private static byte[] orEmpty(byte @Nullable [] bytes) {
        return bytes == null ? new byte[0] : bytes;
    }
}
