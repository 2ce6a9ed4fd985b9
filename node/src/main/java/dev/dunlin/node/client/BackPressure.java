// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import static dev.dunlin.node.resp.ReplyWriter.SHORT_BYTES_MAX;

import dev.dunlin.node.client.PressureRules.Demand;
import dev.dunlin.node.command.Client;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.stats.KeyspaceStats;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// Makes clients wait for memory, as [PressureRules] decide, and serves them when there is room. A command waits before it changes
/// anything, and a long request before more of it is read. A waiting client costs one comparison at each tick.
///
/// Replicas and the link to the primary never wait.
///
/// Thread: owned by the node's loop.
public final class BackPressure implements ReplyWriter.Room {
    /// How long a client may neither read nor send while others wait for its memory. The kernel shows a slow reader's progress only
    /// every few megabytes.
    static final long STUCK_MS_MAX = 10_000;

    /// After so many bytes for waiting clients, the sockets are served.
    private static final long TURN_BYTES = 4 << 20;

    /// @param bytes what the client needs at least
    /// @param isRequest whether it is the rest of a request, and not a reply
    private record Wait(long bytes, boolean isRequest, long sinceMs) {}

    private final NodeLoop loop;
    private final ClientRegistry registry;
    private final ClientMemory memory;
    private final KeyspaceStats stats;
    private final SequencedMap<ClientConnection, Wait> waits = new LinkedHashMap<>();
    private final LongTransactions transactions;
    private final ReplyWriter.NoRoom noRoom = new ReplyWriter.NoRoom();

    /// The connection whose commands are running.
    private @Nullable ClientConnection running;

    /// The connection whose wait has just ended. It does not wait behind others.
    private @Nullable ClientConnection served;

    /// Whether `served` must not wait again, because no memory will become free.
    private boolean lastTry;

    /// What the reply to the running command lacked room for; 0 if it did not.
    private long wantedBytes;

    private long recentBytes;
    private boolean longDemandWaits;
    private boolean continues;

    public BackPressure(
            NodeLoop loop, ClientRegistry registry, ClientMemory memory, KeyspaceStats stats) {
        this.stats = stats;
        this.loop = loop;
        this.registry = registry;
        this.memory = memory;
        this.transactions = new LongTransactions(memory, loop::steadyMs);
    }

    /// Called before the commands of a batch run.
    ///
    /// @return whether those that use data must wait, because memory is short and the client has not read its replies, or
    ///     because another transaction comes first
    boolean begin(ClientConnection connection) {
        running = connection;
        wantedBytes = 0;
        return (memory.mayBeShort() || memory.hasQueuedMuch())
                && ClientMemory.counts(connection.client())
                && ((connection.outputMemoryBytes() > SHORT_BYTES_MAX
                                && memory.pressure(0, 0).isShort(0))
                        || transactions.mustWait(connection));
    }

    @Override
    public void require(long takenBytes, long moreBytes, long ownBytes) {
        long bytes = takenBytes + moreBytes;
        ClientConnection connection = running;
        if (bytes <= SHORT_BYTES_MAX || connection == null) {
            if (!memory.replies().mayQueueMore()) {
                throw noRoom;
            }
            return;
        }
        PressureRules rules = memory.pressure(takenBytes, moreBytes);
        if (!rules.isShort(bytes) && !longDemandWaits) {
            return;
        }
        long bytesMax = memory.replyBytesMax();
        if (ownBytes > bytesMax) {
            throw new CommandException(RespError.replyTooLong(bytesMax));
        }
        Demand demand = rules.demand(ownBytes, connection.outputMemoryBytes(), bytes - ownBytes);
        if (rules.admits(demand, bytes, isBehindOthers(connection))) {
            recentBytes = demand == Demand.LONG ? ownBytes : recentBytes;
        } else if (lastTry && takenBytes + moreBytes == ownBytes) {
            // A command that asks in advance has written nothing yet.
            long fittingBytes =
                    Math.max(
                            ownBytes - moreBytes,
                            PressureRules.replyBytesMax(rules.roomBytes()) - rules.takenBytes());
            throw new CommandException(
                    rules.takenBytes() < ownBytes / 4
                            ? RespError.replyTooLong(Math.max(0, fittingBytes))
                            : RespError.NO_ROOM_FOR_REPLY);
        } else {
            wantedBytes = ownBytes;
            longDemandWaits |= demand == Demand.LONG;
            throw noRoom;
        }
    }

