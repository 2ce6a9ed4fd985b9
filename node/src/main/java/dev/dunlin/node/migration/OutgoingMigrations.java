// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.base.HeapBudget;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.receipt.Receipt;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.node.cluster.PeerCredentials;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.KeyName;
import dev.dunlin.node.command.services.KeyChangeListener;
import dev.dunlin.node.command.services.SlotMigrations;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.support.KeyRouting;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.loop.NodeLoop;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The slot migrations from this node. This class starts them, notifies them of changed keys, and
/// holds commands for slots that are about to change their owner.
///
/// Thread: owned by the node's loop.
final class OutgoingMigrations implements KeyChangeListener {
    /// How many migrations run at the same time; others wait.
    private static final int RUNNING_MAX = 4;

    private final NodeLoop loop;
    private final ChannelFactory<Channel> sockets;
    private final Settings settings;
    private final CommandContext context;
    private final ClusterSide cluster;
    private final MigrationHistory log;
    private final OldCopies oldCopies;
    private final LostSlots lost;
    private final Runnable retryHeld;
    private final RandomGenerator random;
    private final KeyRouting routing = new KeyRouting();
    private final Deque<MigrationSource> waiting = new ArrayDeque<>();
    private final List<MigrationSource> running = new ArrayList<>();

    /// The slots whose clients wait until the new owner has taken over.
    private SlotSet inHandover = SlotSet.EMPTY;

    private String haltAt = "";

    /// @param retryHeld runs the commands that waited for slots
    OutgoingMigrations(
            NodeLoop loop,
            ChannelFactory<Channel> sockets,
            Settings settings,
            CommandContext context,
            ClusterSide cluster,
            MigrationHistory log,
            OldCopies oldCopies,
            LostSlots lost,
            Runnable retryHeld,
            RandomGenerator random) {
        this.loop = loop;
        this.sockets = sockets;
        this.settings = settings;
        this.context = context;
        this.cluster = cluster;
        this.log = log;
        this.oldCopies = oldCopies;
        this.lost = lost;
        this.retryHeld = retryHeld;
        this.random = random;
        context.keyspace().receipts().onChange(this::changed);
    }

    private void changed(Receipt receipt) {
        for (int i = 0; i < running.size(); i++) {
            running.get(i).changed(receipt);
        }
    }

    /// {@return the slots of all migrations that have not ended}
    SlotSet slots() {
        SlotSet slots = SlotSet.EMPTY;
        for (MigrationSource sender : running) {
            slots = slots.union(sender.slots());
        }
        for (MigrationSource sender : waiting) {
            slots = slots.union(sender.slots());
        }
        return slots;
    }

    void add(SlotMigrations.Order order) {
        add(order, NodeId.random(random).toString(), null);
    }

    /// @param redis the connections of the target if that is a Redis
    MigrationSource add(SlotMigrations.Order order, String name, @Nullable RedisTargetLink redis) {
        var record =
                new MigrationRecord(
                        name,
                        true,
                        order.ranges(),
                        order.target(),
                        cluster.view().myself(),
                        MigrationSourceRules.State.CONNECTING.word(),
                        loop.steadyMs());
        log.add(record, running.size() + waiting.size());
        List<String> credentials = redis == null ? PeerCredentials.of(settings) : List.of();
        long claimMs =
                redis == null ? MigrationSourceRules.CLAIM_MS : MigrationSourceRules.REDIS_CLAIM_MS;
        long silenceMsMax = settings.get(Directives.REPL_TIMEOUT) * 1000L;
        var sender =
                new MigrationSource(
                        loop,
                        context,
                        cluster,
                        this::progressed,
                        record,
                        order.ranges(),
                        order.slots(),
                        new MigrationSourceRules(!credentials.isEmpty(), silenceMsMax, claimMs),
                        credentials,
                        HeapBudget.queueBytesMax() / 2,
                        redis);
        waiting.add(sender);
        return sender;
    }

    /// {@return whether a Redis target waits for this snapshot connection}
    boolean attach(Client client, String name) {
        for (MigrationSource sender : all()) {
            RedisTargetLink redis = sender.redis();
            if (redis != null && sender.name().equals(name)) {
                return redis.attach(client);
            }
        }
        return false;
    }

    void acknowledged(Client client) {
        for (MigrationSource sender : running) {
            RedisTargetLink redis = sender.redis();
            if (redis != null) {
                redis.acknowledged(client);
            }
        }
    }

    /// The migrations that this ends are removed at the next [#checkProgress].
    void clientGone(Client client) {
        running.forEach(sender -> sender.clientGone(client));
        waiting.forEach(sender -> sender.clientGone(client));
    }

