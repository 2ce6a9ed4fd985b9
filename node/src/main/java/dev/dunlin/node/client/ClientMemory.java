// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.base.text.PlainText;
import dev.dunlin.formats.memory.MappedBuffer;
import dev.dunlin.node.command.link.CloseReason;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.session.ClientLine;
import dev.dunlin.node.command.stats.KeyspaceStats;
import dev.dunlin.node.config.BufferShares;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.eviction.ClientLimit;
import dev.dunlin.node.heap.HeapAccount;
import dev.dunlin.node.heap.HeapWatch;
import dev.dunlin.node.loop.BufferMemory;
import dev.dunlin.node.memory.MemoryAccount;
import dev.dunlin.node.pressure.DisconnectRules;
import dev.dunlin.node.pressure.Meter;
import dev.dunlin.node.pressure.PressureRules;
import dev.dunlin.node.pressure.QueuePlace;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Measures the memory that all clients take together, and limits it to `maxmemory-clients` and to their room in the [MemoryAccount].
/// [BackPressure] makes clients wait before the room is full. If they still take too much, [DisconnectRules] choose who goes.
///
/// Measuring all clients in every turn would cost too much. Instead, the bytes by which they may have grown are added up. They
/// are measured only when the last result plus that growth could be above a limit, and, if `maxmemory` is set, after much growth
/// and by [#measureIfDue].
///
/// A buffer that several clients share counts once: each of them is charged an equal part.
///
/// What clients keep in the Java heap is charged to their accounts, and counts towards `maxmemory-clients`. As a backstop for what is not charged, the largest clients
/// are disconnected when the heap is nearly full.
///
/// Replicas and the link to the primary do not count. Clients that have sent CLIENT NO-EVICT count, but are disconnected only
/// when they are stuck while others wait for memory.
///
/// Thread: owned by the node's loop.
public final class ClientMemory implements Meter {
    private static final Logger LOG = LoggerFactory.getLogger(ClientMemory.class);

    /// A longer buffer gets its pages as the request arrives. Clearing all of them at once would hold up the loop.
    private static final int POOLED_BYTES_MAX = 4 << 20;

    /// Clients may exceed a fixed room by this part of it. Their room is half of the buffer memory, so the rest has space for that.
    private static final int EXCESS_PART = 8;

    /// The heap is checked after so many bytes of traffic. A waiting reply of a few bytes takes some hundred of the heap.
    private static final int UNWATCHED_BYTES = 64 * 1024;

    /// Closing a client that takes less would not help a full heap.
    private static final int SMALL_CLIENT_BYTES = 1024;

    /// Clients may grow unmeasured by this part of `maxmemory` or of what they can borrow, or by [#UNMEASURED_BYTES_MIN] if that is more.
    private static final int UNMEASURED_PART = 32;

    private static final long UNMEASURED_BYTES_MIN = 1 << 20;

    /// Some growth is not counted, such as a part of a TLS record. So a measurement is trusted only for this long.
    private static final long MEASURED_AGE_MS_MAX = 1_000;

    /// With commits of 10 ms, this lets subscribers get 800 MB a second.
    private static final long HELD_MESSAGE_BYTES_MAX = 8 << 20;

    private final HeapAccount heap;
    private final HeapWatch heapWatch = new HeapWatch();
    private long unwatchedBytes;

    /// What the node's account had when growth was last noted.
    private long knownHeapBytes;

    private final ClientRegistry registry;
    private final Settings settings;
    private final MemoryAccount node;
    private final SliceRules slices;
    private final KeyspaceStats stats;
    private final LongSupplier steadyMs;
    private long configuredBytes;

    /// What all clients may take, as of the last turn.
    private long roomBytes;

    /// See [PressureRules#slackBytes]; as of the last tick.
    private long slackBytes;

    /// The traffic since clients were last chosen for being above the limit of their room.
    private long uncheckedBytes;

    private long measuredBytes;
    private long measuredAtMs;
    private long grownBytes;

    /// How many clients there were at the last measurement.
    private int measuredClients;

    /// The part of [#measuredBytes] that was waiting to be sent.
    private long measuredOutputBytes;