    @Override
    public boolean lends(long takenBytes, long moreBytes) {
        PressureRules rules = memory.pressure(takenBytes, moreBytes);
        return rules.takenBytes() + takenBytes + moreBytes <= rules.roomBytes();
    }

    @Override
    public long workBytesMax() {
        return memory.workBytesMax();
    }

    @Override
    public boolean isShort() {
        return memory.mayBeShort();
    }

    @SuppressWarnings("ReferenceEquality") // A connection is equal only to itself.
    private boolean isBehindOthers(ClientConnection connection) {
        return longDemandWaits && connection != served;
    }

    /// {@return whether the last command has stopped for lack of memory}
    boolean lackedRoom() {
        return wantedBytes > 0;
    }

    /// Holds the client's next command until there is room for its reply. Its further requests are still read.
    void hold(ClientConnection connection) {
        if (wantedBytes == 0
                && ClientMemory.counts(connection.client())
                && transactions.mustWait(connection)) {
            transactions.hold(connection);
            return;
        }
        waits.put(connection, new Wait(wantedBytes, false, loop.steadyMs()));
        connection.client().block(() -> waits.remove(connection));
    }

    /// {@return whether a command of this client waits for memory}
    boolean holds(ClientConnection connection) {
        Wait wait = waits.isEmpty() ? null : waits.get(connection);
        return wait != null && !wait.isRequest;
    }

    /// {@return whether a client that waits may pile up its requests in a buffer of this size}
    boolean hasRoomForPipeline(long bytes) {
        return memory.pressure(0, bytes).admits(Demand.LONG, bytes, false);
    }

    /// {@return whether requests must get their whole buffer before more of them is read} Otherwise many parts could fill the room,
    /// and no request could end.
    boolean reservesRequests() {
        return memory.mayBeShort() || longDemandWaits;
    }

    /// {@return whether a request may have a buffer of this size} If not, [ClientConnection#limitReading] is called when it may.
    boolean admitsRequest(ClientConnection connection, long bytes) {
        PressureRules rules = memory.pressure(0, bytes);
        Demand demand = rules.demand(bytes, 0, 0);
        if (lastTry || rules.admits(demand, bytes, isBehindOthers(connection))) {
            waits.remove(connection);
            return true;
        }
        longDemandWaits |= demand == Demand.LONG;
        Wait before = waits.get(connection);
        waits.put(
                connection,
                new Wait(bytes, true, before == null ? loop.steadyMs() : before.sinceMs));
        return false;
    }

    /// Called when a connection has closed, or its request needs no more memory.
    void forget(ClientConnection connection) {
        if (!waits.isEmpty()) {
            waits.remove(connection);
        }
    }

    /// Serves the clients that have room now. If others cannot get any, disconnects a client that is stuck.
    public void tick() {
        if (!continues) {
            serve();
        }
        if (!waits.isEmpty()
                && waits.entrySet().stream()
                        .anyMatch(wait -> isStarved(wait.getKey(), wait.getValue()))) {
            makeProgress();
        }
        transactions.tick();
        stats.clientsWaitingForMemory = waits.size() + transactions.waitingCount();
    }