    /// Starts the waiting migrations that may run now.
    void start() {
        while (running.size() < RUNNING_MAX
                && !waiting.isEmpty()
                && cluster.viewOfPrimary() != null) {
            MigrationSource next = waiting.remove();
            running.add(next);
            next.haltAt(haltAt);
            // From now on a replica that replaces this node must ask which node owns the slots.
            oldCopies.add(next.slots());
            next.start(sockets, cluster.view());
        }
    }

    /// Called when a migration has entered another state.
    private void progressed() {
        for (MigrationSource sender : List.copyOf(running)) {
            if (sender.rules().state().isLast()) {
                running.remove(sender);
                if (sender.rules().state() != MigrationSourceRules.State.SUCCESS
                        && !cluster.hasRecord()) {
                    lost.addInterrupted(sender.slots().minus(cluster.view().me().slots()));
                }
                keepSlots(sender.rules().epochInDoubt());
            }
        }
        SlotSet before = inHandover;
        inHandover = SlotSet.EMPTY;
        boolean copies = false;
        for (MigrationSource sender : running) {
            inHandover = sender.rules().holds() ? inHandover.union(sender.slots()) : inHandover;
            copies |= sender.rules().copies();
        }
        context.listeners().migration(copies ? this : null);
        if (!inHandover.containsAll(before)) {
            loop.submit(() -> {
                loop.turn();
                retryHeld.run();
            });
        }
    }

    /// Makes sure that this node's claim wins against a claim that it has not heard of.
    private void keepSlots(long epochMax) {
        if (epochMax > 0 && cluster.viewOfPrimary() != null) {
            cluster.execute(new ClusterCommand.KeepSlots(epochMax));
        }
    }

    /// {@return how many migrations with such a name could still be stopped}
    int cancel(Predicate<String> names) {
        int cancelled = 0;
        for (MigrationSource sender : all()) {
            if (names.test(sender.name()) && sender.rules().cancel()) {
                cancelled++;
            }
        }
        removeEnded();
        return cancelled;
    }

    void fail(String reason) {
        all().forEach(sender -> sender.rules().fail(reason));
        removeEnded();
    }

    private List<MigrationSource> all() {
        List<MigrationSource> all = new ArrayList<>(running);
        all.addAll(waiting);
        return all;
    }

    private void removeEnded() {
        List<MigrationSource> ended =
                all().stream().filter(sender -> sender.rules().state().isLast()).toList();
        waiting.removeAll(ended);
        ended.forEach(MigrationSource::progress);
    }

    void checkProgress(ClusterView view) {
        if (waiting.isEmpty() && running.isEmpty()) {
            return;
        }
        if (!waiting.isEmpty()) {
            removeEnded();
        }
        List.copyOf(running).forEach(sender -> sender.checkProgress(view));
        start();
    }

    void haltAt(String state) {
        haltAt = state;
        running.forEach(sender -> sender.haltAt(state));
    }

    void close() {
        running.forEach(MigrationSource::close);
    }

    /// {@return whether a command must wait, because its slots are about to change their owner}
    boolean holds(Client client, Command command, Args args) {
        return !inHandover.isEmpty()
                && cluster.view().health().ok()
                && routing.mayUse(
                        context,
                        client,
                        command,
                        args,
                        (_, its, key) -> inHandover.contains(its.slot(key)),
                        inHandover::contains);
    }

    /// {@return whether a command must wait, because it writes to a long value whose copy has to catch up}
    boolean holdsWrites(Client client, Command command, Args args) {
        if (running.isEmpty() || !cluster.view().health().ok()) {
            return false;
        }
        for (int i = 0; i < running.size(); i++) {
            MigrationSource sender = running.get(i);
            if (sender.holdsWrites()
                    && routing.mayWrite(client, command)
                    && routing.mayUse(
                            context,
                            client,
                            command,
                            args,
                            (database, its, key) ->
                                    sender.holdsWrites(new KeyName(database, its.copy(key))),
                            sender.slots()::contains)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public boolean concerns(int slot) {
        for (MigrationSource sender : running) {
            if (sender.concerns(slot)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void changed(int database, byte[] key) {
        int slot = Slot.ofKey(key);
        for (MigrationSource sender : running) {
            if (sender.concerns(slot)) {
                sender.changed(new KeyName(database, key));
            }
        }
    }

    @Override
    public void emptied() {
        // The command that empties them is not over yet.
        loop.submit(() -> fail("Data was flushed"));
    }
}
