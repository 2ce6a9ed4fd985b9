// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.json;

import dev.dunlin.node.command.CommandContext;

/// How many bytes [PortableLog] may still add to the running command, transaction or script. A longer one could not be
/// read by a replica, or from the append-only file.
///
/// Thread: owned by the node's loop.
final class LogRoom {
    /// A unit can get twice this, because it is not open before its second command.
    private final long bytesMax;

    private final CommandContext ctx;
    private long takenBytes;
    private long takenAtMs;

    LogRoom(CommandContext ctx) {
        this.ctx = ctx;
        this.bytesMax = Math.min(400 << 20, ctx.services().bufferShares().requestBytes());
    }

    long bytes() {
        return bytesMax - takenInUnit();
    }

    void take(long bytes) {
        takenBytes = takenInUnit() + bytes;
        takenAtMs = ctx.unixMs();
    }

    /// The time stands still within a unit.
    private long takenInUnit() {
        return ctx.runner().logIsComplete() || ctx.unixMs() != takenAtMs ? 0 : takenBytes;
    }
}