    /// The part of [#measuredBytes] that is in the Java heap, which has a share of its own in the memory limit.
    private long measuredHeapBytes;

    /// Whether much of the output may have been sent since, in an earlier turn.
    private boolean mayHaveDrained;

    /// The clients are measured again when they may have grown by so much, so that `maxmemory` sees it before the next tick.
    private long grownBytesMax;

    /// Whether a shortage has caused a measurement since the last tick.
    private boolean measuredForShortage;

    /// @param steadyMs the loop's clock
    /// @param heap the node's account
    public ClientMemory(
            ClientRegistry registry,
            Settings settings,
            BufferShares shares,
            MemoryAccount node,
            KeyspaceStats stats,
            LongSupplier steadyMs,
            HeapAccount heap) {
        this.heap = heap;
        this.registry = registry;
        this.settings = settings;
        this.node = node;
        this.roomBytes = node.clientRoomBytes(0);
        this.slices = new SliceRules(shares.clientBytes());
        this.stats = stats;
        stats.memoryLimitBytes = node.limitBytes();
        stats.clientsBorrow = node.borrows();
        stats.clientRoomBytes = roomBytes;
        this.steadyMs = steadyMs;
        settings.onChange(this::configure, Directives.MAX_MEMORY, Directives.MAX_MEMORY_CLIENTS);
        configure();
    }

    private void configure() {
        long wanted =
                ClientLimit.bytes(
                        settings.get(Directives.MAX_MEMORY_CLIENTS),
                        settings.get(Directives.MAX_MEMORY));
        configuredBytes = wanted == ClientLimit.NONE ? Long.MAX_VALUE : wanted;
        long maxMemory = settings.get(Directives.MAX_MEMORY);
        long wholeBytes = node.borrows() ? node.clientRoomBytesMax() : maxMemory;
        grownBytesMax =
                wholeBytes == 0
                        ? Long.MAX_VALUE
                        : Math.max(UNMEASURED_BYTES_MIN, wholeBytes / UNMEASURED_PART);
    }

    SliceRules slices() {
        return slices;
    }

    /// The estimate counts all traffic as growth, so a shortage is confirmed by measuring. Free space inside the pool may not fit
    /// what is about to be allocated, so that is no part of the room.
    @Override
    public PressureRules rules(long unqueuedBytes, long moreBytes) {
        PressureRules estimate = estimate(unqueuedBytes);
        if (estimate.isShort(unqueuedBytes + moreBytes)
                && grownBytes > 0
                && (!measuredForShortage || grownBytes > estimate.roomBytes() / UNMEASURED_PART)) {
            measuredForShortage = true;
            measure();
            return estimate(unqueuedBytes);
        }
        return estimate;
    }

    private PressureRules estimate(long unqueuedBytes) {
        long room = node.clientRoomBytes(bufferBytes() + unqueuedBytes);
        return new PressureRules(
                room,
                Math.max(room, node.clientRoomBytesMax()),
                excessBytes(room),
                slackBytes,
                bufferBytes());
    }

    /// {@return what the buffers of all clients take at most}
    private long bufferBytes() {
        return measuredBytes - measuredHeapBytes + grownBytes;
    }

    /// {@return by how much clients may exceed their room before one is disconnected}
    private long excessBytes(long room) {
        long bytesMax = node.limitBytes() > 0 ? node.clientExcessBytesMax() : Long.MAX_VALUE;
        return node.borrows() ? bytesMax : Math.min(bytesMax, room / EXCESS_PART);
    }

    /// {@return how many bytes of messages may wait for a commit or the disk before their publishers wait too}
    long heldMessageBytesMax() {
        return Math.min(HELD_MESSAGE_BYTES_MAX, roomBytes / 8);
    }

    /// {@return how much more clients may take before half of the room is in use} Cheap enough for each batch.
    long plentyBytes() {
        return roomBytes / 2 - bufferBytes();
    }

    @Override
    public long unaskedBytes() {
        return PressureRules.unaskedBytes(roomBytes, registry.count());
    }

    @Override
    public Collection<QueuePlace> places() {
        List<QueuePlace> places = new ArrayList<>(registry.count());
        for (Client client : registry.all()) {
            if (counts(client) && client.link() instanceof ClientConnection connection) {
                places.add(connection.room().place());
            }
        }
        return places;
    }

