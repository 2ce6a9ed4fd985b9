// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.node.command.services.SlotMigrationInfo;
import java.util.List;
import java.util.stream.Collectors;

/// What operators are told about one slot migration, during the migration and after it.
///
/// Thread: owned by the node's loop.
final class MigrationRecord {
    private final String name;
    private final boolean leaves;
    private final String slots;
    private final NodeId target;
    private final NodeId source;
    private final long createdMs;
    private long updatedMs;
    private long heardMs;
    private String state;
    private String message = "";
    private long bytesUnderWay;
    private int retries;
    private long heldMs;

    MigrationRecord(
            String name,
            boolean leaves,
            List<SlotRange> ranges,
            NodeId target,
            NodeId source,
            String state,
            long steadyMs) {
        this.name = name;
        this.leaves = leaves;
        this.slots =
                ranges.stream()
                        .map(range -> range.first() + "-" + range.last())
                        .collect(Collectors.joining(" "));
        this.target = target;
        this.source = source;
        this.state = state;
        this.createdMs = steadyMs;
        this.updatedMs = steadyMs;
        this.heardMs = steadyMs;
    }

    String name() {
        return name;
    }

    String slots() {
        return slots;
    }

    NodeId source() {
        return source;
    }

    NodeId target() {
        return target;
    }

    /// Notes how the migration stands.
    ///
    /// @return whether it has entered another state
    boolean update(String newState, String newMessage, long steadyMs) {
        boolean changed = !newState.equals(state);
        if (changed) {
            state = newState;
            updatedMs = steadyMs;
        }
        message = newMessage;
        return changed;
    }

    /// The other node has sent something.
    void heard(long steadyMs) {
        heardMs = steadyMs;
    }

    long heardMs() {
        return heardMs;
    }

    void bytesUnderWay(long bytes) {
        bytesUnderWay = bytes;
    }

    String state() {
        return state;
    }

    String message() {
        return message;
    }

    /// {@return how many retries there have been, including this one}
    int countRetry() {
        return ++retries;
    }

    void heldMs(long ms) {
        heldMs = ms;
    }

    SlotMigrationInfo shown(long aheadMs) {
        return new SlotMigrationInfo(
                name,
                leaves,
                slots,
                target.toString(),
                source.toString(),
                createdMs + aheadMs,
                updatedMs + aheadMs,
                heardMs + aheadMs,
                state,
                message,
                bytesUnderWay,
                retries,
                heldMs);
    }
}
