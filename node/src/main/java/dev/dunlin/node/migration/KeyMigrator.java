// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.base.cluster.Slot;
import dev.dunlin.node.cluster.PeerCall;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.KeyName;
import dev.dunlin.node.command.services.MigrateRequest;
import dev.dunlin.node.command.services.Migrator;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.loop.Timer;
import dev.dunlin.node.resp.ReplyLines;
import dev.dunlin.node.resp.RespError;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends keys to other nodes over connections of its own, one for each transfer at a time.
///
/// Redis blocks the whole server during a transfer. Here only commands that touch the keys in
/// transit have to wait, so a slow target does not affect other clients.
///
/// Thread: owned by the node's loop.
public final class KeyMigrator implements Migrator {
    private static final Logger LOG = LoggerFactory.getLogger(KeyMigrator.class);

    /// The longest reply line from the target, in bytes.
    private static final int LINE_BYTES_MAX = 64 * 1024;

    private static final int NO_SLOT = -1;

    /// Deletes keys that have arrived, and logs that.
    interface Arrivals {
        /// {@return whether this node may delete keys now} During a failover, for example, the log must not grow.
        boolean mayDelete();

        void delete(int database, List<byte[]> keys);

        /// A transfer has ended, so commands that waited for its keys may run.
        void settled();
    }

    private final NodeLoop loop;
    private final CommandContext commands;
    private final ChannelFactory<Channel> sockets;
    private final Arrivals arrivals;
    private final Set<KeyName> underWay = new HashSet<>();
    private final Set<Transfer> transfers = new LinkedHashSet<>();
    private final IdleLinks links = new IdleLinks();
    private boolean retryDue;

    public KeyMigrator(
            NodeLoop loop,
            CommandContext commands,
            ChannelFactory<Channel> sockets,
            Arrivals arrivals) {
        this.loop = loop;
        this.commands = commands;
        this.sockets = sockets;
        this.arrivals = arrivals;
    }

    @Override
    public int idleConnections() {
        return links.size();
    }

    @Override
    public boolean isSending() {
        return !underWay.isEmpty();
    }

    @Override
    public boolean isSending(int database, byte[] key) {
        return underWay.contains(new KeyName(database, key));
    }