    @Override
    public long nowMs() {
        return steadyMs.getAsLong();
    }

    /// See [ReplyWriter.Room#workBytesMax].
    long workBytesMax() {
        return node.borrows()
                ? PressureRules.replyBytesMax(node.clientRoomBytesMax())
                : Long.MAX_VALUE;
    }

    /// {@return by how much the clients may be above `maxmemory-clients` or the limit of their room}
    ///
    /// @param toleratedBytes what they may take beyond that limit
    private long overBytes(long toleratedBytes) {
        roomBytes = node.clientRoomBytes(bufferBytes());
        return Math.max(
                measuredBytes + grownBytes - configuredBytes,
                bufferBytes() - roomBytes - excessBytes(roomBytes) - toleratedBytes);
    }

    public void tick() {
        measuredForShortage = false;
        if (node.limitBytes() > 0) {
            measureIfDue();
        }
        measureSlack();
        unwatchedBytes = UNWATCHED_BYTES;
        enforce();
        stats.clientRoomBytes = roomBytes;
        BufferMemory.checkRoom();
    }

    /// See [MemoryAccount#returnFreed].
    void returnFreed() {
        node.returnFreed();
    }

    private void measureSlack() {
        long room = node.clientRoomBytes(bufferBytes());
        OptionalLong moreBytes = node.emergencyBytes(settings.nodesInProcess());
        slackBytes =
                moreBytes.isEmpty()
                        ? 0
                        : Math.max(
                                0,
                                bufferBytes() + moreBytes.getAsLong() - room - excessBytes(room));
    }

    /// Notes that `bytes` more have been received from a client, or wait to be sent to one.
    void grew(long bytes) {
        grownBytes += bytes;
        unwatchedBytes += bytes;
        uncheckedBytes += bytes;
    }

    /// {@return how many bytes all clients take now, without replicas and the link to the primary}
    public long measure() {
        long sum = 0;
        measuredOutputBytes = 0;
        measuredHeapBytes = 0;
        mayHaveDrained = false;
        for (Client client : registry.all()) {
            if (counts(client)) {
                sum += client.memoryBytes();
                measuredOutputBytes += client.link().outputMemoryBytes();
                measuredHeapBytes += client.heap().bytes();
            }
        }
        measuredBytes = sum;
        node.clientsTake(sum - measuredHeapBytes);
        measuredAtMs = steadyMs.getAsLong();
        measuredClients = registry.count();
        grownBytes = 0;
        return sum;
    }

    /// Called at each tick. Measures again, unless the clients were idle since a recent measurement.
    public void measureIfDue() {
        if (grownBytes != 0
                || measuredOutputBytes > 0
                || measuredClients != registry.count()
                || steadyMs.getAsLong() - measuredAtMs >= MEASURED_AGE_MS_MAX) {
            measure();
        }
    }

    /// {@return what of the last measurement counts towards `maxmemory`} Borrowed memory must not cause evictions.
    public long countedBytes() {
        return node.borrows() ? 0 : measuredBytes;
    }

    /// Measures again if clients have disconnected or may have read long replies, so that no key is evicted for memory that is free.
    public void forgetFreed() {
        if (mayHaveDrained || registry.count() < measuredClients) {
            measure();
        }
    }

    /// Disconnects the largest clients until the others are within the limit. Called at the end of each turn.
    public void enforce() {
        grownBytes += Math.max(0, heap.bytes() - knownHeapBytes);
        knownHeapBytes = heap.bytes();
        if (unwatchedBytes >= UNWATCHED_BYTES) {
            unwatchedBytes = 0;
            protectHeap();
        }
        if (grownBytes > grownBytesMax) {
            measure();
        }
        mayHaveDrained = measuredOutputBytes > grownBytesMax;
        // Clients can stay within the slack for long, so they are not searched at each turn then.
        if (overBytes(uncheckedBytes > excessBytes(roomBytes) / 2 ? 0 : slackBytes) > 0) {
            uncheckedBytes = 0;
            disconnectExcess();
        }
    }

