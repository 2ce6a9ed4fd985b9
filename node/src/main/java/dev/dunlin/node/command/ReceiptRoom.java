// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import dev.dunlin.base.receipt.RequestId;
import dev.dunlin.node.command.services.NodeServices;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.Receipts;
import org.jspecify.annotations.Nullable;

/// Decides whether there is memory for one more receipt.
///
/// Receipts count towards `maxmemory` like keys, and may take `receipt-maxmemory-percent` of it. Beyond either limit, a reserve is left for
/// writes that may free memory, and for sessions that only replace their receipt.
///
/// Thread: owned by the node's loop.
final class ReceiptRoom {
    private static final int RESERVE_PART = 32;
    private static final long RESERVE_BYTES_MIN = 1 << 20;

    private static final RespError TOO_MANY =
            RespError.of(
                    "OOM command not allowed when receipts take more than 'receipt-maxmemory-percent' of 'maxmemory'; raise either, or lower 'receipt-ttl'");

    private final NodeServices services;
    private final Receipts receipts;

    /// What the receipts took when the node was first found to be full; negative while it has room.
    private long bytesWhenFull = -1;

    ReceiptRoom(NodeServices services, Receipts receipts) {
        this.services = services;
        this.receipts = receipts;
    }

    /// {@return whether the receipts take more than their share}
    private boolean isOverShare() {
        long maxMemory = services.settings().get(Directives.MAX_MEMORY);
        int percent = services.settings().get(Directives.RECEIPT_MAX_MEMORY_PERCENT);
        return maxMemory > 0 && receipts.bytes() >= maxMemory / 100 * percent;
    }

    /// {@return why the request must not run, or null}
    ///
    /// @param mayGrow whether its command needs memory too
    @Nullable RespError refusal(RequestId id, boolean mayGrow) {
        boolean overShare = isOverShare();
        if (!overShare && !services.isOverMemoryLimit()) {
            bytesWhenFull = -1;
            return null;
        }
        if (bytesWhenFull < 0) {
            bytesWhenFull = receipts.bytes();
        }
        long reserveBytes =
                Math.max(
                        RESERVE_BYTES_MIN,
                        services.settings().get(Directives.MAX_MEMORY) / RESERVE_PART);
        boolean mayUseReserve = !mayGrow || receipts.find(id.name(), id.slot(), false) != null;
        if (mayUseReserve && receipts.bytes() - bytesWhenFull < reserveBytes) {
            return null;
        }
        return overShare ? TOO_MANY : RespError.OOM;
    }
}
