// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.wire;

import dev.dunlin.clusterbus.model.KeptRecord;

/// A message about the record of one shard in lossless mode (ADR 37). Only nodes with [MessageFlags#KEEPER] get it.
///
/// @param kept what the sender stores. In a PREPARE, its `promisedTerm` is the term that the sender asks for
/// @param nonce tells apart two attempts to win the same term; 0 when there is none. A REPLY has that of the promise
public record KeeperMessage(BusHeader header, Kind kind, KeptRecord kept, long nonce)
        implements BusMessage.Headed {
    /// The number on the wire, far from those of Redis and Valkey.
    public static final int TYPE = 0x0d01;

    /// The receiver of any kind stores the record if it is newer than its own.
    public enum Kind {
        /// Asks for a promise and a REPLY.
        PREPARE,
        /// Asks for a REPLY.
        STORE,
        REPLY
    }
}
