// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.formats.memory.MappedBuffer;
import dev.dunlin.node.command.Client;
import dev.dunlin.node.command.ClientLine;
import dev.dunlin.node.command.stats.KeyspaceStats;
import dev.dunlin.node.config.BufferShares;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.eviction.ClientLimit;
import dev.dunlin.node.heap.HeapAccount;
import dev.dunlin.node.heap.HeapWatch;
import dev.dunlin.node.loop.BufferMemory;
import dev.dunlin.node.memory.MemoryAccount;
import dev.dunlin.node.resp.ReplyWriter;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Measures the memory that all clients take together, and limits it to `maxmemory-clients` and to their room in the [MemoryAccount].
/// [BackPressure] makes clients wait before the room is full. If they still take too much, the largest is disconnected first.
///
/// Measuring all clients in every turn would cost too much. Instead, the bytes by which they may have grown are added up. They
/// are measured only when the last result plus that growth could be above a limit, and, if `maxmemory` is set, after much growth
/// and by [#measureIfDue].
///
/// A buffer that several clients share counts once: each of them is charged an equal part.
///
/// What clients keep in the Java heap is charged to their accounts and counts too. As a backstop for what is not charged, the largest clients
/// are disconnected when the heap is nearly full.
///
/// Replicas and the link to the primary do not count. Clients that have sent CLIENT NO-EVICT count, but are disconnected only
/// when they are stuck while others wait for memory.
///
/// Thread: owned by the node's loop.
public final class ClientMemory {
    private static final Logger LOG = LoggerFactory.getLogger(ClientMemory.class);

    /// A longer buffer gets its pages as the request arrives. Clearing all of them at once would hold up the loop.
    private static final int POOLED_BYTES_MAX = 4 << 20;

    /// Within a turn, clients may exceed their limit by this part of their room.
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

    private final HeapAccount heap;
    private final HeapWatch heapWatch = new HeapWatch();
    private long unwatchedBytes;

    /// What the node's account had when growth was last noted.
    private long knownHeapBytes;

    private final ClientRegistry registry;
    private final Settings settings;
    private final MemoryAccount node;
    private final ReplyRoomRules replies;
    private final KeyspaceStats stats;
    private final LongSupplier steadyMs;
    private long configuredBytes;

    /// What all clients may take, as of the last turn.
    private long roomBytes;

    private long measuredBytes;
    private long measuredAtMs;
    private long grownBytes;

    /// How many clients there were at the last measurement.
    private int measuredClients;

    /// The part of [#measuredBytes] that was waiting to be sent.
    private long measuredOutputBytes;

