// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.testkit;

import dev.dunlin.clusterbus.wire.BusCodec;
import dev.dunlin.clusterbus.wire.BusMessage;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

/// Messages as they are sent.
public final class Frames {
    private Frames() {}

    public static ByteBuf encode(BusMessage message) {
        ByteBuf out = Unpooled.buffer();
        BusCodec.encode(message, out);
        return out;
    }

    public static byte[] bytes(BusMessage message) {
        return ByteBufUtil.getBytes(encode(message));
    }
}
