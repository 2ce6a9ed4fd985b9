// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/// Accepts the packets of one NFQUEUE after a fixed time, in order. Unlike netem, it can be combined with iptables matches,
/// and it works on kernels without that module. The numbers are those of `linux/netfilter/nfnetlink_queue.h`.
///
/// Thread: its own, which enters the node's network namespace and ends with the filter.
final class PacketDelay implements AutoCloseable {
    private static final int CLONE_NEWNET = 0x40000000;
    private static final int AF_NETLINK = 16;
    private static final int SOCK_RAW_CLOEXEC = 3 | 0x80000;
    private static final int NETLINK_NETFILTER = 12;
    private static final int SOL_SOCKET = 1;
    private static final int SO_RCVBUFFORCE = 33;
    private static final int MSG_DONTWAIT = 0x40;
    private static final int POLLIN = 1;

    private static final short MSG_PACKET = 0x300;
    private static final short MSG_CONFIG = 0x302;
    private static final short MSG_VERDICT_BATCH = 0x303;
    private static final int HEADER_BYTES = 20;
    private static final int PACKET_HEADER = 1;
    private static final int VERDICT_HEADER = 2;
    private static final int ACCEPT = 1;

    /// The kernel holds at most this many packets, and lets further ones pass.
    private static final int PACKETS_MAX = 65_536;

    private record Held(int id, long dueNs) {}

    private final int queue;
    private final long delayNs;
    private final ArrayDeque<Held> held = new ArrayDeque<>();
    private volatile boolean closed;

    /// Returns when the queue with this number is served in the namespace.
    PacketDelay(Path namespace, int queue, Duration delay) {
        this.queue = queue;
        this.delayNs = delay.toNanos();
        var bound = new CompletableFuture<Boolean>();
        Thread.ofPlatform()
                .daemon()
                .name("chaos-delay-" + queue)
                .start(() -> run(namespace, bound));
        try {
            bound.orTimeout(20, TimeUnit.SECONDS).join();
        } catch (CompletionException e) {
            closed = true;
            throw new HarnessException("cannot delay packets in " + namespace, e);
        }
    }

    /// Ends the thread once the packets that it holds are due.
    @Override
    public void close() {
        closed = true;
    }

    private void run(Path namespace, CompletableFuture<Boolean> bound) {
        int socket = -1;
        try (Arena arena = Arena.ofConfined()) {
            Libc.callOn(namespace, "setns", CLONE_NEWNET, 0);
            socket = Libc.call("socket", AF_NETLINK, SOCK_RAW_CLOEXEC, NETLINK_NETFILTER);
            Libc.call(
                    "setsockopt",
                    socket,
                    SOL_SOCKET,
                    SO_RCVBUFFORCE,
                    arena.allocateFrom(JAVA_INT, 16 << 20).address(),
                    4);
            MemorySegment buffer = arena.allocate(8192, 8);
            // Bind the queue; copy only metadata; set its length; set and mask the flags FAIL_OPEN
            // and GSO.
            send(
                    socket,
                    buffer,
                    MSG_CONFIG,
                    new int[][] {{1, 1 << 24}, {2, 0, 1 << 24}, {3, PACKETS_MAX}, {4, 5}, {5, 5}});
            bound.complete(true);
            serve(socket, buffer, arena.allocateFrom(JAVA_INT, socket, POLLIN));
        } catch (HarnessException e) {
            bound.completeExceptionally(e);
        } finally {
            Libc.attempt("close", socket);
        }
    }

    private void serve(int socket, MemorySegment buffer, MemorySegment poll) {
        while (true) {
            boolean ending = closed;
            int length =
                    Libc.attempt("recv", socket, buffer.address(), buffer.byteSize(), MSG_DONTWAIT);
            long nowNs = System.nanoTime();
            if (length > 0) {
                hold(buffer.asByteBuffer().order(ByteOrder.nativeOrder()), length, nowNs);
            }
            Held due = null;
            while (!held.isEmpty() && held.getFirst().dueNs() <= nowNs) {
                due = held.removeFirst();
            }
            if (due != null) {
                send(
                        socket,
                        buffer,
                        MSG_VERDICT_BATCH,
                        new int[][] {{VERDICT_HEADER, ACCEPT, due.id()}});
            }
            if (length <= 0) {
                if (ending && held.isEmpty()) {
                    return;
                }
                Libc.attempt(
                        "poll",
                        poll.address(),
                        1,
                        held.isEmpty() ? 100 : 1 + (held.getFirst().dueNs() - nowNs) / 1_000_000);
            }
        }
    }

    /// The kernel sends one packet in each datagram, and the attribute with its id comes first.
    private void hold(ByteBuffer message, int length, long nowNs) {
        if (length >= HEADER_BYTES + 8
                && message.getShort(4) == MSG_PACKET
                && message.getShort(HEADER_BYTES + 2) == PACKET_HEADER) {
            held.add(
                    new Held(
                            message.order(ByteOrder.BIG_ENDIAN).getInt(HEADER_BYTES + 4),
                            nowNs + delayNs));
        }
    }

    /// Sends a request. Each attribute is its type and then its value in 32-bit words.
    private void send(int socket, MemorySegment buffer, short type, int[][] attributes) {
        ByteBuffer out = buffer.asByteBuffer().order(ByteOrder.nativeOrder());
        out.putInt(0).putShort(type).putShort((short) 1).putLong(0);
        out.order(ByteOrder.BIG_ENDIAN).putInt(queue & 0xffff);
        for (int[] attribute : attributes) {
            out.order(ByteOrder.nativeOrder())
                    .putShort((short) (4 * attribute.length))
                    .putShort((short) attribute[0]);
            Arrays.stream(attribute).skip(1).forEach(out.order(ByteOrder.BIG_ENDIAN)::putInt);
        }
        out.order(ByteOrder.nativeOrder()).putInt(0, out.position());
        Libc.call("send", socket, buffer.address(), out.position(), 0);
    }
}
