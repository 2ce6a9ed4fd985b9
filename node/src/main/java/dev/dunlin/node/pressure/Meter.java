// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.pressure;

import java.util.Collection;

/// What the [MemoryQueue] needs to know about its node.
public interface Meter {
    /// {@return the room, and what clients take of it}
    ///
    /// @param unqueuedBytes replies that are allocated, but belong to no client yet
    /// @param moreBytes what is about to be allocated
    PressureRules rules(long unqueuedBytes, long moreBytes);

    /// See [PressureRules#unaskedBytes]. Cheap enough for each read.
    long unaskedBytes();

    /// {@return the places of all clients that can be made to wait}
    Collection<QueuePlace> places();

    long nowMs();
}
