// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.wire;

import org.jspecify.annotations.Nullable;

/// The types of bus message that the protocol defines, with their number on the wire.
public enum MessageType {
    PING,
    PONG,
    MEET,
    FAIL,
    PUBLISH,
    FAILOVER_AUTH_REQUEST,
    FAILOVER_AUTH_ACK,
    UPDATE,
    MFSTART,
    MODULE,
    PUBLISHSHARD;

    private static final MessageType[] VALUES = values();

    /// {@return the number on the wire}
    @SuppressWarnings("EnumOrdinal") // The constants are in the order of the protocol's numbers.
    public int code() {
        return ordinal();
    }

    /// {@return the type with this number, or null}
    public static @Nullable MessageType ofCode(int code) {
        return code >= 0 && code < VALUES.length ? VALUES[code] : null;
    }

    /// {@return the number of a message's type on the wire}
    public static int codeOf(BusMessage message) {
        return switch (message) {
            case Ping _ -> PING.code();
            case Pong _ -> PONG.code();
            case Meet _ -> MEET.code();
            case Fail _ -> FAIL.code();
            case Publish _ -> PUBLISH.code();
            case PublishShard _ -> PUBLISHSHARD.code();
            case LightPublish light -> (light.sharded() ? PUBLISHSHARD : PUBLISH).code();
            case FailoverAuthRequest _ -> FAILOVER_AUTH_REQUEST.code();
            case FailoverAuthAck _ -> FAILOVER_AUTH_ACK.code();
            case Update _ -> UPDATE.code();
            case MfStart _ -> MFSTART.code();
            case KeeperMessage _ -> KeeperMessage.TYPE;
            case Unknown unknown -> unknown.type();
        };
    }
}