    private void disconnectExcess() {
        measure();
        if (measuredBytes > configuredBytes) {
            for (Client client : largestFirst(Client::memoryBytes)) {
                if (measuredBytes > configuredBytes && !client.noEvict()) {
                    evict(client, "takes most");
                }
            }
        }
        if (node.limitBytes() > 0 && overBytes(slackBytes) > 0) {
            // The room may be too small only because freed buffers have not been given back yet.
            node.tick();
            measureSlack();
        }
        List<DisconnectRules.Choice> choices =
                overBytes(0) > 0
                        ? DisconnectRules.forLimit(
                                this, holder -> ConnectionRoom.of(holder).client().noEvict())
                        : List.of();
        choices.forEach(this::disconnect);
        if (choices.isEmpty() && overBytes(slackBytes) > 0) {
            LOG.warn(
                    "client memory is over the limit and no client can be evicted used={} limit={}",
                    measuredBytes,
                    measuredBytes - overBytes(slackBytes));
        }
    }

    void disconnect(DisconnectRules.Choice choice) {
        Client client = ConnectionRoom.of(choice.holder()).client();
        evict(
                client,
                switch (choice.reason()) {
                    case STUCK ->
                            client.link().outputMemoryBytes() > 0
                                    ? "reads nothing"
                                    : "sends nothing";
                    case BEHIND_ON_MESSAGES -> "reads its messages too slowly";
                    case LARGEST -> "takes most";
                });
    }

    /// Same as [#enforce], in the middle of a turn. The margin keeps it from measuring all clients for each that it disconnects.
    void enforceIfFarOver() {
        if (Math.min(overBytes(0), grownBytes) > excessBytes(roomBytes)) {
            enforce();
        }
    }

    /// NO-EVICT is no protection here, because a full heap would end all connections.
    private void protectHeap() {
        if (heap.isOverdrawn()) {
            measure();
            for (Client client : largestFirst(client -> client.heap().bytes())) {
                if (heap.freeBytes() < 0) {
                    evict(client, "Java heap is full");
                }
            }
        }
        if (heapWatch.isOverfull()) {
            // How much closing a client frees is unknown, so half of the clients' memory must be
            // released.
            long keptBytes = measure() / 2;
            for (Client client : largestFirst(Client::memoryBytes)) {
                if (measuredBytes > keptBytes) {
                    evict(client, "Java heap is full");
                }
            }
        }
    }

    private List<Client> largestFirst(ToLongFunction<Client> bytes) {
        return registry.all().stream()
                .filter(client -> counts(client) && bytes.applyAsLong(client) > SMALL_CLIENT_BYTES)
                .sorted(Comparator.comparingLong(bytes).reversed())
                .toList();
    }

    /// Moves what a client has sent into a buffer that can take more, and releases `full`.
    ByteBuf grow(ByteBuf full, int bytes) {
        ByteBuf larger =
                bytes > POOLED_BYTES_MAX && bytes < Integer.MAX_VALUE / 2
                        ? MappedBuffer.allocate(bytes)
                        : BufferMemory.required(bytes);
        grownBytes += bytes;
        larger.writeBytes(full);
        full.release();
        return larger;
    }

    /// Disconnects the client that takes most, because memory has run out although all limits were kept.
    public void ranOut() {
        BufferMemory.warnOfShortage();
        Client largest = largest();
        if (largest != null) {
            evict(largest, "takes most");
        }
    }

    private @Nullable Client largest() {
        return registry.all().stream()
                .filter(client -> counts(client) && !client.noEvict())
                .max(Comparator.comparingLong(Client::memoryBytes))
                .orElse(null);
    }

    private void evict(Client client, String reason) {
        measuredBytes -= client.memoryBytes();
        measuredHeapBytes -= client.heap().bytes();
        noteEvicted(client, reason);
        client.link().close(CloseReason.EVICTED);
    }

    void noteEvicted(Client client, String reason) {
        LOG.info(
                "client evicted reason=\"{}\" client=\"{}\"",
                reason,
                PlainText.shown(ClientLine.full(client, steadyMs.getAsLong())));
        stats.evictedClients++;
    }

    static boolean counts(Client client) {
        return !client.replica() && !client.fromPrimary();
    }
}
