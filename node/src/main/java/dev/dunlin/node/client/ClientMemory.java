// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.formats.memory.MappedBuffer;
import dev.dunlin.node.command.Client;
import dev.dunlin.node.command.ClientLine;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.stats.KeyspaceStats;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.eviction.ClientLimit;
import dev.dunlin.node.heap.HeapAccount;
import dev.dunlin.node.heap.HeapWatch;
import dev.dunlin.node.loop.BufferMemory;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Limits the memory that all clients take together, to `maxmemory-clients` and always to the node's share for clients' buffers.
/// When they take too much, the client that takes the most is disconnected first.
///
/// ```
/// 0 ............................. 3/4 ....................... the whole share
///   every reply is made at once    |  long replies wait        |  the largest client is disconnected
/// ```
///
/// So when many clients ask for large values at the same time, they get them one after the other. A client that does not read
/// its replies cannot hold up the others for long.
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
/// when they read nothing while others wait for memory.
///
/// Thread: owned by the node's loop.
public final class ClientMemory {
    private static final Logger LOG = LoggerFactory.getLogger(ClientMemory.class);

    /// How long a client may read nothing while others wait for the memory that its replies take.
    private static final long STUCK_MS_MAX = 2_000;

    /// A longer buffer gets its pages as the request arrives. Clearing all of them at once would hold up the loop.
    private static final int POOLED_BYTES_MAX = 4 << 20;

    /// Up to this size, a reply does not wait for slow readers, and a request grows without making room first.
    private static final int MEDIUM_BYTES_MAX = 64 * 1024;

    /// Within a turn, clients may exceed their limit by this part of the node's share.
    private static final int EXCESS_PART = 8;

    /// The heap is checked after so many bytes of traffic. A waiting reply of a few bytes takes some hundred of the heap.
    private static final int UNWATCHED_BYTES = 64 * 1024;

    /// Closing a client that takes less would not help a full heap.
    private static final int SMALL_CLIENT_BYTES = 1024;

    /// Clients may grow unmeasured by this part of `maxmemory`, or by [#UNMEASURED_BYTES_MIN] if that is more.
    private static final int UNMEASURED_PART = 32;

    private static final long UNMEASURED_BYTES_MIN = 1 << 20;

    /// Some growth is not counted, such as a part of a TLS record. So a measurement is trusted only for this long.
    private static final long MEASURED_AGE_MS_MAX = 1_000;

    private final HeapAccount heap;
    private final HeapWatch heapWatch = new HeapWatch();
    private long unwatchedBytes;

    /// What the node's account had when growth was last noted.
    private long knownHeapBytes;

    private final ReplyWriter.NoRoom noRoom = new ReplyWriter.NoRoom();
    private final ClientRegistry registry;
    private final Settings settings;
    private final long bytesMax;
    private final ReplyRoomRules replies;
    private final KeyspaceStats stats;
    private final LongSupplier steadyMs;
    private long limitBytes;
    private long measuredBytes;
    private long measuredAtMs;
    private long grownBytes;

    /// How many clients there were at the last measurement.
    private int measuredClients;

    /// The part of [#measuredBytes] that was waiting to be sent.
    private long measuredOutputBytes;

    /// Whether much of that may have been sent since, in an earlier turn.
    private boolean mayHaveDrained;

    /// The clients are measured again when they may have grown by so much, so that `maxmemory` sees it before the next tick.
    private long grownBytesMax;

    /// Whether there seemed to be no room for a reply since the last tick. All clients were measured
    /// then, which is not repeated before the next tick.
    private boolean crowded;