    /// The part of [#measuredBytes] that transactions had queued.
    private long measuredQueuedBytes;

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
            MemoryAccount node,
            KeyspaceStats stats,
            LongSupplier steadyMs,
            HeapAccount heap) {
        this.heap = heap;
        this.registry = registry;
        this.settings = settings;
        this.node = node;
        this.roomBytes = node.clientRoomBytes(0);
        this.replies = new ReplyRoomRules(BufferShares.ofProcess().clientBytes());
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

    ReplyRoomRules replies() {
        return replies;
    }

    /// {@return the room and what is taken of it} The estimate counts all traffic as growth, so a shortage is confirmed by measuring.
    ///
    /// @param unqueuedBytes replies that are allocated, but belong to no client yet
    /// @param moreBytes what is about to be allocated. Free space inside the pool may not fit it, so that is no part of the room.
    PressureRules pressure(long unqueuedBytes, long moreBytes) {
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
        long takenBytes = measuredBytes + grownBytes;
        return new PressureRules(node.clientRoomBytes(takenBytes + unqueuedBytes), takenBytes);
    }

    /// {@return false if at least half of the room is free} Cheap enough for each batch.
    boolean mayBeShort() {
        return measuredBytes + grownBytes > roomBytes / 2;
    }

    /// See [MemoryAccount#hasMostOfItsRoom].
    boolean hasMostOfItsRoom() {
        return node.hasMostOfItsRoom();
    }

    long replyBytesMax() {
        return PressureRules.replyBytesMax(node.clientRoomBytesMax());
    }

    /// See [ReplyWriter.Room#workBytesMax].
    long workBytesMax() {
        return node.borrows() ? replyBytesMax() : Long.MAX_VALUE;
    }

    /// {@return whether long replies were waiting to be sent at the last measurement}
    boolean hasUnreadReplies() {
        return measuredOutputBytes > ReplyWriter.SHORT_BYTES_MAX;
    }

    /// {@return whether long transactions must take turns, as of the last measurement}
    boolean hasQueuedMuch() {
        return PressureRules.transactionsTakeTurns(roomBytes, measuredQueuedBytes);
    }

    /// {@return the size above which the largest client is disconnected}
    private long limitBytes() {
        roomBytes = node.clientRoomBytes(measuredBytes + grownBytes);
        return Math.min(configuredBytes, node.clientLimitBytes(roomBytes));
    }

    public void tick() {
        measuredForShortage = false;
        if (node.limitBytes() > 0 || hasQueuedMuch()) {
            measureIfDue();
        }
        unwatchedBytes = UNWATCHED_BYTES;
        enforce();
        stats.clientRoomBytes = roomBytes;
        BufferMemory.checkRoom();
    }

    /// Notes that `bytes` more have been received from a client, or wait to be sent to one.
    void grew(long bytes) {
        grownBytes += bytes;
        unwatchedBytes += bytes;
    }

    /// {@return how many bytes all clients take now, without replicas and the link to the primary}
    public long measure() {
        long sum = 0;
        measuredOutputBytes = 0;
        measuredQueuedBytes = 0;
        mayHaveDrained = false;
        for (Client client : registry.all()) {
            if (counts(client)) {
                sum += client.memoryBytes();
                measuredOutputBytes += client.link().outputMemoryBytes();
                measuredQueuedBytes += client.transaction().memoryBytes();
            }
        }
        measuredBytes = sum;
        node.clientsTake(sum);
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
        if (measuredBytes + grownBytes <= limitBytes() || measure() <= limitBytes()) {
            return;
        }
        long limitBytes = limitBytes();
        List<Client> largest = new ArrayList<>(registry.all());
        largest.removeIf(client -> !counts(client) || client.noEvict());
        largest.sort(Comparator.comparingLong(Client::memoryBytes).reversed());
        for (Client client : largest) {
            if (measuredBytes <= limitBytes) {
                return;
            }
            evict(client, "takes most");
        }
        if (measuredBytes > limitBytes) {
            LOG.warn(
                    "client memory is over the limit and no client can be evicted used={} limit={}",
                    measuredBytes,
                    limitBytes);
        }
    }

    /// Same as [#enforce], in the middle of a turn. The margin keeps it from measuring all clients for each that it disconnects.
    void enforceIfFarOver() {
        long limitBytes = limitBytes();
        long excessBytes = node.borrows() ? node.clientExcessBytesMax() : roomBytes / EXCESS_PART;
        if (Math.min(measuredBytes, limitBytes) + grownBytes > limitBytes + excessBytes) {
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

    /// Moves what a client has sent into a buffer that can take more. Other clients may have to make room for it.
    ///
    /// @param bytes the new size; see [RequestRoom]
    /// @return null when the client takes too much itself, and was disconnected; that has released `full`
    @Nullable ByteBuf grow(Client client, ByteBuf full, long bytes) {
        if (!makeRoom(client, bytes)) {
            return null;
        }
        ByteBuf larger =
                bytes > POOLED_BYTES_MAX && bytes < Integer.MAX_VALUE / 2
                        ? MappedBuffer.allocate((int) bytes)
                        : BufferMemory.required((int) bytes);
        larger.writeBytes(full);
        full.release();
        return larger;
    }

    /// Makes room for the `bytes` that the request of `client` will take instead of what it takes now. While it is copied, both exist. The
    /// clients that take most are disconnected.
    ///
    /// @return false when `client` was one of them
    private boolean makeRoom(Client client, long bytes) {
        if (!counts(client)) {
            return true;
        }
        if (bytes > ReplyWriter.SHORT_BYTES_MAX
                && measuredBytes + grownBytes + bytes > limitBytes()) {
            measure();
            long limitBytes = limitBytes();
            while (measuredBytes + bytes > limitBytes) {
                Client largest = largest();
                if (largest != null && largest != client && largest.memoryBytes() >= bytes) {
                    evict(largest, "takes most");
                } else if (client.noEvict()) {
                    break;
                } else {
                    evict(client, "takes most");
                    return false;
                }
            }
        }
        grownBytes += bytes;
        return true;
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

    void evict(Client client, String reason) {
        measuredBytes -= client.memoryBytes();
        LOG.info(
                "client evicted reason=\"{}\" client=\"{}\"",
                reason,
                ClientLine.describe(client, steadyMs.getAsLong()));
        stats.evictedClients++;
        client.link().close();
    }

    static boolean counts(Client client) {
        return !client.replica() && !client.fromPrimary();
    }
}