    /// {@return whether the scripts that name keys of this slot must wait} Those of other slots go on if the keys under way leave a
    /// migrating slot, because no script could use these keys afterwards either.
    public boolean holdsScriptsOf(int slot) {
        for (Transfer transfer : transfers) {
            if (transfer.migratingSlot == NO_SLOT || transfer.migratingSlot == slot) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void retryHeldSoon() {
        if (!retryDue) {
            retryDue = true;
            loop.submitNextTurn(() -> {
                retryDue = false;
                loop.turn();
                arrivals.settled();
            });
        }
    }

    @Override
    public void send(MigrateRequest request, Consumer<Answer> onDone) {
        request.keys().forEach(key -> underWay.add(name(request, key)));
        Channel link = links.take(request.session());
        var transfer = new Transfer(request, onDone, link != null);
        transfers.add(transfer);
        if (link != null) {
            link.pipeline().addLast(transfer);
            transfer.begin(link.pipeline().context(transfer));
        } else {
            connect(transfer, request);
        }
    }

    private void connect(Transfer transfer, MigrateRequest request) {
        var target = request.session();
        int timeoutMs = (int) Math.min(request.timeoutMs(), Integer.MAX_VALUE);
        PeerCall.connect(loop, sockets, target.host(), target.port(), timeoutMs, transfer)
                .addListener(connected -> {
                    if (!connected.isSuccess()) {
                        transfer.connectFailed();
                    }
                });
    }

    /// Ends the transfers whose keys could not be deleted when they had arrived. Called at each tick.
    public void tick() {
        if (!transfers.isEmpty()) {
            List.copyOf(transfers).forEach(Transfer::settleIfAnswered);
        }
    }

    /// This node has become a primary or a replica. The keys in transit stay here: the new primary
    /// of this data set still has them, and only a primary may delete anything.
    public void roleChanged() {
        List.copyOf(transfers).forEach(Transfer::abandon);
    }

    private static KeyName name(MigrateRequest request, byte[] key) {
        return new KeyName(request.database(), key);
    }

    private static Answer failed(String text) {
        return new Answer.Failed(RespError.of(text));
    }

    /// One MIGRATE: its connection, and the replies that are still to come.
    private final class Transfer extends SimpleChannelInboundHandler<ByteBuf> {
        private final MigrateRequest request;
        private final Consumer<Answer> onDone;
        private final ReplyLines lines = new ReplyLines(LINE_BYTES_MAX);
        private final OutgoingKeys keys;

        /// The slot of the keys if they leave it for another node of the cluster; otherwise [#NO_SLOT].
        private final int migratingSlot;

        private boolean done;
        private @Nullable Answer outcome;
        private @Nullable ChannelHandlerContext connection;
        private boolean writing;
        private long progressMs;
        private @Nullable Timer timeout;

        /// Whether the connection has been used before and has not answered yet, so that the other node may have closed it just now.
        private boolean reused;

        Transfer(MigrateRequest request, Consumer<Answer> onDone, boolean reused) {
            this.keys = new OutgoingKeys(commands, request);
            this.request = request;
            this.onDone = onDone;
            this.reused = reused;
            int slot = Slot.ofKey(request.keys().getFirst());
            this.migratingSlot =
                    !request.copy() && commands.keyspace().openSlots().targetOf(slot) != null
                            ? slot
                            : NO_SLOT;
        }

        void connectFailed() {

            finish(failed("IOERR error or timeout connecting to the client"));
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            if (done) {
                context.close();
                return;
            }
            loop.turn();
            begin(context);
        }

        void begin(ChannelHandlerContext context) {
            connection = context;
            progressMs = loop.steadyMs();
            watch(context);
            write(context);
        }

        /// As in Redis, the time limit is for each step, and not for the whole transfer.
        private void watch(ChannelHandlerContext context) {
            long leftMs = request.timeoutMs() - (loop.steadyMs() - progressMs);
            if (leftMs > 0) {
                timeout = loop.timer(leftMs, () -> watch(context));
            } else {
                broken();
                context.close();
            }
        }

        private void broken() {
            finish(
                    failed(
                            "IOERR error or timeout "
                                    + (writing ? "writing" : "reading")
                                    + " to target instance"
                                    + keys.suspectKey()));
        }

        /// Sends a batch. The next one follows when the socket has taken it.
        private void write(ChannelHandlerContext context) {
            writing = true;
            ByteBuf payload;
            try {
                payload = KeyBatch.of(commands, loop, keys::fill).payload();
            } catch (OutOfMemoryError e) {
                LOG.warn("MIGRATE has no memory to send the keys reason=\"{}\"", e.getMessage());
                context.close();
                return;
            }
            context.writeAndFlush(payload)
                    .addListener(written -> {
                        if (!written.isSuccess()) {
                            context.close();
                        } else if (keys.hasUnsent() || keys.isAnswered()) {
                            loop.timer(
                                    0,
                                    () -> {
                                        writing = false;
                                        proceed(context);
                                    });
                        } else {
                            writing = false;
                        }
                    });
        }

        private void proceed(ChannelHandlerContext context) {
            progressMs = loop.steadyMs();
            if (done) {
                return;
            }
            if (keys.isAnswered()) {
                answered(context);
            } else if (keys.hasUnsent() && !writing) {
                write(context);
            }
        }

        private void answered(ChannelHandlerContext context) {
            RespError error = keys.error();
            connection = null;
            // First, because the client's next MIGRATE may be waiting already.
            if (error == null && context.channel().isActive()) {
                context.pipeline().remove(this);
                links.keep(request.session(), context.channel());
            }
            finish(error == null ? new Answer.Done() : new Answer.Failed(error));
            if (error != null) {
                context.close();
            }
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf received) {
            reused = false;
            while (!done && !keys.isAnswered()) {
                String line = lines.next(received);
                if (line == null) {
                    break;
                }
                keys.replied(line);
            }
            loop.turn();
            proceed(context);
            if (received.isReadable() || lines.isTooLong()) {
                context.channel().close();
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            if (reused && !done) {
                // Nothing has arrived, or the target refuses the same keys again.
                stopWaiting();
                transfers.remove(this);
                var again = new Transfer(request, onDone, false);
                transfers.add(again);
                connect(again, request);
                return;
            }
            broken();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (!loop.endsNode(cause)) {
                context.close();
            }
        }

        private void finish(Answer answer) {
            if (done) {
                return;
            }
            stopWaiting();
            outcome = answer;
            loop.turn();
            settleIfAnswered();
        }

        private void stopWaiting() {
            done = true;
            keys.close();
            Timer running = timeout;
            if (running != null) {
                running.cancel();
            }
        }

        private boolean deletes() {
            return !request.copy() && !keys.arrived().isEmpty();
        }

        /// An answer can arrive in the middle of a busy script of another slot.
        void settleIfAnswered() {
            Answer known = outcome;
            if (known != null
                    && !commands.busyScript().isRunning()
                    && (!deletes() || arrivals.mayDelete())) {
                end(known);
                arrivals.settled();
            }
        }

        void abandon() {
            stopWaiting();
            ChannelHandlerContext open = connection;
            if (open != null) {
                open.close();
            }
            keys.arrived().clear();
            end(new Answer.Failed(RespError.UNBLOCKED_BY_ROLE_CHANGE));
            // Not in the middle of a batch of commands, one of which may have changed the role.
            loop.submit(arrivals::settled);
        }

        private void end(Answer answer) {

            transfers.remove(this);
            request.keys().forEach(key -> underWay.remove(name(request, key)));
            if (deletes()) {
                arrivals.delete(request.database(), keys.arrived());
            }
            onDone.accept(answer);
        }
    }

    /// {@return the DEL that tells replicas which keys have left}
    static byte[][] deletion(List<byte[]> keys) {
        byte[][] command = new byte[keys.size() + 1][];
        command[0] = "DEL".getBytes(UTF_8);
        for (int i = 0; i < keys.size(); i++) {
            command[i + 1] = keys.get(i);
        }
        return command;
    }
}