    /// @param bytesMax the node's share for the buffers of all clients
    /// @param steadyMs the loop's clock
    /// @param heap the node's account
    public ClientMemory(
            ClientRegistry registry,
            Settings settings,
            long bytesMax,
            KeyspaceStats stats,
            LongSupplier steadyMs,
            HeapAccount heap) {
        this.heap = heap;
        this.registry = registry;
        this.settings = settings;
        this.bytesMax = bytesMax;
        this.replies = new ReplyRoomRules(bytesMax);
        this.stats = stats;
        this.steadyMs = steadyMs;
        settings.onChange(this::configure, Directives.MAX_MEMORY, Directives.MAX_MEMORY_CLIENTS);
        configure();
    }

    private void configure() {
        long wanted =
                ClientLimit.bytes(
                        settings.get(Directives.MAX_MEMORY_CLIENTS),
                        settings.get(Directives.MAX_MEMORY));
        limitBytes = wanted == ClientLimit.NONE ? bytesMax : Math.min(wanted, bytesMax);
        long maxMemory = settings.get(Directives.MAX_MEMORY);
        grownBytesMax =
                maxMemory == 0
                        ? Long.MAX_VALUE
                        : Math.max(UNMEASURED_BYTES_MIN, maxMemory / UNMEASURED_PART);
    }

    ReplyRoomRules replies() {
        return replies;
    }

    /// Returns if the replies of one client may take so many bytes.
    ///
    /// @param ownBytes the part of them that belongs to the running command
    /// @throws ReplyWriter.NoRoom when there will be room later
    /// @throws CommandException when there can never be room for them
    public void require(long bytes, long ownBytes) {
        if (bytes <= MEDIUM_BYTES_MAX) {
            if (!replies.mayQueueMore()) {
                throw noRoom;
            }
            return;
        }
        long room = bytesMax / 4 * 3;
        if (measuredBytes + grownBytes + bytes <= room) {
            return;
        }
        if (ownBytes > room) {
            throw new CommandException(RespError.replyTooLong(room));
        }
        if (!crowded) {
            crowded = true;
            if (measure() + bytes <= room) {
                return;
            }
        }
        throw noRoom;
    }

    /// If a reply had to wait, disconnects the largest of the clients that read nothing. Then enforces the limit.
    public void tick() {
        if (crowded) {
            crowded = false;
            registry.all().stream()
                    .filter(client ->
                            counts(client) && client.link().takesNothingMs() > STUCK_MS_MAX)
                    .max(Comparator.comparingLong(Client::memoryBytes))
                    .ifPresent(client -> evict(client, "reads nothing"));
        }
        unwatchedBytes = UNWATCHED_BYTES;
        enforce();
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
        mayHaveDrained = false;
        for (Client client : registry.all()) {
            if (counts(client)) {
                sum += client.memoryBytes();
                measuredOutputBytes += client.link().outputMemoryBytes();
            }
        }
        measuredBytes = sum;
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

    /// {@return the result of the last measurement}
    public long measuredBytes() {
        return measuredBytes;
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
        if (measuredBytes + grownBytes <= limitBytes || measure() <= limitBytes) {
            return;
        }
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
        if (Math.min(measuredBytes, limitBytes) + grownBytes
                > limitBytes + bytesMax / EXCESS_PART) {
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
    /// @param bytesMin how many bytes must fit
    /// @param bytesNeeded how many there will be, as far as that is known; see [RequestRoom]
    /// @return null when the client takes too much itself, and was disconnected; that has released `full`
    @Nullable ByteBuf grow(Client client, ByteBuf full, int bytesMin, long bytesNeeded) {
        long bytes = RequestRoom.bytes(bytesMin, bytesNeeded);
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
        if (bytes > MEDIUM_BYTES_MAX && measuredBytes + grownBytes + bytes > limitBytes) {
            measure();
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

    private void evict(Client client, String reason) {
        measuredBytes -= client.memoryBytes();
        LOG.info(
                "client evicted reason=\"{}\" client=\"{}\"",
                reason,
                ClientLine.describe(client, steadyMs.getAsLong()));
        stats.evictedClients++;
        client.link().close();
    }

    private static boolean counts(Client client) {
        return !client.replica() && !client.fromPrimary();
    }
}
