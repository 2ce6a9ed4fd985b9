// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.sync;

import dev.dunlin.node.replication.log.ReplicationId;
import java.util.Optional;

/// What a replica asks for: `PSYNC <id> <offset> [FAILOVER]`.
///
/// @param id replication id of the history that the replica has, or empty (`?`, or a text that is not an id)
/// @param nextByte the first byte of the stream that it wants, counted from 1; -1 with `?`
/// @param failover whether the sender is a primary that hands its role to the receiver
public record PsyncRequest(Optional<ReplicationId> id, long nextByte, boolean failover) {
    /// Asks for the whole data set.
    public static final PsyncRequest NOTHING = new PsyncRequest(Optional.empty(), -1, false);

    /// {@return a request to continue after `offset` bytes of the history `id`}
    public static PsyncRequest after(ReplicationId id, long offset) {
        return new PsyncRequest(Optional.of(id), offset + 1, false);
    }

    /// {@return the same request, but with FAILOVER, which hands this node's role to the peer}
    public PsyncRequest handingOver() {
        return new PsyncRequest(id, nextByte, true);
    }

    /// {@return the id as it is sent}
    public String idText() {
        return id.map(ReplicationId::hex).orElse("?");
    }
}