    private void serve() {
        continues = false;
        if (waits.isEmpty()) {
            longDemandWaits = false;
            return;
        }
        long takenBefore = memory.measure();
        boolean behindOthers = false;
        for (ClientConnection connection : List.copyOf(waits.keySet())) {
            Wait wait = waits.get(connection);
            if (wait == null) {
                continue;
            }
            PressureRules rules = memory.pressure(0, 0);
            if (rules.takenBytes() - takenBefore > TURN_BYTES) {
                continues = true;
                loop.submitNextTurn(() -> {
                    loop.turn();
                    serve();
                });
                return;
            }
            long unreadBytes = wait.isRequest ? 0 : connection.outputMemoryBytes();
            Demand demand = rules.demand(wait.bytes, unreadBytes, 0);
            boolean guesses = demand == Demand.LONG && !wait.isRequest && memory.hasUnreadReplies();
            long bytes = guesses ? rules.expectedBytes(wait.bytes, recentBytes) : wait.bytes;
            boolean waitsOn;
            boolean isLast =
                    demand == Demand.LONG
                            && !wait.isRequest
                            && rules.isNearlyEmpty()
                            && memory.hasMostOfItsRoom();
            if (isLast || rules.admits(demand, bytes, behindOthers)) {
                waitsOn = !resume(connection, wait, isLast);
            } else {
                waitsOn = true;
                if (!wait.isRequest) {
                    connection.limitReading();
                }
            }
            behindOthers |= waitsOn && demand == Demand.LONG && rules.fitsAlone(wait.bytes);
        }
        longDemandWaits = behindOthers;
    }

    /// {@return whether the client has made progress} Only then does it lose its place.
    @SuppressWarnings("ReferenceEquality") // A new wait may have the same fields.
    private boolean resume(ClientConnection connection, Wait wait, boolean isLast) {
        long bytesBefore = connection.queryBufferBytes();
        served = connection;
        lastTry = isLast;
        try {
            if (wait.isRequest) {
                connection.limitReading();
            } else {
                connection.client().unblock();
                connection.resume();
            }
        } finally {
            served = null;
            lastTry = false;
        }
        Wait next = waits.get(connection);
        if (next == null || next == wait) {
            waits.remove(connection);
            return true;
        }
        boolean ran = connection.queryBufferBytes() < bytesBefore;
        if (ran) {
            waits.putLast(connection, next);
        } else if (!next.isRequest) {
            long bytes = Math.max(next.bytes, PressureRules.afterFailedTry(wait.bytes));
            waits.put(connection, new Wait(bytes, false, wait.sinceMs));
        }
        return ran;
    }

    /// A client that only has to read its replies is not starved, unless it cannot finish sending first.
    private static boolean isStarved(ClientConnection connection, Wait wait) {
        return wait.isRequest
                || connection.outputMemoryBytes() <= SHORT_BYTES_MAX
                || !connection.isReading();
    }

    /// Only unread replies and incomplete requests free their memory soon. If there are none, waiting longer would not help.
    private void makeProgress() {
        List<Client> busy = registry.all().stream().filter(this::willFreeMemory).toList();
        busy.stream()
                .filter(client -> ((ClientConnection) client.link()).stuckMs() > STUCK_MS_MAX)
                .max(Comparator.comparingLong(Client::memoryBytes))
                .ifPresent(client ->
                        memory.evict(
                                client,
                                client.link().outputMemoryBytes() > 0
                                        ? "reads nothing"
                                        : "sends nothing"));
        var first = waits.firstEntry();
        if (busy.isEmpty()
                && first != null
                && loop.steadyMs() - first.getValue().sinceMs > STUCK_MS_MAX) {
            boolean _ = resume(first.getKey(), first.getValue(), true);
        }
    }

    private boolean willFreeMemory(Client client) {
        return ClientMemory.counts(client)
                && client.link() instanceof ClientConnection connection
                && (connection.outputMemoryBytes() > SHORT_BYTES_MAX
                        || (connection.queryBufferBytes() > SHORT_BYTES_MAX
                                && connection.takesCommands()
                                && connection.isReading()));
    }
}
