// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import dev.dunlin.clusterbus.engine.Effect;
import dev.dunlin.clusterbus.engine.Event;
import dev.dunlin.clusterbus.engine.machine.ClusterEngine;
import dev.dunlin.clusterbus.wire.BusCodec;
import dev.dunlin.clusterbus.wire.BusMessage;
import dev.dunlin.clusterbus.wire.LinkCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.Arrays;
import java.util.List;

/// Counts what each node sends, as the real codec encodes it, and the time that its rules take.
final class BusLoad {
    /// Headers of IPv4 and of TCP with timestamps.
    static final int PACKET_HEADER_BYTES = 52;

    /// What one node has done in a second.
    record Rates(double messages, double bytes, double cpuMs) {
        @Override
        public String toString() {
            return "%,.0f messages, %,.1f kB, %,.1f kB with TCP/IP headers"
                    .formatted(messages, bytes / 1000, packetBytes() / 1000);
        }

        /// Counts one packet for each message, which favours long messages.
        double packetBytes() {
            return bytes + messages * PACKET_HEADER_BYTES;
        }
    }

    private final long[] messages;
    private final long[] bytes;
    private final long[] nanos;
    private final ByteBuf full = Unpooled.buffer();
    private final ByteBufAllocator heap = new UnpooledByteBufAllocator(false);
    private boolean counting;

    BusLoad(int nodes) {
        messages = new long[nodes];
        bytes = new long[nodes];
        nanos = new long[nodes];
    }

    void count(boolean on) {
        counting = on;
    }

    void sent(SimNode from, LinkCodec codec, BusMessage message) {
        ByteBuf frame = codec.shorten(message, heap);
        if (counting) {
            if (frame == null) {
                BusCodec.encode(message, full.clear());
            }
            messages[from.index]++;
            bytes[from.index] += (frame == null ? full : frame).readableBytes();
        }
        if (frame != null) {
            frame.release();
        }
    }

    List<Effect> timed(SimNode node, ClusterEngine engine, Event event) {
        if (!counting) {
            return engine.step(event);
        }
        long startNs = System.nanoTime();
        List<Effect> effects = engine.step(event);
        nanos[node.index] += System.nanoTime() - startNs;
        return effects;
    }

    /// {@return the mean of the nodes with an index from `from` to before `to`}
    Rates rates(int from, int to, long countedMs) {
        double nodeSeconds = (to - from) * countedMs / 1000.0;
        return new Rates(
                Arrays.stream(messages, from, to).sum() / nodeSeconds,
                Arrays.stream(bytes, from, to).sum() / nodeSeconds,
                Arrays.stream(nanos, from, to).sum() / nodeSeconds / 1e6);
    }
}
